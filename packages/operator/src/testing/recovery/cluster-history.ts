/** Records a test's cluster, and reduces it to the state that is compared between runs. */
import type { StoredChange } from '@k8sop/apiserver';
import type { V1Pod, V1Service } from '@k8sop/builders/k8s/core/v1';
import { kindOf } from '@k8sop/builders/kinds';
import type { KubeObject } from '@k8sop/runtime';
import { afterChange, type Lifecycle, lifecycleIdOf } from './lifecycles.ts';

export type Leaf = string | number | boolean | null;
export type Tree = Leaf | readonly Tree[] | { readonly [key: string]: Tree };

export interface Outcome {
  /** Objects by `Kind namespace/name`, and the scenario's `result`. */
  readonly state: Readonly<Record<string, Tree>>;
  /** The values that each field has had, by `Kind namespace/name path`. */
  readonly values: ReadonlyMap<string, readonly Leaf[]>;
  readonly lifecycles: ReadonlyMap<string, Lifecycle>;
}

export interface HistoryOptions {
  readonly ignore: readonly string[];
  /** The kinds that the operator reconciles. */
  readonly reconciled: readonly string[];
  /** The part of an object that is compared. @default all of it */
  readonly view?: ((object: KubeObject) => KubeObject) | undefined;
}

/** These record how the cluster reached its state. */
const alwaysIgnored = [
  'Event',
  'Lease',
  'metadata.generation',
  'metadata.managedFields',
  'metadata.annotations.deployment.kubernetes.io/revision',
  'metadata.annotations.deprecated.daemonset.template.generation',
  '*observedGeneration',
  '*esourceVersion',
];
/** k8sop's own bookkeeping. Users set `k8sop.dev/paused`. */
const ownAnnotation = /^metadata\.annotations\.(\w+\.)?k8sop\.dev\/(?!paused$)/;
const ipAddress = /\b\d+\.\d+\.\d+\.\d+\b/g;
/** The field managers of Kubernetes' own controllers. */
const clusterManager = /^(kube-|kubelet$|default-scheduler$)/;
const timestamp = /\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(\.\d+)?(Z|[+-]\d\d:\d\d)/g;
const dayMs = 86_400_000;

export class ClusterHistory {
  /** Changes of objects that are compared. */
  changeCount = 0;
  /** The step of the scenario that is in progress. */
  step = 0;
  /** All objects that exist, also those that are not compared. */
  readonly stored: Map<string, KubeObject> = new Map();
  readonly #objects = new Map<string, Tree>();
  readonly #values = new Map<string, readonly Leaf[]>();
  readonly #lifecycles = new Map<string, Lifecycle>();
  /** UIDs, IP addresses and node ports. An object that is recreated gets new ones. */
  readonly #assigned = new Set<unknown>();
  readonly #ignored: RegExp;
  readonly #options: HistoryOptions;

  constructor(options: HistoryOptions) {
    const sources = [...alwaysIgnored, ...options.ignore].map((pattern) =>
      pattern
        .replaceAll(/\[[\d*]*\]/g, '')
        .replaceAll(/[^\w*]/g, '\\$&')
        .replaceAll('*', '.*'),
    );
    this.#ignored = new RegExp(`^(${sources.join('|')})$`);
    this.#options = options;
  }

  record(change: StoredChange): void {
    const object = (change.after ?? change.before) as KubeObject;
    const { kind } = object;
    const id = idOf(object);
    if (change.after === undefined) this.stored.delete(id);
    else this.stored.set(id, object);
    for (const value of assignedTo(object)) this.#assigned.add(value);
    if (this.#ignored.test(kind) || this.#ignored.test(id)) return;
    this.changeCount += 1;
    const isIgnored = (path: string): boolean =>
      ownAnnotation.test(path) || [path, `${kind} ${path}`, `${id} ${path}`].some((name) => this.#ignored.test(name));
    if (!isIgnored('history') && (kind === 'Pod' || !isMadeByCluster(object))) {
      const lifecycleId = lifecycleIdOf(id, object);
      this.#lifecycles.set(lifecycleId, afterChange(this.#lifecycles.get(lifecycleId), change, this.step));
    }
    this.#objects.delete(id);
    if (change.after === undefined || isMadeByCluster(object)) return;
    const onLeaf = (path: string, leaf: Leaf): void => {
      const known = this.#values.get(`${id} ${path}`) ?? [];
      const isAssigned = [leaf, ...(String(leaf).match(ipAddress) ?? [])].some((part) => this.#assigned.has(part));
      if (!known.includes(leaf) && !isAssigned) this.#values.set(`${id} ${path}`, [...known, leaf]);
    };
    this.#objects.set(
      id,
      toTree(this.#comparable(this.#options.view?.(object) ?? object), '', isIgnored, onLeaf) ?? {},
    );
  }

  outcome(result: unknown): Outcome {
    const outside = toTree(
      result,
      'result',
      (path) => this.#ignored.test(path),
      () => {},
    );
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
    };
  }

  #comparable(object: KubeObject): object {
    const { status, data, ...rest } = object as KubeObject & { status?: { conditions?: unknown }; data?: object };
    const isBuiltIn = kindOf(object.apiVersion, object.kind) !== undefined;
    const decoded = Object.entries(data ?? {}).map(([key, value]) => [
      key,
      Buffer.from(String(value), 'base64').toString(),
    ]);
    // `.degradedCondition()` leaves this condition behind after failures.
    const conditions = Array.isArray(status?.conditions)
      ? status.conditions.filter((condition) => condition?.type !== 'Degraded' || condition.status !== 'False')
      : status?.conditions;
    return {
      ...rest,
      data: isBuiltIn && object.kind === 'Secret' ? Object.fromEntries(decoded) : data,
      status: isBuiltIn && !this.#options.reconciled.includes(object.kind) ? undefined : { ...status, conditions },
    };
  }
}

/** Like `Secret default/auth`. */
export function idOf({ kind, metadata: { namespace, name } }: Pick<KubeObject, 'kind' | 'metadata'>): string {
  return `${kind} ${[namespace, name].filter(Boolean).join('/')}`;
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

/** A copy of `value` with sorted keys, without ignored fields, empty maps and empty lists, and with one word for all timestamps. */
function toTree(
  value: unknown,
  path: string,
  isIgnored: (path: string) => boolean,
  onLeaf: (path: string, leaf: Leaf) => void,
): Tree | undefined {
  if (value === undefined || typeof value === 'function' || isIgnored(path)) return undefined;
  if (value instanceof Uint8Array) return toTree(Buffer.from(value).toString(), path, isIgnored, onLeaf);
  if (typeof Object(value).toJSON === 'function') return toTree(Object(value).toJSON(), path, isIgnored, onLeaf);
  if (typeof value !== 'object' || value === null) {
    const leaf = toLeaf(value);
    onLeaf(path, leaf);
    return leaf;
  }
  if (Array.isArray(value) || value instanceof Set) {
    const items = [...value].map((item) => toTree(item, path, isIgnored, onLeaf)).filter((item) => item !== undefined);
    return items.length === 0 ? undefined : items;
  }
  const entries = (value instanceof Map ? [...value] : Object.entries(value))
    .map(
      ([key, part]) =>
        [String(key), toTree(part, path === '' ? String(key) : `${path}.${key}`, isIgnored, onLeaf)] as const,
    )
    .filter((entry): entry is readonly [string, Tree] => entry[1] !== undefined);
  return entries.length === 0 ? undefined : Object.fromEntries(entries.sort(([a], [b]) => (a < b ? -1 : 1)));
}

function toLeaf(value: unknown): Leaf {
  if (value === null || typeof value === 'boolean') return value;
  const isNow = (ms: number): boolean => ms > Date.now() - dayMs && ms < Date.now() + 400 * dayMs;
  const text = String(value as string);
  if (isNow(Number(text)) || isNow(Number(text) * 1_000)) return '<time>';
  return Number.isFinite(value) ? Number(value) : text.replaceAll(timestamp, '<time>');
}
