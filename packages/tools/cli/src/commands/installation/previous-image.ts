/** Records on the workload which image ran before its own, so that the way back is known after a failed rollout and after a successful one. */
import type { KubeObject } from '@k8sop/builders';
import type { Workload } from '../workload.ts';
import type { Installation, Release } from './installation.ts';
import { isOrphan, isReady, type Pod, restartsOf } from './pods.ts';

const previousAnnotation = 'k8sop.dev/previous-image';
/** Present until the rollout of the workload's image has finished. */
const unverifiedAnnotation = 'k8sop.dev/unverified-image';

export function imageOf({ spec }: Workload): string | undefined {
  return spec.template.spec.containers.find(({ name }) => name === 'operator')?.image;
}

function imageOfPod({ spec }: Pod): string | undefined {
  return spec?.containers.find(({ name }) => name === 'operator')?.image;
}

/** A Raft member is unready while it lacks a leader. */
function isRunningOrphan(pod: Pod): boolean {
  return isOrphan(pod) && pod.status?.phase === 'Running' && restartsOf(pod) === 0;
}

export function previousImageOf({ metadata }: KubeObject): string | undefined {
  return metadata.annotations?.[previousAnnotation];
}

/** The image of the last release that ran. kubectl and k8sop 0.3 record nothing, so ready pods count for more than their workload. */
export function workingImage(
  { workload }: Release,
  { workloads: [installed], pods }: Installation,
): string | undefined {
  if (installed === undefined) return [...pods.filter(isReady), ...pods.filter(isRunningOrphan)].map(imageOfPod)[0];
  const isResumed = isUnverified(installed) && imageOf(installed) === imageOf(workload);
  const ready = pods.filter(isReady).map(imageOfPod);
  // `kubectl rollout undo` restores the annotations from before the verification, and a killed command leaves them.
  const isCalm = pods.length > 0 && ready.length === pods.length && pods.every((pod) => restartsOf(pod) === 0);
  const hasRun = isCalm && ready.every((image) => image === imageOf(installed));
  if (isUnverified(installed) && !hasRun) return previousImageOf(installed);
  if (isResumed) return previousImageOf(installed) ?? imageOf(installed);
  return ready.includes(imageOf(installed)) ? imageOf(installed) : (ready[0] ?? imageOf(installed));
}

/** The annotations are part of the workload's manifest, so they change in the same write as its image. */
export function imageAnnotations(release: Release, installation: Installation): Record<string, string> {
  const [installed] = installation.workloads;
  const isSame = installed !== undefined && imageOf(installed) === imageOf(release.workload);
  const previous = isSame ? previousImageOf(installed) : workingImage(release, installation);
  return {
    ...(previous === undefined ? {} : { [previousAnnotation]: previous }),
    ...(isSame && !isUnverified(installed) ? {} : { [unverifiedAnnotation]: 'true' }),
  };
}

export function isUnverified({ metadata }: KubeObject): boolean {
  return metadata.annotations?.[unverifiedAnnotation] !== undefined;
}

/** The merge patch for a workload whose rollout has finished. After a rollback, the previous image is its own. */
export function verifiedPatch(workload: Workload): object {
  const isRollback = previousImageOf(workload) === imageOf(workload);
  return {
    metadata: { annotations: { [unverifiedAnnotation]: null, ...(isRollback && { [previousAnnotation]: null }) } },
  };
}
