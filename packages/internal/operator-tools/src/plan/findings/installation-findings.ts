/** What the operator's own manifests leave behind or break. `kubectl apply` deletes nothing. Each summary ends with the step that avoids it. */
import type { V1ValidatingWebhookConfiguration as Configuration } from '@k8sop/builders/k8s/admissionregistration.k8s.io/v1';
import { Role } from '@k8sop/builders/kinds';
import { electionRoles, keepsElection } from '@k8sop/leader-election/tools';
import type { ControllerSpec } from '@k8sop/runtime/internal';
import type { KubeObject } from '@k8sop/runtime';
import { ruleWebhooks, webhookServiceName } from '@k8sop/webhooks/tools';
import { groupKind } from '../identity.ts';
import type { OperatorNeeds } from '../input/operator-needs.ts';
import type { Snapshot } from '../input/snapshot.ts';
import { type Finding, note, pluralOf, subjectOf } from '../plan.ts';
import { podTemplateOf } from '../observation/change-log.ts';
import { isAdmissionKind, isOwnConfiguration, noAdmissionSummary } from './admission-gates.ts';
import { finalizerFindings } from './finalizer-findings.ts';
import type { Harmless } from './harmless.ts';
import { callsHandlers } from './next-edits.ts';
import { crdsIn } from './predecessor-findings.ts';

export interface Installation {
  readonly snapshot: Snapshot;
  /** Of the new release. */
  readonly manifests: readonly KubeObject[];
  readonly specs: readonly ControllerSpec[];
  readonly workload: OperatorNeeds['workload'];
  /** The end of each printed command, such as ` --context prod`. */
  readonly clusterFlags?: string;
}

export function installationFindings(installation: Installation, harmless: Harmless): readonly Finding[] {
  return [
    ...webhookFindings(installation, harmless),
    ...conversionFindings(installation),
    ...electionFindings(installation),
    ...finalizerFindings(installation),
  ];
}

export function ownConfigurations(objects: readonly KubeObject[], name: string): readonly Configuration[] {
  return objects.filter((object) => isOwnConfiguration(object, name)) as Configuration[];
}

function webhookFindings(
  { snapshot, manifests, specs, workload, clusterFlags = '' }: Installation,
  harmless: Harmless,
): readonly Finding[] {
  const installed = ownConfigurations(snapshot.objects, workload.name);
  const wanted = ownConfigurations(manifests, workload.name);
  /** The resources whose writes fail while no pod responds. The guards of a conversion receive only writes that lose data. */
  const guarded = ({ webhooks = [] }: Configuration): string[] =>
    webhooks
      .filter((webhook) => webhook.failurePolicy !== 'Ignore' && callsHandlers(webhook))
      .flatMap(({ rules = [] }) => rules)
      .flatMap(({ resources = [], apiGroups: [group] = [] }) =>
        resources.filter((name) => !name.includes('/')).map((name) => (group ? `${name}.${group}` : name)),
      );
  const listed = (names: readonly string[]): string => [...new Set(names)].join(', ');
  const left = installed
    .filter(({ kind }) => !wanted.some((one) => one.kind === kind))
    .map((configuration) => {
      const [subject, resources] = [subjectOf(configuration), listed(guarded(configuration))];
      const command = `kubectl delete ${subject.kind.toLowerCase()} ${subject.name}${clusterFlags}`;
      // Pods that serve any webhook allow the requests for a handler that they do not have.
      if (wanted.length > 0) return note('changes', `stays, and allows every write; run ${command}`, subject);
      const effect = resources === '' ? 'some writes may fail' : `writes to ${resources} fail`;
      const summary = `no pod will serve it, so ${effect}; before the rollout, run ${command}`;
      return note(resources === '' ? 'unknown' : 'fails', summary, subject);
    });
  const isRead = (kind: string): boolean =>
    snapshot.coverage?.some((one) => one.kind.startsWith(`${kind}.`) && one.result !== 'forbidden') ??
    snapshot.objects.some(isAdmissionKind);
  const servesWebhooks = snapshot.objects.some(
    (one) =>
      one.metadata.name === workload.name && JSON.stringify(podTemplateOf(one) ?? {}).includes('"K8SOP_WEBHOOK_NAME"'),
  );
  const unread = ['MutatingWebhookConfiguration', 'ValidatingWebhookConfiguration']
    .filter((kind) => servesWebhooks && !isRead(kind) && !wanted.some((one) => one.kind === kind))
    .map((kind) =>
      snapshot.coverage === undefined
        ? note('unknown', noAdmissionSummary)
        : note('unknown', `cannot list ${pluralOf(kind)} (forbidden); the release may leave one behind`),
    );
  const added = wanted.flatMap((configuration) => {
    const subject = subjectOf(configuration);
    const known = installed.filter(({ kind }) => kind === subject.kind).flatMap(guarded);
    const resources = listed(guarded(configuration).filter((resource) => !known.includes(resource)));
    const summary = `can deny writes to ${resources}, also until the new pods are ready; apply it after them`;
    const rules = specs
      .flatMap(ruleWebhooks)
      .filter(({ name }) => configuration.webhooks?.some((one) => one.name === name));
    const [kinds, entry] = [listed(rules.map(({ kind }) => pluralOf(kind.kind))), `${subject.kind}:webhooks`];
    const unknownSummary = `other people's requests for ${kinds} are not simulated; test the handlers, then pass --harmless ${entry}`;
    return [
      ...(resources === '' || !isRead(subject.kind) ? [] : [note('creates', summary, subject)]),
      ...(kinds === '' || harmless.hasEntry(entry) ? [] : [note('unknown', unknownSummary, subject)]),
    ];
  });
  return [...left, ...unread, ...added];
}

/** A CRD that the release drops stays installed. cluster-copy.ts checks the CRDs that it keeps. */
function conversionFindings({ snapshot, manifests, workload }: Installation): readonly Finding[] {
  return crdsIn(snapshot.objects).flatMap((crd) => {
    const { metadata, spec, status } = crd;
    const service = spec.conversion?.webhook?.clientConfig?.service;
    const isOurs = service?.name === webhookServiceName(workload.name) && service.namespace === workload.namespace;
    const used = spec.versions.filter(
      ({ name, served, storage }) => served || storage || status?.storedVersions?.includes(name),
    );
    if (!isOurs || used.length < 2 || crdsIn(manifests).some((one) => one.metadata.name === metadata.name)) return [];
    const summary = `no pod will convert between ${used.map(({ name }) => name).join(' and ')}, so requests fail; first remove its old versions, or delete it, which deletes all its objects`;
    return [note('fails', summary, subjectOf(crd))];
  });
}

function electionFindings({ snapshot, manifests, workload, clusterFlags = '' }: Installation): readonly Finding[] {
  const { name, namespace } = workload;
  const named = (objects: readonly KubeObject[], kinds: RegExp, names: readonly string[]): readonly KubeObject[] =>
    objects.filter(
      (one) =>
        one.metadata.namespace === namespace && names.includes(one.metadata.name ?? '') && kinds.test(groupKind(one)),
    );
  const workloads = /^(Deployment|StatefulSet)\.apps$/;
  const [wanted] = named(manifests, workloads, [name]);
  const [role] = named(manifests, /^Role\.rbac/, electionRoles(name));
  const [installedRole] = named(snapshot.objects, /^Role\.rbac/, [role?.metadata.name ?? '']);
  const isCovered = snapshot.coverage?.some(({ kind, result }) => kind === groupKind(Role) && result === 'copied');
  return named(snapshot.objects, workloads, [name]).flatMap((installed) => {
    if (keepsElection({ workload: installed, role: installedRole }, { workload: wanted, role })) return [];
    const command = `kubectl delete ${installed.kind.toLowerCase()} ${name} --namespace ${namespace} --cascade=foreground${clusterFlags}`;
    if (installed.kind === wanted?.kind && installedRole === undefined && isCovered !== true) {
      const summary = `the input lacks Role ${role?.metadata.name}; if the leader election changes, first run ${command}`;
      return [note('unknown', summary, subjectOf(installed))];
    }
    const summary = `the leader election changes, so old and new pods both reconcile; before the rollout, run ${command}`;
    return [note('fails', summary, subjectOf(installed))];
  });
}
