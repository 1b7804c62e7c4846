/** Warns if one reconcile applies two workloads of one name, and a Service or PodDisruptionBudget that selects both. Sends no request. */
import { sharedNameProblem } from '@k8sop/builders/internal';
import type { KubeObject } from '../../object/kube-object.ts';
import type { Advice } from './advice.ts';

/** `applied` holds the objects as the API server has stored them. The last apply of an object counts. */
export function warnOfSharedNames(applied: readonly KubeObject[], advice: Advice): void {
  if (applied.length < 3) return; // two workloads, and the object that selects them
  const latest = new Map(
    applied.map((object) => [idOf(object.kind, object.metadata.namespace, object.metadata.name), object]),
  );
  const find = (kind: string, namespace: string | undefined, name: string): KubeObject | undefined =>
    latest.get(idOf(kind, namespace, name));
  for (const object of latest.values()) {
    const problem = sharedNameProblem(object, { find });
    if (problem !== undefined) advice.give('K8SOP_SHARED_NAME', problem, object);
  }
}

function idOf(kind: string, namespace = '', name = ''): string {
  return `${kind}/${namespace}/${name}`;
}
