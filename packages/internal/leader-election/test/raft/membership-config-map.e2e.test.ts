/**
 * The leader maintains the membership ConfigMap. It repairs deletions and manual edits, and does not overwrite the
 * ConfigMap of another cluster that may be alive.
 */
import { readFileSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { setImmediate } from 'node:timers/promises';
import { configurationOf, type RaftDriver, startRaftDriver } from '@k8sop/raft-core';
import { ManualClock, MemoryNetwork, MemoryStateMachine, openMemoryLogStore } from '@k8sop/raft-core/testing';
import { HttpKubeClient, type KubeClient, openClusterAuth, StatusError } from '@k8sop/runtime';
import { noMetrics, silentLogger, systemClock, systemRandom } from '@k8sop/runtime/internal';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { type MembershipRecord, MembershipConfigMap } from '../../src/raft/bootstrap/membership-config-map.ts';
import type { RecordOutcome, VotersChange } from '../../src/raft/protocol/voters-change.ts';
import { confirmVoters, MembershipLoop } from '../../src/raft/node/membership-loop.ts';
import { NodeGroup } from './node-group.ts';
import { paths, TestCluster } from '../../../../tools/apiserver/test/harness/test-cluster.ts';

const signal = new AbortController().signal;
const self = { id: 1, uuid: 'u1' };
const peer = { id: 2, uuid: 'u2' };
const ours: MembershipRecord = {
  clusterId: 'c',
  generation: 2,
  founder: peer,
  voters: [self],
  pendingVoters: null,
};
const intervalMs = 10_000;
const signOfLife = async (): Promise<string> => 'its leader is 1';

let cluster: TestCluster;
let client: HttpKubeClient;
let names = 0;

beforeAll(async () => {
  cluster = await TestCluster.start();
  const auth = await openClusterAuth({ kubeconfig: cluster.kubeconfig });
  const ports = { clock: systemClock, random: systemRandom, logger: silentLogger, metrics: noMetrics };
  client = new HttpKubeClient({ ...ports, auth, userAgent: 'record' });
});

afterAll(async () => {
  await client[Symbol.asyncDispose]();
  await cluster[Symbol.asyncDispose]();
});

/** A cluster of one voter on a manual clock, and its membership ConfigMap in the API server. */
class Leader implements AsyncDisposable {
  readonly configMap: MembershipConfigMap;
  readonly path: string;
  readonly problems: string[] = [];
  readonly #clock = new ManualClock();
  readonly #requests: Promise<unknown>[] = [];
  readonly #name: string;
  #driver: RaftDriver | undefined;
  #loop: MembershipLoop | undefined;

  constructor() {
    names += 1;
    this.#name = `record-${names}`;
    this.configMap = new MembershipConfigMap(client, { namespace: 'default', clusterName: this.#name });
    this.path = `${paths.configmaps}/raft-${this.#name}`;
  }

  /** @param known whether this process has read the ConfigMap before. */
  static async start(known = true): Promise<Leader> {
    const leader = new Leader();
    await leader.configMap.create(ours, signal);
    await leader.#lead(known ? leader.configMap : leader.#freshConfigMap());
    return leader;
  }

  async #lead(configMap: MembershipConfigMap): Promise<void> {
    const driver = await startRaftDriver({
      id: self.id,
      store: openMemoryLogStore({ uuid: self.uuid }),
      transport: new MemoryNetwork().transport(self.id),
      stateMachine: new MemoryStateMachine(),
      clock: this.#clock,
      seed: 1,
      bootId: 'boot',
      bootstrap: { clusterId: 'c', generation: 2, configuration: configurationOf([self]) },
    });
    this.#driver = driver;
    this.#loop = new MembershipLoop({
      driver,
      maxVoters: 5,
      hasDisks: false,
      record: (change) => this.#recordVoters(configMap, change),
      replicas: () => ({ admitted: undefined, kept: undefined }),
      problem: (message) => void this.problems.push(message),
      clock: this.#clock,
    });
    this.#loop.start();
  }

  /** Advances the clock, and waits for the ConfigMap checks that started meanwhile. @returns their number */
  async runFor(ms: number): Promise<number> {
    const before = this.#requests.length;
    for (let passed = 0; passed < ms; passed += 10) {
      this.#clock.advance(10);
      for (let turn = 0; turn < 3; turn++) await setImmediate();
    }
    await Promise.allSettled(this.#requests);
    await setImmediate();
    return this.#requests.length - before;
  }

  /** Whether the leader may act on a lease that it is granted now. */
  get mayWrite(): boolean {
    return this.#loop?.permitsLease(this.#clock.nowMs() + 120) ?? false;
  }

  async stored(): Promise<MembershipRecord | undefined> {
    return (await this.#freshConfigMap().read(signal))?.record;
  }

  async replace(record: MembershipRecord): Promise<void> {
    await cluster.patch(this.path, { data: { 'record.json': JSON.stringify(record) } });
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#loop?.stop();
    await this.#driver?.[Symbol.asyncDispose]();
  }

  #recordVoters(configMap: MembershipConfigMap, change: VotersChange): Promise<RecordOutcome> {
    const confirm = (): Promise<void> => confirmVoters(this.#driver as RaftDriver, change.voters);
    const request = configMap.recordVoters(change, { signal: AbortSignal.timeout(30_000), confirm, signOfLife });
    this.#requests.push(request);
    return request;
  }

  #freshConfigMap(): MembershipConfigMap {
    return new MembershipConfigMap(client, { namespace: 'default', clusterName: this.#name });
  }
}

async function configMapWith(clusterName: string, record: MembershipRecord | undefined): Promise<MembershipConfigMap> {
  const configMap = new MembershipConfigMap(client, { namespace: 'default', clusterName });
  await cluster.delete(`${paths.configmaps}/raft-${clusterName}`).catch(() => {}); // left by the previous case
  if (record !== undefined) await configMap.create(record, signal);
  return configMap;
}

/**
 * Three voters. A partitioned leader's clock is stopped, while the other two have elected a new leader and removed it.
 */
class Deposed implements AsyncDisposable {
  leader = 0;
  readonly #clocks: readonly ManualClock[] = [new ManualClock(), new ManualClock(), new ManualClock()];
  readonly loopClock: ManualClock = new ManualClock();
  readonly #network = new MemoryNetwork();
  readonly #drivers: RaftDriver[] = [];

  static async start(): Promise<Deposed> {
    const deposed = new Deposed();
    const ids = [1, 2, 3];
    for (const id of ids) await deposed.#open(id);
    await deposed.#runFor(ids, 1_000);
    deposed.leader = deposed.#leaderAmong(ids);
    const others = ids.filter((id) => id !== deposed.leader);
    for (const other of others) {
      deposed.#network.cutSilently(deposed.leader, other);
      deposed.#network.cutSilently(other, deposed.leader);
    }
    await deposed.#runFor(others, 2_000);
    const change = deposed
      .driver(deposed.#leaderAmong(others))
      .changeConfiguration({ transition: 'auto', steps: [{ type: 'remove', id: deposed.leader }] });
    await deposed.#runFor(others, 500);
    await change;
    return deposed;
  }

  #leaderAmong(ids: readonly number[]): number {
    return ids.find((id) => this.driver(id).status().role === 'leader') ?? 0;
  }

  async #runFor(ids: readonly number[], ms: number): Promise<void> {
    for (let passed = 0; passed < ms; passed += 10) {
      for (const id of ids) await this.advance(this.clock(id), 10);
    }
  }

  clock(id: number): ManualClock {
    return this.#clocks[id - 1] as ManualClock;
  }

  driver(id: number): RaftDriver {
    return this.#drivers[id - 1] as RaftDriver;
  }

  async advance(clock: ManualClock, ms: number): Promise<void> {
    for (let passed = 0; passed < ms; passed += 10) {
      clock.advance(10);
      for (let turn = 0; turn < 3; turn++) await setImmediate();
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const driver of this.#drivers) await driver[Symbol.asyncDispose]();
  }

  async #open(id: number): Promise<void> {
    const members = [1, 2, 3].map((member) => ({ id: member, uuid: `u${member}` }));
    const driver = await startRaftDriver({
      id,
      store: openMemoryLogStore({ uuid: `u${id}` }),
      transport: this.#network.transport(id),
      stateMachine: new MemoryStateMachine(),
      clock: this.clock(id),
      seed: id,
      bootId: `boot-${id}`,
      bootstrap: { clusterId: 'c', generation: 1, configuration: configurationOf(members) },
    });
    this.#drivers.push(driver);
  }
}

describe('the leader, every 10 s', () => {
  it('reads an up-to-date membership ConfigMap, and writes nothing', async () => {
    await using leader = await Leader.start();
    await leader.runFor(5_000);
    const before = await cluster.get(leader.path);
    expect(await leader.runFor(4 * intervalMs)).toBe(4);
    expect((await cluster.get(leader.path))?.metadata.resourceVersion).toBe(before?.metadata.resourceVersion);
    expect(leader.problems).toEqual([]);
  });

  it.each([
    { why: 'with the initial member that it has read', known: true, founder: peer },
    { why: 'with itself as initial member if it has never read it', known: false, founder: self },
  ])('recreates a deleted membership ConfigMap, $why', async ({ known, founder }) => {
    await using leader = await Leader.start(known);
    await cluster.delete(leader.path);
    await leader.runFor(5_000);
    expect(await leader.stored()).toEqual({ ...ours, founder });
    await cluster.delete(leader.path);
    await leader.runFor(intervalMs);
    expect(await leader.stored()).toEqual({ ...ours, founder });
    expect(leader.problems).toEqual(Array(2).fill(expect.stringContaining('ConfigMap was missing')));
  });

  it.each([
    { why: 'a voter added by hand', edited: { ...ours, voters: [self, peer] }, after: ours },
    { why: 'no voter left', edited: { ...ours, voters: [] }, after: ours },
    { why: 'a change that is not in progress', edited: { ...ours, pendingVoters: [peer] }, after: ours },
    {
      why: 'consent to abandon the generation, which is kept',
      edited: { ...ours, voters: [peer], abandon: 2 },
      after: { ...ours, abandon: 2 },
    },
  ])('repairs a manual edit: $why', async ({ edited, after }) => {
    await using leader = await Leader.start();
    await leader.runFor(5_000);
    await leader.replace(edited);
    await leader.runFor(intervalMs);
    expect(await leader.stored()).toEqual(after);
    expect(leader.problems).toEqual([expect.stringContaining('has been corrected')]);
  });

  it('repairs a membership ConfigMap of an earlier generation, as after a restore', async () => {
    await using leader = await Leader.start();
    await leader.runFor(5_000);
    await leader.replace({ ...ours, generation: 1, founder: peer, voters: [peer] });
    await leader.runFor(intervalMs);
    expect(await leader.stored()).toMatchObject({ generation: 2, voters: [self], founder: self });
  });

  it.each([
    { why: 'a later generation', foreign: { ...ours, generation: 3, voters: [peer] } },
    { why: 'another cluster', foreign: { ...ours, clusterId: 'other', generation: 1 } },
  ])(
    'stops writing when the ConfigMap names $why that may be alive, and logs what to do, at most once a minute',
    async ({ foreign }) => {
      await using leader = await Leader.start();
      await leader.runFor(5_000);
      await leader.replace(foreign);
      await leader.runFor(intervalMs);
      expect(await leader.stored()).toEqual(foreign);
      expect(leader.problems).toEqual([expect.stringContaining('delete the ConfigMap: this leader recreates it')]);
      expect(leader.mayWrite).toBe(false);
      await leader.runFor(4 * intervalMs);
      expect(await leader.stored()).toEqual(foreign);
      expect(leader.problems.length).toBeLessThanOrEqual(2);
      await cluster.delete(leader.path);
      await leader.runFor(intervalMs);
      expect([await leader.stored(), leader.mayWrite]).toMatchObject([{ clusterId: 'c', generation: 2 }, false]);
      await leader.runFor(4 * intervalMs); // the other cluster has noticed by now
      expect(leader.mayWrite).toBe(true);
    },
  );

  it('retries at the next check while the API server is unreachable', async () => {
    await using leader = await Leader.start();
    await leader.runFor(5_000);
    await cluster.delete(leader.path);
    await cluster.api.restart(async () => {
      expect(await leader.runFor(intervalMs)).toBeGreaterThan(0);
    });
    await leader.runFor(intervalMs);
    expect(await leader.stored()).toEqual(ours);
    expect(leader.problems).toEqual([expect.stringContaining('ConfigMap was missing')]);
  });

  it('as the only voter writes after it has read the ConfigMap, and for less time than a bootstrap waits', async () => {
    await using leader = await Leader.start();
    expect(leader.mayWrite).toBe(false);
    await leader.runFor(5_000);
    await cluster.api.restart(async () => {
      await leader.runFor(20_000);
      expect(leader.mayWrite).toBe(true);
      await leader.runFor(10_000);
      expect(leader.mayWrite).toBe(false);
    });
    await leader.runFor(3_000);
    expect(leader.mayWrite).toBe(true);
  });

  it('keeps writing when the ConfigMap is invalid: no replica can bootstrap then', async () => {
    await using leader = await Leader.start();
    await cluster.patch(leader.path, { data: { 'record.json': 'garbage' } });
    await leader.runFor(5_000);
    expect(leader.mayWrite).toBe(true);
    expect(leader.problems).toEqual([expect.stringContaining('it is not valid JSON')]);
  });

  it.each([429, 500, 503])('treats an API server that responds with %i as unreachable', async (code) => {
    const busy = {
      get: () => Promise.reject(new StatusError('not now', { code, reason: '' })),
    } as unknown as KubeClient;
    const configMap = new MembershipConfigMap(busy, { namespace: 'default', clusterName: 'busy' });
    const request = configMap.recordVoters({ ...ours, leader: self }, { signal, confirm: async () => {}, signOfLife });
    await expect(request).rejects.toMatchObject({ code: 'API_UNREACHABLE', message: 'not now' });
  });

  it('creates one membership ConfigMap when concurrent attempts race to recreate it', async () => {
    await using leader = await Leader.start();
    await cluster.delete(leader.path);
    const change: VotersChange = { ...ours, leader: self };
    const outcomes = await Promise.all(
      [1, 2, 3].map(() => leader.configMap.recordVoters(change, { signal, confirm: async () => {}, signOfLife })),
    );
    expect(outcomes.sort()).toEqual(['created', 'kept', 'kept']);
  });
});

describe('a deposed leader', () => {
  it.each([
    { why: 'before it writes', stored: ours },
    { why: 'before it recreates a missing one', stored: undefined },
  ])('confirms its leadership with a quorum after it has read the ConfigMap and $why', async ({ stored }) => {
    const configMap = await configMapWith('confirmed', stored);
    const seen: unknown[] = [];
    const request = configMap.recordVoters(
      { ...ours, leader: self, voters: [peer] },
      {
        signal,
        signOfLife,
        confirm: async () => {
          seen.push((await configMap.read(signal))?.record);
          throw new Error('another one leads');
        },
      },
    );
    await expect(request).rejects.toThrow('another one leads');
    expect(seen).toEqual([stored]);
    expect((await configMap.read(signal))?.record).toEqual(stored);
  });

  it('never overwrites what the next leader wrote after the quorum had responded', async () => {
    const configMap = await configMapWith('overtaken', ours);
    const newer = { ...ours, voters: [self, peer] };
    const successor = new MembershipConfigMap(client, { namespace: 'default', clusterName: 'overtaken' });
    const confirmations = [
      async (): Promise<void> =>
        void (await successor.recordVoters(
          { ...newer, leader: peer },
          { signal, confirm: async () => {}, signOfLife },
        )),
      async (): Promise<void> => Promise.reject(new Error('another one leads')),
    ];
    const request = configMap.recordVoters(
      { ...ours, leader: self, voters: [peer] },
      { signal, signOfLife, confirm: async () => await confirmations.shift()?.() },
    );
    await expect(request).rejects.toThrow('another one leads');
    expect((await configMap.read(signal))?.record).toEqual(newer);
  });

  it('that still believes it leads records no voters', async () => {
    await using deposed = await Deposed.start();
    const driver = deposed.driver(deposed.leader);
    const late: unknown[] = [];
    const loop = new MembershipLoop({
      driver,
      maxVoters: 5,
      hasDisks: false,
      record: async ({ voters }) => {
        await confirmVoters(driver, voters);
        late.push(voters);
        return 'changed';
      },
      replicas: () => ({ admitted: undefined, kept: undefined }),
      problem: (message) => void late.push(message),
      clock: deposed.loopClock,
    });
    loop.start();
    expect(driver.status().role).toBe('leader');
    await deposed.advance(deposed.loopClock, 600); // it checks the ConfigMap, and asks for a quorum
    await deposed.advance(deposed.clock(deposed.leader), 1_000); // it steps down
    loop.stop();
    expect(driver.status().role).not.toBe('leader');
    expect(late).toEqual([]);
  });
});

describe('a cluster whose membership ConfigMap was deleted', () => {
  it('recreates it within 10 s, and a pod with empty storage joins the same cluster', async () => {
    await using group = await groupOfThree(4);
    const before = await group.record();
    await group.kube.delete(`${paths.configmaps}/raft-group`);
    const [first] = await group.recordsUntil(() => true);
    expect(first).toEqual(before);
    await group.problem('ConfigMap was missing');
    await group.start(3);
    await group.membership([0, 1, 2], [3]);
    const { uuid } = group.node(3).status();
    expect(group.node(await group.leader()).cluster.members()[3]).toMatchObject({ uuid, role: 'learner' });
    expect(await group.record()).toEqual(before);
  }, 120_000);

  it.each(['level', 'memory'] as const)(
    'admits a pod with empty storage that starts before it is recreated, and no second cluster forms: %s',
    async (storage) => {
      await using group = await groupOfThree(4, storage);
      await group.kube.delete(`${paths.configmaps}/raft-group`);
      await group.start(3, storage);
      await group.membership([0, 1, 2], [3]);
      expect([...group.nodes].filter(([, node]) => node.election.isLeader)).toHaveLength(1);
    },
    120_000,
  );

  it('recreates it immediately under a new leader, and a pod with a replaced disk joins the same cluster', async () => {
    await using group = await groupOfThree(3);
    const before = await group.record();
    const gone = await group.leader();
    const { uuid } = group.node(gone).status();
    await group.kube.delete(`${paths.configmaps}/raft-group`);
    await group.stop(gone);
    const [first] = await group.recordsUntil(() => true);
    expect(first).toMatchObject({ clusterId: before.clusterId, generation: 1, founder: before.founder });
    await rm(group.dataDir(gone), { recursive: true });
    await group.start(gone);
    await group.recordsUntil(threeVotersWithout(uuid));
    expect(await group.record()).toMatchObject({ clusterId: before.clusterId, generation: 1 });
    expect(group.node(gone).status().uuid).not.toBe(uuid);
  }, 120_000);
});

async function groupOfThree(size: number, storage: 'level' | 'memory' = 'level'): Promise<NodeGroup> {
  const group = await NodeGroup.open(size);
  await group.scale(3);
  await Promise.all([0, 1, 2].map((ordinal) => group.start(ordinal, storage)));
  await group.membership([0, 1, 2]);
  return group;
}

const threeVotersWithout =
  (gone: string) =>
  ({ voters, pendingVoters }: MembershipRecord): boolean =>
    voters.length === 3 && pendingVoters === null && voters.every(({ uuid }) => uuid !== gone);

it('reads a membership ConfigMap of the first release, including the change that was in progress', async () => {
  const path = join(import.meta.dirname, '../golden', 'format-1', 'cluster-record.json');
  await cluster.create(paths.configmaps, JSON.parse(readFileSync(path, 'utf8')));
  const member = (id: number): unknown => ({ id, uuid: `b5a1a9f0-0000-4000-8000-00000000000${id}` });
  const configMap = new MembershipConfigMap(client, { namespace: 'default', clusterName: 'released' });
  expect((await configMap.read(signal))?.record).toEqual({
    clusterId: 'b5a1a9f0-0000-4000-8000-0000000000ff',
    generation: 1,
    founder: member(1),
    voters: [member(1)],
    pendingVoters: [member(1), member(2), member(3)],
  });
});
