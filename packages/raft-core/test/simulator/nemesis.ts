/** Starts faults at random and ends them; injects only faults that a cluster is designed to survive. */
import { Administrator } from './administrator.ts';
import { survivesLossOf } from './disk-losses.ts';
import type { NemesisName } from './run-profile.ts';
import type { SimulatedNode } from './simulated-node.ts';
import type { SimulationWorld } from './simulation-world.ts';
import type { CrashPoint } from './storage-writer.ts';

const crashPoints: readonly CrashPoint[] = [
  { step: 'hardState', when: 'before' },
  { step: 'hardState', when: 'after' },
  { step: 'cluster', when: 'before' },
  { step: 'cluster', when: 'after' },
  { step: 'entries', when: 'before' },
  { step: 'entries', when: 'between' },
  { step: 'entries', when: 'between' },
  { step: 'entries', when: 'after' },
  { step: 'install', when: 'before' },
  { step: 'install', when: 'before' },
  { step: 'install', when: 'after' },
  { step: 'compact', when: 'before' },
  { step: 'compact', when: 'after' },
];

export class Nemesis {
  readonly #world: SimulationWorld;
  readonly #endMs: number;

  /** `endMs`: when `stop` will be called. */
  constructor(world: SimulationWorld, endMs: number) {
    this.#world = world;
    this.#endMs = endMs;
  }

  start(): void {
    const { wheel, random, profile } = this.#world;
    if (profile.nemeses.length === 0) return;
    wheel.in(1 + random.below(2 * profile.nemesisEveryMs), () => {
      if (this.#world.calm) return;
      this.#begin(this.#world.pick(profile.nemeses));
      this.start();
    });
  }

  /** Ends all faults: links repaired, processes running and awake. */
  stop(): void {
    const { network, nodes } = this.#world;
    network?.heal();
    for (const node of nodes) {
      node.endFaults();
      if (!node.up) node.start();
    }
  }

  #begin(name: NemesisName): void {
    this.#world.note(0, () => `nemesis ${name}`);
    switch (name) {
      case 'partition':
      case 'oneWayPartition':
        this.#partition(name === 'oneWayPartition');
        break;
      case 'connectionLoss':
        this.#loseConnections();
        break;
      case 'crash':
        this.#crash(this.#victim());
        break;
      case 'boundaryCrash':
        this.#armCrash();
        break;
      case 'pause':
      case 'clockFreeze':
        this.#pause(this.#victim(), name === 'clockFreeze');
        break;
      case 'shortStall':
        this.#stallBriefly();
        break;
      case 'transfer':
        this.#transfer();
        break;
      case 'wipe':
        this.#wipe();
        break;
      case 'timingChange':
        this.#changeTiming();
        break;
      case 'diskStall':
        this.#stallDisks();
        break;
      case 'sigterm':
        this.#terminate(this.#victim());
        break;
      case 'hurriedHandOver':
        this.#rapidTransfer();
        break;
    }
  }

  /** The leader more often than others. */
  #victim(): SimulatedNode {
    const { leaders, nodes } = this.#world;
    return leaders.length > 0 && this.#world.chance(0.5) ? this.#world.pick(leaders) : this.#world.pick(nodes);
  }

  #partition(oneWay: boolean): void {
    const world = this.#world;
    const { network, nodes, wheel, random } = world;
    if (network === null) return;
    const inside = new Set(nodes.filter(() => world.chance(0.5)).map((node) => node.id));
    for (const a of nodes) {
      for (const b of nodes) {
        if (inside.has(a.id) === inside.has(b.id) || (oneWay && !inside.has(a.id))) continue;
        network.block(a.id, b.id);
        if (world.chance(0.3)) network.breakConnection(a.id, b.id);
      }
    }
    world.cover(oneWay ? 'oneWayPartition' : 'partition');
    const leader = world.leaders.at(-1);
    if (leader?.core && !oneWay && inside.size > 0 && inside.size < nodes.length) {
      const own = leader.core.configuration.voters.filter(({ id }) => inside.has(id) === inside.has(leader.id));
      world.cover(own.length * 2 > leader.core.configuration.voters.length ? 'leaderInMajority' : 'leaderInMinority');
    }
    wheel.in(50 + random.below(1500), () => network.heal());
  }

  /** Streams break, the processes live on. */
  #loseConnections(): void {
    const world = this.#world;
    const leader = this.#victim();
    for (const node of world.nodes) {
      if (node === leader || !world.chance(0.7)) continue;
      world.network?.breakConnection(node.id, leader.id);
      if (world.chance(0.5)) world.network?.breakConnection(leader.id, node.id);
    }
    world.cover('connectionLoss');
  }

  #crash(node: SimulatedNode): void {
    node.crash('killed');
    this.#restartLater(node, this.#world.pick([0, 20, 150, 600, 2000]));
  }

  #restartLater(node: SimulatedNode, afterMs: number): void {
    const { wheel, random } = this.#world;
    const { epoch } = node;
    wheel.in(1 + random.below(afterMs + 1), () => {
      if (node.epoch === epoch) node.restart();
    });
  }

  #armCrash(): void {
    const world = this.#world;
    const point = world.pick(crashPoints);
    const { leaders } = world;
    const others = world.nodes.filter((node) => !leaders.includes(node)); // a leader installs nothing
    const victim = point.step === 'install' && others.length > 0 ? world.pick(others) : this.#victim();
    victim.writer.armed = point;
  }

  #pause(node: SimulatedNode, freeze: boolean): void {
    if (!node.awake) return;
    const world = this.#world;
    node.pause(freeze);
    world.cover(freeze ? 'clockFreeze' : 'pause');
    this.#resumeLater(node, 10 + world.random.below(world.pick([60, 300, 3000])));
  }

  /** The leader, all its followers or all nodes pause together, for about as long as a lease lasts or a few times that. */
  #stallBriefly(): void {
    const world = this.#world;
    const leader = world.leaders.at(-1);
    if (leader === undefined) return;
    const victims = {
      stallOfLeader: [leader],
      stallOfFollowers: world.nodes.filter((node) => node !== leader),
      stallOfAll: world.nodes,
    };
    const kind = world.pick(['stallOfLeader', 'stallOfFollowers', 'stallOfAll'] as const);
    const stallMs = 100 + world.random.below(400);
    for (const node of victims[kind].filter(({ awake }) => awake)) {
      node.pause(false);
      this.#resumeLater(node, stallMs);
    }
    world.cover(kind);
  }

  #resumeLater(node: SimulatedNode, afterMs: number): void {
    const { epoch } = node;
    this.#world.wheel.in(afterMs, () => {
      if (node.epoch === epoch) node.resume();
    });
  }

  #transfer(): void {
    const world = this.#world;
    const leader = world.leaders.at(-1);
    if (leader === undefined) return;
    const target = world.chance(0.5) ? 0 : world.pick(world.nodes).id;
    if (leader.process?.transfer(target) === true) world.cover('transfer');
  }

  /** A disk is lost permanently, at any moment, provided that the cluster survives. */
  #wipe(): void {
    const world = this.#world;
    const node = this.#victim();
    if (!survivesLossOf(node.uuid, world)) return;
    node.crash('wiped');
    node.wipe();
    world.cover('wipe');
    this.#restartLater(node, 400);
  }

  #changeTiming(): void {
    const world = this.#world;
    const electionTimeoutMs = world.pick([150, 150, 200, 300, 1000]);
    const heartbeatMs = Math.min(200, Math.floor(electionTimeoutMs / 50) * 10);
    const leader = world.leaders.at(-1)?.process;
    if (leader?.changeTiming({ electionTimeoutMs, heartbeatMs }) === true) world.cover('timingChange');
  }

  /** The disk of one node, or of all, hangs or is slow. Some of these faults outlast the 5 s after which a leader resigns. */
  #stallDisks(): void {
    const world = this.#world;
    const { random } = world;
    const victims = world.chance(0.25) ? world.nodes : [this.#victim()];
    const syncMs = world.chance(0.5) ? Infinity : 100 + random.below(1400);
    const untilMs = Math.min(this.#endMs, world.nowMs + 50 + random.below(world.pick([1200, 1200, 9000])));
    for (const node of victims) {
      node.stallUntilMs = untilMs;
      node.stalledSyncMs = syncMs;
    }
    world.cover('diskStall');
  }

  /**
   * Within one second: long vote promises, then short ones, a leadership transfer after which the old leader may be
   * partitioned, many membership changes at its successor, and the successor's crash. This mixes leases and vote
   * promises of several lengths with changing voters.
   */
  #rapidTransfer(): void {
    const world = this.#world;
    const { random } = world;
    const administrator = new Administrator(world);
    const changeTiming = (electionTimeoutMs: number): void =>
      void world.leaders.at(-1)?.process?.changeTiming({ electionTimeoutMs, heartbeatMs: 30 });
    const transferMs = 50 + random.below(400);
    if (world.chance(0.8)) changeTiming(1000);
    this.#later(transferMs + world.pick([0, 80]), () => changeTiming(world.pick([150, 150, 200])));
    this.#later(transferMs + random.below(60), () => {
      const old = world.leaders.at(-1);
      if (old?.process?.transfer(0) !== true) return;
      world.cover('hurriedHandOver');
      if (world.chance(0.6)) this.#later(random.below(30), () => this.#isolate(old));
    });
    const everyMs = world.pick([3, 10, 25]);
    for (let ms = 60; ms < 700; ms += everyMs) this.#later(transferMs + ms, () => administrator.changeNow());
    this.#later(transferMs + 100 + random.below(600), () => {
      const leader = world.leaders.at(-1);
      if (leader !== undefined) this.#crash(leader);
    });
  }

  #isolate(node: SimulatedNode): void {
    const { network, nodes, wheel } = this.#world;
    for (const { id } of nodes) {
      if (id === node.id) continue;
      network?.block(node.id, id);
      network?.block(id, node.id);
    }
    wheel.in(1500, () => network?.heal());
  }

  /** Does nothing if faults have stopped by then. */
  #later(afterMs: number, act: () => void): void {
    this.#world.wheel.in(afterMs, () => {
      if (!this.#world.calm) act();
    });
  }

  /** Transfers leadership if the node leads, then stops it for a while. */
  #terminate(node: SimulatedNode): void {
    const { core, epoch } = node;
    if (core === null || !node.awake || node.stopping) return;
    node.stopping = true;
    this.#world.cover('sigterm');
    if (core.role === 'leader') node.process?.transfer(0);
    const endMs = this.#world.nowMs + 3 * core.timing.electionTimeoutMs;
    const poll = (): void => {
      if (node.epoch !== epoch) return;
      if (node.core?.role === 'leader' && this.#world.nowMs < endMs) {
        this.#world.wheel.in(5, poll);
        return;
      }
      node.process?.stop(() => {
        node.crash('stopped');
        this.#restartLater(node, 500);
      });
    };
    this.#world.wheel.in(5, poll);
  }
}
