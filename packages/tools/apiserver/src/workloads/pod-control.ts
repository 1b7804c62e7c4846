/** Creates and deletes the pods of a controller, and records Events on it. */
import type { V1Pod } from '@k8sop/builders/k8s/core/v1';
import { StatusError } from '../rest/reply/status-error.ts';
import type { Cluster } from './cluster.ts';
import type { KindName, Kinds } from './kinds.ts';

/**
 * The most pods that a controller creates or deletes per reconcile. It continues on the watch events of those pods, so
 * a huge replica count doesn't block clients.
 */
export const maxPodsPerReconcile = 500;

type Owner = Kinds[KindName];

/** Returns why a pod was rejected; those after it aren't tried. */
export async function createPods(
  owner: Owner,
  pods: Iterable<V1Pod>,
  cluster: Cluster,
): Promise<StatusError | undefined> {
  for (const pod of pods) {
    let name: string | undefined;
    try {
      ({ name } = (await cluster.create('pods', pod)).metadata);
    } catch (error) {
      if (!(error instanceof StatusError)) throw error;
      const message = `Error creating: ${error.message}`;
      await cluster.event(owner, { type: 'Warning', reason: 'FailedCreate', message });
      return error;
    }
    await cluster.event(owner, { reason: 'SuccessfulCreate', message: `Created pod: ${name}` });
  }
  return undefined;
}

export async function deletePods(owner: Owner, pods: Iterable<V1Pod>, cluster: Cluster): Promise<void> {
  for (const pod of pods) {
    await cluster.delete('pods', pod);
    await cluster.event(owner, { reason: 'SuccessfulDelete', message: `Deleted pod: ${pod.metadata.name}` });
  }
}
