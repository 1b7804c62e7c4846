/** A pod that restarts is level with the others again, whether the leader's log still holds what it missed or not. */
import { RaftNodeManager } from '@k8sop/operator';
import { describe, expect, it, vi } from 'vitest';
import { encodeCommand } from '../src/leader-election/raft/protocol/kv-command.ts';
import { KvStateMachine } from '../src/leader-election/raft/raft-thread/kv-state-machine.ts';
import { NodeGroup } from './node-group.ts';

const ordinals = [0, 1, 2];
const batchSize = 500;
/** Enough for a snapshot, after which half of them are dropped. */
const many = 12_000;

type Storage = 'level' | 'memory';

/** Three voters, and what each of them has applied. */
class Pods implements AsyncDisposable {
  readonly group: NodeGroup;
  readonly states: Map<number, KvStateMachine> = new Map();
  readonly #storage: Storage;

  private constructor(group: NodeGroup, storage: Storage) {
    this.group = group;
    this.#storage = storage;
  }

  static async start(storage: Storage): Promise<Pods> {
    const pods = new Pods(await NodeGroup.open(ordinals.length), storage);
    await Promise.all(ordinals.map((ordinal) => pods.run(ordinal)));
    await pods.group.membership(ordinals);
    return pods;
  }

  async run(ordinal: number): Promise<RaftNodeManager> {
    const { group } = this;
    const stateMachine = new KvStateMachine();
    const config = group.config(ordinal).electionTimeout('1s'); // the leader goes on leading on a busy disk
    const node =
      this.#storage === 'memory'
        ? RaftNodeManager.withMemory(config, { stateMachine })
        : RaftNodeManager.withLevel(config, group.dataDir(ordinal), { stateMachine });
    group.nodes.set(ordinal, node);
    this.states.set(ordinal, stateMachine);
    await node.start();
    await node.bootstrapOrJoin({ client: group.client, signal: AbortSignal.timeout(40_000) });
    return node;
  }

  /** So many writes through the leader, the last of them of the key `last`; resolves once all are committed. */
  async put(count: number, last: string): Promise<void> {
    const leader = this.group.node(await this.group.leader());
    const put = (key: string, value: string): Promise<Uint8Array> =>
      leader.propose(encodeCommand({ op: 'put', key, value: Buffer.from(value) }));
    for (let from = 1; from < count; from += batchSize) {
      await Promise.all(Array.from({ length: Math.min(batchSize, count - from) }, (_, i) => put(`key-${i}`, last)));
    }
    await put('last', last);
  }

  /** Resolves once each replica has applied all of it. */
  async level(last: string): Promise<void> {
    await vi.waitFor(() => {
      const held = ordinals.map((ordinal) => Buffer.from(this.states.get(ordinal)?.get('last') ?? []).toString());
      if (held.some((one) => one !== last)) throw new Error(`not all hold ${last}: ${held.join(', ')}`);
    }, 40_000);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.group[Symbol.asyncDispose]();
  }
}

describe('a pod that restarts', () => {
  it.each([
    { what: 'from the log', missed: 50, bySnapshot: false },
    { what: 'by snapshot', missed: many, bySnapshot: true },
  ])(
    'is the member it was, and catches up with the leader $what',
    async ({ missed, bySnapshot }) => {
      await using pods = await Pods.start('level');
      const { group } = pods;
      await pods.put(10, 'before');
      const gone = ((await group.leader()) + 1) % 3;
      const { uuid, applied } = group.node(gone).status();
      await group.stop(gone);
      await pods.put(missed, 'meanwhile');
      const leader = group.node(await group.leader());
      const isDropped = (): boolean => leader.status().storeFirst > applied + 1;
      await expect.poll(isDropped, { timeout: 40_000 }).toBe(bySnapshot);
      const node = await pods.run(gone);
      await pods.level('meanwhile');
      expect(node.status().uuid).toBe(uuid);
      expect(node.status().snapshotIndex > applied).toBe(bySnapshot);
      await pods.put(10, 'after');
      await pods.level('after');
    },
    120_000,
  );

  it('in memory is another member, which takes the place and catches up', async () => {
    await using pods = await Pods.start('memory');
    const { group } = pods;
    const gone = ((await group.leader()) + 1) % 3;
    const { uuid } = group.node(gone).status();
    await group.stop(gone);
    await pods.put(50, 'meanwhile');
    const node = await pods.run(gone);
    await pods.level('meanwhile');
    await group.membership(ordinals);
    expect(node.status().uuid).not.toBe(uuid);
  }, 120_000);
});
