/** The form of an object during a rollout, which serves the old and the new pods. A failed rollout thus leaves the old pods working. */
import { isDeepStrictEqual } from 'node:util';
import type { KubeObject } from '@k8sop/builders';
import { isCrd } from '@k8sop/builders/internal';
import type { V1ValidatingWebhookConfiguration as Configuration } from '@k8sop/builders/k8s/admissionregistration.k8s.io/v1';
import type {
  V1CustomResourceDefinition as Crd,
  V1JSONSchemaProps as Schema,
} from '@k8sop/builders/k8s/apiextensions.k8s.io/v1';
import { isConfiguration } from './installation.ts';

type Webhook = NonNullable<Configuration['webhooks']>[number];

/** Makes cert-manager set the `caBundle`. */
export const caSourceAnnotation = 'cert-manager.io/inject-ca-from';

/** The lists that allow something, and so keep their installed entries. */
const allowances: Readonly<Record<string, readonly string[]>> = {
  Role: ['rules'],
  ClusterRole: ['rules'],
  NetworkPolicy: ['spec', 'ingress'],
  // It limits the permissions of the ClusterRole.
  ValidatingAdmissionPolicy: ['spec', 'matchConstraints', 'resourceRules'],
};

export function interimOf(wanted: KubeObject, installed: KubeObject | undefined): KubeObject {
  if (isConfiguration(wanted)) return { ...wanted, webhooks: interimWebhooks(wanted, installed) } as KubeObject;
  if (installed === undefined) return wanted;
  if (isCrd(wanted)) return interimCrd(wanted as Crd, installed as Crd) as KubeObject;
  const path = allowances[wanted.kind];
  return path === undefined ? wanted : (withEntriesOf(installed, wanted, path) as KubeObject);
}

function withEntriesOf(installed: unknown, wanted: unknown, [field, ...rest]: readonly string[]): unknown {
  if (installed === undefined) return wanted;
  if (field !== undefined)
    return { ...Object(wanted), [field]: withEntriesOf(Object(installed)[field], Object(wanted)[field], rest) };
  const all = [wanted ?? [], installed].flat();
  return all.filter((entry, index) => all.findIndex((other) => isDeepStrictEqual(other, entry)) === index);
}

/**
 * Removed fields and subresources stay, or the old pods would read objects without them and delete what they derive from them. The storage version of a
 * converted kind stays, because the old pods may not know the new one, and because a stored version cannot be rolled back.
 */
function interimCrd(wanted: Crd, installed: Crd): Crd {
  const versions = withInstalledStorage(wanted, installed).spec.versions.map((version) => {
    const before = installed.spec.versions.find(({ name }) => name === version.name);
    return {
      ...version,
      ...(before?.subresources && { subresources: { ...before.subresources, ...version.subresources } }),
      served: version.served || before?.served === true,
      schema: { openAPIV3Schema: withFieldsOf(before?.schema?.openAPIV3Schema, version.schema?.openAPIV3Schema ?? {}) },
    };
  });
  return withInstalledConversion({ ...wanted, spec: { ...wanted.spec, versions } }, installed);
}

export function withInstalledStorage(wanted: Crd, installed: Crd): Crd {
  const stored = installed.spec.versions.find(({ storage }) => storage)?.name;
  if (!isConverted(wanted) || !wanted.spec.versions.some(({ name }) => name === stored)) return wanted;
  const versions = wanted.spec.versions.map((version) => ({ ...version, storage: version.name === stored }));
  return { ...wanted, spec: { ...wanted.spec, versions } };
}

/**
 * A kind's first conversion waits until the old pods are gone: a write whose conversion they reject loses the object's `managedFields`. It
 * cannot wait if the installed CRD has several versions, because the new pods would read unconverted objects.
 */
export function withoutFirstConversion(interim: KubeObject, installed: KubeObject | undefined): KubeObject {
  if (installed === undefined || isConverted(installed) || !isConverted(interim)) return interim;
  const { conversion: _, ...spec } = (interim as Crd).spec;
  const [only, ...others] = (installed as Crd).spec.versions;
  const versions = spec.versions.filter(({ name }) => name === only?.name);
  return others.length > 0 ? interim : ({ ...interim, spec: { ...spec, versions } } as KubeObject);
}

export function isConverted(object: KubeObject | Crd): boolean {
  return (object as Partial<Crd>).spec?.conversion?.strategy === 'Webhook';
}

/** Whether the API server can call all webhooks of a CRD or a configuration. */
export function hasCaBundle(object: KubeObject): boolean {
  const conversion = (object as Partial<Crd>).spec?.conversion?.webhook ?? [];
  return [conversion, webhooksOf(object)].flat().every(({ clientConfig }) => clientConfig?.caBundle);
}

/** After a rename, the pods of the old name convert until the new pods run. */
function withInstalledConversion(wanted: Crd, { metadata, spec }: Crd): Crd {
  const [from, to] = [spec, wanted.spec].map(({ conversion }) => conversion?.webhook?.clientConfig?.service);
  if (from === undefined || to === undefined || (from.name === to.name && from.namespace === to.namespace))
    return wanted;
  const webhook = { conversionReviewVersions: ['v1'], clientConfig: { service: from } };
  const { [caSourceAnnotation]: _, ...annotations } = wanted.metadata.annotations ?? {};
  const source = metadata.annotations?.[caSourceAnnotation];
  return {
    ...wanted,
    metadata: { ...wanted.metadata, annotations: { ...annotations, ...(source && { [caSourceAnnotation]: source }) } },
    spec: { ...wanted.spec, conversion: { strategy: 'Webhook', webhook } },
  };
}

function withFieldsOf(before: Schema | undefined, after: Schema): Schema {
  if (before === undefined || before.type !== after.type) return after;
  const merged = { ...after };
  for (const key of ['items', 'additionalProperties'] as const) {
    if (typeof after[key] === 'object') merged[key] = withFieldsOf(before[key] as Schema, after[key] as Schema);
  }
  if (after.additionalProperties !== undefined) return merged;
  if (before['x-kubernetes-preserve-unknown-fields'] === true) merged['x-kubernetes-preserve-unknown-fields'] = true;
  if (before.properties === undefined) return merged;
  const kept = Object.entries(after.properties ?? {}).map(([name, field]) => [
    name,
    withFieldsOf(before.properties?.[name], field),
  ]);
  return { ...merged, properties: { ...before.properties, ...Object.fromEntries(kept) } };
}

export function webhooksOf(configuration: KubeObject | undefined): readonly Webhook[] {
  return (configuration as Configuration | undefined)?.webhooks ?? [];
}

/** Whether a configuration has a webhook of `.validate(kind, …)` or `.mutate(kind, …)`. */
export function hasRules(configuration: KubeObject): boolean {
  return webhooksOf(configuration).some(isRule);
}

function isRule({ name }: Webhook): boolean {
  return /^(mutate|validate)-\d+\./.test(name);
}

/**
 * The installed webhooks that the release keeps, without those that still wait for their `caBundle`. Rules stay exactly as installed: their
 * names are positions, which may mean another rule in this release, and the old pods do not serve its paths.
 */
function interimWebhooks(wanted: KubeObject, installed: KubeObject | undefined): Webhook[] {
  return webhooksOf(installed)
    .filter(({ clientConfig, failurePolicy }) => clientConfig.caBundle || failurePolicy === 'Fail')
    .flatMap((hook) => {
      // An applied `caBundle` would be removed by the next apply.
      const { caBundle: _, ...clientConfig } = hook.clientConfig;
      return isRule(hook) ? [{ ...hook, clientConfig }] : webhooksOf(wanted).filter(({ name }) => name === hook.name);
    });
}

/** Adds the release's new webhooks, in a form that cannot fail a request. */
export function withNewWebhooks(interim: KubeObject, wanted: KubeObject): KubeObject {
  const kept = webhooksOf(interim);
  const added = webhooksOf(wanted).filter((hook) => !kept.some(({ name }) => name === hook.name));
  return {
    ...wanted,
    webhooks: [...kept, ...added.map((hook) => ({ ...hook, failurePolicy: 'Ignore' }))],
  } as KubeObject;
}
