/** A vote that arrives after the candidate's timeout still counts, unless the term has had a leader. */
import { describe, expect, it } from 'vitest';
import type { Message, VoteResponse } from '../../src/message.ts';
import { ScriptedCluster } from '../../src/testing/index.ts';
import { heartbeat, inFlightOfType, preVoteRequest, receive, settled, voteRequest } from './peer-messages.ts';

const lateVote: VoteResponse = { type: 'voteResponse', from: 2, to: 1, term: 2, granted: true };

const isVoteOrForNodeOne = ({ type, to }: Message): boolean => type === 'voteResponse' || to === 1;

/** Node 1 was a candidate of term 2, received no vote, and has begun another pre-vote. */
function timedOut(): ScriptedCluster {
  const script = new ScriptedCluster({ voters: [1, 2, 3] });
  script.advance(300);
  script.campaign(1);
  script.settle(({ type }) => type === 'voteResponse');
  script.tick(31, [1]);
  expect(script.status(1)).toMatchObject({ role: 'preCandidate', term: 2 });
  return script;
}

describe('a late vote', () => {
  it('elects a node that has begun another pre-vote', () => {
    const script = timedOut();
    receive(script, lateVote);
    expect(script.status(1)).toMatchObject({ role: 'leader', term: 2 });
  });

  it('elects a node that has since granted a pre-vote', () => {
    const script = timedOut();
    script.tick(3, [1]);
    receive(script, preVoteRequest({ from: 3, to: 1, term: 3, lastIndex: 9, lastTerm: 1 }));
    expect(script.status(1).role).toBe('follower');
    receive(script, lateVote);
    expect(script.status(1)).toMatchObject({ role: 'leader', term: 2 });
  });

  it('does not elect a node twice in one term', () => {
    const script = timedOut();
    receive(script, lateVote);
    script.tick(31, [1]);
    receive(script, lateVote);
    expect(script.status(1).role).not.toBe('leader');
  });

  it('does not elect a node that has restarted, and may have led the term', () => {
    const script = timedOut();
    script.restart(1);
    script.settle(() => true);
    receive(script, lateVote);
    receive(script, { ...lateVote, from: 3 });
    expect(script.status(1)).toMatchObject({ role: 'follower', term: 2 });
  });

  it('does not elect a node that has heard the leader of the term', () => {
    const script = timedOut();
    receive(script, heartbeat({ from: 3, to: 1 }));
    receive(script, lateVote);
    expect(script.status(1)).toMatchObject({ role: 'follower', leaderId: 3 });
  });

  it('does not elect a node in a term in which it has voted for another', () => {
    const script = timedOut();
    receive(script, voteRequest({ from: 3, to: 1, term: 3, lastIndex: 9, lastTerm: 1 }));
    receive(script, { ...lateVote, term: 3 });
    expect(script.status(1)).toMatchObject({ role: 'follower', term: 3 });
  });

  it('does not elect a node that has since learned of its removal', () => {
    const script = settled(new ScriptedCluster({ voters: [1, 2, 3] }));
    script.change(1, { transition: 'auto', steps: [{ type: 'remove', id: 3 }] });
    script.settle(({ to }) => to === 1);
    script.advance(300);
    script.campaign(3);
    script.settle(isVoteOrForNodeOne);
    script.tick(31, [3]);
    receive(script, preVoteRequest({ from: 2, to: 3, term: 3, commit: 3, commitTerm: 2 }));
    script.settle(() => true);
    expect(script.status(3).configuration.voters).toHaveLength(2);
    for (const from of [1, 2]) receive(script, { ...lateVote, from, to: 3, term: 3 });
    expect(script.status(3).role).not.toBe('leader');
  });
});

describe('a voter', () => {
  it('denies a pre-vote until its vote is durable', () => {
    const script = new ScriptedCluster({ voters: [1, 2, 3] });
    const log = { lastIndex: 1, lastTerm: 1 };
    script.advance(300);
    receive(script, voteRequest(log));
    receive(script, preVoteRequest({ from: 3, term: 3, ...log }));
    script.process(2);
    script.persist(2);
    receive(script, preVoteRequest({ from: 3, term: 3, ...log }));
    script.process(2);
    expect(inFlightOfType(script, 'preVoteResponse').map(({ granted }) => granted)).toEqual([false, true]);
  });
});
