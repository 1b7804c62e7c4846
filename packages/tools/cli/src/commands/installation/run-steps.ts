/** Executes the steps of a rollout or of an uninstall. */
import type { KubeObject } from '@k8sop/builders';
import { ReplicaSet } from '@k8sop/builders/kinds';
import { sleep } from '@k8sop/runtime';
import { CommandError } from '../command-error.ts';
import { isWorkload, type Workload } from '../workload.ts';
import { type Cluster, ignoring, keyOf, resourceOf, titleOf } from './cluster.ts';
import type { DeployLock } from './deploy-lock.ts';
import { hasCaBundle } from './interim.ts';
import { explainPod, podsOf } from './pods.ts';
import { verifiedPatch } from './previous-image.ts';
import { ownsCaBundle, type Step } from './rollout-steps.ts';
import type { Pending, RolloutWatch } from './rollout-watch.ts';

export interface StepOptions {
  readonly force: boolean;
  readonly lock?: DeployLock;
  /** For the step `await-ready`. */
  readonly watch?: RolloutWatch;
}

const pollMs = 500;
/** A longer wait is printed, because a CI log shows no progress line. */
const quietMs = 30_000;

/** @throws CommandError; StatusError; `signal.reason` */
export async function runSteps(
  steps: readonly Step[],
  cluster: Cluster,
  { force, lock, watch }: StepOptions,
): Promise<void> {
  const unblockedRollout = async (): Promise<Pending | undefined> => {
    const pending = await watch?.pending();
    for (const pod of pending?.blockers ?? []) {
      await lock?.assertHeld();
      await cluster.delete(pod).catch(ignoring(409)); // its successor exists already
    }
    return pending;
  };
  const actions: Record<Step['action'], (object: KubeObject) => Promise<unknown>> = {
    async apply(object) {
      const applied = await cluster.apply(object, { force });
      if (isWorkload(object)) watch?.expect(applied);
    },
    delete: (object) => cluster.delete(object),
    'disown-ca-bundle': (crd) => disownCaBundle(crd, cluster),
    'mark-verified': (workload) => patch(workload, verifiedPatch(workload as Workload), cluster),
    'await-ready': () => waitFor(unblockedRollout, cluster),
    'await-no-pods': (workload) => waitFor(() => remainsOf(workload, cluster), cluster),
    'await-ca-bundle': (object) => waitFor(() => missingCaBundle(object, cluster), cluster),
  };
  for (const { action, object } of steps) {
    await lock?.assertHeld();
    await actions[action](object);
  }
  await lock?.assertHeld();
}

async function waitFor(check: () => Promise<Pending | undefined>, { session, signal }: Cluster): Promise<void> {
  const { clock, timeoutMs } = session;
  const startMs = clock.nowMs();
  const printed = new Set<string>();
  for (let pending; (pending = await check()) !== undefined; await sleep(clock, pollMs, { signal })) {
    session.progress(pending.text.replaceAll(/\n */g, ' '));
    const waitedMs = clock.nowMs() - startMs;
    if (waitedMs >= quietMs && !printed.has(pending.text)) {
      printed.add(pending.text);
      session.print('wait', pending.text);
    }
    if (waitedMs < timeoutMs || pending.isSettling === true) continue;
    const message = `after ${timeoutMs / 1000} s (--timeout), ${pending.text}${(await pending.explain?.()) ?? ''}`;
    throw new CommandError('DEPLOY_TIMEOUT', message);
  }
}

function patch(object: KubeObject, change: object, cluster: Cluster): Promise<unknown> {
  return cluster.request((options) => cluster.client.mergePatch(resourceOf(object), keyOf(object), change, options));
}

/** The precondition fails if the CRD has changed, as after an attempt whose response was lost. */
async function disownCaBundle(crd: KubeObject, cluster: Cluster): Promise<void> {
  for (;;) {
    const { resourceVersion, managedFields = [] } = (await cluster.get(crd))?.metadata ?? {};
    const metadata = { resourceVersion, managedFields: managedFields.filter((entry) => !ownsCaBundle(entry)) };
    if ((await patch(crd, { metadata }, cluster).catch(ignoring(409))) !== undefined) return;
  }
}

async function remainsOf(workload: KubeObject, cluster: Cluster): Promise<Pending | undefined> {
  const found = await cluster.get(workload);
  const pods = await podsOf(workload, cluster);
  const running = pods.filter(({ metadata }) => metadata.deletionTimestamp === undefined);
  if (found === undefined && running.length > 0) {
    const commands = new Set(running.map((pod) => cluster.kubectl('delete', replicaSetOf(pod) ?? pod)));
    return { text: ['the pods of a deleted workload still run; to stop them, run:', ...commands].join('\n  ') };
  }
  const [pod] = pods;
  const left = found ?? pod;
  return (
    left && { text: `${titleOf(left)} still exists`, explain: async () => (pod ? await explainPod(pod, cluster) : '') }
  );
}

function replicaSetOf({ metadata: { namespace = '', ownerReferences } }: KubeObject): KubeObject | undefined {
  const owner = ownerReferences?.find(({ kind }) => kind === 'ReplicaSet');
  return owner && ReplicaSet.manifest(owner.name, { metadata: { namespace } });
}

async function missingCaBundle(object: KubeObject, cluster: Cluster): Promise<Pending | undefined> {
  const found = await cluster.get(object);
  return found && hasCaBundle(found) ? undefined : { text: `${titleOf(object)} has no caBundle` };
}
