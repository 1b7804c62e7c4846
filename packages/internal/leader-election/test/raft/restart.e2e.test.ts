/** A restarted pod catches up, whether or not the leader's log still holds the entries that it missed. */
import { RaftNodeManager } from '@k8sop/leader-election';
import { describe, expect, it, vi } from 'vitest';
import { encodeCommand } from '../../src/raft/protocol/kv-command.ts';
import { KvStateMachine } from '../../src/raft/node/kv-state-machine.ts';
import { NodeGroup } from './node-group.ts';

const ordinals = [0, 1, 2];
const batchSize = 500;
/** Enough entries for a snapshot, after which half of them are compacted. */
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
    const config = group.config(ordinal).electionTimeout('1s'); // avoids an election when the disk is busy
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

  /** Proposes `count` writes, of which the final one sets the key `last`. Resolves when all are committed. */
  async put(count: number, last: string): Promise<void> {
    const leader = this.group.node(await this.group.leader());
    const put = (key: string, value: string): Promise<Uint8Array> =>
      leader.propose(encodeCommand({ op: 'put', key, value: Buffer.from(value) }));
    for (let from = 1; from < count; from += batchSize) {
      await Promise.all(Array.from({ length: Math.min(batchSize, count - from) }, (_, i) => put(`key-${i}`, last)));
    }
    await put('last', last);
  }

  /** Resolves when every replica has applied the write with the value `last`. */
  async untilApplied(last: string): Promise<void> {
    await vi.waitFor(() => {
      const values = ordinals.map((ordinal) => Buffer.from(this.states.get(ordinal)?.get('last') ?? []).toString());
      if (values.some((one) => one !== last)) throw new Error(`not all hold ${last}: ${values.join(', ')}`);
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
    'keeps its identity, and catches up with the leader $what',
    async ({ missed, bySnapshot }) => {
      await using pods = await Pods.start('level');
      const { group } = pods;
      await pods.put(10, 'before');
      const stopped = ((await group.leader()) + 1) % 3;
      const { uuid, applied } = group.node(stopped).status();
      await group.stop(stopped);
      await pods.put(missed, 'meanwhile');
      const leader = group.node(await group.leader());
      const isDropped = (): boolean => leader.status().storeFirst > applied + 1;
      await expect.poll(isDropped, { timeout: 40_000 }).toBe(bySnapshot);
      const node = await pods.run(stopped);
      await pods.untilApplied('meanwhile');
      expect(node.status().uuid).toBe(uuid);
      expect(node.status().snapshotIndex > applied).toBe(bySnapshot);
      await pods.put(10, 'after');
      await pods.untilApplied('after');
    },
    120_000,
  );

  it('with memory storage is a new member, which replaces the old one and catches up', async () => {
    await using pods = await Pods.start('memory');
    const { group } = pods;
    const stopped = ((await group.leader()) + 1) % 3;
    const { uuid } = group.node(stopped).status();
    await group.stop(stopped);
    await pods.put(50, 'meanwhile');
    const node = await pods.run(stopped);
    await pods.untilApplied('meanwhile');
    await group.membership(ordinals);
    expect(node.status().uuid).not.toBe(uuid);
  }, 120_000);
});
