/** Data written by a newer version never makes replicas diverge, and is never discarded. */
import { afterEach, describe, expect, it } from 'vitest';
import { ApplyLoop } from '../../src/driver/apply-loop.ts';
import { ProposalTracker } from '../../src/driver/proposal-tracker.ts';
import { protocolVersions } from '../../src/hello.ts';
import type { SnapshotSource } from '../../src/ports/log-store.ts';
import { MemoryStateMachine } from '../../src/testing/index.ts';
import { append, entry } from '../paper/peer-messages.ts';
import { DriverWorld } from './driver-world.ts';

let world = new DriverWorld();

afterEach(async () => {
  await world.stop();
  world = new DriverWorld();
});

const signal = new AbortController().signal;
const later = { code: 'STORAGE_FORMAT_NEWER' };

function imageOf(...bytes: readonly number[]): SnapshotSource {
  const content = Uint8Array.from(bytes);
  return {
    snapshot: { index: 4, sizeBytes: content.byteLength } as SnapshotSource['snapshot'],
    read: async (offset, maxBytes) => content.subarray(offset, offset + maxBytes),
    [Symbol.asyncDispose]: async () => {},
  };
}

describe('data in a newer format', () => {
  it('in a log command stops the node, which applies nothing after it', async () => {
    const node = await world.start(2, { voters: [1, 2, 3] });
    const data = Uint8Array.of(3, 9, 9);
    node.receive(append({ entries: [{ ...entry(2, 2), data }, entry(3, 2)], commit: 3 }));
    await world.turn();
    expect(node.driver.failure).toMatchObject({ ...later, message: expect.stringContaining('entry 2') });
    expect(node.log.filter((line) => line.startsWith('apply'))).toEqual([]);
  });

  it.each([
    { part: 'image', bytes: [255, 0, 0, 2] },
    { part: 'session table', bytes: [0, 0, 0, 4, 255, 0, 0, 2] },
  ])('in the $part of a snapshot fails with STORAGE_FORMAT_NEWER, not as corrupt', async ({ part, bytes }) => {
    const loop = new ApplyLoop(new MemoryStateMachine(), new ProposalTracker());
    await expect(loop.restore(imageOf(...bytes), { signal })).rejects.toMatchObject({
      ...later,
      message: expect.stringContaining(`${part} of snapshot 4`),
    });
  });
});

describe('the protocol that a leader may use in the log', () => {
  const hello = { clusterId: 'c', generation: 1, startCount: 1, bootId: 'b', promiseMs: 150, protocolMin: 1 };

  it('is the newest that every member has announced', async () => {
    const leader = await world.three();
    const { id } = leader.driver.status();
    const { max } = protocolVersions;
    Object.assign(protocolVersions, { max: max + 2 }); // as in a newer version
    try {
      expect(leader.driver.protocol).toBe(max);
      const others = [1, 2, 3].filter((other) => other !== id) as [number, number];
      others.forEach((other, i) =>
        leader.handler?.peerConnected({ ...hello, id: other, uuid: `u${other}`, protocolMax: max + 1 + i }),
      );
      expect(leader.driver.protocol).toBe(max + 1);
      leader.handler?.peerConnected({ ...hello, id: others[0], uuid: 'replaced', protocolMax: max + 2 });
      expect(leader.driver.protocol).toBe(protocolVersions.min);
    } finally {
      Object.assign(protocolVersions, { max });
    }
  });
});
