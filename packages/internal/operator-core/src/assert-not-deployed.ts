/** Keeps a process on a developer's machine from reconciling beside the deployed operator, with which it shares no election. */
import { Deployment, StatefulSet } from '@k8sop/builders/kinds';
import { type AnyKind, type KubeClient, type KubeObject, RuntimeError } from '@k8sop/runtime';

interface Workload extends KubeObject {
  readonly status?: { readonly readyReplicas?: number };
}

const listLimitMs = 5_000;

/** A list that fails, as for a user without that permission, stops nothing. @throws RuntimeError `OPTION_INVALID` */
export async function assertNotDeployed(name: string, client: KubeClient, stop: AbortSignal): Promise<void> {
  const labelSelector = `app.kubernetes.io/component=operator,app.kubernetes.io/name=${name}`;
  const signal = AbortSignal.any([stop, AbortSignal.timeout(listLimitMs)]);
  const scaleCommands = async (kind: AnyKind): Promise<readonly string[]> => {
    const page = await client.listPage(kind, { labelSelector, signal }).catch(() => undefined);
    const workloads: readonly Workload[] = page?.items ?? [];
    return workloads
      .filter(({ status }) => (status?.readyReplicas ?? 0) > 0)
      .map(
        ({ metadata }) =>
          `kubectl scale ${kind.kind.toLowerCase()} ${metadata.name} --namespace ${metadata.namespace} --replicas 0`,
      );
  };
  const commands = (await Promise.all([scaleCommands(Deployment), scaleCommands(StatefulSet)])).flat();
  if (commands.length === 0) return;
  throw new RuntimeError(
    'OPTION_INVALID',
    `${name} runs in this cluster, and both would reconcile the same objects. To try the code without a cluster, use k8sop dev; otherwise stop the pods first: ${commands.join('; ')}`,
  );
}
