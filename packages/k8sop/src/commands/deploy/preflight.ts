/** Finds out what differs, and what would fail, before the first write. */
import { isDeepStrictEqual } from 'node:util';
import type { KubeObject } from '@k8sop/builders';
import type { V1SelfSubjectAccessReview } from '@k8sop/builders/k8s/authorization.k8s.io/v1';
import type { Kind } from '@k8sop/builders/kinds';
import { isStatusError } from '@k8sop/runtime';
import { messageOf } from '../command.ts';
import { type Cluster, resourceOf, titleOf } from './cluster.ts';
import type { Installation, Release } from './installation.ts';
import { inventoryLabel, inventoryOf } from './inventory.ts';
import { leavesCaBundle, rolloutSteps, type Step, stoppedWorkloads } from './rollout-steps.ts';

const accessReview: Kind<V1SelfSubjectAccessReview & KubeObject> = {
  apiVersion: 'authorization.k8s.io/v1',
  kind: 'SelfSubjectAccessReview',
  plural: 'selfsubjectaccessreviews',
  namespaced: false,
};

export interface Rollout {
  readonly steps: readonly Step[];
  /** Titles of the release's objects that differ from the installed ones. */
  readonly changed: ReadonlySet<string>;
}

/** Sends each write as a dry run. @throws Error that lists every write that would fail */
export async function checkedRollout(
  release: Release,
  installation: Installation,
  cluster: Cluster,
  force: boolean,
): Promise<Rollout> {
  const problems: string[] = [];
  const attempt = (object: KubeObject, check: () => Promise<unknown>): Promise<unknown> =>
    check().catch((error: unknown) => {
      cluster.signal.throwIfAborted();
      const fix = isStatusError(error, 409) ? '; --force-conflicts takes these fields over' : '';
      problems.push(`${titleOf(object)}: ${messageOf(error)}${fix}`);
    });
  const isReplaced = stoppedWorkloads(release, installation).some(({ kind }) => kind === release.workload.kind);
  const changed = new Set<string>();
  const compare = async (object: KubeObject): Promise<void> => {
    // A replaced workload is created again, so its immutable fields and its field managers do not matter.
    const isRenamed = isReplaced && object === release.workload;
    const tried = isRenamed
      ? { ...object, metadata: { ...object.metadata, name: `${object.metadata.name}-next` } }
      : object;
    const installed = installation.current.get(titleOf(object));
    const result = leavesCaBundle(object, installed) ? undefined : await dryRun(tried, release, cluster, force);
    if (!isDeepStrictEqual(contentOf(result), contentOf(installed)) || installed === undefined)
      changed.add(titleOf(object));
  };
  await Promise.all(release.objects.map((object) => attempt(object, () => compare(object))));

  const steps = rolloutSteps(release, installation, changed);
  for (const { object } of steps.filter(({ action }) => action === 'delete')) {
    await attempt(object, () => checkDeletion(object, release, cluster));
  }
  if (problems.length === 0) return { steps, changed };
  throw new Error(`nothing was changed, because these writes would fail:\n  ${problems.sort().join('\n  ')}`);
}

/** Returns undefined if the dry run needs a namespace or a role that the release has yet to create. */
async function dryRun(
  object: KubeObject,
  { objects }: Release,
  cluster: Cluster,
  force: boolean,
): Promise<KubeObject | undefined> {
  const { client, signal } = cluster;
  const resource = resourceOf(object);
  try {
    return await cluster.apply(object, { force, dryRun: true });
  } catch (error) {
    if (!isStatusError(error, 404)) throw error;
    if (!(await client.serves(resource, { signal })))
      throw new Error(`the cluster does not serve ${object.apiVersion}`, { cause: error });
    const { kind, name } = error.details;
    const isMissing = (one: KubeObject): boolean => resourceOf(one).plural === kind && one.metadata.name === name;
    if (kind === 'namespaces' && !objects.some(isMissing)) throw error;
  }
  const group = object.apiVersion.replace(/\/?[^/]*$/, '');
  const resourceAttributes = {
    verb: 'create',
    group,
    resource: resource.plural,
    namespace: object.metadata.namespace ?? '',
  };
  const review = {
    apiVersion: 'authorization.k8s.io/v1',
    kind: 'SelfSubjectAccessReview',
    metadata: {},
    spec: { resourceAttributes },
  } as const;
  const { status } = (await client.create(accessReview, review, { signal })).object;
  if (status?.allowed !== true) throw new Error(`you lack the permission to create ${resource.plural}`);
  return undefined;
}

async function checkDeletion(object: KubeObject, { workload }: Release, cluster: Cluster): Promise<void> {
  const { labels } = object.metadata;
  // The workload replaces a deleted pod.
  if (object.kind === 'Pod' || labels?.[inventoryLabel] === inventoryOf(workload))
    return await cluster.delete(object, true);
  const fix = `deploy the installed release unchanged to label it, or run ${cluster.deleteCommand(object)}`;
  throw new Error(`it must go before the rollout, but lacks this operator's label ${inventoryLabel}; ${fix}`);
}

/** The object without what the server and controllers maintain, but with the fields that the applier owns. */
function contentOf(object: KubeObject | undefined): unknown {
  const { resourceVersion: _, managedFields, ...metadata } = object?.metadata ?? {};
  const owned = managedFields?.find(({ manager, operation }) => manager === 'kubectl' && operation === 'Apply');
  return { ...object, metadata, status: undefined, owned: owned?.fieldsV1 };
}
