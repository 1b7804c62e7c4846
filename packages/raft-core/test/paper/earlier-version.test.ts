/**
 * A rolling update from the first version, whose leaders had their successor elected while they still acted: they sent
 * TimeoutNow with `stopped: false`, and `leaseEnded` when their work had stopped. Here the test sends that version's
 * messages for one node.
 */
import { describe, expect, it } from 'vitest';
import { ScriptedCluster } from '../../src/testing/index.ts';
import { heartbeat, receive, inFlightOfType, settled, touching, voteRequest } from './peer-messages.ts';

const earlier = 1;

/** Node 1, of the earlier version, leads term 2; the test scripts its messages. */
function cluster(): ScriptedCluster {
  return settled(new ScriptedCluster({ voters: [1, 2, 3] }));
}

describe('with a leader of the earlier version', () => {
  it('a node does not campaign while that leader acts', () => {
    const script = cluster();
    receive(script, { type: 'timeoutNow', from: earlier, to: 2, term: 2, stopped: false });
    script.settle();
    expect(script.status(2)).toMatchObject({ role: 'follower', term: 2, leaderId: earlier });
    expect(script.status(2).promiseLeftMs).toBeGreaterThan(0);
  });

  it('a node campaigns when TimeoutNow is resent after the work has stopped, and acts immediately', () => {
    const script = cluster();
    receive(script, { type: 'timeoutNow', from: earlier, to: 2, term: 2, stopped: false });
    receive(script, { type: 'timeoutNow', from: earlier, to: 2, term: 2, stopped: true });
    script.settle(touching(earlier));
    expect(script.status(2)).toMatchObject({ role: 'leader', term: 3 });
    expect(script.node(2).leases).toMatchObject([{ term: 3 }]);
  });

  it('leaseEnded changes nothing, whatever its term', () => {
    const script = cluster();
    const before = script.status(2);
    for (const term of [1, 2, 3]) {
      receive(script, { type: 'leaseEnded', from: earlier, to: 2, term, endedTerm: 2 });
    }
    expect(script.status(2)).toEqual(before);
  });

  it("a voter's response tells a successor that was elected early how long to wait", () => {
    const script = cluster();
    receive(script, heartbeat({ from: earlier, to: 3, promiseMs: 1000 }));
    script.settle();
    receive(script, voteRequest({ from: 2, to: 3, term: 3, transfer: true }));
    script.process(3);
    script.persist(3);
    expect(inFlightOfType(script, 'voteResponse')).toMatchObject([{ from: 3, granted: true, remainingMs: 1000 }]);
  });

  it('a voter that restarts and is asked again still reports its possible vote promise', () => {
    const script = cluster();
    const ask = (): void => {
      receive(script, voteRequest({ from: 2, to: 3, term: 3, transfer: true }));
      script.process(3);
      script.persist(3);
    };
    ask();
    script.restart(3);
    script.drop();
    ask();
    script.process(3);
    expect(inFlightOfType(script, 'voteResponse')).toMatchObject([{ from: 3, granted: true, remainingMs: 150 }]);
  });

  it('a voter denies other candidates until its vote promise to the leader expires', () => {
    const script = cluster();
    receive(script, voteRequest({ from: 2, to: 3, term: 3, transfer: true }));
    receive(script, voteRequest({ from: 2, to: 3, term: 4, transfer: false }));
    expect(script.status(3)).toMatchObject({ term: 3, vote: 2 });
    script.advance(150);
    receive(script, voteRequest({ from: 2, to: 3, term: 4, transfer: false }));
    expect(script.status(3)).toMatchObject({ term: 4, vote: 2 });
  });
});

describe('with a follower of the earlier version', () => {
  it('a leader sends TimeoutNow only after its work has stopped, with stopped: true', () => {
    const script = cluster();
    script.transfer(1, 2);
    script.process(1);
    expect(inFlightOfType(script, 'timeoutNow')).toEqual([]);
    script.step(1, { type: 'reconcilerStopped', term: 2 });
    script.process(1);
    expect(inFlightOfType(script, 'timeoutNow')).toMatchObject([{ to: 2, stopped: true }]);
  });
});
