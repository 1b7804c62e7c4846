/** Storage reads that begin in one term and complete in a later term that the same node leads. */
import { afterEach, expect, it, vi } from 'vitest';
import type { Entry } from '../../src/entry.ts';
import { RaftError } from '../../src/errors.ts';
import type { Message } from '../../src/message.ts';
import { accepted, append, appendsTo, entry, heartbeatResponse, preVoteResponse } from '../paper/peer-messages.ts';
import { DriverWorld, failureOf, type WatchedNode } from './driver-world.ts';

let world = new DriverWorld();

afterEach(async () => {
  await world.stop();
  world = new DriverWorld();
});

/** Node 1 of three, without running peers; `sent` receives its messages. */
async function start(sent: Message[]): Promise<WatchedNode> {
  const transport = world.network.transport(1);
  transport.send = (messages) => void sent.push(...messages);
  transport.start = async (handler) => {
    (world.nodes.get(1) as WatchedNode).handler = handler;
  };
  return await world.start(1, { voters: [1, 2, 3], trailingEntries: 0, transport });
}

/** Node 2 elects it. */
async function elect(node: WatchedNode, term: number): Promise<void> {
  await world.run(60);
  node.receive(preVoteResponse({ term }));
  await world.turn();
  node.receive({ type: 'voteResponse', from: 2, to: 1, term, granted: true });
  await world.turn();
  expect(node.driver.status()).toMatchObject({ role: 'leader', term });
}

/** Holds back the results of the node's disk reads. */
function holdReads({ disk }: WatchedNode): (() => void)[] {
  const held: (() => void)[] = [];
  const read = disk.read.bind(disk);
  disk.read = async (range, options) => {
    const found = await read(range, options);
    await new Promise<void>((resolve) => {
      held.push(resolve);
      options.signal.addEventListener('abort', () => resolve());
    });
    return found;
  };
  return held;
}

it('a late read of truncated entries sends nothing, and the node continues', async () => {
  const sent: Message[] = [];
  const node = await start(sent);
  await elect(node, 2);
  node.receive(accepted({ matchIndex: 2 }));
  await world.turn();
  const reading = Promise.withResolvers<readonly Entry[]>();
  const read = vi.spyOn(node.disk, 'read').mockReturnValue(reading.promise);
  node.receive(heartbeatResponse({ from: 3 }));
  await world.turn();
  expect(read).toHaveBeenCalled();
  node.receive(append({ from: 2, to: 1, term: 3, prevIndex: 2, prevTerm: 2, entries: [entry(3, 3)] }));
  await world.turn();
  sent.length = 0;
  reading.reject(new RaftError('STORAGE_OUT_OF_RANGE', 'entry 2 was truncated while it was read'));
  await world.turn();
  expect(node.driver.failure).toBeUndefined();
  expect(sent).toEqual([]);
});

it('entries read in an earlier term are not sent, because another leader may have replaced them', async () => {
  const sent: Message[] = [];
  const node = await start(sent);
  await elect(node, 2);
  node.receive(accepted({ matchIndex: 2 }));
  await world.turn();
  const replaced = failureOf(node.driver.propose(Uint8Array.of(1)));
  await world.turn();

  const reads = holdReads(node);
  node.receive(heartbeatResponse({ from: 3 }));
  await world.turn();
  reads.shift()?.();
  await world.turn();
  expect(reads).toHaveLength(1); // entry 3 of term 2

  node.receive(append({ from: 2, to: 1, term: 3, prevIndex: 2, prevTerm: 2, entries: [entry(3, 3)] }));
  await elect(node, 4);
  expect(await replaced).toMatchObject({ code: 'RAFT_OUTCOME_UNKNOWN' });
  const hint = { rejectedIndex: 3, hintIndex: 1, hintTerm: 1 };
  node.receive({ type: 'appendRejected', from: 3, to: 1, term: 4, round: 1, ...hint });
  await world.turn();
  expect(reads).toHaveLength(2);

  for (let i = 0; i < 3; i++) {
    reads.shift()?.();
    await world.turn();
  }
  const terms = [2, 3, 4].map((index) => expect.objectContaining({ index, term: index }));
  expect(sent.filter(appendsTo(3)).at(-1)).toMatchObject({ entries: terms });
});
