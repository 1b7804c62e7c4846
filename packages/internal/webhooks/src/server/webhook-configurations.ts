/**
 * The objects that make the API server call the webhooks: CRDs with their conversion, and the admission configurations. The same in a
 * cluster and on this machine, except for the address.
 */
import type { KubeObject } from '@k8sop/builders';
import type { CrdVersion, CustomResourceDefinition } from '@k8sop/builders/crd';
import {
  CustomResourceDefinition as CrdKind,
  MutatingWebhookConfiguration,
  ValidatingWebhookConfiguration,
} from '@k8sop/builders/kinds';
import { parseLabelRequirements } from '@k8sop/builders/internal/syntax';
import type { BundleTarget, ClientConfig } from '@k8sop/certificates';
import type { DefinedKind } from '@k8sop/runtime/internal';
import { losesData, needsGuard, needsRefresh, specChanged } from '../admission/conversion-guard.ts';
import { mayShowMarks } from '../admission/dry-run.ts';
import type { Installation } from '../admission/own-objects.ts';
import { contentChanged, matchOf, ruleWebhooks } from '../admission/rule-configuration.ts';
import { convertedKinds, hasOwnAdmission, type WebhookSpec } from '../admission/webhook-needs.ts';
import {
  conversionPath,
  defaultingPath,
  dryRunPath,
  guardPath,
  refreshPath,
  remainderGuardPath,
  scaleGuardPath,
  validationPath,
} from '../webhook-paths.ts';

/** Otherwise AKS adds terms to every `namespaceSelector`. The selector is atomic, so the next server-side apply would conflict. */
const keepsSelectors = { 'admissions.enforcer/disabled': 'true' };

/** The name of `own` names the admission configurations. A configuration without webhooks is left out. */
export function webhookConfigurations(
  specs: readonly WebhookSpec[],
  own: Installation,
  clientConfig: (path: string) => ClientConfig,
): readonly KubeObject[] {
  const endpoint = (name: string, path: string): object => ({
    name,
    clientConfig: clientConfig(path),
    admissionReviewVersions: ['v1'],
    sideEffects: 'None',
  });
  /** `Exact`: the API server would call the conversion webhook before it evaluates the condition. */
  const webhook = (name: string, path: string, condition: string, rest: object): object => ({
    ...endpoint(name, path),
    failurePolicy: 'Fail',
    timeoutSeconds: 10,
    matchConditions: [{ name: 'k8sop', expression: condition }],
    matchPolicy: 'Exact',
    ...rest,
  });
  const ofRules = (type: 'mutate' | 'validate'): readonly object[] =>
    specs
      .flatMap(ruleWebhooks)
      .filter((rule) => rule.type === type)
      .map((rule) => ({ ...endpoint(rule.name, rule.path), ...matchOf(rule, own) }));
  const admission = (spec: WebhookSpec, verb: string, path: string, subresources: readonly string[]): object => {
    const crd = crdOf(spec.kind as DefinedKind);
    // Only an imported CRD has a conversion here. The operator cannot run it, so the API server has to.
    const convertsElsewhere = crd.spec.conversion?.strategy === 'Webhook';
    const ownVersion = crd.spec.versions.filter(({ name }) => spec.kind.apiVersion.endsWith(`/${name}`));
    const { namespaces, namespaceSelector = '' } = spec;
    const named =
      namespaces.length === 0 ? [] : [{ key: 'kubernetes.io/metadata.name', operator: 'In', values: namespaces }];
    const matchExpressions = spec.kind.namespaced ? [...named, ...parseLabelRequirements(namespaceSelector)] : [];
    return webhook(`${verb}.${spec.name}`, path + spec.name, verb === 'validate' ? needsValidation(crd) : specChanged, {
      matchPolicy: convertsElsewhere ? 'Equivalent' : 'Exact',
      rules: [ruleOf(crd, convertsElsewhere ? ownVersion : crd.spec.versions, subresources)],
      ...(matchExpressions.length === 0 ? {} : { namespaceSelector: { matchExpressions } }),
    });
  };
  const onRemainders = (crd: CustomResourceDefinition, verb: string, path: string, when: typeof needsGuard): object => {
    const { name } = crd.metadata;
    const condition = when(crd.spec.versions.find(({ storage }) => storage)?.name ?? '');
    return webhook(`${verb}.${name}`, path + name, condition, { rules: [ruleOf(crd, crd.spec.versions, ['status'])] });
  };
  /** `Equivalent`: the condition sees the object as it would be stored. */
  const guards = (crd: CustomResourceDefinition): readonly object[] => {
    const { name } = crd.metadata;
    const stored = crd.spec.versions.filter(({ storage }) => storage);
    const rest = { matchPolicy: 'Equivalent', rules: [ruleOf(crd, stored, ['status'])] };
    const guard = webhook(`conversion.${name}`, guardPath, losesData, rest);
    const remainderGuard = onRemainders(crd, 'remainder', remainderGuardPath, needsGuard);
    const scaled = convertedScales(crd);
    if (scaled.length === 0) return [guard, remainderGuard];
    const rules = [{ ...ruleOf(crd, scaled, []), resources: [`${crd.spec.names.plural}/scale`] }];
    return [guard, remainderGuard, webhook(`scale.${name}`, scaleGuardPath + name, specChanged, { rules })];
  };
  /** `Ignore`: after a rollback to a release without webhooks, objects still have remainders. */
  const refresh = (crd: CustomResourceDefinition): object => ({
    ...onRemainders(crd, 'refresh', refreshPath, needsRefresh),
    failurePolicy: 'Ignore',
  });
  /** Last, and `IfNeeded`: a mutator of another version makes the API server convert the object, which removes the announcement. */
  const dryRun = (crd: CustomResourceDefinition): object => {
    const converted = crd.spec.versions.filter(({ storage }) => !storage);
    return webhook(`dry-run.${crd.metadata.name}`, dryRunPath, mayShowMarks, {
      failurePolicy: 'Ignore',
      reinvocationPolicy: 'IfNeeded',
      rules: [{ ...ruleOf(crd, converted, []), operations: ['UPDATE'] }],
    });
  };
  const configuration = (kind: string, webhooks: readonly object[]): readonly KubeObject[] => {
    const hasSelector = webhooks.some((hook) => 'namespaceSelector' in hook);
    const metadata = { name: own.name, ...(hasSelector ? { annotations: keepsSelectors } : {}) };
    return webhooks.length === 0
      ? []
      : [{ apiVersion: 'admissionregistration.k8s.io/v1', kind, metadata, webhooks } as KubeObject];
  };

  const admitted = specs.filter(hasOwnAdmission);
  const crds = convertedKinds(specs).map(crdOf);
  const conversion = {
    strategy: 'Webhook',
    webhook: { conversionReviewVersions: ['v1'], clientConfig: clientConfig(conversionPath) },
  };
  return [
    ...crds.map((crd) => ({ ...crd, spec: { ...crd.spec, conversion } }) as KubeObject),
    ...configuration('MutatingWebhookConfiguration', [
      ...crds.map(refresh),
      ...admitted.filter(({ defaulters }) => defaulters).map((spec) => admission(spec, 'default', defaultingPath, [])),
      ...ofRules('mutate'),
      ...crds.map(dryRun),
    ]),
    ...configuration('ValidatingWebhookConfiguration', [
      ...admitted
        .filter(({ validators }) => validators)
        .map((spec) => admission(spec, 'validate', validationPath, ['scale'])),
      ...ofRules('validate'),
      ...crds.flatMap(guards),
    ]),
  ];
}

/**
 * CEL. A kind without a spec has its content in top-level fields. Its operator may write those in `.onDelete()`, and a validator must not
 * block the deletion.
 */
function needsValidation({ spec }: CustomResourceDefinition): string {
  const hasSpec = spec.versions.some(({ schema }) => schema.openAPIV3Schema.properties?.['spec'] !== undefined);
  if (hasSpec) return specChanged;
  return `${specChanged} || !has(object.spec) && !has(object.metadata.deletionTimestamp) && (${contentChanged})`;
}

/** The versions in which a write to `/scale` goes through the conversion. Its guard has to read the object. */
export function convertedScales({ spec }: CustomResourceDefinition): readonly CrdVersion[] {
  return spec.versions.filter(
    ({ storage, served, subresources }) => served && !storage && subresources?.scale !== undefined,
  );
}

/**
 * The objects whose `caBundle` the operator sets. Both configurations are among them even if this release has only one, so that
 * running pods set the `caBundle` of a configuration that the next release adds.
 */
export function bundleTargets(specs: readonly WebhookSpec[], name: string): readonly BundleTarget[] {
  return [
    ...convertedKinds(specs).map((kind) => ({ kind: CrdKind, name: crdOf(kind).metadata.name ?? '' })),
    { kind: MutatingWebhookConfiguration, name },
    { kind: ValidatingWebhookConfiguration, name },
  ];
}

export function crdOf(kind: DefinedKind): CustomResourceDefinition {
  return kind.crd().toJSON() as CustomResourceDefinition;
}

function ruleOf(
  { spec }: CustomResourceDefinition,
  versions: readonly CrdVersion[],
  subresources: readonly string[],
): object {
  const { plural } = spec.names;
  return {
    operations: ['CREATE', 'UPDATE'],
    apiGroups: [spec.group],
    apiVersions: versions.map(({ name }) => name),
    resources: [plural, ...subresources.map((subresource) => `${plural}/${subresource}`)],
  };
}
