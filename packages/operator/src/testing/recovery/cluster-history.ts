/** Records a test's cluster, and reduces it to the state that is compared between runs. */
import type { StoredChange } from '@k8sop/apiserver';
import { kindOf } from '@k8sop/builders/kinds';
import type { KubeObject } from '@k8sop/runtime';

export type Leaf = string | number | boolean | null;
export type Tree = Leaf | readonly Tree[] | { readonly [key: string]: Tree };

export interface Outcome {
  /** Objects by `Kind namespace/name`, and the scenario's `result`. */
  readonly state: Readonly<Record<string, Tree>>;
  /** The values that each field has had, by `Kind namespace/name path`. */
  readonly values: ReadonlyMap<string, readonly Leaf[]>;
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
/** The field managers of Kubernetes' own controllers. */
const clusterManager = /^(kube-|kubelet$|default-scheduler$)/;
const timestamp = /\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(\.\d+)?(Z|[+-]\d\d:\d\d)/g;
const dayMs = 86_400_000;

export class ClusterHistory {
  /** Changes of objects that are compared. */
  changeCount = 0;
  readonly #objects = new Map<string, Tree>();
  readonly #values = new Map<string, readonly Leaf[]>();
  readonly #uids = new Set<unknown>();
  readonly #ignored: RegExp;
  readonly #reconciled: readonly string[];

  /** `reconciled`: the kinds that the operator reconciles. */
  constructor(ignore: readonly string[], reconciled: readonly string[]) {
    const sources = [...alwaysIgnored, ...ignore].map((pattern) =>
      pattern
        .replaceAll(/\[[\d*]*\]/g, '')
        .replaceAll(/[^\w*]/g, '\\$&')
        .replaceAll('*', '.*'),
    );
    this.#ignored = new RegExp(`^(${sources.join('|')})$`);
    this.#reconciled = reconciled;
  }

  record({ before, after }: StoredChange): void {
    const object = (after ?? before) as KubeObject;
    const { kind, metadata } = object;
    const id = `${kind} ${[metadata.namespace, metadata.name].filter(Boolean).join('/')}`;
    this.#uids.add(metadata.uid);
    if (this.#ignored.test(kind) || this.#ignored.test(id)) return;
    this.changeCount += 1;
    this.#objects.delete(id);
    if (after === undefined || isMadeByCluster(object)) return;
    const isIgnored = (path: string): boolean =>
      [path, `${kind} ${path}`, `${id} ${path}`].some((name) => this.#ignored.test(name));
    const onLeaf = (path: string, leaf: Leaf): void => {
      const known = this.#values.get(`${id} ${path}`) ?? [];
      if (!known.includes(leaf) && !this.#uids.has(leaf)) this.#values.set(`${id} ${path}`, [...known, leaf]);
    };
    this.#objects.set(id, toTree(this.#comparable(object), '', isIgnored, onLeaf) ?? {});
  }

  outcome(result: unknown): Outcome {
    const outside = toTree(
      result,
      'result',
      (path) => this.#ignored.test(path),
      () => {},
    );
    const state = { ...Object.fromEntries(this.#objects), ...(outside === undefined ? {} : { result: outside }) };
    return { state, values: new Map(this.#values) };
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
      status: isBuiltIn && !this.#reconciled.includes(object.kind) ? undefined : { ...status, conditions },
    };
  }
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
