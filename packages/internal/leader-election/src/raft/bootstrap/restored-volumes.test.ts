/** Three replicas after a restore, with each mixture of volumes and each age of the ConfigMap. `node-lifecycle.ts` has the table. */
import { type BootstrapOptions, configurationOf, type IdentifyAnswer, type NodeId } from '@k8sop/raft-core';
import { emptyConfiguration } from '@k8sop/raft-core/internal';
import { ManualClock } from '@k8sop/runtime/internal/testing';
import { describe, expect, it } from 'vitest';
import { TwoObjects } from '../../../test/raft/two-objects.ts';
import { readReplicas } from '../membership/wanted-replicas.ts';
import type { MemberState, OpenedStorage } from '../protocol/participating-node.ts';
import { MembershipConfigMap } from './membership-config-map.ts';
import { NodeLifecycle, type NodeLifecycleOptions } from './node-lifecycle.ts';
import { discardAdvice } from './recovery-advice.ts';

/** Of the ConfigMap, compared with the StatefulSet. */
type Age = 'absent' | 'older' | 'older, with holdsState' | 'newer';

const cluster = { clusterId: 'old', generation: 1 };
const voters = [1, 2, 3].map((id) => ({ id, uuid: `old${id}` }));
const record = { ...cluster, founder: { id: 1, uuid: 'old1' }, voters, pendingVoters: null };

/** A replica whose volume is intact (I), has quarantined a state (Q), or is empty (E). */
class Replica {
  readonly id: NodeId;
  readonly storage: OpenedStorage;
  /** The log lines that name a way out. */
  readonly advice: string[] = [];
  bootstrapped: BootstrapOptions | undefined;
  isAdmitted = false;
  reinstalls = 0;
  /** The leader that this replica hears, although it does not respond. */
  hiddenLeaderId = 0;

  constructor(id: NodeId, volume: string) {
    const isIntact = volume === 'I';
    const name = isIntact ? { uuid: `old${id}`, ...cluster } : { uuid: `new${id}`, clusterId: '', generation: 0 };
    this.id = id;
    this.storage = {
      id,
      identity: { ...name, startCount: 1 },
      empty: !isIntact,
      lastIndex: isIntact ? 9 : 0,
      setAside: undefined,
      quarantinedState: volume === 'Q' ? '/data/corrupt-1' : undefined,
    };
  }

  get memberState(): MemberState {
    const { clusterId, generation } = this.bootstrapped ?? this.storage.identity;
    const leaderId = this.bootstrapped === undefined ? this.hiddenLeaderId : this.id;
    const configuration = this.storage.empty ? emptyConfiguration : configurationOf(voters);
    const leaderSeenMsAgo = leaderId === 0 ? -1 : 0;
    return { clusterId, generation, member: clusterId !== '', leaderId, leaderSeenMsAgo, configuration };
  }

  get response(): IdentifyAnswer {
    const { clusterId, generation, leaderId, leaderSeenMsAgo } = this.memberState;
    const { identity, lastIndex, quarantinedState } = this.storage;
    const hello = { id: this.id, uuid: identity.uuid, clusterId, generation, promiseMs: 150 };
    return {
      hello: hello as IdentifyAnswer['hello'],
      empty: clusterId === '',
      holdsQuarantine: quarantinedState !== undefined,
      electorate: { voters: [], outgoing: [], settled: false },
      term: 0,
      leaderId,
      leaderSeenMsAgo,
      lastIndex,
      commit: lastIndex,
    };
  }
}

function nodeOf(own: Replica, replicas: readonly Replica[]): NodeLifecycleOptions['node'] {
  const peer = (id: NodeId): Replica | undefined => replicas.find((replica) => replica.id === id);
  return {
    start: async () => {},
    restart: async (bootstrap) => void (own.bootstrapped = bootstrap),
    discard: () => Promise.reject(new Error('no volume may be discarded')),
    memberState: async () => own.memberState,
    identify: async (id) => peer(id)?.response,
    ask: async (id) => {
      const contact = peer(id);
      own.isAdmitted ||= contact?.bootstrapped !== undefined;
      return own.isAdmitted ? { type: 'joined' } : contact && { type: 'notLeader', leaderId: contact.hiddenLeaderId };
    },
  } as NodeLifecycleOptions['node'];
}

/** The replicas that are not silent (S), for a mixture such as `IES`. */
function replicasOf(volumes: string): readonly Replica[] {
  return volumes.split('').flatMap((volume, ordinal) => (volume === 'S' ? [] : [new Replica(ordinal + 1, volume)]));
}

/** Runs the replicas for two minutes, in a StatefulSet that was never scaled. */
async function run(age: Age, replicas: readonly Replica[], dataDir: string | null = '/data'): Promise<void> {
  const [clock, api, stop] = [new ManualClock(), new TwoObjects(), new AbortController()];
  const configMap = (): MembershipConfigMap =>
    new MembershipConfigMap(api.client, { namespace: 'default', clusterName: 'c' });
  const creationTimestamp = age.startsWith('older') ? '2026-01-03T00:00:00Z' : '2026-01-01T00:00:00Z';
  api.set = { metadata: { uid: 'set', creationTimestamp, generation: 1 }, spec: { replicas: 3 } };
  if (age !== 'absent') await configMap().create({ ...record, holdsState: age.endsWith('holdsState') }, stop.signal);
  const names = { clusterName: 'c', set: 'c', namespace: 'default' };
  const settings = { ...names, electionTimeoutMs: 150, maxVoters: 5, peers: undefined, dataDir: dataDir ?? undefined };
  const running = replicas.map((replica) =>
    new NodeLifecycle({
      node: nodeOf(replica, replicas),
      storage: replica.storage,
      configMap: configMap(),
      replicas: (signal) => readReplicas(api.client, names, signal),
      settings: { ...settings, id: replica.id },
      recoveryAdvice: discardAdvice,
      canRestore: true,
      clock,
      signal: stop.signal,
      doing: () => {},
      log: (_level, message, { remedy, command, why }) => {
        if (String(why).startsWith('reinstalled')) replica.reinstalls += 1;
        const wayOut = [remedy, command].filter((field) => field !== undefined);
        if (wayOut.length > 0) replica.advice.push([message, ...wayOut].join(' | '));
      },
    }).run(),
  );
  await clock.advanceAsync(120_000);
  stop.abort(new Error('the test is over'));
  await clock.advanceAsync(0);
  await Promise.all(running);
}

const letters = ['I', 'Q', 'E', 'S'];
/** An intact majority elects a leader, which these replicas cannot. */
const mixtures = letters
  .flatMap((a) => letters.flatMap((b) => letters.map((c) => a + b + c)))
  .filter((volumes) => !/I.*I|SSS/.test(volumes));

const emptyBeginnings: readonly { age: Age; volumes: string; generation: number; reinstalls: number }[] = [
  { age: 'absent', volumes: 'EEE', generation: 1, reinstalls: 0 },
  { age: 'absent', volumes: 'EES', generation: 1, reinstalls: 0 },
  { age: 'absent', volumes: 'ESE', generation: 1, reinstalls: 0 },
  { age: 'absent', volumes: 'SEE', generation: 1, reinstalls: 0 },
  { age: 'older', volumes: 'EEE', generation: 2, reinstalls: 1 },
];

describe.each<Age>(['absent', 'older', 'older, with holdsState', 'newer'])('with a ConfigMap that is %s', (age) => {
  const beginEmpty = emptyBeginnings.filter((one) => one.age === age).map(({ volumes }) => volumes);

  it.each(mixtures.filter((volumes) => !beginEmpty.includes(volumes)))(
    'each replica of %s waits, and logs a way out',
    async (volumes) => {
      const replicas = replicasOf(volumes);
      await run(age, replicas);
      expect(replicas.filter(({ bootstrapped }) => bootstrapped !== undefined)).toEqual([]);
      expect(replicas.filter(({ advice }) => advice.length === 0)).toEqual([]);
    },
  );
});

it.each(emptyBeginnings)(
  'with a ConfigMap that is $age, one replica of $volumes begins empty, and the others join it',
  async ({ age, volumes, generation, reinstalls }) => {
    const replicas = replicasOf(volumes);
    await run(age, replicas);
    expect(replicas.filter(({ isAdmitted }) => !isAdmitted)).toMatchObject([
      { bootstrapped: { generation }, reinstalls },
    ]);
  },
);

it.each([
  { volumes: 'EEE', advice: /the majority is lost.*k8sop-raft\S* discard/ },
  { volumes: 'EES', advice: /^(?!.*the majority is lost)/ },
])('after a reinstall of a cluster with a state, $volumes advises $advice', async ({ volumes, advice }) => {
  const replicas = replicasOf(volumes);
  await run('older, with holdsState', replicas);
  expect(replicas.map((replica) => replica.advice.at(-1))).toEqual(replicas.map(() => expect.stringMatching(advice)));
});

describe('an empty replica beside one intact volume, without the ConfigMap', () => {
  it.each([
    { storage: 'disk', dataDir: '/data', advice: /keep the state of replica 0 with .* recover c .*--keep-state$/ },
    { storage: 'memory', dataDir: null, advice: /restart all replicas, which discards the replicated state/ },
  ])('names the way out for $storage storage', async ({ dataDir, advice }) => {
    const replicas = replicasOf('IEE');
    await run('absent', replicas, dataDir);
    expect(replicas[1]?.advice[0]).toMatch(advice);
  });
});

it.each<Age>(['absent', 'older', 'newer'])(
  'an empty replica gives no advice while a peer hears a leader, with a ConfigMap that is %s',
  async (age) => {
    const replicas = replicasOf('SIE');
    Object.assign(replicas[0] as Replica, { hiddenLeaderId: 1 });
    await run(age, replicas);
    expect(replicas.flatMap(({ advice }) => advice)).toEqual([]);
  },
);
