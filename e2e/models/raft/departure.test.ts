/** Invariant `orderly-departure`, for the real departure and membership loop on real drivers, on a manual clock. */
import { stopLimitFor } from '@k8sop/runtime/internal';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { shutdownLimitMs } from '../../../packages/internal/leader-election/src/raft/departure/departure-rule.ts';
import type { StorageKind } from '../../../packages/internal/leader-election/src/raft/protocol/node-api.ts';
import type { ApiFault } from './faulty-api-server.ts';
import { StoppingCluster } from './stopping-cluster.ts';
import type { Stop } from './stopping-replica.ts';

const deadlineMs = { disk: 15_000, memory: 10_000, stateless: 10_000 };
/** Two ticks of the model. */
const slackMs = 20;

it("takes the departure's deadline from the limit of an operator's shutdown", () => {
  expect(shutdownLimitMs).toBe(stopLimitFor(0));
});

/** The replica with the highest ordinal stops. */
const roles = {
  leader: { size: 3, leader: 2 },
  follower: { size: 3, leader: 0 },
  'only voter': { size: 2, leader: 1 },
  learner: { size: 2, leader: 0 },
  'only member': { size: 1, leader: 0 },
};

const surroundings = {
  'all is well': async () => {},
  'replica 0 is down': (cluster) => crash(cluster, [0]),
  'replica 1 is down': (cluster) => crash(cluster, [1]),
  'both others are down': async (cluster) => void (await Promise.all([0, 1].map((one) => cluster.replica(one).exit()))),
  'its outboxes have overflowed': async (cluster) => {
    for (const id of [1, 2]) cluster.world.network.route(3, 3)?.peerUnreachable(id, 'its outbox overflowed');
    await cluster.run(100);
  },
  'replica 0 stalls for 3 s': async (cluster) => cluster.replica(0).stall(3_000),
  'the API server is slow': async (cluster) => void (cluster.api.fault = 'slow'),
  'the API server hangs': async (cluster) => void (cluster.api.fault = 'hangs'),
  'the API server forbids': async (cluster) => void (cluster.api.fault = 'forbids'),
  'the API server throttles for 7 s': async (cluster) => injectFor(cluster, 'throttles', 7_000),
  'the API server hangs for 1 s': async (cluster) => injectFor(cluster, 'hangs', 1_000),
  'the API server throttles for 9 s after a reading': async (cluster) => {
    await cluster.run(5_100);
    injectFor(cluster, 'throttles', 9_000);
  },
} satisfies Record<string, (cluster: StoppingCluster) => Promise<void>>;

/** A leader counts a voter as live for two election timeouts after its crash, and may commit a change that depends on it. */
async function crash(cluster: StoppingCluster, ordinals: readonly number[]): Promise<void> {
  for (const ordinal of ordinals) await cluster.replica(ordinal).exit();
  await cluster.run(500);
}

function injectFor({ api, world }: StoppingCluster, fault: ApiFault | undefined, durationMs: number): void {
  api.fault = fault;
  world.clock.setTimer(durationMs, () => (api.fault = undefined));
}

type Row = [
  role: keyof typeof roles,
  storage: StorageKind,
  set: 'unchanged' | 'scaled down' | 'scaled to zero',
  surroundings: keyof typeof surroundings,
  outcome: 'leaves' | 'stays',
  withinMs: number,
  ...problems: string[],
];

describe('a replica that stops', () => {
  it.for<Row>([
    ['leader', 'disk', 'unchanged', 'all is well', 'stays', 300],
    ['leader', 'disk', 'unchanged', 'both others are down', 'stays', 300],
    ['leader', 'disk', 'scaled to zero', 'all is well', 'stays', 300],
    ['leader', 'disk', 'scaled down', 'all is well', 'leaves', 500],
    ['leader', 'disk', 'scaled down', 'the API server is slow', 'leaves', 8_000],
    ['leader', 'disk', 'unchanged', 'the API server hangs', 'stays', 10_000, 'the StatefulSet could not be read'],
    ['leader', 'disk', 'scaled down', 'its outboxes have overflowed', 'leaves', 500],
    ['leader', 'memory', 'unchanged', 'all is well', 'leaves', 500],
    ['leader', 'memory', 'unchanged', 'both others are down', 'stays', 1_100, 'most voters are disconnected'],
    ['leader', 'stateless', 'unchanged', 'the API server hangs', 'stays', 1_300, 'has not confirmed the removal'],
    ['follower', 'disk', 'unchanged', 'the API server forbids', 'stays', 100],
    ['follower', 'disk', 'scaled down', 'the API server throttles for 7 s', 'leaves', 9_000],
    ['follower', 'disk', 'scaled down', 'the API server hangs for 1 s', 'leaves', 2_500],
    ['follower', 'disk', 'scaled down', 'the API server throttles for 9 s after a reading', 'leaves', 11_000],
    ['follower', 'disk', 'scaled down', 'replica 1 is down', 'stays', 15_000, 'voters would be live'],
    ['follower', 'memory', 'unchanged', 'replica 0 stalls for 3 s', 'leaves', 4_000],
    ['follower', 'memory', 'unchanged', 'the API server hangs', 'stays', 10_000, 'has not confirmed the removal'],
    ['follower', 'stateless', 'unchanged', 'all is well', 'leaves', 300],
    ['only voter', 'disk', 'unchanged', 'all is well', 'stays', 100],
    ['only voter', 'disk', 'scaled down', 'all is well', 'leaves', 1_000],
    ['only voter', 'disk', 'scaled down', 'replica 0 stalls for 3 s', 'leaves', 4_500],
    ['only voter', 'memory', 'unchanged', 'replica 0 is down', 'stays', 10_000, 'no learner responds'],
    ['learner', 'disk', 'scaled down', 'all is well', 'leaves', 300],
    ['only member', 'disk', 'unchanged', 'the API server hangs', 'stays', 100],
    ['only member', 'memory', 'unchanged', 'all is well', 'stays', 100],
  ])(
    'as the %s (%s, %s) while %s, %s within %i ms',
    async ([role, storage, set, given, outcome, withinMs, ...problems]) => {
      const { size, leader } = roles[role];
      await using cluster = await StoppingCluster.start(size, storage, leader);
      const replica = cluster.replica(size - 1);
      cluster.api.replicas = { unchanged: size, 'scaled down': size - 1, 'scaled to zero': 0 }[set];
      await surroundings[given](cluster);

      const { left, tookMs } = await cluster.finish(replica.stop(0));

      expect(left).toBe(outcome === 'leaves');
      expect(tookMs).toBeLessThanOrEqual(withinMs + slackMs);
      expect(replica.problems).toEqual(problems.map((text) => expect.stringContaining(text)));
    },
  );

  it('transfers leadership, and lets its caller clean up, while the API server hangs', async () => {
    await using cluster = await StoppingCluster.start(3, 'disk', 2);
    cluster.api.fault = 'hangs';
    const { transferred, transferTookMs } = await cluster.finish(cluster.replica(2).stop(0));
    expect(transferred).toBe(true);
    expect(transferTookMs).toBeLessThan(200);
  });

  it.for([undefined, 'hangs'] as const)(
    'without a state does not wait for replicas that stop too (API server: %s)',
    async (fault) => {
      await using cluster = await StoppingCluster.start(3, 'stateless', 0);
      cluster.api.fault = fault;
      const stops = await cluster.finish(Promise.all(cluster.replicas.map((replica) => replica.stop(0))));
      expect(Math.max(...stops.map(({ tookMs }) => tookMs))).toBeLessThan(2_000);
    },
  );

  it.for([2, 3, 5])(
    'in memory, with all of %i replicas, removes the others instead of passing leadership around',
    async (size) => {
      await using cluster = await StoppingCluster.start(size, 'memory', 0);
      cluster.api.latencyMs = 150; // longer than a leadership transfer
      const stops = await cluster.finish(Promise.all(cluster.replicas.map((replica) => replica.stop(0))));
      expect(Math.max(...stops.map(({ tookMs }) => tookMs))).toBeLessThan(5_000);
      expect(cluster.replicas.flatMap(({ problems }) => problems)).toEqual([]);
    },
  );
});

describe('a new leader', () => {
  it('does not take an unwanted member for down before it could hear from it', async () => {
    await using cluster = await StoppingCluster.start(3, 'disk', 1);
    cluster.api.replicas = 2;
    await cluster.run(5_100); // the first reading
    cluster.replica(2).stall(1_500);
    cluster.world.leader.transferLeadership(1);
    await cluster.run(3_000);
    expect(cluster.members).toEqual([0, 1, 2]);
  });
});

interface ScaleDown {
  readonly storage: 'disk' | 'memory';
  readonly sizes: readonly [from: number, to: number];
  readonly leader: number;
  /** How long after the start of the writes the set is scaled, which decides when the watches notice. */
  readonly atMs: number;
  readonly crashed: readonly number[];
  readonly stalls: readonly { readonly ordinal: number; readonly atMs: number; readonly durationMs: number }[];
  readonly api: { readonly fault: ApiFault | undefined; readonly durationMs: number };
  /** The pods stop together, as with `podManagementPolicy: Parallel`. */
  readonly isParallel: boolean;
  readonly cleanupMs: number;
}

const upToMs = (max: number): fc.Arbitrary<number> => fc.nat(max / 10).map((ticks) => ticks * 10);

/** @param limits the longest faults, and how many replicas of a set may have crashed. */
function scaleDowns(limits: {
  stallMs: number;
  apiMs: number;
  crashes: (size: number) => number;
}): fc.Arbitrary<ScaleDown> {
  return fc.constantFrom<ScaleDown['sizes']>([3, 1], [5, 3], [5, 1], [2, 1]).chain(([from, to]) =>
    fc.record({
      storage: fc.constantFrom('disk', 'memory'),
      sizes: fc.constant([from, to] as const),
      leader: fc.nat(from - 1),
      atMs: upToMs(5_000),
      crashed: fc.uniqueArray(fc.integer({ min: to, max: from - 1 }), {
        maxLength: Math.min(from - to, limits.crashes(from)),
      }),
      stalls: fc.array(
        fc.record({ ordinal: fc.nat(from - 1), atMs: upToMs(300), durationMs: upToMs(limits.stallMs) }),
        {
          maxLength: 2,
        },
      ),
      api: fc.record({ fault: fc.constantFrom(undefined, 'slow', 'throttles'), durationMs: upToMs(limits.apiMs) }),
      isParallel: fc.boolean(),
      cleanupMs: fc.constantFrom(0, 5_000),
    }),
  );
}

async function scaleDown(cluster: StoppingCluster, plan: ScaleDown): Promise<readonly Stop[]> {
  const [, to] = plan.sizes;
  await cluster.run(plan.atMs);
  await crash(cluster, plan.crashed);
  cluster.api.replicas = to;
  injectFor(cluster, plan.api.fault, plan.api.durationMs);
  for (const { ordinal, atMs, durationMs } of plan.stalls)
    cluster.world.clock.setTimer(atMs, () => cluster.replica(ordinal).stall(durationMs));
  const leaving = cluster.replicas.slice(to).filter(({ hasExited }) => !hasExited);
  if (plan.isParallel) return await cluster.finish(Promise.all(leaving.map((replica) => replica.stop(plan.cleanupMs))));
  const stops: Stop[] = [];
  for (const replica of leaving.toReversed()) stops.push(await cluster.finish(replica.stop(plan.cleanupMs)));
  return stops;
}

/** A stalled process notices its deadline only afterwards. */
function expectInTime(stops: readonly Stop[], { storage, stalls }: ScaleDown): void {
  const stallsEndMs = Math.max(0, ...stalls.map(({ atMs, durationMs }) => atMs + durationMs));
  for (const { tookMs } of stops)
    expect(tookMs).toBeLessThanOrEqual(Math.max(deadlineMs[storage], stallsEndMs) + slackMs);
}

describe('a scale-down', { timeout: 600_000 }, () => {
  it('keeps the majority and every acknowledged write if its faults pass before the deadline', async () => {
    const plans = scaleDowns({ stallMs: 2_500, apiMs: 3_000, crashes: (size) => Math.floor((size - 1) / 2) });
    const property = fc.asyncProperty(plans, async (plan) => {
      await using cluster = await StoppingCluster.start(plan.sizes[0], plan.storage, plan.leader);
      expectInTime(await scaleDown(cluster, plan), plan);
      expect(await cluster.hasMajority()).toBe(true);
      expect(cluster.lostWrites).toEqual([]);
    });
    await fc.assert(property, { numRuns: 40 });
  });

  it('ends by the deadline under lasting faults, and loses no write that is on a disk', async () => {
    const plans = scaleDowns({ stallMs: 20_000, apiMs: 60_000, crashes: (size) => size });
    const property = fc.asyncProperty(plans, async (drawn) => {
      const plan = { ...drawn, storage: 'disk' } as const;
      await using cluster = await StoppingCluster.start(plan.sizes[0], plan.storage, plan.leader);
      const stops = await scaleDown(cluster, plan);
      expectInTime(stops, plan);
      await cluster.world.start(...cluster.world.ids);
      await cluster.run(Math.max(0, ...plan.stalls.map(({ durationMs }) => durationMs)));
      expect(await cluster.hasMajority()).toBe(true);
      expect(cluster.lostWrites).toEqual([]);
    });
    await fc.assert(property, { numRuns: 10 });
  });
});
