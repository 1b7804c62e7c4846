/** Reads what is installed of an operator, for comparison with its next release. */
import type { KubeObject, Manifests } from '@k8sop/builders';
import { isCrd } from '@k8sop/builders/internal';
import type { V1ValidatingWebhookConfiguration as Configuration } from '@k8sop/builders/k8s/admissionregistration.k8s.io/v1';
import * as kinds from '@k8sop/builders/kinds';
import { grantKinds, installedGrants, lockOf } from '@k8sop/operator/internal/plan';
import { CommandError } from '../command-error.ts';
import { withChecksum } from '../pod-checksum.ts';
import { isElectionRole, isWorkload, type Workload } from '../workload.ts';
import { type Cluster, ignoring, titleOf } from './cluster.ts';
import {
  type InstallationName,
  inventoryKinds,
  inventoryLabel,
  inventoryOf,
  isOfRelease,
  withInventory,
} from './inventory.ts';
import { type Pod, podsOf } from './pods.ts';

export interface Release {
  /** In installation order. */
  readonly objects: readonly KubeObject[];
  readonly workload: Workload;
}

export interface Inventory {
  readonly installation: InstallationName;
  /** What releases have applied, in the order of deletion. A workload or webhook configuration counts even without the label. */
  readonly applied: readonly KubeObject[];
  /** Other people's objects with the label. */
  readonly copies: readonly KubeObject[];
  /** The kinds that the user may not list in all namespaces. */
  readonly unlisted: readonly string[];
  /** The Deployment and the StatefulSet of the operator's name. */
  readonly workloads: readonly Workload[];
}

export interface Installation extends Pick<Inventory, 'workloads'> {
  /** The installed counterparts of the release's objects, by title. */
  readonly current: ReadonlyMap<string, KubeObject>;
  /** The objects of the inventory that the release lacks. */
  readonly dropped: readonly KubeObject[];
  readonly pods: readonly Pod[];
  /** The pod that holds the release's Lease. */
  readonly leader: string | undefined;
}

export const workloadKinds: readonly kinds.Kind<KubeObject>[] = [kinds.Deployment, kinds.StatefulSet];
const configurationKinds = inventoryKinds.filter(isConfiguration);

export function releaseOf(bundle: Manifests): Release {
  const { objects } = withInventory(withChecksum(bundle));
  const workload = objects.find(isWorkload);
  if (workload !== undefined) return { objects, workload };
  throw new CommandError('MODULE_INVALID', 'the manifests have no Deployment or StatefulSet');
}

export function nameOf({ metadata: { name = '', namespace = '' } }: KubeObject): InstallationName {
  return { name, namespace };
}

export function isConfiguration({ kind }: Pick<KubeObject, 'kind'>): boolean {
  return kind.endsWith('WebhookConfiguration');
}

export function isOfK8sop({ metadata }: KubeObject): boolean {
  return metadata.labels?.['app.kubernetes.io/managed-by'] === 'k8sop';
}

export function servesWebhooks(workloads: readonly KubeObject[]): boolean {
  return JSON.stringify(workloads).includes('"K8SOP_WEBHOOK_NAME"');
}

export async function readInventory({ name, namespace }: InstallationName, cluster: Cluster): Promise<Inventory> {
  const named = ({ apiVersion, kind, namespaced }: kinds.Kind<KubeObject>): KubeObject => ({
    apiVersion,
    kind,
    metadata: namespaced ? { name, namespace } : { name },
  });
  const workloads = (await read(workloadKinds.map(named), cluster)).filter(isWorkload);
  const configurations = servesWebhooks(workloads) ? await read(configurationKinds.map(named), cluster) : [];
  // A user without cluster-wide permissions can have applied only what is in the operator's namespace.
  const labelSelector = `${inventoryLabel}=${inventoryOf({ metadata: { name, namespace } })}`;
  const unlisted: string[] = [];
  const lists = inventoryKinds.map(async (kind) => {
    const list = (scope: object) => cluster.list(kind, { labelSelector, ...scope }).catch(ignoring(403));
    const all = await list({});
    if (all === undefined) unlisted.push(kind.kind);
    return all ?? (await list({ namespace })) ?? [];
  });
  const labelled = (await Promise.all(lists)).flat();
  const applied = byTitle([
    ...[...configurations, ...workloads].filter(({ metadata }) => metadata.ownerReferences === undefined),
    ...labelled.filter((object) => isOfRelease(object, name)),
  ]);
  const rankOf = (object: KubeObject): number => inventoryKinds.findIndex(({ kind }) => kind === object.kind);
  return {
    installation: { name, namespace },
    applied: [...applied.values()].sort((a, b) => rankOf(a) - rankOf(b)),
    copies: labelled.filter((object) => !applied.has(titleOf(object)) && !object.metadata.ownerReferences),
    unlisted: unlisted.sort(),
    workloads,
  };
}

export async function readInstallation(release: Release, cluster: Cluster): Promise<Installation> {
  const { objects, workload } = release;
  const { applied, workloads } = await readInventory(nameOf(workload), cluster);
  const pods = await podsOf(workload, cluster);
  // The wait for a Deployment needs this permission.
  const query = { namespace: nameOf(workload).namespace, labelSelector: `${inventoryLabel}=${inventoryOf(workload)}` };
  if (workload.kind === 'Deployment') await cluster.list(kinds.ReplicaSet, query);
  const holder = (await electionLease(release, cluster))?.spec?.holderIdentity?.split('_')[0];
  const kept = new Set(objects.map(titleOf));
  return {
    current: byTitle(await read(objects, cluster)),
    dropped: applied.filter((object) => !kept.has(titleOf(object))),
    workloads,
    pods,
    leader: pods.some(({ metadata }) => metadata.name === holder) ? holder : undefined,
  };
}

/** The Lease through which the release's pods elect their leader, if it exists and the user may read it. */
export async function electionLease(
  { objects, workload }: Release,
  cluster: Cluster,
): Promise<ReturnType<typeof kinds.Lease.manifest> | undefined> {
  const lock = workload.kind === 'Deployment' && lockOf(objects.find((object) => isElectionRole(object, workload)));
  if (!lock) return undefined;
  const metadata = { namespace: nameOf(workload).namespace };
  return await cluster.get(kinds.Lease.manifest(lock, { metadata })).catch(ignoring(403));
}

/** The workloads of other installations that have applied or watch these CRDs: shards, other targets, or this operator before a rename. */
export async function otherInstallations(
  workload: KubeObject,
  crds: readonly KubeObject[],
  cluster: Cluster,
): Promise<readonly KubeObject[]> {
  if (crds.length === 0) return [];
  const labelSelector = 'app.kubernetes.io/component=operator,app.kubernetes.io/managed-by in (k8sop,Helm)';
  const lists = [...workloadKinds, ...grantKinds].map((kind) =>
    cluster.list(kind as kinds.Kind<KubeObject>, { labelSelector }).catch(ignoring(403)),
  );
  const objects = (await Promise.all(lists)).flatMap((list) => list ?? []);
  const instanceOf = ({ metadata }: KubeObject): unknown => metadata.labels?.['app.kubernetes.io/instance'];
  const uses = (other: KubeObject, crd: KubeObject): boolean =>
    instanceOf(crd) === instanceOf(other) ||
    installedGrants(objects, nameOf(other)).some(
      ({ resource, verbs }) => resource === crd.metadata.name && verbs.includes('watch'),
    );
  return objects
    .filter((other) => isWorkload(other) && inventoryOf(other) !== inventoryOf(workload))
    .filter((other) => !isCopy(other) && crds.some((crd) => uses(other, crd)));
}

function isCopy({ metadata }: KubeObject): boolean {
  return metadata.name !== metadata.labels?.['app.kubernetes.io/name'];
}

/** The webhook configurations of other installations that have a webhook of this release, as those from before a rename do. */
export async function formerWebhooks(
  { objects, workload }: Release,
  cluster: Cluster,
): Promise<readonly { configuration: KubeObject; installation: InstallationName }[]> {
  const hooksOf = (object: KubeObject) => (object as Configuration).webhooks ?? [];
  const crds = objects.filter(isCrd).map(({ metadata }) => `.${metadata.name}`);
  const labelSelector = `${inventoryLabel},${inventoryLabel}!=${inventoryOf(workload)}`;
  const lists = configurationKinds.map((kind) => cluster.list(kind, { labelSelector }).catch(ignoring(403)));
  return (await Promise.all(lists)).flatMap((list = []) =>
    list.flatMap((configuration) => {
      const isOfOwnKind = (name: string): boolean => crds.includes(name.replace(/^[a-z]+/, ''));
      const namespace = hooksOf(configuration).find(({ name }) => isOfOwnKind(name))?.clientConfig.service?.namespace;
      return namespace === undefined ? [] : [{ configuration, installation: { ...nameOf(configuration), namespace } }];
    }),
  );
}

async function read(wanted: readonly KubeObject[], cluster: Cluster): Promise<KubeObject[]> {
  return (await Promise.all(wanted.map((object) => cluster.get(object)))).filter((found) => found !== undefined);
}

function byTitle(objects: readonly KubeObject[]): ReadonlyMap<string, KubeObject> {
  return new Map(objects.map((object) => [titleOf(object), object]));
}
