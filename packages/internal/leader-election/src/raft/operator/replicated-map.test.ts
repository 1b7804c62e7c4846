import { setImmediate as nextTurn } from 'node:timers/promises';
import { RaftError } from '@k8sop/raft-core';
import { describe, expect, it } from 'vitest';
import { KvStateMachine } from '../node/kv-state-machine.ts';
import { ReplicatedMap } from './replicated-map.ts';

const { signal } = new AbortController();
const bytes = (text: string): Uint8Array => Uint8Array.from(Buffer.from(text));
const never = new Promise<never>(() => {});

/** A map without a cluster: each proposal is committed once `disk` has resolved. */
function openMap(maxBytes?: number, disk?: Promise<void>): ReplicatedMap {
  const machine = new KvStateMachine(maxBytes);
  return new ReplicatedMap(() => ({
    propose: async (command) => {
      const data = structuredClone(command, { transfer: [command.buffer as ArrayBuffer] });
      await disk;
      const [result = new Uint8Array(0)] = await machine.apply([{ index: 1, term: 1, data }]);
      return result;
    },
    read: async (key) => structuredClone(machine.get(key)),
    list: async (prefix) => structuredClone(machine.list(prefix)),
  }));
}

describe('the replicated state of an operator', () => {
  it('returns the value that was put, and swaps only when the expected value matches', async () => {
    const map = openMap();
    expect(await map.get('a', { signal })).toBeUndefined();
    await map.put('a', bytes('one'), { signal });
    expect(await map.get('a', { signal })).toEqual(bytes('one'));
    expect(await map.cas('a', bytes('other'), bytes('two'), { signal })).toBe(false);
    expect(await map.cas('a', bytes('one'), bytes('two'), { signal })).toBe(true);
    expect(await map.cas('b', undefined, bytes('new'), { signal })).toBe(true);
    expect(await map.cas('a', bytes('two'), undefined, { signal })).toBe(true);
    expect([await map.get('a', { signal }), await map.get('b', { signal })]).toEqual([undefined, bytes('new')]);
  });

  it('waits for the pending write of a key that JavaScript passes as a number', async () => {
    const disk = Promise.withResolvers<void>();
    const map = openMap(undefined, disk.promise);
    const written = map.put('4713', bytes('one'), { signal });
    const read = map.get(4713 as unknown as string, { signal });
    await nextTurn();
    disk.resolve();
    await written;
    expect(await read).toEqual(bytes('one'));
  });

  it.each([0, 8, 8_192])('returns a value of %i B in a buffer of its own, from get and from list', async (length) => {
    const map = openMap();
    const value = Uint8Array.from({ length }, (_, index) => index + 7);
    await map.put('a', value, { signal });
    const results = [await map.get('a', { signal }), (await map.list('a', { signal })).get('a')];
    expect(results.map((result) => new Uint8Array((result as Uint8Array).buffer))).toEqual([value, value]);
  });

  it("leaves the caller's value readable after put and cas", async () => {
    const map = openMap();
    const value = bytes('one');
    await map.put('a', value, { signal });
    expect(await map.cas('a', value, value, { signal })).toBe(true);
    expect(value).toEqual(bytes('one'));
  });

  it('rejects get, put and cas on a follower, names the leader, and keeps the cause', async () => {
    const refused = async (): Promise<never> => {
      throw new RaftError('RAFT_NOT_LEADER', 'node 2 leads', { leaderId: 2 });
    };
    const map = new ReplicatedMap(() => ({ propose: refused, read: refused, list: refused }));
    const attempts = [
      map.get('a', { signal }),
      map.put('a', bytes('x'), { signal }),
      map.cas('a', undefined, bytes('x'), { signal }),
    ];
    const wanted = expect.objectContaining({
      code: 'REPLICATION_UNAVAILABLE',
      message: 'RAFT_NOT_LEADER: node 2 leads',
      cause: expect.objectContaining({ code: 'RAFT_NOT_LEADER', leaderId: 2 }),
    });
    expect(await Promise.allSettled(attempts)).toEqual(Array(3).fill({ status: 'rejected', reason: wanted }));
  });

  it('rejects a value that is too large for a log entry before it is proposed, and names the key and sizes', async () => {
    const map = new ReplicatedMap(() => ({ propose: () => never, read: () => never, list: () => never }));
    await expect(map.put('large', new Uint8Array(1024 * 1024), { signal })).rejects.toMatchObject({
      code: 'OPTION_INVALID',
      message: expect.stringMatching(/^replicated key "large": key and value have \d+ B, at most 1047552 B fit$/),
    });
  });

  it('reports that it is full, and accepts writes again once there is room', async () => {
    const map = openMap(10);
    await map.put('a', bytes('12345'), { signal });
    await expect(map.put('b', bytes('12345'), { signal })).rejects.toMatchObject({
      code: 'REPLICATION_FULL',
      message: 'replicated key "b": the replicated state is full; delete keys first',
    });
    await map.cas('a', bytes('12345'), undefined, { signal });
    await map.put('b', bytes('12345'), { signal });
  });

  it('proposes nothing once its signal has aborted', async () => {
    const proposed: Uint8Array[] = [];
    const propose = async (command: Uint8Array): Promise<never> => {
      proposed.push(command);
      throw new RaftError('RAFT_NOT_LEADER', 'node 2 leads', { leaderId: 2 }); // unhandled, it would crash the process
    };
    const map = new ReplicatedMap(() => ({ propose, read: () => never, list: () => never }));
    await expect(map.put('a', bytes('x'), { signal: AbortSignal.abort(new Error('over')) })).rejects.toThrow('over');
    expect(proposed).toEqual([]);
  });

  it('stops waiting when its signal aborts', async () => {
    const map = new ReplicatedMap(() => ({ propose: () => never, read: () => never, list: () => never }));
    const stop = new AbortController();
    const waiting = map.get('a', { signal: stop.signal });
    stop.abort(new Error('enough'));
    await expect(waiting).rejects.toThrow('enough');
  });

  it('lists the entries below a prefix, ordered by key', async () => {
    const map = openMap();
    for (const key of ['p/b', 'q/a', 'p/a', 'p']) await map.put(key, bytes(key), { signal });
    expect([...(await map.list('p/', { signal }))]).toEqual([
      ['p/a', bytes('p/a')],
      ['p/b', bytes('p/b')],
    ]);
  });

  it.each([
    { limit: '10,000 entries', count: 10_000, entryBytes: 8 },
    { limit: '16 MiB', count: 32, entryBytes: 512 * 1024 },
  ])('lists $limit, and rejects more', async ({ count, entryBytes }) => {
    const map = openMap();
    for (let index = 0; index < count; index++)
      await map.put(`p/${index}`.padEnd(8), new Uint8Array(entryBytes - 8), { signal });
    expect((await map.list('p/', { signal })).size).toBe(count);
    await map.put('p/', new Uint8Array(0), { signal });
    await expect(map.list('p/', { signal })).rejects.toMatchObject({
      code: 'STATE_CONFLICT',
      message: 'replicated prefix "p/": the list exceeds 10000 entries or 16 MiB; list longer prefixes, one at a time',
    });
  });

  it('lets get and list wait for an aborted write of their keys, and not for other writes', async () => {
    const disk = Promise.withResolvers<void>();
    const map = openMap(undefined, disk.promise);
    const stop = new AbortController();
    const write = map.put('p/a', bytes('late'), stop);
    stop.abort(new Error('enough'));
    await expect(write).rejects.toThrow('enough');
    const reads = Promise.all([map.get('p/a', { signal }), map.list('p/', { signal })]);
    expect([await map.get('p/b', { signal }), await map.list('q/', { signal })]).toEqual([undefined, new Map()]);
    disk.resolve();
    expect(await reads).toEqual([bytes('late'), new Map([['p/a', bytes('late')]])]);
  });
});
