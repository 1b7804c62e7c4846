/** Finds out what differs, and what would fail, before the first write. */
import { isDeepStrictEqual } from 'node:util';
import type { KubeObject } from '@k8sop/builders';
import { isCrd } from '@k8sop/builders/internal';
import { isStatusError } from '@k8sop/runtime';
import { CommandError } from '../command-error.ts';
import { messageOf } from '../command.ts';
import { isWorkload } from '../workload.ts';
import { type Cluster, ignoring, resourceOf, titleOf } from './cluster.ts';
import { type Installation, isOfK8sop, nameOf, readInstallation, type Release } from './installation.ts';
import { type InstallationName, inventoryLabel, inventoryOf } from './inventory.ts';
import { isAllowed } from './permissions.ts';
import { imageAnnotations } from './previous-image.ts';
import { assertDeployable, targetAnnotation } from './refusals.ts';
import { leavesCaBundle, rolloutSteps, type Step, stoppedWorkloads, withAppliedCaBundle } from './rollout-steps.ts';

export interface Rollout {
  /** Its workload records the previous image and the target. */
  readonly release: Release;
  readonly installation: Installation;
  readonly steps: readonly Step[];
  /** Titles of the release's objects that differ from the installed ones. */
  readonly changed: ReadonlySet<string>;
  /** By title, the release's objects as the API server would store them. */
  readonly results: ReadonlyMap<string, KubeObject | undefined>;
}

/** Reads the installation, and sends each write as a dry run. @throws CommandError `DEPLOY_REJECTED`, `DEPLOY_WRITE_FAILED` */
export async function checkedRollout(all: Release, cluster: Cluster, force: boolean): Promise<Rollout> {
  // The release's Pod Security level could stop other pods in a namespace that somebody else has created.
  const namespace = all.objects.find(({ kind }) => kind === 'Namespace');
  const existing = namespace && (await cluster.get(namespace));
  const isForeign = existing !== undefined && !isOfK8sop(existing) && existing.metadata.deletionTimestamp === undefined;
  const wanted = { ...all, objects: all.objects.filter((object) => !isForeign || object !== namespace) };
  const installation = await readInstallation(wanted, cluster);
  await assertDeployable(wanted, installation, cluster, force);
  const { target } = cluster.session;
  const objects = wanted.objects.map((one) => withAppliedCaBundle(wanted, one, installation.current.get(titleOf(one))));
  const annotations = { ...imageAnnotations(wanted, installation), ...(target && { [targetAnnotation]: target }) };
  const release = annotated({ ...wanted, objects }, annotations);
  const isReplaced = stoppedWorkloads(release, installation).some(({ kind }) => kind === release.workload.kind);
  const changed = new Set<string>();
  const results = new Map<string, KubeObject | undefined>();
  const compare = async (object: KubeObject): Promise<void> => {
    // A replaced workload is created again, so its immutable fields and its field managers do not matter.
    const isRenamed = isReplaced && object === release.workload;
    const tried = isRenamed
      ? { ...object, metadata: { ...object.metadata, name: `${object.metadata.name}-next` } }
      : object;
    const installed = installation.current.get(titleOf(object));
    const result = leavesCaBundle(object, installed) ? undefined : await dryRun(tried, release, cluster, force);
    results.set(titleOf(object), result);
    if (!isDeepStrictEqual(contentOf(result), contentOf(installed)) || installed === undefined)
      changed.add(titleOf(object));
  };
  const problems = await problemsOf(release.objects, compare, cluster);
  const steps = rolloutSteps(release, installation, changed);
  await assertDeletable(steps, nameOf(release.workload), cluster, problems);
  return { release, installation, steps, changed, results };
}

/** A release creates only the namespace that is named after the operator. @throws CommandError `DEPLOY_WRITE_FAILED` */
export async function assertNamespaces({ objects }: Release, cluster: Cluster): Promise<void> {
  const commands: string[] = [];
  for (const name of new Set(objects.flatMap(({ metadata }) => metadata.namespace ?? []))) {
    const namespace = { apiVersion: 'v1', kind: 'Namespace', metadata: { name } };
    if (objects.some((object) => titleOf(object) === titleOf(namespace))) continue;
    const isMissing = await cluster.get(namespace).then((found) => found === undefined, ignoring(403));
    if (isMissing) commands.push(`\n  ${cluster.kubectl('create', namespace)}`);
  }
  if (commands.length === 0) return;
  const message = `nothing was changed, because a namespace of the release does not exist; correct its name, or run:${commands.join('')}`;
  throw new CommandError('DEPLOY_WRITE_FAILED', message);
}

function annotated({ objects, workload }: Release, annotations: Record<string, string>): Release {
  const metadata = { ...workload.metadata, annotations: { ...workload.metadata.annotations, ...annotations } };
  const next = { ...workload, metadata };
  return { objects: objects.map((object) => (object === workload ? next : object)), workload: next };
}

/** Sends the deletions as dry runs. @throws CommandError `DEPLOY_WRITE_FAILED`, which lists those that would fail, and `problems` */
export async function assertDeletable(
  steps: readonly Step[],
  installation: InstallationName,
  cluster: Cluster,
  problems: readonly string[] = [],
): Promise<void> {
  const deleted = steps.flatMap(({ action, object }) => (action === 'delete' ? [object] : []));
  const all = [
    ...problems,
    ...(await problemsOf(deleted, (one) => checkDeletion(one, installation, cluster), cluster)),
  ];
  if (all.length === 0) return;
  const message = `nothing was changed, because these writes would fail:\n  ${all.sort().join('\n  ')}`;
  throw new CommandError('DEPLOY_WRITE_FAILED', message);
}

export async function problemsOf(
  objects: readonly KubeObject[],
  check: (object: KubeObject) => Promise<unknown>,
  { signal }: Cluster,
): Promise<string[]> {
  const problems: string[] = [];
  const attempt = (object: KubeObject): Promise<unknown> =>
    check(object).catch((error: unknown) => {
      signal.throwIfAborted();
      if (error instanceof CommandError && error.code === 'DEPLOY_UNREACHABLE') throw error;
      const keep = isCrd(object) ? 'put the value into the kind or its CRD file' : 'put the value into k8sop.config.ts';
      const fix = isStatusError(error, 409)
        ? `; ${keep}, or take the field over with --force-conflicts, which overwrites the other manager's value`
        : '';
      problems.push(`${titleOf(object)}: ${messageOf(error)}${fix}`);
    });
  await Promise.all(objects.map(attempt));
  return problems;
}

/** Returns undefined if the dry run needs a namespace or a role that the release has yet to create. */
async function dryRun(
  object: KubeObject,
  { objects }: Release,
  cluster: Cluster,
  force: boolean,
): Promise<KubeObject | undefined> {
  const { client } = cluster;
  const resource = resourceOf(object);
  try {
    return await cluster.apply(object, { force, dryRun: true });
  } catch (error) {
    if (!isStatusError(error, 404)) throw error;
    if (!(await cluster.request((options) => client.serves(resource, options))))
      throw new CommandError('DEPLOY_WRITE_FAILED', `the cluster does not serve this kind in ${object.apiVersion}`, {
        cause: error,
      });
    const { kind, name } = error.details;
    const isMissing = (one: KubeObject): boolean => resourceOf(one).plural === kind && one.metadata.name === name;
    if (kind === 'namespaces' && !objects.some(isMissing)) throw error;
  }
  if (!(await isAllowed('create', object, cluster)))
    throw new CommandError('DEPLOY_WRITE_FAILED', `you lack the permission to create ${resource.plural}`);
  return undefined;
}

async function checkDeletion(object: KubeObject, installation: InstallationName, cluster: Cluster): Promise<void> {
  const { labels } = object.metadata;
  // The workload replaces a deleted pod.
  if (object.kind === 'Pod' || labels?.[inventoryLabel] === inventoryOf({ metadata: installation }))
    return await cluster.delete(object, true);
  const fix = `deploy the installed release unchanged to label it, or, if it and its dependents may be lost, run ${cluster.kubectl('delete', object, ...(isWorkload(object) ? ['--cascade=foreground'] : []))}`;
  throw new CommandError(
    'DEPLOY_WRITE_FAILED',
    `it must be deleted, but lacks this operator's label ${inventoryLabel}; ${fix}`,
  );
}

/** The object without what the server and controllers maintain, but with the fields that the applier owns. */
function contentOf(object: KubeObject | undefined): unknown {
  const { resourceVersion: _, managedFields, ...metadata } = object?.metadata ?? {};
  const owned = managedFields?.find(({ manager, operation }) => manager === 'kubectl' && operation === 'Apply');
  return { ...object, metadata, status: undefined, owned: owned?.fieldsV1 };
}
