/** The Ready condition of a node, and the pods on it. */
import type { V1Node } from '@k8sop/builders/k8s/core/v1';
import type { KeyMapper } from '../controller.ts';

/** `True`, `False`, or `Unknown` for an unreachable node; `undefined` before it has reported. */
export function readinessOf(node: V1Node | undefined): string | undefined {
  return node?.status?.conditions?.find(({ type }) => type === 'Ready')?.status;
}

export const podsOfNode: KeyMapper = ({ metadata }, cluster) =>
  cluster
    .list('pods')
    .filter(({ spec }) => spec?.nodeName === metadata.name)
    .map((pod) => `${pod.metadata.namespace}/${pod.metadata.name}`);
