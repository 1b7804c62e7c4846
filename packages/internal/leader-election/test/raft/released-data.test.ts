/**
 * Data that a released version stored must always open without loss. Below `golden/format-1`, the first release wrote
 * `log` and `tables`, and the second wrote `second-release`. They are never regenerated.
 */
import { cpSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { type LogStore, openMemoryLogStore, type RaftDriver, startRaftDriver } from '@k8sop/raft-core';
import { ManualClock, MemoryNetwork } from '@k8sop/raft-core/testing';
import { openLevelLogStore } from '@k8sop/raft-level';
import { afterAll, describe, expect, it } from 'vitest';
import { encodeCommand } from '../../src/raft/protocol/kv-command.ts';
import { KvStateMachine } from '../../src/raft/node/kv-state-machine.ts';

const signal = new AbortController().signal;
const golden = join(import.meta.dirname, '../golden', 'format-1');
const copies: string[] = [];
afterAll(() => copies.forEach((copy) => rmSync(copy, { recursive: true, force: true })));

function openCopy(name: string): Promise<LogStore> {
  const directory = mkdtempSync(join(tmpdir(), 'k8sop-released-'));
  copies.push(directory);
  cpSync(join(golden, name), directory, { recursive: true });
  return openLevelLogStore({ directory });
}

async function entriesOf(store: LogStore): Promise<readonly string[]> {
  const { firstIndex: from, lastIndex: to } = await store.load({ signal });
  const entries = await store.read({ from, to, maxBytes: 1e6 }, { signal });
  return entries.map(({ index, term, type }) => `${index} ${term} ${type}`);
}

/**
 * The stored node, with empty peers that have the UUIDs of the other voters. It becomes leader because only it has the
 * log.
 */
class Restarted implements AsyncDisposable {
  readonly #clock = new ManualClock();
  readonly #network = new MemoryNetwork();
  readonly #drivers: RaftDriver[] = [];
  readonly maps: KvStateMachine[] = [];

  static async start(store: LogStore, peerUuids: readonly string[]): Promise<Restarted> {
    const nodes = new Restarted();
    const { clusterId, generation } = (await store.load({ signal })).identity;
    await nodes.#start(1, store);
    for (const [i, uuid] of peerUuids.entries()) {
      const empty = openMemoryLogStore({ uuid });
      await empty.saveCluster({ clusterId, generation }, { signal });
      await nodes.#start(i + 2, empty);
    }
    await nodes.#until(() => nodes.leader.status().role === 'leader');
    return nodes;
  }

  get leader(): RaftDriver {
    return this.#drivers[0] as RaftDriver;
  }

  /** The result that a client gets when it retries its last command. */
  async retry(clientId: string, sequence: number): Promise<readonly number[]> {
    const never = encodeCommand({ op: 'put', key: 'applied', value: Uint8Array.of(2) });
    let result: Uint8Array | undefined;
    void this.leader.propose(never, { session: { clientId, sequence } }).then((outcome) => (result = outcome.result));
    await this.#until(() => result !== undefined);
    return [...(result as Uint8Array)];
  }

  async untilEqual(): Promise<void> {
    const { lastIndex } = this.leader.status();
    await this.#until(() => this.#drivers.every((driver) => driver.status().applied >= lastIndex));
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const driver of this.#drivers) await driver[Symbol.asyncDispose]();
  }

  async #start(id: number, store: LogStore): Promise<void> {
    const stateMachine = new KvStateMachine();
    this.maps.push(stateMachine);
    const transport = this.#network.transport(id);
    const ports = { store, transport, stateMachine, clock: this.#clock };
    this.#drivers.push(await startRaftDriver({ id, ...ports, seed: id, bootId: `boot-${id}` }));
  }

  async #until(isTrue: () => boolean): Promise<void> {
    for (let turn = 0; turn < 2_000 && !isTrue(); turn++) {
      this.#clock.advance(10);
      await sleep(1);
    }
    if (!isTrue()) throw new Error(`after 20 s: ${JSON.stringify(this.leader.status())}`);
  }
}

const stringAt = (map: KvStateMachine, key: string): string | undefined => {
  const value = map.get(key);
  return value && Buffer.from(value).toString();
};

describe('a data directory of format 1', () => {
  it('opens with its snapshot and all later entries, and its node replicates the same state to its peers', async () => {
    await using store = await openCopy('log');
    expect(await store.load({ signal })).toMatchObject({
      identity: { uuid: 'b5a1a9f0-0000-4000-8000-000000000001', clusterId: 'fixture-cluster', generation: 1 },
      hardState: { term: 5, vote: 2, promiseMs: 300 },
      snapshot: { index: 3, term: 2, timing: { electionTimeoutMs: 300, heartbeatMs: 60 }, sizeBytes: 49 },
      firstIndex: 4,
      lastIndex: 6,
      commit: 5,
    });
    expect(await entriesOf(store)).toEqual(['4 4 empty', '5 4 timing', '6 4 command']);
    await using nodes = await Restarted.start(store, ['uuid-2', 'uuid-3']);
    expect(await nodes.retry('client-1', 1)).toEqual([1]);
    await nodes.untilEqual();
    for (const map of nodes.maps) {
      expect(['colour', 'shape', 'applied'].map((key) => stringAt(map, key))).toEqual(['green', 'round', undefined]);
    }
    expect(nodes.leader.status().timing).toEqual({ electionTimeoutMs: 150, heartbeatMs: 30 });
  });

  it('of the second release opens with its snapshot and sessions, without the entries 20 to 25 that were truncated', async () => {
    await using store = await openCopy('second-release');
    expect(await store.load({ signal })).toMatchObject({
      identity: { clusterId: 'second-release', generation: 2 },
      hardState: { term: 4, vote: 0, promiseMs: 150 },
      snapshot: { index: 16, term: 3 },
      lastIndex: 21,
      commit: 21,
    });
    expect((await entriesOf(store)).slice(18)).toEqual(['19 3 command', '20 4 empty', '21 4 command']);
    await using nodes = await Restarted.start(store, ['uuid-2', 'uuid-3']);
    expect(await nodes.retry('in-snapshot', 1)).toEqual([0]); // the comparison had failed originally
    expect(await nodes.retry('in-log', 1)).toEqual([1]);
    await nodes.untilEqual();
    const numbers = Array.from({ length: 15 }, (_, i) => i + 1);
    for (const map of nodes.maps) {
      expect(numbers.map((i) => stringAt(map, `item/${i}`))).toEqual(numbers.map((i) => `value ${i}`));
      expect(['kept', 'truncated', 'applied'].map((key) => stringAt(map, key))).toEqual([
        'instead',
        undefined,
        undefined,
      ]);
    }
  });

  it('opens after LevelDB has compacted its log into tables, without the entries that were truncated', async () => {
    await using store = await openCopy('tables');
    const { hardState, snapshot, lastIndex } = await store.load({ signal });
    expect({ hardState, snapshotIndex: snapshot?.index, lastIndex }).toEqual({
      hardState: { term: 3, vote: 1, promiseMs: 150 },
      snapshotIndex: 24,
      lastIndex: 34,
    });
    await using nodes = await Restarted.start(store, []);
    expect(await nodes.retry('client-a', 20)).toEqual([1]);
    expect(await nodes.retry('client-b', 2)).toEqual([0]); // the comparison had failed originally
    expect(await nodes.retry('client-d', 1)).toEqual([1]);
    const [map] = nodes.maps as [KvStateMachine];
    const items = Array.from({ length: 20 }, (_, i) => stringAt(map, `item/${String(i + 1).padStart(2, '0')}`));
    const untouched = Array.from({ length: 16 }, (_, i) => `value ${i + 5}`);
    expect(items).toEqual(['changed', 'value 2', undefined, 'after the snapshot', ...untouched]);
    const others = ['größe', 'empty', 'truncated', 'kept', 'last', 'applied'].map((key) => stringAt(map, key));
    expect(others).toEqual(['ünïcödé ✓', '', '1', 'instead', 'in the log file', undefined]);
  });
});
