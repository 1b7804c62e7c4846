/** Records a test's cluster, and reduces it to the state that is compared between runs. */
import { isDeepStrictEqual } from 'node:util';
import type { StoredChange } from '@k8sop/apiserver';
import type { V1Pod, V1Service } from '@k8sop/builders/k8s/core/v1';
import { kindOf } from '@k8sop/builders/kinds';
import { groupOf } from '@k8sop/builders/internal';
import type { KubeObject } from '@k8sop/runtime';
import { type Leaf, toTree, type Tree } from './comparable-tree.ts';
import { afterChange, type Lifecycle, lifecycleIdOf } from './lifecycles.ts';

export interface Outcome {
  /** Objects by `Kind namespace/name`, and the scenario's `result`. */
  readonly state: Readonly<Record<string, Tree>>;
  /** The values that each field has had, by `Kind namespace/name path`. */
  readonly values: ReadonlyMap<string, readonly Leaf[]>;
  readonly lifecycles: ReadonlyMap<string, Lifecycle>;
  /** For each `observedGeneration` that clients wait for, whether it is the object's generation. */
  readonly isObserved: ReadonlyMap<string, boolean>;
}

type Kind = Pick<KubeObject, 'apiVersion' | 'kind'>;

export interface HistoryOptions {
  readonly ignore: readonly string[];
  /** The kinds that the operator reconciles. */
  readonly reconciled: readonly Kind[];
  /** Further kinds that it uses. If several groups have a kind of the same name, all but the first are written `Kind.group`. */
  readonly known?: readonly Kind[];
  /** The part of an object that is compared. @default all of it */
  readonly view?: ((object: KubeObject) => KubeObject) | undefined;
}

/** These record how the cluster reached its state. k8sop's annotations do too, but users set `k8sop.dev/paused`. */
const recordKinds = new Set(['Event', 'Lease']);
const recordFields = matcherOf([
  'metadata.generation',
  'metadata.managedFields',
  'metadata.annotations.deployment.kubernetes.io/revision',
  'metadata.annotations.deprecated.daemonset.template.generation',
  '*observedGeneration',
  '*esourceVersion',
]);
const ownAnnotation = /^metadata\.annotations\.(\w+\.)?k8sop\.dev\/(?!paused$)/;
const ipAddress = /\b\d+\.\d+\.\d+\.\d+\b/g;
/** The field managers of Kubernetes' own controllers. */
const clusterManager = /^(kube-apiserver|kube-controller-manager|kubelet|default-scheduler)$/;

interface WithStatus extends KubeObject {
  readonly status?: { readonly observedGeneration?: unknown; readonly conditions?: unknown };
}

export class ClusterHistory {
  /** Changes of objects that are compared. */
  changeCount = 0;
  /** Those of them that created an object, or changed a compared field. */
  progressCount = 0;
  /** The step of the scenario that is in progress. */
  step = 0;
  /** All objects that exist, also those that are not compared. */
  readonly stored: Map<string, KubeObject> = new Map();
  /** How often an object of each id has been created. */
  readonly creations: Map<string, number> = new Map();
  readonly #objects = new Map<string, Tree>();
  readonly #values = new Map<string, readonly Leaf[]>();
  readonly #lifecycles = new Map<string, Lifecycle>();
  /** UIDs, IP addresses and node ports. An object that is recreated gets new ones. */
  readonly #assigned = new Set<unknown>();
  readonly #isObserved = new Map<string, readonly (readonly [place: string, boolean])[]>();
  /** By kind, the group that is not named in ids. */
  readonly #groups = new Map<string, string>();
  readonly #ignored: RegExp;
  readonly #options: HistoryOptions;

  constructor(options: HistoryOptions) {
    this.#ignored = matcherOf(options.ignore);
    this.#options = options;
    for (const kind of [...options.reconciled, ...(options.known ?? [])]) this.#nameOf(kind);
  }

  /** Like `Secret default/auth`. */
  idOf({ metadata: { namespace, name }, ...kind }: KubeObject): string {
    return `${this.#nameOf(kind)} ${[namespace, name].filter(Boolean).join('/')}`;
  }

  record(change: StoredChange): void {
    const object = (change.after ?? change.before) as KubeObject;
    const { kind } = object;
    const id = this.idOf(object);
    if (change.before === undefined) this.creations.set(id, (this.creations.get(id) ?? 0) + 1);
    if (change.after === undefined) this.stored.delete(id);
    else this.stored.set(id, object);
    for (const value of assignedTo(object)) this.#assigned.add(value);
    const isBuiltIn = kindOf(object.apiVersion, kind) !== undefined;
    const subjects = [kind, this.#nameOf(object), id];
    if ((isBuiltIn && recordKinds.has(kind)) || subjects.some((subject) => this.#ignored.test(subject))) return;
    this.changeCount += 1;
    const isExcluded = (path: string): boolean =>
      this.#ignored.test(path) || subjects.some((subject) => this.#ignored.test(`${subject} ${path}`));
    const isIgnored = (path: string): boolean =>
      ownAnnotation.test(path) || recordFields.test(path) || isExcluded(path);
    if (!isExcluded('history') && (kind === 'Pod' || !isMadeByCluster(object))) {
      const lifecycleId = lifecycleIdOf(id, object);
      this.#lifecycles.set(lifecycleId, afterChange(this.#lifecycles.get(lifecycleId), change, this.step));
    }
    const known = this.#objects.get(id);
    this.#objects.delete(id);
    this.#isObserved.delete(id);
    if (change.after === undefined || isMadeByCluster(object)) return;
    const onLeaf = (path: string, leaf: Leaf): void => {
      const values = this.#values.get(`${id} ${path}`) ?? [];
      const isAssigned = [leaf, ...(String(leaf).match(ipAddress) ?? [])].some((part) => this.#assigned.has(part));
      if (!values.includes(leaf) && !isAssigned) this.#values.set(`${id} ${path}`, [...values, leaf]);
    };
    const hasOwnStatus =
      !isBuiltIn || this.#options.reconciled.some((other) => this.#nameOf(other) === this.#nameOf(object));
    const part = comparable(this.#options.view?.(object) ?? object, { isBuiltIn, hasOwnStatus });
    // An empty selector selects everything, and a custom resource may give any empty object a meaning.
    const keepsEmpty = (path: string): boolean => (isBuiltIn ? /[sS]elector$/ : /^spec\./).test(path);
    this.#objects.set(id, toTree(part, '', { isIgnored, onLeaf, keepsEmpty }) ?? {});
    this.progressCount += Number(!isDeepStrictEqual(known, this.#objects.get(id)));
    const observations = hasOwnStatus && !isExcluded('status') ? observationsOf(object) : [];
    this.#isObserved.set(
      id,
      observations.filter(([path]) => !isExcluded(path)),
    );
  }

  outcome(result: unknown): Outcome {
    const outside = toTree(result, 'result', {
      isIgnored: (path) => recordFields.test(path) || this.#ignored.test(path),
    });
    const state = { ...Object.fromEntries(this.#objects), ...(outside === undefined ? {} : { result: outside }) };
    // Any assigned address equals any other, unless its object is gone.
    const inUse = new Set([...this.stored.values()].flatMap(assignedTo));
    const text = JSON.stringify(state).replaceAll(ipAddress, (address) =>
      this.#assigned.has(address) && !inUse.has(address) ? '<address of a deleted object>' : address,
    );
    return {
      state: JSON.parse(text) as Outcome['state'],
      values: new Map(this.#values),
      lifecycles: new Map(this.#lifecycles),
      isObserved: new Map(
        [...this.#isObserved].flatMap(([id, all]) => all.map(([path, is]) => [`${id} ${path}`, is] as const)),
      ),
    };
  }

  #nameOf(type: Kind): string {
    const [kind, group] = [type.kind, groupOf(type.apiVersion)];
    if (!this.#groups.has(kind)) this.#groups.set(kind, group);
    return this.#groups.get(kind) === group ? kind : `${kind}.${group || 'core'}`;
  }
}

function matcherOf(patterns: readonly string[]): RegExp {
  const sources = patterns.map((pattern) =>
    pattern
      .replaceAll(/\[[\d*]*\]/g, '')
      .replaceAll(/[^\w*]/g, '\\$&')
      .replaceAll('*', '.*'),
  );
  return new RegExp(`^(${sources.join('|') || '(?!)'})$`);
}

function comparable(
  object: KubeObject,
  { isBuiltIn, hasOwnStatus }: { isBuiltIn: boolean; hasOwnStatus: boolean },
): object {
  const { status, data, ...rest } = object as WithStatus & { data?: object };
  const decoded = Object.entries(data ?? {}).map(([key, value]) => [key, Buffer.from(String(value), 'base64')]);
  // `.degradedCondition()` leaves this condition behind after failures.
  const conditions = Array.isArray(status?.conditions)
    ? status.conditions.filter((condition) => condition?.type !== 'Degraded' || condition.status !== 'False')
    : status?.conditions;
  return {
    ...rest,
    data: isBuiltIn && object.kind === 'Secret' ? Object.fromEntries(decoded) : data,
    status: hasOwnStatus ? { ...status, conditions } : undefined,
  };
}

/** Clients wait until the status, or its `Ready` condition, has observed the object's generation. */
function observationsOf({
  metadata: { generation },
  status,
}: WithStatus): readonly (readonly [path: string, boolean])[] {
  const ready = Array.isArray(status?.conditions)
    ? status.conditions.find((condition) => condition?.type === 'Ready')
    : undefined;
  return [
    ['status.observedGeneration', generation !== undefined && status?.observedGeneration === generation],
    ['status.conditions.observedGeneration', generation !== undefined && ready?.observedGeneration === generation],
  ];
}

function assignedTo(object: KubeObject): readonly unknown[] {
  const { kind, metadata } = object;
  if (kind === 'Pod') return [metadata.uid, (object as V1Pod).status?.podIP];
  if (kind !== 'Service') return [metadata.uid];
  const { spec, status } = object as V1Service;
  const ports = spec?.ports?.map(({ nodePort }) => nodePort) ?? [];
  return [metadata.uid, spec?.clusterIP, status?.loadBalancer?.ingress?.[0]?.ip, ...ports];
}

/** ReplicaSets, their pods and the like follow from the operator's objects. A StatefulSet's claims outlive it, so they count. */
function isMadeByCluster({ kind, metadata: { managedFields = [] } }: KubeObject): boolean {
  const isClusters =
    managedFields.length > 0 && managedFields.every(({ manager = '' }) => clusterManager.test(manager));
  return isClusters && kind !== 'PersistentVolumeClaim';
}
