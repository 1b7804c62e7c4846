import { type BootstrapOptions, configurationOf, type IdentifyAnswer, type JoinAnswer } from '@k8sop/raft-core';
import { emptyConfiguration } from '@k8sop/raft-core/internal';
import { ManualClock } from '@k8sop/runtime/internal/testing';
import { describe, expect, it } from 'vitest';
import { TwoObjects } from '../../../test/raft/two-objects.ts';
import { MembershipConfigMap } from './membership-config-map.ts';
import { NodeLifecycle } from './node-lifecycle.ts';
import { discardAdvice } from './recovery-advice.ts';
import type { MemberState, OpenedStorage } from '../protocol/participating-node.ts';
import { readReplicas } from '../membership/wanted-replicas.ts';

/** The first of three empty replicas, whose peers respond as the test sets. */
class Newcomer implements AsyncDisposable {
  readonly clock = new ManualClock();
  readonly api = new TwoObjects();
  readonly configMap = new MembershipConfigMap(this.api.client, { namespace: 'default', clusterName: 'c' });
  readonly warnings: string[] = [];
  readonly rejections: unknown[] = [];
  /** The fields of each `raft: no leader`. */
  readonly diagnoses: object[] = [];
  /** Makes the replica a member of a cluster. */
  memberState: Partial<MemberState> = {};
  readonly asked: number[] = [];
  readonly clusters = new Set<string>();
  /** A member's response to a join request. */
  admission: JoinAnswer | undefined;
  bootstrapped: BootstrapOptions | undefined;
  responses: ReadonlyMap<number, IdentifyAnswer> = new Map();
  /** Called before a peer responds. */
  whenAsked: () => Promise<unknown> = async () => {};
  doing = '';
  lifecycle: NodeLifecycle | undefined;
  readonly #stop = new AbortController();
  #running: Promise<void> = Promise.resolve();

  constructor() {
    this.api.set = { metadata: { creationTimestamp: '2026-01-01T00:00:00Z' }, spec: { replicas: 3 } };
  }

  start(dataDir: string | undefined): void {
    const identity = { uuid: 'u1', clusterId: '', generation: 0 } as OpenedStorage['identity'];
    const storage = { id: 1, identity, empty: true, lastIndex: 0, setAside: undefined };
    const lifecycle = new NodeLifecycle({
      node: {
        start: async () => {},
        restart: async (bootstrap) => void (this.bootstrapped = bootstrap),
        discard: async () => storage,
        memberState: async () => ({
          clusterId: this.bootstrapped?.clusterId ?? '',
          generation: this.bootstrapped?.generation ?? 0,
          member: this.bootstrapped !== undefined,
          leaderId: this.bootstrapped === undefined ? 0 : 1,
          leaderSeenMsAgo: 0,
          configuration: emptyConfiguration,
          ...this.memberState,
        }),
        identify: async (id) => {
          await this.whenAsked();
          return this.responses.get(id);
        },
        ask: async (contact, { clusterId }) => {
          this.clusters.add(clusterId);
          this.asked.push(contact);
          return this.admission;
        },
      },
      storage,
      configMap: this.configMap,
      replicas: (signal) => readReplicas(this.api.client, { namespace: 'default', set: 'c' }, signal),
      settings: {
        id: 1,
        electionTimeoutMs: 150,
        maxVoters: 5,
        peers: undefined,
        dataDir,
        clusterName: 'c',
        set: 'c',
        namespace: 'default',
      },
      recoveryAdvice: discardAdvice,
      clock: this.clock,
      signal: this.#stop.signal,
      doing: (text) => {
        this.doing = text;
      },
      log: (level, message, fields) => {
        if (level === 'warn') this.warnings.push(message);
        if (message === 'raft: no leader') this.diagnoses.push(fields);
        if (message === 'raft: not admitted') this.rejections.push(fields?.['reason']);
      },
    });
    this.lifecycle = lifecycle;
    this.#running = lifecycle.run();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#stop.abort(new Error('the test is over'));
    await this.clock.advanceAsync(0);
    await this.#running;
  }
}

function response(id: number, clusterId: string): IdentifyAnswer {
  const hello = { id, uuid: `u${id}`, clusterId, generation: 1, promiseMs: 150 } as IdentifyAnswer['hello'];
  return {
    hello,
    empty: clusterId === '',
    term: 0,
    leaderId: 0,
    leaderSeenMsAgo: -1,
    lastIndex: 0,
    commit: 0,
    electorate: { voters: [], outgoing: [], settled: false },
  };
}

describe('an empty replica that finds no membership ConfigMap', () => {
  it('bootstraps with memory storage and silent peers once a leader would have recreated the ConfigMap', async () => {
    await using newcomer = new Newcomer();
    newcomer.start(undefined);
    await newcomer.clock.advanceAsync(39_000);
    expect(newcomer.bootstrapped).toBeUndefined();
    expect(newcomer.doing).toContain(
      'there is no membership ConfigMap default/raft-c yet; of the replicas 0, 1, 2, silent: 1, 2',
    );
    await newcomer.clock.advanceAsync(5_000);
    expect(newcomer.bootstrapped).toMatchObject({ generation: 1, configuration: { voters: [{ id: 1, uuid: 'u1' }] } });
    expect((await newcomer.configMap.read(new AbortController().signal))?.record.founder).toEqual({
      id: 1,
      uuid: 'u1',
    });
  });

  it('does not bootstrap with disk storage and silent peers until an administrator confirms it', async () => {
    await using newcomer = new Newcomer();
    newcomer.start('/data');
    await newcomer.clock.advanceAsync(600_000);
    expect(newcomer.bootstrapped).toBeUndefined();
    expect(newcomer.warnings).toContain(
      'raft: cannot rule out an earlier cluster; start the silent replicas, or run the command',
    );
    await newcomer.configMap.vacate(new AbortController().signal);
    await newcomer.clock.advanceAsync(5_000);
    expect(newcomer.bootstrapped).toMatchObject({ generation: 1 });
  });

  it('bootstraps as soon as every replica reports that it is empty', async () => {
    await using newcomer = new Newcomer();
    newcomer.responses = new Map([[3, response(3, '')]]);
    newcomer.start('/data');
    await newcomer.clock.advanceAsync(20_000);
    expect(newcomer.bootstrapped).toBeUndefined();
    expect(newcomer.lifecycle?.outlook).toBe('forming');
    newcomer.responses = new Map([2, 3].map((id) => [id, response(id, '')]));
    await newcomer.clock.advanceAsync(5_000);
    expect(newcomer.bootstrapped).toMatchObject({ generation: 1 });
  });

  it.each([
    { why: 'bootstraps a first install with one Pending pod', generation: 1, bootstraps: true },
    { why: 'leaves it to a person once the StatefulSet was scaled', generation: 2, bootstraps: false },
  ])('$why', async ({ generation, bootstraps }) => {
    await using newcomer = new Newcomer();
    newcomer.api.set = { metadata: { creationTimestamp: '2026-01-01T00:00:00Z', generation }, spec: { replicas: 3 } };
    newcomer.responses = new Map([[3, response(3, '')]]);
    newcomer.start('/data');
    await newcomer.clock.advanceAsync(39_000);
    expect(newcomer.bootstrapped).toBeUndefined();
    await newcomer.clock.advanceAsync(5_000);
    expect(newcomer.bootstrapped !== undefined).toBe(bootstraps);
    expect(
      newcomer.doing.endsWith(
        'silent: 1: start them, or run npx --no-install k8sop-raft discard c --namespace default',
      ),
    ).toBe(!bootstraps);
  });

  it('joins no other cluster than the one that is recorded meanwhile', async () => {
    await using newcomer = new Newcomer();
    newcomer.responses = new Map([
      [2, response(2, 'earlier')],
      [3, response(3, '')],
    ]);
    const founder = { id: 3, uuid: 'u3' };
    const record = { clusterId: 'recorded', generation: 1, founder, voters: [founder], pendingVoters: null };
    newcomer.whenAsked = () => newcomer.configMap.create(record, new AbortController().signal);
    newcomer.start('/data');
    await newcomer.clock.advanceAsync(5_000);
    expect(newcomer.clusters).toEqual(new Set());
    newcomer.responses = new Map([
      [2, response(2, 'earlier')],
      [3, response(3, 'recorded')],
    ]);
    await newcomer.clock.advanceAsync(5_000);
    expect(newcomer.clusters).toEqual(new Set(['recorded']));
  });

  it('keeps sending join requests to a cluster that a peer belongs to, and does not bootstrap', async () => {
    await using newcomer = new Newcomer();
    newcomer.responses = new Map([
      [2, response(2, '')],
      [3, response(3, 'living')],
    ]);
    newcomer.start(undefined);
    await newcomer.clock.advanceAsync(120_000);
    expect(newcomer.bootstrapped).toBeUndefined();
    expect(newcomer.asked.length).toBeGreaterThan(10);
    expect(new Set(newcomer.asked)).toEqual(new Set([3]));
    expect(newcomer.clusters).toEqual(new Set(['living']));
    expect(newcomer.warnings).toContain('raft: the membership ConfigMap is missing');
  });

  it('warns after 10 s that its join request is rejected, then once a minute, and immediately when the reason changes', async () => {
    await using newcomer = new Newcomer();
    newcomer.responses = new Map([[3, response(3, 'living')]]);
    newcomer.start('/data');
    newcomer.admission = { type: 'refused', reason: 'a change is pending: applied 1, wait for 2' };
    await newcomer.clock.advanceAsync(9_000);
    expect(newcomer.rejections).toEqual([]);
    await newcomer.clock.advanceAsync(5_000);
    newcomer.admission = { type: 'refused', reason: 'a change is pending: applied 3, wait for 4' };
    await newcomer.clock.advanceAsync(5_000);
    newcomer.admission = { type: 'refused', reason: 'ordinal 0 is not wanted' };
    await newcomer.clock.advanceAsync(5_000);
    expect(newcomer.rejections).toEqual(['a change is pending: applied 1, wait for 2', 'ordinal 0 is not wanted']);
    await newcomer.clock.advanceAsync(60_000);
    expect(newcomer.rejections).toHaveLength(3);
  });

  it('joins a cluster that another replica bootstraps meanwhile, and warns of nothing', async () => {
    await using newcomer = new Newcomer();
    newcomer.responses = new Map([[3, response(3, 'founded')]]);
    const founder = { id: 3, uuid: 'u3' };
    const record = { clusterId: 'founded', generation: 1, founder, voters: [founder], pendingVoters: null };
    newcomer.whenAsked = () => newcomer.configMap.create(record, new AbortController().signal);
    newcomer.start('/data');
    await newcomer.clock.advanceAsync(0);
    expect(newcomer.asked).toEqual([3]);
    expect(newcomer.warnings).toEqual([]);
  });

  it('does not count an API server outage toward the wait, because no replica could write the ConfigMap', async () => {
    await using newcomer = new Newcomer();
    newcomer.start(undefined);
    await newcomer.clock.advanceAsync(30_000);
    newcomer.api.down = true;
    await newcomer.clock.advanceAsync(60_000);
    newcomer.api.down = false;
    await newcomer.clock.advanceAsync(39_000);
    expect(newcomer.bootstrapped).toBeUndefined();
    await newcomer.clock.advanceAsync(5_000);
    expect(newcomer.bootstrapped).toBeDefined();
  });
});

it('an empty replica that a stale ConfigMap names as only voter finds the current leader, and bootstraps nothing', async () => {
  await using newcomer = new Newcomer();
  const founder = { id: 1, uuid: 'before' };
  const stale = { clusterId: 'living', generation: 1, founder, voters: [founder], pendingVoters: null };
  await newcomer.configMap.create(stale, new AbortController().signal);
  newcomer.responses = new Map([[2, { ...response(2, 'living'), leaderId: 2, leaderSeenMsAgo: 0 }]]);
  newcomer.start(undefined);
  await newcomer.clock.advanceAsync(60_000);
  expect(newcomer.bootstrapped).toBeUndefined();
  expect(new Set(newcomer.asked)).toEqual(new Set([2]));
});

describe('a replica with an empty disk, whose ConfigMap names three voters', () => {
  const { signal } = new AbortController();
  const founder = { id: 1, uuid: 'old1' };
  const voters = [founder, { id: 2, uuid: 'old2' }, { id: 3, uuid: 'old3' }];
  const record = { clusterId: 'old', generation: 1, founder, voters, pendingVoters: null };
  const newerSet = { uid: 'newer', createdAt: '2026-01-03T00:00:00Z' };
  const advice = 'raft: the majority is lost; restore the volumes, or run the command';

  /** `peers`: the cluster id that pods 1 and 2 respond with, as far as they respond. */
  async function started(peers: readonly string[], prepare?: (newcomer: Newcomer) => unknown): Promise<Newcomer> {
    const newcomer = new Newcomer();
    await newcomer.configMap.create(record, signal);
    newcomer.responses = new Map(peers.map((clusterId, index) => [index + 2, response(index + 2, clusterId)]));
    await prepare?.(newcomer);
    newcomer.start('/data');
    await newcomer.clock.advanceAsync(120_000);
    return newcomer;
  }

  function reinstall({ api }: Newcomer): void {
    api.set = { metadata: { uid: newerSet.uid, creationTimestamp: newerSet.createdAt }, spec: { replicas: 3 } };
  }

  it.each([
    { peers: [], outlook: undefined },
    { peers: ['old', 'old'], outlook: undefined },
    { peers: ['', 'old'], outlook: 'lost' },
    { peers: ['', ''], outlook: 'lost' },
  ])(
    'has the outlook $outlook when its peers respond with $peers, and bootstraps nothing',
    async ({ peers, outlook }) => {
      await using newcomer = await started(peers);
      expect([newcomer.lifecycle?.outlook, newcomer.bootstrapped]).toEqual([outlook, undefined]);
    },
  );

  it.each([
    { confirmation: 'that has not expired', expiry: { abandonUntil: '2999-01-01T00:00:00Z' }, generation: 2 },
    { confirmation: 'of an earlier release, without an expiry', expiry: {}, generation: 2 },
    { confirmation: 'that has expired', expiry: { abandonUntil: '1970-01-01T00:00:00Z' }, generation: undefined },
  ])('bootstraps generation $generation with a confirmation $confirmation', async ({ expiry, generation }) => {
    await using newcomer = await started(['', 'old'], ({ configMap }) =>
      configMap.swap({ resourceVersion: '1' }, { ...record, abandon: 1, ...expiry }, signal),
    );
    expect(newcomer.bootstrapped?.generation).toBe(generation);
  });

  it('no longer counts the majority as lost when it is partitioned', async () => {
    await using newcomer = await started(['', 'old']);
    newcomer.responses = new Map();
    await newcomer.clock.advanceAsync(1_000);
    expect(newcomer.lifecycle?.outlook).toBeUndefined();
  });

  it('bootstraps the next generation after a reinstall without the volumes', async () => {
    await using newcomer = await started(['', ''], reinstall);
    expect(newcomer.bootstrapped).toMatchObject({ clusterId: 'old', generation: 2 });
    expect(newcomer.warnings).not.toContain(advice);
  });

  it('waits for the last pod of a reinstall, and does not advise a recovery', async () => {
    await using newcomer = await started([''], reinstall);
    expect([newcomer.bootstrapped, newcomer.warnings]).toEqual([undefined, []]);
  });

  it('leaves a reinstall to an administrator if another replica has quarantined a state', async () => {
    await using newcomer = await started(['', ''], (prepared) => {
      reinstall(prepared);
      prepared.responses = new Map([...prepared.responses, [3, { ...response(3, ''), holdsQuarantine: true }]]);
    });
    expect([newcomer.bootstrapped, newcomer.lifecycle?.outlook]).toEqual([undefined, 'lost']);
    expect(newcomer.doing).toContain('these replicas have quarantined a state: 2. Back up each of them');
  });

  it('leaves a reinstall that kept one volume to an administrator', async () => {
    await using newcomer = await started(['', 'old'], reinstall);
    expect([newcomer.bootstrapped, newcomer.warnings.at(-1)]).toEqual([undefined, advice]);
  });

  it('leaves the loss of all volumes to an administrator once the cluster has had a leader in the recreated StatefulSet', async () => {
    await using newcomer = await started(['', ''], async (prepared) => {
      reinstall(prepared);
      const options = { signal, set: newerSet, confirm: async () => {}, signOfLife: async () => undefined };
      expect(await prepared.configMap.recordVoters({ ...record, leader: founder }, options)).toBe('kept');
    });
    expect([newcomer.bootstrapped, newcomer.warnings.at(-1)]).toEqual([undefined, advice]);
  });
});

describe('a member without a leader', () => {
  const members = (ids: readonly number[]) => ids.map((id) => ({ id, uuid: `u${id}` }));
  const wiped = { ...response(3, ''), hello: { ...response(3, '').hello, uuid: 'new' } };
  const joint = { voters: [1, 2, 3], outgoing: [3], recorded: [1, 2, 3] };

  async function started(
    { voters, outgoing, recorded }: typeof joint,
    peers: readonly IdentifyAnswer[],
  ): Promise<Newcomer> {
    const node = new Newcomer();
    const cluster = { clusterId: 'c', generation: 1 };
    const record = { ...cluster, founder: { id: 3, uuid: 'u3' }, voters: members(recorded), pendingVoters: null };
    await node.configMap.create(record, new AbortController().signal);
    const configuration = { ...configurationOf(members(voters)), outgoing: members(outgoing) };
    node.memberState = { ...cluster, member: true, configuration };
    node.responses = new Map(peers.map((peer) => [peer.hello.id, peer]));
    node.start('/data');
    return node;
  }

  it.each([
    {
      whom: 'a silent previous voter',
      ...joint,
      peers: [response(2, 'c')],
      why: 'of the still needed previous voters 2, no response from 2: start them, or make them reachable',
    },
    {
      whom: 'a previous voter whose disk is gone',
      ...joint,
      peers: [response(2, 'c'), wiped],
      why: 'of the still needed previous voters 2, the storage of 2 was replaced',
    },
    {
      whom: 'a voter that the ConfigMap lacks',
      voters: [1, 2],
      outgoing: [],
      recorded: [1],
      peers: [],
      why: 'of the voters 0, 1, no response from 1: start them, or make them reachable',
    },
  ])('names $whom, and the way out', async ({ peers, why, ...configuration }) => {
    await using node = await started(configuration, peers);
    await node.clock.advanceAsync(30_000);
    const remedy = expect.stringMatching(/original volumes.*permanently lost.*empty volumes.*k8sop-raft discard c/);
    expect(node.diagnoses).toEqual([{ why, remedy }]);
  });

  it('advises no recovery while a peer hears from a leader', async () => {
    await using node = await started(joint, [{ ...response(2, 'c'), leaderId: 3, leaderSeenMsAgo: 0 }]);
    await node.clock.advanceAsync(30_000);
    expect(node.diagnoses).toEqual([{ why: expect.stringContaining('no response from 2') }]);
  });

  it('does not warn if each election ends within 10 s', async () => {
    await using node = await started(joint, []);
    for (const leaderId of [0, 3, 0, 3]) {
      node.memberState = { ...node.memberState, leaderId };
      await node.clock.advanceAsync(10_000);
    }
    expect(node.warnings).toEqual([]);
  });
});

describe('beside a membership ConfigMap that names another cluster', () => {
  const { signal } = new AbortController();
  const founder = { id: 3, uuid: 'u3' };
  const record = { clusterId: 'recorded', generation: 1, founder, voters: [founder], pendingVoters: null };
  const cases = [
    { clusterId: 'stray', advisesEmptying: true },
    { clusterId: 'backup/restored-in-term-3', advisesEmptying: false },
  ];

  it.each(cases)(
    'a follower of $clusterId advises an empty directory: $advisesEmptying',
    async ({ clusterId, advisesEmptying }) => {
      await using newcomer = new Newcomer();
      await newcomer.configMap.create(record, signal);
      newcomer.memberState = { clusterId, generation: 1, member: true };
      newcomer.start('/data');
      await newcomer.clock.advanceAsync(20_000);
      expect(newcomer.warnings.map((warning) => warning.includes('empty'))).toEqual([advisesEmptying]);
    },
  );

  it.each(cases)(
    'the leader of $clusterId advises an empty directory: $advisesEmptying',
    async ({ clusterId, advisesEmptying }) => {
      const { configMap } = new Newcomer();
      await configMap.create(record, signal);
      const options = {
        signal,
        set: undefined,
        confirm: async () => {},
        signOfLife: async () => 'its voters are silent',
      };
      const message = await configMap.recordVoters({ ...record, clusterId, leader: founder }, options).catch(String);
      expect(message).toContain('has stopped writing');
      expect(message.includes('empty')).toBe(advisesEmptying);
    },
  );
});
