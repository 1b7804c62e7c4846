/**
 * The StatefulSet of the manifests under the rules of its controller: it starts from nothing, and an update never
 * breaks the quorum.
 */
import { customResource } from '@k8sop/builders/crd';
import { RaftConfig } from '@k8sop/leader-election';
import {
  nextStep,
  type NodeView,
  type PodState,
  raftReadiness,
  readStatefulSet,
  type StatefulSetState,
  type SetState,
  startHoldMs,
  type StatefulSetObject,
  type Step,
} from '@k8sop/leader-election/test-support';
import { Operator } from '@k8sop/operator-core';
import { describe, expect, it } from 'vitest';

const Site = customResource({ group: 'example.com', version: 'v1', kind: 'Site', spec: { type: 'object' } });
const operator = Operator.for(Site)
  .reconcile(async () => {})
  .withLeaderElection(new RaftConfig('sites').serviceName('sites-raft'));
const template = (await operator.manifests()).objects.find(
  ({ kind }) => kind === 'StatefulSet',
) as unknown as StatefulSetObject;
const { replicas, podManagementPolicy: policy = 'OrderedReady' } = template.spec;
const majority = Math.floor(replicas / 2) + 1;

const view = {
  role: 'follower',
  term: 3,
  caughtUp: true,
  member: 'voter',
  voters: 3,
  promotionDue: false,
  displaced: false,
  hasStuckWrite: false,
} as const;

/**
 * The pods with the results of their readiness probes: `down` fail, all others follow a leader if there is a quorum.
 */
async function probed(pods: SetState['pods'], down: readonly number[]): Promise<SetState['pods']> {
  const existing = pods.filter((pod) => pod !== undefined).length;
  const running = pods.filter((pod, ordinal) => pod !== undefined && !down.includes(ordinal)).length;
  const metadata = { creationTimestamp: '2026-01-01T00:00:00Z', generation: 1 };
  const status = { observedGeneration: 1, replicas: existing };
  const set = await readStatefulSet({ metadata, spec: { replicas, podManagementPolicy: policy }, status });
  const seen: NodeView = { ...view, leaderId: running >= majority ? 1 : 0 };
  const around = {
    maxVoters: 5,
    doing: 'an election is in progress',
    outlook: undefined,
    set,
    wasReady: false,
    isHeld: false,
  };
  const isReady = (ordinal: number): boolean =>
    !down.includes(ordinal) && raftReadiness(seen, { ...around, ordinal }).ok;
  return pods.map((pod, ordinal) => pod && { ...pod, ready: isReady(ordinal) });
}

/** Runs the controller until it waits. @returns the lowest number of running pods on the way, and the final pods. */
async function play(set: SetState, down: readonly number[] = []): Promise<{ fewest: number; pods: SetState['pods'] }> {
  let pods = await probed(set.pods, down);
  let fewest = Number.POSITIVE_INFINITY;
  for (let step: Step = 'waits'; (step = nextStep({ ...set, pods })) !== 'waits'; ) {
    const changed: (PodState | undefined)[] = [...pods];
    if ('create' in step) changed[step.create] = { revision: set.revision, ready: false };
    else changed[step.remove] = undefined;
    fewest = Math.min(fewest, changed.filter((pod, ordinal) => pod !== undefined && !down.includes(ordinal)).length);
    pods = await probed(changed, down);
  }
  return { fewest, pods };
}

const all = (revision: string): PodState[] => Array.from({ length: replicas }, () => ({ revision, ready: true }));
const none = Array.from({ length: replicas }, () => undefined);

describe('the StatefulSet of the manifests', () => {
  it('starts from nothing, although there is no leader before the last pod', async () => {
    expect((await play({ replicas, policy, revision: 'a', pods: none })).pods).toEqual(all('a'));
  });

  it('is updated completely, one pod after the other', async () => {
    expect(await play({ replicas, policy, revision: 'b', pods: all('a') })).toEqual({
      fewest: majority,
      pods: all('b'),
    });
  });

  it.each([0, 1, 2])('loses no second pod to an update while pod %i is down', async (down) => {
    const set = { replicas, revision: 'b', pods: all('a') };
    expect((await play({ ...set, policy }, [down])).fewest).toBe(Number.POSITIVE_INFINITY);
  });

  it('would lose the quorum in an update if it used Parallel while its first pod is down', async () => {
    const set = { replicas, revision: 'b', pods: all('a') };
    expect((await play({ ...set, policy: 'Parallel' }, [0])).fewest).toBeLessThan(majority);
  });
});

describe('a new pod', () => {
  const metadata = { creationTimestamp: '2026-01-01T00:00:00Z', generation: 1 };
  const setWith = (pods: number, spec: Partial<StatefulSetObject['spec']> = {}): Promise<StatefulSetState> =>
    readStatefulSet({
      metadata,
      spec: { ...template.spec, ...spec },
      status: { observedGeneration: 1, replicas: pods },
    });

  it.each([
    { why: 'while other pods have yet to be created', pods: 2, spec: {}, holdMs: 0 },
    { why: 'if it completes the set', pods: 3, spec: {}, holdMs: 4_000 },
    { why: 'if minReadySeconds makes the set wait', pods: 3, spec: { minReadySeconds: 4 }, holdMs: 0 },
    { why: 'if it is the only one', pods: 1, spec: { replicas: 1 }, holdMs: 0 },
  ])('is unready for $holdMs ms $why', async ({ pods, spec, holdMs }) => {
    expect(startHoldMs(await setWith(pods, spec))).toBe(holdMs);
  });

  /** The broken pod reads the set within a second of the last pod's start, and the kubelet notices after three failed probes. */
  async function stepAt(ms: number, broken: number): Promise<Step> {
    const [before, complete] = [await setWith(2), await setWith(3)];
    const around = { maxVoters: 5, doing: '', outlook: undefined, wasReady: false };
    const pods = [0, 1, 2].map((ordinal) => {
      const seen = { ...view, leaderId: ordinal === broken ? 0 : 3 };
      const set = ordinal === broken && ms < 1_000 + 3_000 ? before : complete;
      const isHeld = ordinal === 2 && ms < startHoldMs(complete);
      return { revision: 'a', ready: raftReadiness(seen, { ...around, set, ordinal, isHeld }).ok };
    });
    return nextStep({ replicas, policy, revision: 'b', pods });
  }

  it.each([0, 1])('keeps an update waiting while pod %i has no leader and still reports ready', async (broken) => {
    const times = [0, 1_000, 3_999, 4_000, 10_000];
    expect(await Promise.all(times.map((ms) => stepAt(ms, broken)))).toEqual(times.map(() => 'waits'));
  });
});
