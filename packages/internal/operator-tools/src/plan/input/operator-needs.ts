/** The kinds and namespaces that `k8sop plan` must copy for an operator, as plain data that can cross a process boundary. */
import type { Manifests } from '@k8sop/builders';
import { groupOf, isCrd } from '@k8sop/builders/internal';
import { kindOf, Namespace } from '@k8sop/builders/kinds';
import { type DeployedSpec, partsOf, reconciles } from '@k8sop/operator-core';
import type { DeployOptions } from '@k8sop/operator-core/manifests';
import { type AnyKind, type KindsIn, type KubeObject, type ResourceKind } from '@k8sop/runtime';
import { includesGroup, inventoryKinds, isDefinedKind } from '@k8sop/runtime/internal';
import { groupKind, resourceName } from '../identity.ts';

/** An `Operator` with a reconcile function, or a `Manager`. */
export interface PlannedOperator {
  manifests(options?: DeployOptions): Promise<Manifests>;
}

/** The objects of one kind that a controller can read or write. */
export interface NeededKind extends ResourceKind {
  /** Empty: all namespaces. */
  readonly namespaces: readonly string[];
  /** Empty: all names. */
  readonly names: readonly string[];
  /** A controller reconciles this kind. */
  readonly primary: boolean;
  /** The operator does not become ready without this kind. */
  readonly required: boolean;
  /** The operator's manifests include the CRD. */
  readonly ownCrd: boolean;
}

/** The kinds and namespaces that a plan must copy for an operator. Only for k8sop's own packages. */
export interface OperatorNeeds {
  readonly kinds: readonly NeededKind[];
  /** The groups of `.owns(kindsIn(…))`. The owners' inventories say which of their kinds to copy. */
  readonly ownedGroups?: readonly (KindsIn & Pick<NeededKind, 'namespaces'>)[];
  /** The Deployment or StatefulSet of the operator in its manifests. */
  readonly workload: { readonly name: string; readonly namespace: string };
}

/** Requests that look like objects, but are not stored. Events are stored, but do not affect a plan. */
const neverCopied = /^Event$|Review$|^Binding$|^Eviction$|^TokenRequest$/;

const verbsWithoutObject = new Set(['use', 'approve', 'sign', 'attest', 'impersonate']);

/** Derives from an operator what a plan must copy. Only for k8sop's own packages. */
export async function operatorNeeds(operator: PlannedOperator, options: DeployOptions = {}): Promise<OperatorNeeds> {
  const specs: readonly DeployedSpec[] = partsOf(operator).controllers.map(({ spec }) => spec);
  const { objects } = await operator.manifests(options);
  const crds = objects.filter(isCrd).map(({ metadata }) => metadata.name);
  const { name = '', namespace = '' } =
    objects.find(({ kind }) => kind === 'Deployment' || kind === 'StatefulSet')?.metadata ?? {};
  const declared = specs.flatMap(needsOf).filter((kind) => kind.primary || !isNeverCopied(kind));
  const kinds = [...Map.groupBy(declared, groupKind).values()].map((same) => same.reduce(merged));
  return {
    kinds: kinds.map((kind) => ({ ...kind, ownCrd: crds.includes(resourceName(kind)) })),
    ownedGroups: specs.flatMap(({ ownedGroups = [], namespaces }) =>
      ownedGroups.map(({ groups }) => ({ groups, namespaces })),
    ),
    workload: { name, namespace },
  };
}

/** What to copy for a plan of `next`, and for one of its baseline. */
export function needsOfBoth(next: OperatorNeeds, baseline: OperatorNeeds | undefined): OperatorNeeds {
  const kinds = Map.groupBy([...next.kinds, ...(baseline?.kinds ?? [])], groupKind);
  const ownedGroups = [...(next.ownedGroups ?? []), ...(baseline?.ownedGroups ?? [])];
  return { ...next, ownedGroups, kinds: [...kinds.values()].map((same) => same.reduce(merged)) };
}

/** The further kinds that the inventories of the owners among `objects` list. */
export function inventoryNeeds(
  { kinds, ownedGroups = [] }: OperatorNeeds,
  objects: readonly KubeObject[],
): readonly NeededKind[] {
  if (ownedGroups.length === 0) return [];
  const primaries = new Set(kinds.filter(({ primary }) => primary).map(groupKind));
  const declared = new Set(kinds.map(resourceName));
  const needed = objects
    .filter((object) => primaries.has(groupKind(object)))
    .flatMap(inventoryKinds)
    .filter((kind) => !declared.has(resourceName(kind)) && isPlausible(kind) && !isNeverCopied(kind))
    .flatMap((kind) =>
      ownedGroups
        .filter((owned) => includesGroup([owned], groupOf(kind.apiVersion)))
        .map(({ namespaces }) => neededKind(kind, namespaces)),
    );
  return [...Map.groupBy(needed, resourceName).values()].map((same) => same.reduce(merged));
}

/** Users can edit an inventory. Secrets that were copied under another kind would not be masked. */
function isPlausible(listed: ResourceKind): boolean {
  const builtIn = kindOf(listed.apiVersion, listed.kind);
  if (builtIn === undefined) return groupOf(listed.apiVersion).includes('.');
  return builtIn.plural === listed.plural && builtIn.namespaced === listed.namespaced;
}

export function isNeverCopied({ apiVersion, kind }: ResourceKind): boolean {
  return neverCopied.test(kind) && /^v1$|\.k8s\.io\//.test(apiVersion);
}

/** Selectors are ignored: an object that a new selector excludes may still hold the operator's finalizer. */
function needsOf(spec: DeployedSpec): readonly NeededKind[] {
  const { namespaces: watched, earlier, owns, watches, uses = [] } = spec;
  const namespaces = watched.length === 0 ? [] : [...watched, ...(earlier?.namespaces ?? [])];
  const need = (kind: AnyKind, more: Partial<NeededKind>): NeededKind => ({ ...neededKind(kind, namespaces), ...more });
  return [
    ...(reconciles(spec) || isDefinedKind(spec.kind) ? [need(spec.kind, { primary: true, required: true })] : []),
    ...owns.map(({ kind, optional }) => need(kind, { required: optional !== true })),
    ...watches.map(({ kind, optional, namespaces: own }) =>
      need(kind, { required: optional !== true, ...(own === undefined ? {} : { namespaces: own }) }),
    ),
    ...(spec.namespaceSelector === undefined ? [] : [need(Namespace, {})]),
    // A signer or a user is not an object that could be copied.
    ...uses
      .filter(({ verbs }) => !verbs.every((verb) => verbsWithoutObject.has(verb)))
      .map(({ kind, names = [] }) => need(kind, { names })),
  ];
}

function neededKind({ apiVersion, kind, plural, namespaced }: AnyKind, namespaces: readonly string[]): NeededKind {
  return {
    apiVersion,
    kind,
    plural,
    namespaced,
    namespaces: namespaced ? namespaces : [],
    names: [],
    primary: false,
    required: false,
    ownCrd: false,
  };
}

function merged(a: NeededKind, b: NeededKind): NeededKind {
  const union = (one: readonly string[], other: readonly string[]): readonly string[] =>
    one.length === 0 || other.length === 0 ? [] : [...new Set([...one, ...other])];
  return {
    ...(b.primary && !a.primary ? b : a),
    namespaces: union(a.namespaces, b.namespaces),
    names: union(a.names, b.names),
    required: a.required || b.required,
  };
}
