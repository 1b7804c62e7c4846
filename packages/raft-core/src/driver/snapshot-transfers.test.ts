import { setImmediate } from 'node:timers/promises';
import { expect, it } from 'vitest';
import { configurationOf } from '../configuration.ts';
import { RaftError } from '../errors.ts';
import type { SnapshotOffer } from '../message.ts';
import { ManualClock } from '../testing/index.ts';
import { SnapshotTransfers, type TransferPorts } from './snapshot-transfers.ts';

const { signal } = new AbortController();

function offerOf(index: number): SnapshotOffer {
  const snapshot = { index, term: 1, configuration: configurationOf([]), timing: null, sizeBytes: 900, checksum: 7 };
  return { type: 'snapshot', from: 1, to: 2, term: 1, snapshot, round: 1, promiseMs: 150 };
}

/** A peer that accepts the bytes before `reachedBytes`, and then ends the transfer with `outcome`. */
function peerThat(reachedBytes: number, outcome: () => Promise<void>): TransferPorts {
  const read = async (): Promise<Uint8Array> => new Uint8Array(1);
  return {
    store: { openSnapshot: async (snapshot) => ({ snapshot, read, [Symbol.asyncDispose]: async () => {} }) },
    transport: {
      sendSnapshot: async (_offer, source) => {
        await source.read(reachedBytes, 1, { signal });
        await outcome();
      },
    },
  };
}

const rejects = (): Promise<void> => Promise.reject(new RaftError('RAFT_PEER_UNREACHABLE', 'no room'));
const acceptsAll = async (): Promise<void> => {};

/** The backoff before the peer may be sent another snapshot. */
async function waitAfter(
  transfers: SnapshotTransfers,
  clock: ManualClock,
  index: number,
  peer: TransferPorts,
): Promise<number> {
  const startMs = clock.nowMs();
  await transfers.send(offerOf(index), peer, { signal });
  void transfers.end(2);
  await setImmediate();
  while (!transfers.begin(2)) {
    clock.advance(100);
    await setImmediate();
  }
  return clock.nowMs() - startMs;
}

it('backs off exponentially up to 10 s when a peer rejects a snapshot, and not at all after a success', async () => {
  const clock = new ManualClock();
  const transfers = new SnapshotTransfers(clock);
  transfers.begin(2);
  const waits: number[] = [];
  for (let i = 0; i < 9; i++) waits.push(await waitAfter(transfers, clock, 5, peerThat(300, rejects)));
  expect(waits).toEqual([100, 200, 400, 800, 1600, 3200, 6400, 10_000, 10_000]);
  expect(await waitAfter(transfers, clock, 5, peerThat(900, acceptsAll))).toBe(0);
  expect(await waitAfter(transfers, clock, 5, peerThat(300, rejects))).toBe(100);
});

it('resets the backoff when a transfer made progress or was of another snapshot', async () => {
  const clock = new ManualClock();
  const transfers = new SnapshotTransfers(clock);
  transfers.begin(2);
  const tries = [
    { index: 5, reachedBytes: 300, waitMs: 100 },
    { index: 5, reachedBytes: 300, waitMs: 200 },
    { index: 5, reachedBytes: 600, waitMs: 100 },
    { index: 5, reachedBytes: 500, waitMs: 200 },
    { index: 9, reachedBytes: 100, waitMs: 100 },
  ];
  for (const { index, reachedBytes, waitMs } of tries) {
    expect(await waitAfter(transfers, clock, index, peerThat(reachedBytes, rejects))).toBe(waitMs);
  }
});

it('a reset cancels all waits and leaves no timer', async () => {
  const clock = new ManualClock();
  const transfers = new SnapshotTransfers(clock);
  await transfers.send(offerOf(5), peerThat(300, rejects), { signal });
  const wait = transfers.end(2);
  expect(clock.pendingCount).toBe(1);
  transfers.reset();
  await wait;
  expect(clock.pendingCount).toBe(0);
});
