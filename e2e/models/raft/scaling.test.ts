/**
 * Invariant `any-majority`, for the operator's membership loop on real drivers. Each case scales a cluster, waits until the membership
 * ConfigMap has no pending voters, and restarts one smallest majority alone.
 */
import { describe, expect, it } from 'vitest';
import { MembershipLoop } from '../../../packages/internal/leader-election/src/raft/node/membership-loop.ts';
import { DiskWorld } from '../../../packages/raft-core/test/driver/disk-world.ts';

const upTo = (count: number): number[] => Array.from({ length: count }, (_, at) => at + 1);

class Replicas {
  readonly world = new DiskWorld(upTo(5));
  readonly #loops = new Map<number, MembershipLoop>();
  #wanted = 1;
  #recorded = 0;
  #kept: { readonly start: number; readonly end: number } | undefined;
  /** Each write of the membership ConfigMap waits for this. */
  apiServer: Promise<void> = Promise.resolve();

  /** Lowers the confirmed number while all nodes keep running, and waits until the leader has no other members. */
  async followReplicas(count: number): Promise<void> {
    this.#wanted = count;
    this.#kept = { start: 0, end: count };
    await this.#until(() => this.members.join() === upTo(count).join());
    await this.world.run(100);
  }

  /** As the leader knows them; none without a leader. */
  get members(): readonly number[] {
    if (this.world.leaders.length !== 1) return [];
    const { voters, learners } = this.world.leader.status().configuration;
    return [...voters, ...learners].map(({ id }) => id).sort((a, b) => a - b);
  }

  async leadWith(id: number): Promise<void> {
    if (this.world.leader.status().id !== id) this.world.leader.transferLeadership(id);
    await this.#until(() => this.world.node(id).driver.status().role === 'leader');
  }

  async grow(count: number): Promise<void> {
    this.#wanted = count;
    for (const id of upTo(count)) if (!this.world.running.has(id)) await this.#start(id);
    await this.#until(() => this.#recorded === count);
  }

  async shrink(count: number, pauseTicks: number): Promise<void> {
    const leaving = upTo(this.#wanted).slice(count).reverse();
    this.#wanted = count;
    for (const id of leaving) {
      await this.world.run(pauseTicks);
      let hasLeft = false;
      void this.world
        .node(id)
        .driver.leave(1)
        .then(({ type }) => (hasLeft = type === 'left'));
      await this.#until(() => hasLeft);
      await this.#stop(id);
    }
    await this.#until(() => this.#recorded === count);
  }

  async replaceDisk(id: number): Promise<void> {
    await this.#stop(id);
    await this.world.wipe(id);
    await this.#start(id);
    await this.#until(() => this.#recorded < this.#wanted);
    await this.#until(() => this.#recorded === this.#wanted);
  }

  async restartOnly(ids: readonly number[], losesHints: boolean): Promise<void> {
    for (const id of upTo(5)) await this.#stop(id);
    for (const disk of losesHints ? ids.map((id) => this.world.disk(id)) : []) {
      const load = disk.load.bind(disk);
      disk.load = async (wait) => ({ ...(await load(wait)), commit: 0 });
    }
    await this.world.start(...ids);
    await this.world.run(300);
  }

  async #start(id: number): Promise<void> {
    const driver = await this.world.startDriver(id, { changeMembership: (change) => loop.change(change) });
    const loop: MembershipLoop = new MembershipLoop({
      driver,
      maxVoters: 5,
      hasDisks: true,
      clock: this.world.clock,
      problem: () => {},
      replicas: () => ({ admitted: { start: 0, end: this.#wanted }, kept: this.#kept }),
      record: async ({ voters, pendingVoters }) => {
        await this.apiServer;
        this.#recorded = pendingVoters === null ? voters.length : 0;
        return undefined;
      },
    });
    this.#loops.set(id, loop);
    loop.start();
    this.world.enter(id, { initialMembers: [1] });
  }

  async #stop(id: number): Promise<void> {
    this.#loops.get(id)?.stop();
    await this.world.stop(id);
  }

  async #until(holds: () => boolean): Promise<void> {
    for (let tick = 0; !holds(); tick++) {
      if (tick > 3_000) throw new Error('the scaling does not end');
      await this.world.run(1);
    }
  }
}

function smallestMajorities(count: number): number[][] {
  const subsets = upTo(2 ** count).map((bits) => upTo(count).filter((id) => bits & (1 << (id - 1))));
  return subsets.filter(({ length }) => length === (count + 1) / 2);
}

describe.for<[string, number, number, (replicas: Replicas) => Promise<void>]>([
  ['scaling from 1 to 3', 1, 3, (replicas) => replicas.grow(3)],
  ['scaling from 3 to 5', 3, 5, (replicas) => replicas.grow(5)],
  ['scaling from 5 to 3', 5, 3, (replicas) => replicas.shrink(3, 0)],
  ['scaling slowly from 5 to 3', 5, 3, (replicas) => replicas.shrink(3, 200)],
  ['scaling from 3 to 1', 3, 1, (replicas) => replicas.shrink(1, 0)],
  ['scaling slowly from 3 to 1', 3, 1, (replicas) => replicas.shrink(1, 200)],
  ['replacing one disk of 3', 3, 3, (replicas) => replicas.replaceDisk(3)],
  ['replacing one disk of 5', 5, 5, (replicas) => replicas.replaceDisk(3)],
])('after %s', ([, from, to, change]) => {
  it.for(['kept', 'lost'])(
    'each smallest majority elects a leader and commits, with its commit hints %s',
    async (hints) => {
      for (const ids of smallestMajorities(to)) {
        const replicas = new Replicas();
        await using world = replicas.world;
        await replicas.grow(from);
        await change(replicas);
        await replicas.restartOnly(ids, hints === 'lost');
        expect(world.leaders.length, `leaders among ${ids.join()}`).toBe(1);
        await world.write('after');
        expect(ids.map((id) => world.valuesOf(id))).toEqual(ids.map(() => ['after']));
      }
    },
  );
});

describe('a scale-down', () => {
  const paths = [[4, 3, 2, 1], [2, 1], [4, 1], [1]];
  const cases = upTo(5).flatMap((leader) => paths.map((counts) => ({ leader, counts })));

  it.for(cases)('from 5 through $counts ends if node $leader leads first', async ({ leader, counts }) => {
    const replicas = new Replicas();
    await using world = replicas.world;
    await replicas.grow(5);
    await replicas.leadWith(leader);
    for (const count of counts) await replicas.followReplicas(count);
    await world.write('after');
    expect(world.valuesOf(1)).toEqual(['after']);
  });

  it('does not add a node again that leaves while its demotion waits for the API server', async () => {
    const replicas = new Replicas();
    await using world = replicas.world;
    await replicas.grow(3);
    await world.finish(world.node(3).driver.leave(1));
    const responds = Promise.withResolvers<void>();
    replicas.apiServer = responds.promise;
    const left = world.node(2).driver.leave(1);
    await world.run(60);
    responds.resolve();
    await world.finish(left);
    await world.run(100);
    expect(replicas.members).toEqual([1]);
  });
});
