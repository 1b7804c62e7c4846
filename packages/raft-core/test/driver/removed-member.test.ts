/** A removed member may be stopped once its removal has resolved: the remaining members no longer need it. */
import { afterEach, describe, expect, it } from 'vitest';
import { DriverWorld, failureOf, type WatchedNode } from './driver-world.ts';

let world = new DriverWorld();

afterEach(async () => {
  await world.stop();
  world = new DriverWorld();
});

const removal = (id: number): { transition: 'auto'; steps: readonly [{ type: 'remove'; id: number }] } => ({
  transition: 'auto',
  steps: [{ type: 'remove', id }],
});

/** Four voters, one of which leads. */
async function four(): Promise<{ leader: WatchedNode; id: number; others: readonly [number, number, number] }> {
  const voters = [1, 2, 3, 4];
  for (const id of voters) await world.start(id, { voters });
  await world.run(60);
  const { leader } = world;
  const { id } = leader.driver.status();
  return { leader, id, others: voters.filter((other) => other !== id) as [number, number, number] };
}

/** Lets the leader apply a change, and then blocks the followers' disks before its confirmation arrives. */
async function stallConfirmation(leader: WatchedNode): Promise<void> {
  leader.hold('append');
  await world.turn();
  for (const node of world.nodes.values()) if (node !== leader) node.hold('append');
  leader.release('append');
  await world.turn();
}

const releaseDisks = (): void => world.nodes.forEach((node) => node.releaseAll());

const voterCount = (id: number): number | undefined => world.nodes.get(id)?.driver.status().configuration.voters.length;

describe('a removed member', () => {
  it('resolves a removal only when a majority of the new members knows it', async () => {
    const { leader, others } = await four();
    const [, , gone] = others;
    let resolved = false;
    const done = leader.driver.changeConfiguration(removal(gone)).then(() => {
      resolved = true;
    });
    await stallConfirmation(leader);
    await world.run(6);
    // Applied here, but no other disk proves it yet: stopping the removed member now could lose the cluster.
    expect(leader.driver.status().configuration.voters).toHaveLength(3);
    expect(resolved).toBe(false);
    releaseDisks();
    await world.run(6);
    expect(resolved).toBe(true);
    expect(others.slice(0, 2).map(voterCount)).toContain(3);
    await done;
  });

  it.for([
    ['leave', { type: 'left' }],
    ['addVoter of a follower', undefined],
    ['addVoter of the leader', undefined],
  ] as const)('lets a repeated %s wait for the confirmation', async ([call, expected]) => {
    const { leader, id, others } = await four();
    void leader.driver.changeConfiguration(removal(others[2]));
    await stallConfirmation(leader);
    const calls = {
      leave: () => world.nodes.get(others[2])!.driver.leave(id),
      'addVoter of a follower': () => leader.driver.addVoter(others[0]),
      'addVoter of the leader': () => leader.driver.addVoter(id),
    };
    const results: unknown[] = [];
    void calls[call]().then((result) => results.push(result));
    await world.run(10);
    expect(results).toEqual([]);
    releaseDisks();
    await world.run(6);
    expect(results).toEqual([expected]);
  });

  it('may be stopped together with the leader as soon as its removal resolves: the other two continue', async () => {
    const { leader, others } = await four();
    const [second, third, gone] = others;
    const done = leader.driver.changeConfiguration(removal(gone));
    for (let i = 0; i < 10; i++) await world.run(1);
    await done;
    for (const node of [leader, world.nodes.get(gone)]) await node?.driver[Symbol.asyncDispose]();
    await world.run(100);
    const roles = [second, third].map((id) => world.nodes.get(id)?.driver.status().role);
    expect(roles).toContain('leader');
    expect([second, third].map(voterCount)).toEqual([3, 3]);
  });

  it('is removed by a joint change only once the joint phase is left', async () => {
    const { leader, others } = await four();
    const [, second, third] = others;
    const steps = [
      { type: 'remove', id: second },
      { type: 'remove', id: third },
    ] as const;
    const outgoing = (): number => leader.driver.status().configuration.outgoing.length;
    const done = leader.driver.changeConfiguration({ transition: 'auto', steps }).then(outgoing);
    await world.run(12);
    expect(await done).toBe(0);
    expect(leader.driver.status().configuration.voters).toHaveLength(2);
  });

  it('resolves its own removal as leader once that is applied', async () => {
    const { leader, id } = await four();
    const done = leader.driver.changeConfiguration(removal(id), { checks: 'skipped' });
    await world.run(10);
    expect(await done).toMatchObject({ term: 2 });
    expect(leader.driver.status().role).toBe('follower');
  });

  it('has an unknown outcome if the leader is partitioned before a majority knows', async () => {
    const { leader, id, others } = await four();
    const outcome = failureOf(leader.driver.changeConfiguration(removal(others[2])));
    await stallConfirmation(leader);
    expect(leader.driver.status().configuration.voters).toHaveLength(3);
    for (const other of others) world.network.cut(id, other);
    await world.run(60);
    expect(await outcome).toMatchObject({
      code: 'RAFT_OUTCOME_UNKNOWN',
      message: expect.stringContaining('has taken effect'),
    });
  });

  it('rejects the call if the caller aborts or the leader stops', async () => {
    const { leader, others } = await four();
    const controller = new AbortController();
    const outcome = failureOf(leader.driver.changeConfiguration(removal(others[2]), { signal: controller.signal }));
    await stallConfirmation(leader);
    controller.abort(new Error('no patience'));
    expect(await outcome).toEqual(new Error('no patience'));
    releaseDisks();
    await world.run(10);
    const second = failureOf(leader.driver.changeConfiguration(removal(others[1])));
    await stallConfirmation(leader);
    await leader.driver[Symbol.asyncDispose]();
    expect(await second).toMatchObject({ code: 'RAFT_OUTCOME_UNKNOWN' });
  });
});
