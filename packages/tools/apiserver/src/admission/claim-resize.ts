/** The plugin PersistentVolumeClaimResize: a claim grows only if its StorageClass allows that. */
import { compareQuantities } from '@k8sop/builders/internal/quantity';
import type { ApiCore } from '../rest/api-core.ts';
import { forbidden, type ResourceName } from '../rest/reply/status-error.ts';
import { amountsOf } from '../schema/builtin/pod/pod-totals.ts';
import type { KubeObject } from '../store/kube-object.ts';
import { objectAt } from '../store/read-member.ts';
import { classOf } from '../workloads/storage/class-of.ts';

/** Unlike in a cluster, a class that does not exist allows it, because the copy of a plan may lack the classes. */
export function checkClaimResize(resource: ResourceName, claim: KubeObject, old: KubeObject, { store }: ApiCore): void {
  const [size, oldSize] = [claim, old].map((one) =>
    amountsOf(objectAt(objectAt(objectAt(one, 'spec'), 'resources'), 'requests')).get('storage'),
  );
  if (size === undefined || oldSize === undefined || compareQuantities(size, oldSize) <= 0) return;
  const name = classOf(old);
  let allows = name !== '';
  store.collection('storageclasses.storage.k8s.io').forEach(undefined, ({ object }) => {
    if (object.metadata.name === name) allows = object['allowVolumeExpansion'] === true;
  });
  if (allows) return;
  const detail =
    'only dynamically provisioned pvc can be resized and the storageclass that provisions the pvc must support resize';
  throw forbidden(resource, claim.metadata.name, detail);
}
