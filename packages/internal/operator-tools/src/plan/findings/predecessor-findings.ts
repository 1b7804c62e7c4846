/** The webhooks of another program on the kinds that the operator takes over, and what a release would take away from that program's CRD. */
import { groupOf, isCrd, isCustom } from '@k8sop/builders/internal';
import { sameJson } from '@k8sop/builders/internal/syntax';
import type { V1ValidatingWebhookConfiguration as Configuration } from '@k8sop/builders/k8s/admissionregistration.k8s.io/v1';
import type { V1CustomResourceDefinition as Crd } from '@k8sop/builders/k8s/apiextensions.k8s.io/v1';
import { reconciles } from '@k8sop/operator-core';
import type { AnyKind, KubeObject } from '@k8sop/runtime';
import type { ControllerSpec } from '@k8sop/runtime/internal';
import { resourceName } from '../identity.ts';
import { type Finding, note, pluralOf, subjectOf } from '../plan.ts';
import { podTemplateOf } from '../observation/change-log.ts';
import { isOwnConfiguration } from './admission-gates.ts';

type Webhook = NonNullable<Configuration['webhooks']>[number];
type Address = Webhook['clientConfig'] | undefined;

export const crdsIn = (objects: readonly KubeObject[]): readonly (Crd & KubeObject)[] =>
  objects.filter(isCrd) as (Crd & KubeObject)[];

/** `objects` are those of the cluster, and `ownName` is that of the operator's workload. */
export function predecessorFindings(
  objects: readonly KubeObject[],
  manifests: readonly KubeObject[],
  specs: readonly ControllerSpec[],
  { ownName, clusterFlags }: { readonly ownName: string; readonly clusterFlags: string },
): readonly Finding[] {
  const configurations = objects.filter(({ kind }) => kind.endsWith('WebhookConfiguration')) as (Configuration &
    KubeObject)[];
  const foreign = configurations.filter(
    (one) => !isOwnConfiguration(one, ownName) && !isOfK8sop(one, one.webhooks?.[0]?.clientConfig),
  );
  const isInstalled = objects.some((one) => one.metadata.name === ownName && podTemplateOf(one) !== undefined);
  // Other programs' webhooks may be meant to stay, so later releases do not ask about them again.
  const taken = specs
    .filter((spec) => reconciles(spec) && (!isInstalled || spec.earlier?.fieldManagers !== undefined))
    .map(({ kind }) => kind)
    .filter(isCustom);
  return [
    ...foreign.flatMap((configuration) => admissionFindings(configuration, taken, clusterFlags)),
    ...crdsIn(objects).flatMap((installed) => {
      const { name } = installed.metadata;
      const wanted = crdsIn(manifests).find(({ metadata }) => metadata.name === name);
      const address = addressOf(installed);
      // In a test and under `k8sop dev`, only the guard of the operator's conversion shows who serves it.
      const isGuarded = configurations.some(({ webhooks }) =>
        webhooks?.some((one) => one.name === `conversion.${name}`),
      );
      if (isGuarded || isOfK8sop(installed, address)) return [];
      if (address === undefined) {
        const added = wanted && addressOf(wanted);
        if (wanted === undefined || added === undefined || isOfK8sop(wanted, added)) return [];
        const fix = "remove spec.conversion from the CRD's file, and generate the kind again";
        const summary = `the release adds a conversion that needs ${serverOf(added)}; if that has stopped, ${fix}`;
        return [note('unknown', summary, subjectOf(installed))];
      }
      if (wanted !== undefined && !sameJson(targetOf(addressOf(wanted)), targetOf(address))) {
        const keep = `to keep it, generate the kind from kubectl get crd ${name} -o yaml${clusterFlags}`;
        const summary = `the release overwrites spec.conversion, which ${serverOf(address)} serves; ${keep}`;
        return [note('drops', summary, subjectOf(installed))];
      }
      return taken.some((kind) => resourceName(kind) === name)
        ? [conversionFinding(installed, address, clusterFlags)]
        : [];
    }),
  ];
}

function admissionFindings(
  configuration: Configuration & KubeObject,
  kinds: readonly AnyKind[],
  clusterFlags: string,
): Finding[] {
  // A rule for all groups belongs to a policy engine.
  const covers = ({ rules = [] }: Webhook, kind: AnyKind): boolean =>
    rules.some(
      ({ apiGroups = [], resources = [] }) =>
        apiGroups.includes(groupOf(kind.apiVersion)) &&
        resources.some((one) => [kind.plural, '*'].includes(one.replace(/\/.*/, ''))),
    );
  const { webhooks = [] } = configuration;
  const hooks = webhooks.filter((hook) => kinds.some((kind) => covers(hook, kind)));
  if (hooks.length === 0) return [];
  const names = new Set(
    kinds.filter((kind) => hooks.some((hook) => covers(hook, kind))).map(({ kind }) => pluralOf(kind)),
  );
  const effect = hooks.some(({ failurePolicy }) => failurePolicy !== 'Ignore') ? 'fail' : 'skip it';
  const subject = subjectOf(configuration);
  const others = hooks.length < webhooks.length ? 'it also covers other kinds; ' : '';
  const command = `kubectl delete ${subject.kind.toLowerCase()} ${subject.name}${clusterFlags}`;
  const summary = `once ${serverOf(hooks[0]?.clientConfig)} stops, writes to ${[...names].join(', ')} ${effect}; ${others}if that is the predecessor, first run ${command}`;
  return [note('unknown', summary, subject)];
}

function conversionFinding(crd: Crd & KubeObject, address: Address, clusterFlags: string): Finding {
  const command = `kubectl patch crd ${crd.metadata.name} --type=json -p '[{"op":"remove","path":"/spec/conversion"}]'${clusterFlags}`;
  const summary = `once ${serverOf(address)} stops, requests that need its conversion fail; first stop serving the old versions, run k8sop migrate, and then ${command}`;
  return note('unknown', summary, subjectOf(crd));
}

/** Another installation, such as a shard, or this operator before a rename. */
function isOfK8sop({ metadata }: KubeObject, address: Address): boolean {
  return (
    metadata.labels?.['app.kubernetes.io/component'] === 'operator' &&
    address?.service?.name.endsWith('-webhooks') === true
  );
}

function addressOf({ spec }: Crd): Address {
  return spec.conversion?.webhook?.clientConfig;
}

function targetOf(address: Address): unknown {
  return address && [serverOf(address), address.service?.path ?? '', address.service?.port ?? 443];
}

function serverOf(address: Address): string {
  return address?.url ?? `the Service ${address?.service?.namespace}/${address?.service?.name}`;
}
