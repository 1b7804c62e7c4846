/** The differences between two states of an object that matter to people. Plans and the reports of reconciles share these rules. */
import { type FieldChange, fieldChanges } from './field-changes.ts';
import { asJson, type KubeObject } from './kube-object.ts';

interface Workload extends KubeObject {
  readonly spec?: {
    readonly replicas?: number;
    readonly paused?: boolean;
    readonly updateStrategy?: { readonly type?: string; readonly rollingUpdate?: { readonly partition?: number } };
  };
}

/** These change with every write, every new manifest or every new leader. */
const bookkeeping =
  /\.lastTransitionTime$|^metadata\.annotations\["k8sop\.dev\/(fence|manifest-hash)"\]$|^status.*\.observedGeneration$/;

/** The changes outside the status. */
export function contentChanges(before: Partial<KubeObject>, after: KubeObject): readonly FieldChange[] {
  const [one, other] = [before, after].map((object) => {
    const { apiVersion: _, kind: __, status: ___, metadata, ...content } = object as KubeObject & { status?: unknown };
    const { labels, annotations, finalizers, ownerReferences } = metadata ?? {};
    return { ...content, metadata: { labels, annotations, finalizers, ownerReferences } };
  });
  return fieldChanges(one, other).filter(({ path }) => !bookkeeping.test(path));
}

/** The changes inside the status. */
export function statusChanges(before: KubeObject, after: KubeObject): readonly FieldChange[] {
  return fieldChanges(asJson(before)['status'], asJson(after)['status'], 'status').filter(
    ({ path }) => !bookkeeping.test(path),
  );
}

/** Whether a new pod template replaces running pods of a workload that goes from `before` to `after`. */
export function rollsPods(before: KubeObject, after: KubeObject): boolean {
  const isRolling = after.apiVersion.startsWith('apps/') && /^(Deployment|StatefulSet|DaemonSet)$/.test(after.kind);
  const hasPods = [before, after].every((workload: Workload) => workload.spec?.replicas !== 0);
  return isRolling && hasPods && heldPods(after) < Number.POSITIVE_INFINITY;
}

/** How many pods a workload keeps from being updated. */
export function heldPods(workload: KubeObject): number {
  const { paused, updateStrategy } = (workload as Workload).spec ?? {};
  if (paused === true || updateStrategy?.type === 'OnDelete') return Number.POSITIVE_INFINITY;
  return updateStrategy?.rollingUpdate?.partition ?? 0;
}
