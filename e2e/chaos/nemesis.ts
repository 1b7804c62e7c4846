/**
 * The faults, each as one function: it injects the fault, may wait for the cluster to notice, and leaves every replica
 * either running or stopped. `runChaos` starts what is stopped and waits for the recovery.
 */
import { randomInt } from 'node:crypto';
import { readdir, readFile, stat, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as sleepMs } from 'node:timers/promises';
import type { ClusterDns } from '../harness/cluster-dns.ts';
import { parseStamp } from '../harness/fence-oracle.ts';
import type { Link } from '../harness/network.ts';
import type { Replica } from '../harness/replica.ts';
import type { Stage } from '../harness/stage.ts';

export type Nemesis = (stage: Stage) => Promise<void>;

export const nemeses: Readonly<Record<string, Nemesis>> = {
  'kill leader': async (stage) => kill(await stage.awaitLeader()),
  'kill follower': async (stage) => kill(await follower(stage)),
  'kill two': async (stage) => {
    const leader = await stage.awaitLeader();
    await Promise.all([kill(leader), follower(stage).then(kill)]);
  },
  'kill all': async (stage) => void (await Promise.all(members(stage).map(kill))),
  'end leader': async (stage) => end(await stage.awaitLeader()),
  'end follower': async (stage) => end(await follower(stage)),
  /** Each with code 0; what was acknowledged is on their disks. */
  'end all': async (stage) => void (await Promise.all(members(stage).map(end))),
  'rolling restart': async (stage) => {
    for (const replica of members(stage)) {
      await end(replica);
      replica.start();
      await replica.ready(stage.signal);
    }
  },
  'freeze leader': async (stage) => freeze(await stage.awaitLeader(), randomInt(50, 2_000)),
  'freeze follower': async (stage) => freeze(await follower(stage), randomInt(50, 2_000)),
  'freeze all': async (stage) => {
    const ms = randomInt(200, 1_500);
    await Promise.all(members(stage).map((replica) => freeze(replica, ms)));
  },
  'stall leader': async (stage) => stallRepeatedly(stage, (replica, leader) => replica === leader),
  'stall followers': async (stage) => stallRepeatedly(stage, (replica, leader) => replica !== leader),
  'stall all': async (stage) => stallRepeatedly(stage, () => true),
  'wipe follower': async (stage) => wipe(stage, await follower(stage)),
  'wipe leader': async (stage) => wipe(stage, await stage.awaitLeader()),
  'corrupt follower': async (stage) => corrupt(stage, await follower(stage)),
  'corrupt leader': async (stage) => corrupt(stage, await stage.awaitLeader()),
  'clone follower': async (stage) => runClone(stage, await follower(stage)),
  'clone leader': async (stage) => runClone(stage, await stage.awaitLeader()),
  'API outage': async (stage) => stage.server.outage(randomInt(100, 2_000)),
  'API outage and leader loss': async (stage) => {
    const leader = await stage.awaitLeader();
    const back = stage.server.outage(1_500);
    await kill(leader);
    await back;
  },
  'delete ConfigMap and wipe follower': async (stage) => {
    await wipe(stage, await follower(stage));
    await stage.deleteMembershipConfigMap();
  },
  'delete ConfigMap and kill all': async (stage) => {
    await Promise.all(members(stage).map(kill));
    await stage.deleteMembershipConfigMap();
  },
  'skew clocks': async (stage) => {
    for (const replica of members(stage)) {
      await kill(replica);
      replica.start(skewedClock());
      await replica.ready(stage.signal);
    }
    await freeze(await stage.awaitLeader(), randomInt(50, 500));
    await kill(await stage.awaitLeader());
  },
};

/** Faults that need network namespaces: partitions, DNS failures and full disks. */
export const partitions: Readonly<Record<string, Nemesis>> = {
  'DNS outage': async (stage) => dnsTrouble(stage, [{ mode: 'servfail' }, { mode: 'silent' }, { mode: 'nxdomain' }]),
  'DNS names others': async (stage) => dnsTrouble(stage, [{ swaps: true }]),
  'full disk of leader': async (stage) => fillDisk(stage, await stage.awaitLeader()),
  'full disk of follower': async (stage) => fillDisk(stage, await follower(stage)),
  'partition leader': async (stage) => cut(stage, await stage.awaitLeader(), ['peers']),
  'partition follower': async (stage) => cut(stage, await follower(stage), ['peers']),
  'cut leader from all': async (stage) => cut(stage, await stage.awaitLeader(), ['peers', 'api']),
  'cut leader from the API': async (stage) => cut(stage, await stage.awaitLeader(), ['api']),
  'cut leader in mid-write': async (stage) => cutInMidWrite(stage, await stage.awaitLeader()),
  'partition all': async (stage) => {
    const ms = randomInt(200, 2_000);
    for (const { ordinal } of members(stage)) stage.network.cut(ordinal, 'peers');
    await sleepMs(ms);
    stage.network.healAll();
  },
};

/**
 * Scaling as an autoscaler does it: the StatefulSet changes first, then pods are started or stopped. A member that
 * could not leave is removed once the lower number was read twice, ten seconds apart.
 */
export const scaling: Readonly<Record<string, Nemesis>> = {
  'scale 3 to 5 to 3': async (stage) => {
    await stage.scale(5);
    await stage.startAll([3, 4]);
    await stage.awaitVoters(5);
    await kill(await stage.awaitLeader());
    for (const replica of stage.replicas) if (!replica.running) replica.start();
    await Promise.all(stage.replicas.map((replica) => replica.ready(stage.signal)));
    await scaleDown(stage, 3);
  },
  'scale 3 to 5 to 3 while a voter is down': async (stage) => {
    const down = await follower(stage);
    await kill(down);
    await stage.scale(5);
    await stage.startAll([3, 4]);
    await stage.awaitVoters(5);
    await scaleDown(stage, 3, () => down.start());
  },
  /** With the policy Parallel, pods stop in any order, also while the leader changes the voters. */
  'scale 3 to 1 to 3 in parallel': async (stage) => {
    await stage.scale(1);
    await Promise.all([1, 2].map((ordinal) => sleepMs(randomInt(600)).then(() => end(stage.replica(ordinal)))));
    await forgetSurplus(stage, 1, [1, 2]);
    await stage.scale(3);
  },
  /** The two new replicas are an empty majority, and must not bootstrap a second cluster. */
  'scale 1 to 3 while the only voter is down and the ConfigMap is deleted': async (stage) => {
    await scaleDown(stage, 1);
    await kill(stage.replica(0));
    await stage.deleteMembershipConfigMap();
    await stage.scale(3);
    const added = [1, 2].map((ordinal) => stage.replica(ordinal));
    for (const replica of added) replica.start();
    await Promise.all(added.map((replica) => replica.logged(({ msg }) => msg === 'raft: node runs')));
    await sleepMs(randomInt(1_500, 3_000));
  },
};

/** Stops the surplus replicas, the last one first, and deletes their volumes once they no longer vote. */
async function scaleDown(stage: Stage, replicas: number, afterStop = (): void => {}): Promise<void> {
  const surplus = members(stage).filter(({ ordinal }) => ordinal >= replicas);
  await stage.scale(replicas);
  for (const replica of surplus.toReversed()) await end(replica);
  afterStop();
  await forgetSurplus(
    stage,
    replicas,
    surplus.map(({ ordinal }) => ordinal),
  );
}

async function forgetSurplus(stage: Stage, replicas: number, surplus: readonly number[]): Promise<void> {
  await stage.record(({ voters }) => voters.length === replicas && voters.every(({ id }) => id <= replicas));
  for (const ordinal of surplus) await stage.wipe(ordinal);
}

/** The replicas that are running, including those that a scale-up added. */
export function members(stage: Stage): readonly Replica[] {
  return stage.replicas.filter(({ running }) => running);
}

async function follower(stage: Stage): Promise<Replica> {
  const leader = await stage.awaitLeader();
  const others = members(stage).filter((replica) => replica !== leader);
  const chosen = others[randomInt(others.length)];
  if (chosen === undefined) throw new Error('there is no follower');
  return chosen;
}

async function kill(replica: Replica): Promise<void> {
  replica.signal('SIGKILL');
  await replica.ended();
}

async function end(replica: Replica): Promise<void> {
  replica.signal('SIGTERM');
  const code = await replica.ended();
  if (code !== 0)
    throw new Error(`replica ${replica.ordinal} exited with code ${code}; its last lines:\n${replica.tail}`);
}

async function freeze(replica: Replica, ms: number): Promise<void> {
  replica.signal('SIGSTOP');
  await sleepMs(ms);
  replica.signal('SIGCONT');
}

/** Three short freezes, as on an overloaded node. Each one stalls the replicas that are chosen for the current leader. */
async function stallRepeatedly(stage: Stage, isChosen: (replica: Replica, leader: Replica) => boolean): Promise<void> {
  for (let stall = 0; stall < 3; stall++) {
    const leader = await stage.awaitLeader();
    const chosen = members(stage).filter((replica) => isChosen(replica, leader));
    const ms = randomInt(100, 500);
    await Promise.all(chosen.map((replica) => freeze(replica, ms)));
    await sleepMs(randomInt(200, 800));
  }
}

/** A partition, usually long enough for a new leader; packets in flight arrive late or never. */
async function cut(stage: Stage, { ordinal }: Replica, links: readonly Link[]): Promise<void> {
  for (const link of links) stage.network.cut(ordinal, link);
  await sleepMs(randomInt(100, 2_500));
  for (const link of links) stage.network.heal(ordinal, link);
}

/**
 * Packets from the leader to the API server are dropped, so writes begun then wait in the kernel. It loses its lease
 * with them, a successor writes, and only then the network heals: none of them may arrive.
 */
async function cutInMidWrite(stage: Stage, { ordinal, lines }: Replica): Promise<void> {
  const { server, network } = stage;
  const leads = lines.findLast(({ msg }) => msg === 'controller leads');
  const before = (leads?.['token'] as string | undefined) ?? server.oracle.token; // its own token: by now another replica may be the leader
  network.mute(ordinal);
  await sleepMs(randomInt(40, 200));
  const succeeded = server.nextWrite(({ fence }) => parseStamp(fence).token > before);
  network.cut(ordinal, 'peers');
  await succeeded;
  network.unmute(ordinal);
  await sleepMs(randomInt(500, 1_500)); // the kernel retransmits after 200, 600 and 1,400 ms
  network.heal(ordinal, 'peers');
}

/** One replica restarts and the leader is killed during the DNS failure: the others have only cached addresses. */
async function dnsTrouble(stage: Stage, faults: readonly Partial<ClusterDns>[]): Promise<void> {
  const { dns } = stage;
  const again = await follower(stage);
  Object.assign(dns, faults[randomInt(faults.length)]);
  await kill(again);
  again.start();
  await sleepMs(randomInt(500, 1_500));
  await kill(await stage.awaitLeader());
  await sleepMs(randomInt(500, 1_500));
  [dns.mode, dns.swaps] = ['table', false];
}

/** A replica that cannot store may neither acknowledge nor start. It is killed where its probes would have it restarted. */
async function fillDisk(stage: Stage, replica: Replica): Promise<void> {
  const disk = stage.disk(replica.ordinal);
  await disk.fill();
  try {
    await sleepMs(randomInt(300, 1_500));
    await kill(replica);
    replica.start();
    await Promise.race([replica.ended(), sleepMs(randomInt(1_000, 2_000))]);
  } finally {
    await disk.free();
  }
  await kill(replica);
}

/** A clock at the limits of the allowed skew. */
function skewedClock(): Record<string, string> {
  return {
    NODE_OPTIONS: `--import=${new URL('../harness/skewed-clock.ts', import.meta.url).href}`,
    SKEWED_CLOCK_RATE: String(randomInt(955, 1_046) / 1_000),
    SKEWED_CLOCK_OFFSET_MS: String(randomInt(-3_600_000, 3_600_000)),
  };
}

async function wipe(stage: Stage, replica: Replica): Promise<void> {
  await kill(replica);
  await stage.wipe(replica.ordinal);
}

/** One flipped byte in a file of the data directory. */
async function corrupt(stage: Stage, replica: Replica): Promise<void> {
  await kill(replica);
  const files = await filesOf(stage.dataDirectory(replica.ordinal));
  const file = files[randomInt(files.length)];
  if (file === undefined) throw new Error(`replica ${replica.ordinal} has no data`);
  const bytes = await readFile(file);
  const at = randomInt(bytes.length);
  bytes[at] = (bytes[at] ?? 0) ^ (1 << randomInt(8));
  await writeFile(file, bytes);
}

/**
 * A second process with the same identity, on a copy of the data. Peers that saw the copy first reject the original
 * until it starts again: of two processes with equal start counts none can prove that it alone votes for the member.
 */
async function runClone(stage: Stage, replica: Replica): Promise<void> {
  await kill(replica);
  const copy = join(stage.directory, `clone-${replica.ordinal}`);
  await stage.copyData(replica.ordinal, copy);
  replica.start();
  const clone = await stage.cloneOf(replica.ordinal, copy);
  clone.start();
  await sleepMs(randomInt(1_500, 3_000));
  await kill(clone);
  await kill(replica);
}

async function filesOf(directory: string): Promise<readonly string[]> {
  const entries = await readdir(directory, { recursive: true });
  const files: string[] = [];
  for (const entry of entries) {
    const file = join(directory, entry);
    const { size } = await stat(file);
    if (size > 0 && (await stat(file)).isFile()) files.push(file);
  }
  return files;
}
