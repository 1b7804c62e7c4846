/** A disk that lost entries which it had acknowledged: its node must not vote with what is left. */
import { describe, expect, it } from 'vitest';
import { encodeConfiguration, configurationOf } from '../../src/configuration.ts';
import { ScriptedCluster, scriptedUuid } from '../../src/testing/index.ts';
import { heartbeat, receive, snapshotOffer, touching, until } from './peer-messages.ts';

/** Entries 3 to 5 are committed by nodes 1 and 2; then 2 starts with an older copy of its disk. */
function restored(lastIndex: number): ScriptedCluster {
  const script = new ScriptedCluster({ voters: [1, 2, 3] });
  script.elect(1);
  for (const command of [1, 2, 3]) script.propose(1, Uint8Array.of(command));
  script.settle(({ from, to }) => from === 3 || to === 3);
  script.run(4);
  script.node(2).disk = script.node(2).disk.filter(({ index }) => index <= lastIndex);
  script.restart(2);
  return script;
}

const emptyAppend = { type: 'append', to: 1, term: 3, entries: [], commit: 0, round: 1, promiseMs: 150 } as const;

const corrupt = (message: string): unknown =>
  expect.objectContaining({ code: 'STORAGE_CORRUPT', message: expect.stringContaining(message) });

describe('a node whose log lost its acknowledged end', () => {
  it.each([1, 2, 4])(
    'stops at the next heartbeat, before it may vote, with the reason: log ends at %d',
    (lastIndex) => {
      const script = restored(lastIndex);
      const reason = `the log ends at entry ${lastIndex}, and the leader, node 1, holds an acknowledgement of entry 5`;
      expect(() => script.run(4)).toThrow(corrupt(reason));
      expect(script.status(2).promiseLeftMs).toBeGreaterThan(0);
    },
  );

  it('continues when no entry is missing', () => {
    const script = restored(5);
    script.run(40);
    expect(script.status(2)).toMatchObject({ leaderId: 1, lastIndex: 5, commit: 5 });
  });

  it('stops also when it had not applied yet that it is a member', () => {
    const script = new ScriptedCluster({ voters: [1, 3] });
    const data = encodeConfiguration(configurationOf([1, 2, 3].map((id) => ({ id, uuid: scriptedUuid(id) }))));
    const late = script.addEmpty(2);
    late.hardState = { term: 1, vote: 0, promiseMs: 150 };
    late.disk = [
      { index: 1, term: 1, type: 'empty', data: new Uint8Array(0) },
      { index: 2, term: 1, type: 'configuration', data },
    ];
    script.restart(2);
    expect(script.status(2).configuration.voters).toEqual([]);
    const message = heartbeat({ term: 1, commit: 3 });
    expect(() => script.step(2, { type: 'message', message, senderUuid: scriptedUuid(1) })).toThrow(corrupt('entry 3'));
  });
});

describe('a node with committed entries, under a leader that was elected by a restored older disk', () => {
  /**
   * Entries 3 to 5 are committed by nodes 1 and 2. While 1 is partitioned, 2 starts with an older copy, and elects with
   * 3.
   */
  function afterLoss(): ScriptedCluster {
    const script = new ScriptedCluster({ voters: [1, 2, 3] });
    script.elect(1);
    for (const command of [1, 2, 3]) script.propose(1, Uint8Array.of(command));
    script.settle(touching(3));
    expect(script.status(1).commit).toBe(5);
    script.node(2).disk = script.node(2).disk.filter(({ index }) => index <= 2);
    script.restart(2);
    const isElected = until(
      () => script.leader > 1,
      () => {
        script.tick(1, [2, 3]);
        script.settle(touching(1));
      },
    );
    expect(isElected).toBe(true);
    return script;
  }

  it('stops, instead of acknowledging entries that it does not hold', () => {
    const script = afterLoss();
    const reason = `entry 3 of term 2 is committed here, and the leader, node ${script.leader}, has one of term 3 in its place`;
    expect(() => script.run(4)).toThrow(corrupt(reason));
  });

  it('stops also when only the previous entry of an append differs', () => {
    const script = afterLoss();
    const message = { ...emptyAppend, from: script.leader, prevIndex: 3, prevTerm: 3 };
    expect(() => receive(script, message)).toThrow(corrupt('entry 3 of term 2 is committed here'));
  });

  it('stops at a compacted index only for a term above that of its snapshot', () => {
    const script = afterLoss();
    script.compact(1);
    const message = { ...emptyAppend, from: script.leader, prevIndex: 3 };
    expect(() => receive(script, { ...message, prevTerm: 2 })).not.toThrow();
    expect(() => receive(script, { ...message, prevTerm: 3 })).toThrow(corrupt('entry 3 of term 2 or earlier'));
  });

  it('stops also when it is offered a snapshot', () => {
    const script = afterLoss();
    const offer = snapshotOffer(script, { index: 3, term: 3 }, { from: script.leader, to: 1, term: 3 });
    expect(() => receive(script, offer)).toThrow(corrupt('entry 3 of term 2 is committed here'));
  });
});
