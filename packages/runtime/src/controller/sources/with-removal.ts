/** Tells the deletion of an owned or watched object from its other changes. Pure. */
import type { Change } from '../../cache/informer.ts';
import type { KubeObject } from '../../object/kube-object.ts';
import type { Trigger } from '../../queue/trigger.ts';

/** `trigger`, with a `removal` if `change` is one. `hasSelector`: whether the watch selects objects or namespaces. */
export function withRemoval(trigger: Trigger, change: Change<KubeObject>, hasSelector: boolean): Trigger {
  if (change.object.metadata.deletionTimestamp !== undefined) return { ...trigger, removal: 'deleted' };
  if (change.type !== 'deleted') return trigger;
  return { ...trigger, removal: hasSelector ? 'deletedOrDeselected' : 'deleted' };
}

/** Whether an object can leave this watch although it still exists. */
export function isSelective(watch: { readonly labelSelector?: string; readonly namespaceSelector?: string }): boolean {
  return Boolean(watch.labelSelector) || watch.namespaceSelector !== undefined;
}
