/** Finalizers that the installed release has set and the new release will not remove, so that the deletion of their objects hangs. */
import { groupOf } from '@k8sop/builders/internal';
import type { V1CustomResourceDefinition as Crd } from '@k8sop/builders/k8s/apiextensions.k8s.io/v1';
import { kindOf } from '@k8sop/builders/kinds';
import { reconciles } from '@k8sop/operator-core';
import { finalizersAnnotation, namespaceSelectorsAnnotation } from '@k8sop/operator-core/manifests';
import { type ControllerSpec, defaultFinalizer, parseLabelSelector } from '@k8sop/runtime/internal';
import type { KubeObject } from '@k8sop/runtime';
import { groupKind, resourceName } from '../identity.ts';
import { allowsFinalizers, type Grant, installedGrants, scopeCoverage } from '../input/installed-scope.ts';
import type { OperatorNeeds } from '../input/operator-needs.ts';
import type { Snapshot } from '../input/snapshot.ts';
import { type Finding, note, pluralOf, subjectOf } from '../plan.ts';

interface Upgrade {
  readonly snapshot: Snapshot;
  /** Of the new release. */
  readonly specs: readonly ControllerSpec[];
  readonly workload: OperatorNeeds['workload'];
}

/** What the input shows of the installed release. The workloads of older releases have no annotations. */
interface Installed {
  readonly grants: readonly Grant[];
  readonly finalizers: readonly string[] | undefined;
  readonly namespaceSelectors: readonly string[] | undefined;
}

const ofKubernetes = /^(orphan|foregroundDeletion)$|(^|\.)kubernetes\.io\//;

export function finalizerFindings({ snapshot, specs, workload }: Upgrade): readonly Finding[] {
  const { objects, coverage = [] } = snapshot;
  const running = objects.find(
    ({ kind, metadata }) =>
      /^(Deployment|StatefulSet)$/.test(kind) &&
      metadata.name === workload.name &&
      metadata.namespace === workload.namespace,
  );
  const annotations = running?.metadata.annotations ?? {};
  const installed: Installed = {
    grants: installedGrants(objects, workload),
    finalizers: annotations[finalizersAnnotation]?.split(','),
    namespaceSelectors: annotations[namespaceSelectorsAnnotation]?.split(';'),
  };
  const byKind = Map.groupBy(objects, groupKind);
  const labels = new Map(byKind.get('Namespace')?.map(({ metadata }) => [metadata.name, metadata.labels ?? {}]));
  const crds = (byKind.get('CustomResourceDefinition.apiextensions.k8s.io') ?? []) as unknown as readonly Crd[];
  const findings = objects.flatMap((object) => {
    const { finalizers = [], namespace } = object.metadata;
    if (finalizers.length === 0) return [];
    const controllers = specs.filter(({ kind }) => groupKind(kind) === groupKind(object));
    const resource = resourceOf(object, controllers, crds);
    const grant = installed.grants.find(
      (one) => one.resource === resource && (one.namespace ?? namespace) === namespace && allowsFinalizers(one),
    );
    const held = { object, grant, namespaceLabels: labels.get(namespace) };
    return finalizers.flatMap(
      (name) =>
        (controllers.some(reconciles)
          ? ofKeptKind(name, held, controllers, installed)
          : ofDroppedKind(name, held, installed)) ?? [],
    );
  });
  const usesFinalizers = installed.finalizers !== undefined || specs.some(({ finalizer }) => finalizer !== undefined);
  if (running === undefined || !usesFinalizers || !coverage.some(({ kind }) => kind === scopeCoverage)) return findings;
  const summary =
    "cannot read the installed release's roles and bindings, or all that they cover (forbidden); this release may abandon finalizers";
  return [...findings, note('unknown', summary)];
}

interface Held {
  readonly object: KubeObject;
  /** The permission with which the installed release could set a finalizer on the object. */
  readonly grant: Grant | undefined;
  /** Undefined if the object has no namespace, or that was not copied. */
  readonly namespaceLabels: Readonly<Record<string, string>> | undefined;
}

function ofKeptKind(
  name: string,
  { object, grant, namespaceLabels }: Held,
  controllers: readonly ControllerSpec[],
  installed: Installed,
): Finding | undefined {
  const { namespace = '' } = object.metadata;
  const hangs = (fix: string, action: Finding['action'] = 'fails'): Finding =>
    note(action, `nothing removes the finalizer ${name}, so a deletion hangs; ${fix}`, subjectOf(object));
  const removers = controllers.filter(
    ({ finalizer, earlier }) => finalizer === name || earlier?.finalizers?.includes(name),
  );
  if (removers.length === 0) {
    const isOurs = (grant !== undefined && installed.finalizers?.includes(name)) || isSetBy(name, object, controllers);
    return isOurs ? hangs('list it in .adoptFrom({ finalizers })') : undefined;
  }
  // Without a grant, the object belongs to another shard.
  if (grant === undefined || namespace === '') return undefined;
  const matches = (selector: string | undefined): boolean =>
    selector === undefined || namespaceLabels === undefined || parseLabelSelector(selector)(namespaceLabels);
  const listing = removers.filter(
    ({ namespaces, earlier }) =>
      namespaces.length === 0 || [...namespaces, ...(earlier?.namespaces ?? [])].includes(namespace),
  );
  if (listing.length === 0) return hangs('its namespace is no longer watched; list that in .adoptFrom({ namespaces })');
  if (listing.some(({ namespaceSelector }) => matches(namespaceSelector))) return undefined;
  if (installed.namespaceSelectors?.some(matches) === false) return undefined;
  const hadSelector = installed.grants.some(
    ({ resource, verbs }) => resource === 'namespaces' && verbs.includes('watch'),
  );
  const isCertain = installed.namespaceSelectors !== undefined || !hadSelector;
  return hangs(
    '.namespaceSelector() excludes its namespace; unless another shard watches it, first delete the object, which also deletes its children',
    isCertain ? 'fails' : 'unknown',
  );
}

function ofDroppedKind(name: string, { object, grant }: Held, { finalizers }: Installed): Finding | undefined {
  if (grant === undefined || ofKubernetes.test(name)) return undefined;
  // The operator creates its children, whose finalizers are those of other controllers.
  if (finalizers === undefined ? grant.verbs.includes('create') : !finalizers.includes(name)) return undefined;
  const isOurs =
    finalizers !== undefined || name.startsWith(defaultFinalizer({ ...object, plural: '', namespaced: true }, ''));
  const effect = isOurs ? `so a deletion hangs on the finalizer ${name}` : `and ${name} may be its finalizer`;
  const fix =
    'first delete the objects, which also deletes their children, or deploy a release that lists the finalizer in .adoptFrom({ finalizers })';
  const summary = `the operator no longer reconciles ${pluralOf(object.kind)}, ${effect}; ${fix}`;
  return note(isOurs ? 'fails' : 'unknown', summary, subjectOf(object));
}

/** Whether the field manager of one of the controllers has added the finalizer. */
function isSetBy(name: string, { metadata }: KubeObject, controllers: readonly ControllerSpec[]): boolean {
  const managers = controllers.flatMap(({ fieldManager, earlier }) => [
    fieldManager,
    ...(earlier?.fieldManagers ?? []),
  ]);
  return (metadata.managedFields ?? []).some(
    ({ manager = '', fieldsV1 }) =>
      managers.includes(manager) && Object(fieldsV1)['f:metadata']?.['f:finalizers']?.[`v:"${name}"`] !== undefined,
  );
}

function resourceOf(object: KubeObject, controllers: readonly ControllerSpec[], crds: readonly Crd[]): string {
  const { apiVersion, kind } = object;
  const crd = crds.find(({ spec }) => spec.group === groupOf(object.apiVersion) && spec.names.kind === kind);
  const { plural = pluralOf(kind).toLowerCase() } =
    controllers[0]?.kind ?? kindOf(apiVersion, kind) ?? crd?.spec.names ?? {};
  return resourceName({ apiVersion, plural });
}
