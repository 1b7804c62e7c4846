import { RaftError } from '@k8sop/raft-core';
import { describe, expect, it } from 'vitest';
import { KvStateMachine } from '../raft-thread/kv-state-machine.ts';
import { ReplicatedMap } from './replicated-map.ts';

const { signal } = new AbortController();
const bytes = (text: string): Uint8Array => Uint8Array.from(Buffer.from(text));
const never = new Promise<never>(() => {});

/** A map without a cluster: each proposal is committed immediately. */
function openMap(maxBytes?: number): ReplicatedMap {
  const machine = new KvStateMachine(maxBytes);
  return new ReplicatedMap(() => ({
    propose: async (data) => (await machine.apply([{ index: 1, term: 1, data }]))[0] ?? new Uint8Array(0),
    read: async (key) => machine.get(key),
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

  it('rejects get, put and cas on a follower, names the leader, and keeps the cause', async () => {
    const refused = async (): Promise<never> => {
      throw new RaftError('RAFT_NOT_LEADER', 'node 2 leads', { leaderId: 2 });
    };
    const map = new ReplicatedMap(() => ({ propose: refused, read: refused }));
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
    const map = new ReplicatedMap(() => ({ propose: () => never, read: () => never }));
    await expect(map.put('large', new Uint8Array(1024 * 1024), { signal })).rejects.toMatchObject({
      code: 'OPTION_INVALID',
      message: expect.stringMatching(/^replicated key "large": key and value have \d+ B, at most 1047552 B fit$/),
    });
  });

  it('reports that it is full, and accepts writes again once there is room', async () => {
    const map = openMap(10);
    await map.put('a', bytes('12345'), { signal });
    await expect(map.put('b', bytes('12345'), { signal })).rejects.toMatchObject({
      code: 'REPLICATION_UNAVAILABLE',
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
    const map = new ReplicatedMap(() => ({ propose, read: () => never }));
    await expect(map.put('a', bytes('x'), { signal: AbortSignal.abort(new Error('over')) })).rejects.toThrow('over');
    expect(proposed).toEqual([]);
  });

  it('stops waiting when its signal aborts', async () => {
    const map = new ReplicatedMap(() => ({ propose: () => never, read: () => never }));
    const stop = new AbortController();
    const waiting = map.get('a', { signal: stop.signal });
    stop.abort(new Error('enough'));
    await expect(waiting).rejects.toThrow('enough');
  });
});
