/** The votes and the `TimeoutNow` of a leadership transfer. */
import { describe, expect, it } from 'vitest';
import { ScriptedCluster } from '../../src/testing/index.ts';
import { receive, inFlightOfType, settled, voteRequest } from './peer-messages.ts';

/** Node 1 leads term 2. */
function cluster(): ScriptedCluster {
  return settled(new ScriptedCluster({ voters: [1, 2, 3] }));
}

describe('after a vote for a transfer target', () => {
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

describe('a leader', () => {
  it('sends TimeoutNow only after its work has stopped', () => {
    const script = cluster();
    script.transfer(1, 2);
    script.process(1);
    expect(inFlightOfType(script, 'timeoutNow')).toEqual([]);
    script.step(1, { type: 'reconcilerStopped', term: 2 });
    script.process(1);
    expect(inFlightOfType(script, 'timeoutNow')).toMatchObject([{ to: 2 }]);
  });
});
