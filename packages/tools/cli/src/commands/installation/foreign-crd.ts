/** A release holds the CRD of each `customResource()`, also of one that only types some fields of another project's kind. Pure. */
import type { KubeObject } from '@k8sop/builders';
import { isCrd } from '@k8sop/builders/internal';
import type { V1CustomResourceDefinition } from '@k8sop/builders/k8s/apiextensions.k8s.io/v1';
import { installedGrants } from '@k8sop/operator/internal/plan';
import { type Cluster, titleOf } from './cluster.ts';
import { type Installation, isOfK8sop, nameOf, type Release } from './installation.ts';
import type { InstallationName } from './inventory.ts';

type Crd = V1CustomResourceDefinition & KubeObject;

interface Schema {
  readonly properties?: Readonly<Record<string, Schema>>;
  readonly items?: Schema;
  readonly additionalProperties?: Schema | boolean;
  readonly 'x-kubernetes-preserve-unknown-fields'?: boolean;
}

const maxNamed = 10;
/** The API server keeps these fields of an object, whatever its schema says. */
const implicitFields = /^(apiVersion|kind|metadata)(\.|$)/;

/** Describes the first CRD that is not this installation's, and would lose fields or versions. */
export function foreignCrdLoss(
  { objects, workload }: Release,
  installation: Installation,
  cluster: Cluster,
): string | undefined {
  for (const crd of objects.filter(isCrd)) {
    const installed = installation.current.get(titleOf(crd));
    if (installed === undefined || isOfInstallation(installed, nameOf(workload), installation)) continue;
    const lost = lossesOf(crd as Crd, installed as Crd);
    if (lost.length > 0) return describeLoss(installed, lost, cluster);
  }
  return undefined;
}

/** Shards share their CRDs, whose labels all name the one that has deployed last. The roles of the others show that they have them too. */
function isOfInstallation(crd: KubeObject, name: InstallationName, { current, dropped }: Installation): boolean {
  const hasOwnLabels = ({ metadata: { labels = {} } }: KubeObject): boolean =>
    labels['app.kubernetes.io/component'] === 'operator' && labels['app.kubernetes.io/instance'] === name.name;
  if (hasOwnLabels(crd)) return true;
  const installed = [...current.values(), ...dropped];
  if (!isOfK8sop(crd) || installed.filter(isCrd).some(hasOwnLabels)) return false;
  return installedGrants(installed, name).some(
    ({ resource, verbs }) => resource === crd.metadata.name && verbs.includes('watch'),
  );
}

function describeLoss(crd: KubeObject, lost: readonly string[], cluster: Cluster): string {
  const more = lost.length > maxNamed ? ` and ${lost.length - maxNamed} more` : '';
  return `the release would replace the CRD ${crd.metadata.name}, which is not this installation's, and its objects would lose ${lost.slice(0, maxNamed).join(', ')}${more}.
If this operator is to take the CRD over, first deploy a release that has all its versions and fields.
If the kind is another project's, replace its customResource() with generated types, which install no CRD:
  ${cluster.kubectl('get', crd, '-o', 'yaml')} > foreign-crd.yaml
  npx --no-install k8sop-manifests types foreign-crd.yaml > src/foreign-kinds.ts`;
}

function lossesOf(wanted: Crd, installed: Crd): readonly string[] {
  const losses = installed.spec.versions.flatMap(({ name, served, schema }) => {
    const next = wanted.spec.versions.find((version) => version.name === name);
    if (next === undefined) return served ? [`the version ${name}`] : [];
    return prunedFields(schema?.openAPIV3Schema as Schema, next.schema?.openAPIV3Schema as Schema, '');
  });
  return [...new Set(losses)].filter((field) => !implicitFields.test(field));
}

/** The outermost fields that `before` stores and `after` prunes. `*` stands for the keys of a map, and for fields without a schema. */
function prunedFields(before: Schema, after: Schema, path: string): readonly string[] {
  const items = before.items && after.items ? prunedFields(before.items, after.items, `${path}[]`) : [];
  const fields = Object.entries({ ...before.properties, '*': otherFieldsOf(before) }).flatMap(([name, schema]) => {
    if (schema === undefined) return [];
    const field = path === '' ? name : `${path}.${name}`;
    const next = after.properties?.[name] ?? otherFieldsOf(after);
    if (next === anything) return [];
    return next === undefined ? [field] : prunedFields(schema, next, field);
  });
  return [...items, ...fields];
}

const anything: Schema = {};

function otherFieldsOf({ additionalProperties, ...schema }: Schema): Schema | undefined {
  if (typeof additionalProperties === 'object') return additionalProperties;
  return additionalProperties === true || schema['x-kubernetes-preserve-unknown-fields'] === true
    ? anything
    : undefined;
}
