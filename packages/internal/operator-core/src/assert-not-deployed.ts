/** Keeps a process on a developer's machine from reconciling beside the deployed operator, unless both take turns through one Lease. */
import { Deployment, Lease, StatefulSet } from '@k8sop/builders/kinds';
import { type AnyKind, type KubeClient, type KubeObject, type ObjectKey, RuntimeError } from '@k8sop/runtime';

interface Workload extends KubeObject {
  readonly status?: { readonly readyReplicas?: number };
}

export interface LocalProcess {
  /** The name of the operator's workload. */
  readonly name: string;
  /** The Lease that this process would acquire, if any. */
  readonly lease: ObjectKey | undefined;
}

const listLimitMs = 5_000;

/** A list that fails, as for a user without that permission, stops nothing. @throws RuntimeError `STATE_CONFLICT` */
export async function assertNotDeployed(
  { name, lease }: LocalProcess,
  client: KubeClient,
  stop: AbortSignal,
): Promise<void> {
  const labelSelector = `app.kubernetes.io/component=operator,app.kubernetes.io/name=${name}`;
  const signal = AbortSignal.any([stop, AbortSignal.timeout(listLimitMs)]);
  const running = async (kind: AnyKind): Promise<readonly Workload[]> => {
    const page = await client.listPage(kind, { labelSelector, signal }).catch(() => undefined);
    const workloads: readonly Workload[] = page?.items ?? [];
    return workloads.filter(({ status }) => (status?.readyReplicas ?? 0) > 0);
  };
  const workloads = (await Promise.all([running(Deployment), running(StatefulSet)])).flat();
  if (workloads.length === 0) return;
  // The holder is a pod's name, which does not show to which of several installations it belongs.
  if (workloads.length === 1 && lease !== undefined) {
    const holder = await holderOf(lease, client, signal);
    if (holder?.startsWith(`${workloads[0]?.metadata.name}-`) === true) return;
  }
  const commands = workloads.map(
    ({ kind, metadata }) =>
      `kubectl scale ${kind.toLowerCase()} ${metadata.name} --namespace ${metadata.namespace} --replicas 0`,
  );
  throw new RuntimeError(
    'STATE_CONFLICT',
    `${name} runs in this cluster, and both would reconcile the same objects. To try the code without a cluster, use k8sop dev; otherwise stop the pods first: ${commands.join('; ')}`,
  );
}

/** Undefined if the Lease cannot be read, or has expired: its last holder may have been a release with another election. */
async function holderOf(lease: ObjectKey, client: KubeClient, signal: AbortSignal): Promise<string | undefined> {
  const stored = await client.get(Lease, lease, { signal }).catch(() => undefined);
  const { holderIdentity, renewTime = '', leaseDurationSeconds = 0 } = stored?.spec ?? {};
  return Date.parse(renewTime) + leaseDurationSeconds * 1_000 > Date.now() ? holderIdentity : undefined;
}
