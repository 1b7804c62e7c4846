/** Reads what is installed of an operator, for comparison with its next release. */
import type { KubeObject, Manifests } from '@k8sop/builders';
import * as kinds from '@k8sop/builders/kinds';
import { isElectionRole, lockOf } from '../workload.ts';
import { isWorkload } from '../workload.ts';
import { type Cluster, ignoring, titleOf } from './cluster.ts';
import { inventoryKinds, inventoryLabel, inventoryOf, withInventory } from './inventory.ts';
import { type Pod, podsOf } from './pods.ts';

export interface Release {
  /** In installation order. */
  readonly objects: readonly KubeObject[];
  readonly workload: KubeObject;
}

export interface Installation {
  /** The installed counterparts of the release's objects, by title. */
  readonly current: ReadonlyMap<string, KubeObject>;
  /** What the release drops: objects with the inventory label, and a workload or webhook configuration even without it. */
  readonly dropped: readonly KubeObject[];
  /** The Deployment and the StatefulSet of the operator's name. */
  readonly workloads: readonly KubeObject[];
  readonly pods: readonly Pod[];
  /** The pod that holds the release's Lease. */
  readonly leader: string | undefined;
}

const workloadKinds: readonly kinds.Kind<KubeObject>[] = [kinds.Deployment, kinds.StatefulSet];

export function releaseOf(bundle: Manifests): Release {
  const { objects } = withInventory(bundle);
  const workload = objects.find(isWorkload);
  if (workload === undefined) throw new Error('the manifests have no Deployment or StatefulSet');
  return { objects, workload };
}

export function isConfiguration({ kind }: Pick<KubeObject, 'kind'>): boolean {
  return kind.endsWith('WebhookConfiguration');
}

export function isCrd({ kind }: KubeObject): boolean {
  return kind === 'CustomResourceDefinition';
}

export async function readInstallation({ objects, workload }: Release, cluster: Cluster): Promise<Installation> {
  const { name = '', namespace = '' } = workload.metadata;
  const read = async (wanted: readonly KubeObject[]): Promise<KubeObject[]> =>
    (await Promise.all(wanted.map((object) => cluster.get(object)))).filter((found) => found !== undefined);
  const named = ({ apiVersion, kind, namespaced }: kinds.Kind<KubeObject>): KubeObject => ({
    apiVersion,
    kind,
    metadata: namespaced ? { name, namespace } : { name },
  });
  const workloads = await read(workloadKinds.map(named));
  const servesWebhooks = JSON.stringify(workloads).includes('"K8SOP_WEBHOOK_NAME"');
  const configurations = servesWebhooks ? await read(inventoryKinds.filter(isConfiguration).map(named)) : [];
  // A user without cluster-wide permissions can have applied only what is in the operator's namespace.
  const labelSelector = `${inventoryLabel}=${inventoryOf(workload)}`;
  const labelled = inventoryKinds.map(async (kind) => {
    const list = (scope: object) => cluster.list(kind, { labelSelector, ...scope }).catch(ignoring(403));
    return (await list({})) ?? (await list({ namespace })) ?? [];
  });
  const found = [...configurations, ...workloads, ...(await Promise.all(labelled)).flat()];
  const kept = new Set(objects.map(titleOf));
  // Controllers copy labels to the objects that they own.
  const dropped = found.filter((one) => !kept.has(titleOf(one)) && one.metadata.ownerReferences === undefined);
  const pods = await podsOf(workload, cluster);
  // The wait for a Deployment needs this permission.
  if (workload.kind === 'Deployment') await cluster.list(kinds.ReplicaSet, { namespace, labelSelector });
  const lock = lockOf(objects.find((object) => isElectionRole(object, workload)));
  const lease = lock === undefined ? undefined : kinds.Lease.manifest(lock, { metadata: { namespace } });
  const holder = (lease && (await cluster.get(lease).catch(ignoring(403))))?.spec?.holderIdentity?.split('_')[0];
  return {
    current: byTitle(await read(objects)),
    dropped: [...byTitle(dropped).values()],
    workloads,
    pods,
    leader: pods.some(({ metadata }) => metadata.name === holder) ? holder : undefined,
  };
}

/** Workloads of another name or namespace that have installed this release's CRDs: other shards, or this operator before a rename. */
export async function otherInstallations(
  { workload }: Release,
  { current, workloads }: Installation,
  cluster: Cluster,
): Promise<readonly KubeObject[]> {
  if (workloads.length > 0) return [];
  const instance = 'app.kubernetes.io/instance';
  const names = [workload, ...current.values()].flatMap(({ metadata }) => metadata.labels?.[instance] ?? []);
  const labelSelector = `app.kubernetes.io/component=operator,${instance} in (${[...new Set(names)].join()})`;
  const lists = workloadKinds.map((kind) => cluster.list(kind, { labelSelector }).catch(ignoring(403)));
  return (await Promise.all(lists)).flatMap((found) => found ?? []);
}

function byTitle(objects: readonly KubeObject[]): ReadonlyMap<string, KubeObject> {
  return new Map(objects.map((object) => [titleOf(object), object]));
}
