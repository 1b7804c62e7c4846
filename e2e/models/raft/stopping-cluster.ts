/** The replicas of one StatefulSet on a manual clock, under a steady stream of writes. */
import type { StorageKind } from '../../../packages/internal/leader-election/src/raft/protocol/node-api.ts';
import type { RaftDriver } from '../../../packages/raft-core/src/index.ts';
import { DiskWorld } from '../../../packages/raft-core/test/driver/disk-world.ts';
import { FaultyApiServer } from './faulty-api-server.ts';
import { StoppingReplica } from './stopping-replica.ts';

const writeIntervalMs = 200;

export class StoppingCluster implements AsyncDisposable {
  readonly world: DiskWorld;
  readonly api: FaultyApiServer;
  /** By ordinal. */
  readonly replicas: readonly StoppingReplica[];
  readonly #acknowledged: string[] = [];

  private constructor(size: number, storage: StorageKind) {
    const ids = Array.from({ length: size }, (_, ordinal) => ordinal + 1);
    this.world = new DiskWorld(ids);
    this.api = new FaultyApiServer(size);
    this.replicas = ids.map((id) => new StoppingReplica(id, this.world, this.api, storage));
  }

  /** Resolves once all replicas are members, and `leader` leads. Of two replicas, the other is a learner. */
  static async start(size: number, storage: StorageKind, leader: number): Promise<StoppingCluster> {
    const cluster = new StoppingCluster(size, storage);
    for (const replica of cluster.replicas) await replica.start();
    await cluster.until(() => cluster.members.length === size);
    if (size === 2 && leader === 1) await cluster.#promoteSecond();
    else await cluster.until(() => cluster.voters.length === (size === 2 ? 1 : size));
    if (cluster.#leader?.status().id !== leader + 1) cluster.#leader?.transferLeadership(leader + 1);
    await cluster.until(() => cluster.#leader?.status().id === leader + 1 && cluster.voters.length % 2 === 1);
    cluster.#write();
    await cluster.run(500);
    return cluster;
  }

  replica(ordinal: number): StoppingReplica {
    return this.replicas[ordinal] as StoppingReplica;
  }

  /** The ordinals of the voters, as the leader knows them; none without a leader, or during a change. */
  get voters(): readonly number[] {
    const { voters = [], outgoing = [] } = this.#leader?.status().configuration ?? {};
    return outgoing.length > 0 ? [] : voters.map(({ id }) => id - 1);
  }

  /** The ordinals of the voters and learners, as the leader knows them. */
  get members(): readonly number[] {
    const { voters = [], learners = [] } = this.#leader?.status().configuration ?? {};
    return [...voters, ...learners].map(({ id }) => id - 1).toSorted((a, b) => a - b);
  }

  run(durationMs: number): Promise<void> {
    return this.world.run(durationMs / 10);
  }

  async until(holds: () => boolean): Promise<void> {
    if (!(await this.#within(60_000, holds))) throw new Error(`not so after 60 s: ${holds.toString()}`);
  }

  /** Lets time pass until the work is done. */
  async finish<T>(work: Promise<T>): Promise<T> {
    let isDone = false;
    void Promise.allSettled([work]).then(() => (isDone = true));
    await this.until(() => isDone);
    return await work;
  }

  /** Whether the running replicas commit a write. */
  async hasMajority(): Promise<boolean> {
    const count = this.#acknowledged.length;
    return await this.#within(8_000, () => this.#acknowledged.length > count + 1);
  }

  /** The acknowledged writes that the leader has not applied. */
  get lostWrites(): readonly string[] {
    const applied = new Set(this.world.valuesOf(this.world.leader.status().id));
    return this.#acknowledged.filter((value) => !applied.has(value));
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const replica of this.replicas) await replica.exit();
    await this.world[Symbol.asyncDispose]();
  }

  get #leader(): RaftDriver | undefined {
    return this.world.leaders.map(({ driver }) => driver).toSorted((a, b) => b.status().term - a.status().term)[0];
  }

  /** The membership loop demotes whichever of the two does not lead then. */
  async #promoteSecond(): Promise<void> {
    await this.until(() => this.world.leader.status().peers.some(({ id, caughtUp }) => id === 2 && caughtUp));
    const member = { id: 2, uuid: this.world.node(2).driver.status().uuid };
    await this.finish(
      this.world.leader.changeConfiguration({ transition: 'auto', steps: [{ type: 'addVoter', member }] }),
    );
  }

  #write(): void {
    const value = `at ${this.world.clock.nowMs()}`;
    this.#leader?.propose(Buffer.from(value)).then(
      () => this.#acknowledged.push(value),
      () => {}, // not acknowledged
    );
    this.world.clock.setTimer(writeIntervalMs, () => this.#write());
  }

  async #within(limitMs: number, holds: () => boolean): Promise<boolean> {
    for (let passedMs = 0; !holds() && passedMs < limitMs; passedMs += 10) await this.run(10);
    return holds();
  }
}
