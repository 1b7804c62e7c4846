/** How often objects were deleted and replaced. Two runs can end in equal states although one lost a volume or skipped a restart. Pure. */
import { isDeepStrictEqual } from 'node:util';
import type { StoredChange } from '@k8sop/apiserver';
import { kindOf } from '@k8sop/builders/kinds';
import type { KubeObject } from '@k8sop/runtime';

/** All objects that had one name. */
export interface Lifecycle {
  /** By UID, for each that exists, the step of the scenario in which it was created or last rolled out. */
  readonly renewedInStep: ReadonlyMap<string | undefined, number>;
  readonly deletions: number;
  /** Changes of a pod template, each of which replaces the pods. */
  readonly rollouts: number;
  readonly holdsData: boolean;
  /** How often a Job of this name was created. */
  readonly jobRuns: number;
}

type Lifecycles = ReadonlyMap<string, Lifecycle>;

interface Workload extends KubeObject {
  readonly spec?: {
    readonly template?: unknown;
    readonly persistentVolumeClaimRetentionPolicy?: { readonly whenDeleted?: string };
  };
}

const unborn: Lifecycle = { renewedInStep: new Map(), deletions: 0, rollouts: 0, holdsData: false, jobRuns: 0 };
const dataKinds = new Set(['PersistentVolumeClaim', 'PersistentVolume', 'Namespace', 'CustomResourceDefinition']);

/** Objects with the same `generateName`, such as the pods of a ReplicaSet, replace each other. */
export function lifecycleIdOf(id: string, { metadata: { name = '', generateName } }: KubeObject): string {
  const isRandom = generateName !== undefined && name.length === generateName.length + 5;
  return isRandom ? `${id.slice(0, -5)}*` : id;
}

export function afterChange(known: Lifecycle | undefined, change: StoredChange, step: number): Lifecycle {
  const { before, after } = change as { readonly before?: Workload; readonly after?: Workload };
  const past = known ?? unborn;
  const renewedInStep = new Map(past.renewedInStep);
  if (after === undefined) {
    renewedInStep.delete(before?.metadata.uid);
    return { ...past, renewedInStep, deletions: past.deletions + 1 };
  }
  const isRollout = before?.apiVersion === 'apps/v1' && !isDeepStrictEqual(before.spec?.template, after.spec?.template);
  if (before === undefined || isRollout) renewedInStep.set(after.metadata.uid, step);
  const isNewJob = before === undefined && after.apiVersion === 'batch/v1' && after.kind === 'Job';
  return {
    ...past,
    renewedInStep,
    jobRuns: past.jobRuns + Number(isNewJob),
    rollouts: past.rollouts + Number(isRollout),
    holdsData: holdsData(after),
  };
}

/** One sentence for each object with data that was deleted more often than in all `usual` runs. */
export function extraDeletions(actual: Lifecycles, usual: readonly Lifecycles[]): readonly string[] {
  // Objects with generated names are counted by kind.
  const subjectOf = (id: string): string => (usual.every((run) => run.has(id)) ? id : `${id.split(' ', 1)[0]} *`);
  const countIn = (run: Lifecycles, subject: string): number =>
    [...run].reduce((sum, [id, { deletions }]) => sum + (subjectOf(id) === subject ? deletions : 0), 0);
  const deleted = [...actual].filter(([, { holdsData, deletions }]) => holdsData && deletions > 0);
  return [...Map.groupBy(deleted, ([id]) => subjectOf(id))].flatMap(([subject, objects]) => {
    const [count, limit] = [countIn(actual, subject), Math.max(...usual.map((run) => countIn(run, subject)))];
    const ids = objects.map(([id]) => id).join(', ');
    return count > limit
      ? [`${ids} history: deleted with its data ${times(count)}, and ${times(limit)} without the fault`]
      : [];
  });
}

/** By id, one sentence for each Job that ran more often than in the `usual` runs. Those must all have run it equally often. */
export function repeatedJobs(actual: Lifecycles, usual: readonly Lifecycles[]): ReadonlyMap<string, string> {
  const repeated = new Map<string, string>();
  for (const [id, { jobRuns }] of actual) {
    const [expected = 0, ...others] = usual.map((run) => run.get(id)?.jobRuns);
    if (expected === 0 || others.some((count) => count !== expected)) continue;
    if (jobRuns > expected) repeated.set(id, `${id} ran ${times(jobRuns)}, and ${times(expected)} without the fault`);
  }
  return repeated;
}

/**
 * One sentence for each object that still exists, and lacks the last replacement that it had in all `usual` runs. Only objects from before
 * `beforeStep` count.
 */
export function skippedReplacements(
  actual: Lifecycles,
  usual: readonly Lifecycles[],
  beforeStep: number = Infinity,
): readonly string[] {
  const replacements = ({ deletions, rollouts }: Lifecycle): number => deletions + rollouts;
  const oldest = ({ renewedInStep }: Lifecycle): number => Math.min(...renewedInStep.values());
  return [...actual].flatMap(([id, lifecycle]) => {
    const others = usual.map((run) => run.get(id) ?? unborn);
    const isSkipped = others.every(
      (other) => replacements(other) > replacements(lifecycle) && oldest(other) > oldest(lifecycle),
    );
    const step = Math.min(...others.map(oldest));
    const exists = others.every(({ renewedInStep }) => renewedInStep.size > 0);
    const what = others.some(({ rollouts }) => rollouts > lifecycle.rollouts) ? 'rolled out' : 'replaced';
    return isSkipped && exists && oldest(lifecycle) < beforeStep
      ? [`${id} history: not ${what} after step ${step}, and it is without the fault`]
      : [];
  });
}

/** Any custom resource may stand for a database or a snapshot. The volume of a pod's ephemeral claim is meant to go with the pod. */
function holdsData({ apiVersion, kind, metadata, spec }: Workload): boolean {
  if (metadata.ownerReferences?.some((owner) => owner.kind === 'Pod') === true) return false;
  const deletesClaims = spec?.persistentVolumeClaimRetentionPolicy?.whenDeleted === 'Delete';
  return dataKinds.has(kind) || deletesClaims || kindOf(apiVersion, kind) === undefined;
}

function times(count: number): string {
  return count === 1 ? '1 time' : `${count} times`;
}
