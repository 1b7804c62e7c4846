/** Custom resources and other reconciled objects with their children as a tree, and whether each object is ready. */
import { styleText } from 'node:util';
import type { KubeObject, ObjectMeta } from '@k8sop/builders';
import { Condition } from '@k8sop/runtime';
import type { DevReconcile } from './reconcile-trace.ts';
import { printable } from '../terminal.ts';

export interface Readiness {
  readonly isReady: boolean;
  /** Why it is not ready. */
  readonly reason: string;
}

interface Status {
  readonly conditions?: readonly { type?: string; status?: string; reason?: string; message?: string }[];
}

interface ServiceSpec {
  readonly type?: string;
  readonly selector?: Readonly<Record<string, string>>;
}

interface WorkloadSpec {
  readonly replicas?: number;
  readonly template?: { readonly metadata?: ObjectMeta };
}

/** Undefined for an object that has no notion of readiness, such as a ConfigMap. */
export function readinessOf(object: KubeObject): Readiness | undefined {
  if (object.metadata.deletionTimestamp !== undefined) return { isReady: false, reason: 'terminating' };
  const { conditions } = (object as { readonly status?: Status }).status ?? {};
  const find = (type: string) => (Array.isArray(conditions) ? conditions : []).find((one) => one?.type === type);
  if (object.apiVersion === 'batch/v1' && object.kind === 'Job') {
    return { isReady: find('Complete')?.status === 'True', reason: find('Failed')?.message ?? 'running' };
  }
  const hasRollout = object.apiVersion === 'apps/v1' && /^(Deployment|StatefulSet|DaemonSet)$/.test(object.kind);
  const ready = hasRollout ? Condition.readyAs(object) : find('Ready');
  if (ready === undefined) return undefined;
  return {
    isReady: ready.status === 'True' || ready.reason === 'PodCompleted',
    reason: ready.message || ready.reason || '',
  };
}

/** Such as `WebApp default/shop`. */
export function titleOf({ kind, metadata }: KubeObject, impliedNamespace?: string): string {
  const { namespace, name } = metadata;
  return `${kind} ${namespace === undefined || namespace === impliedNamespace ? '' : `${namespace}/`}${name}`;
}

/** One tree for each custom resource, and for each reconciled built-in object, that no other of these owns. */
export function objectTree(
  customResources: readonly KubeObject[],
  builtIn: readonly KubeObject[],
  hasColor: boolean,
  lastReconciles: (object: KubeObject) => readonly Pick<DevReconcile, 'outcome' | 'err'>[] = () => [],
): string {
  const resources = [...customResources, ...builtIn.filter((object) => lastReconciles(object).length > 0)];
  const oneLine = (text = ''): string => printable(text.replaceAll(/[\s\p{Cc}]+/gu, ' '));
  const paint = (color: 'green' | 'red', text: string): string =>
    hasColor ? styleText(color, text, { validateStream: false }) : text;
  const childrenOf = Map.groupBy([...customResources, ...builtIn], ownerOf);
  const shown = new Set<KubeObject>();

  const lines = (object: KubeObject, owner: KubeObject | undefined, branch: string, indent: string): string[] => {
    if (shown.has(object)) return []; // owners may form a cycle
    shown.add(object);
    const readiness = readinessOf(object);
    const reason = oneLine(readiness?.reason);
    const failure = lastReconciles(object).find(({ outcome }) => outcome === 'failed');
    const mark = failure === undefined ? '' : `  ${paint('red', `reconcile failed: ${oneLine(failure.err?.message)}`)}`;
    const state = readiness?.isReady === true ? paint('green', 'ready') : paint('red', `not ready: ${reason}`);
    const selector = unmatchedSelector(object, builtIn);
    const note = selector === undefined ? '' : `  ${paint('red', `selector ${oneLine(selector)} matches no pod`)}`;
    const children = childrenOf.get(object.metadata.uid) ?? [];
    return [
      `${branch}${titleOf(object, owner?.metadata.namespace)}${readiness === undefined ? '' : `  ${state}`}${note}${mark}\n`,
      ...children.flatMap((child, index) =>
        index === children.length - 1
          ? lines(child, object, `${indent}└─ `, `${indent}   `)
          : lines(child, object, `${indent}├─ `, `${indent}│  `),
      ),
    ];
  };

  const uids = new Set(resources.map(({ metadata }) => metadata.uid));
  const roots = resources.filter((resource) => !uids.has(ownerOf(resource)));
  return [...roots, ...resources].flatMap((root) => lines(root, undefined, '', '')).join('');
}

/** The selector of a Service that matches no pod, unless it matches the pod template of a workload that is scaled to zero. */
function unmatchedSelector(
  service: KubeObject & { readonly spec?: ServiceSpec },
  all: readonly KubeObject[],
): string | undefined {
  if (service.apiVersion !== 'v1' || service.kind !== 'Service' || service.spec?.type === 'ExternalName')
    return undefined;
  const selector = Object.entries(service.spec?.selector ?? {});
  if (selector.length === 0) return undefined;
  const matches = ({ labels }: ObjectMeta = {}): boolean => selector.every(([name, value]) => labels?.[name] === value);
  const isSelected = (object: KubeObject & { readonly spec?: WorkloadSpec }): boolean => {
    if (object.metadata.namespace !== service.metadata.namespace) return false;
    if (object.kind === 'Pod') return matches(object.metadata);
    // A Deployment keeps its earlier ReplicaSets at zero.
    if (object.kind === 'ReplicaSet' && ownerOf(object) !== undefined) return false;
    return object.spec?.replicas === 0 && matches(object.spec.template?.metadata);
  };
  return all.some(isSelected) ? undefined : selector.map((pair) => pair.join('=')).join();
}

/** The owner's UID. A child outside its owner's namespace has a label instead of an owner reference. */
function ownerOf({ metadata }: KubeObject): string | undefined {
  const references = metadata.ownerReferences ?? [];
  return (
    (references.find(({ controller }) => controller === true) ?? references[0])?.uid ??
    metadata.labels?.['k8sop.dev/owner-uid']
  );
}
