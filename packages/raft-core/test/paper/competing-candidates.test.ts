/** Two nodes that campaign concurrently, after a crash of the leader whose last heartbeat reached only one follower. */
import { describe, expect, it } from 'vitest';
import type { Message } from '../../src/message.ts';
import { ScriptedCluster, scriptedUuid } from '../../src/testing/index.ts';

const crashed = 1;
const survivors = [2, 3];

function ofCrashed({ from, to }: Message): boolean {
  return from === crashed || to === crashed;
}

function ofCrashedOrVoteRequest(message: Message): boolean {
  return ofCrashed(message) || message.type === 'voteRequest';
}

/** Node 1 leads and dies; its last heartbeat reaches `heard` alone, `lateMs` after the other's last one. */
function crash(heard: number, lateMs: number): ScriptedCluster {
  const script = new ScriptedCluster({ voters: [1, 2, 3] });
  script.elect(crashed);
  script.run(6);
  script.tick(Math.floor(lateMs / 10), survivors);
  script.advance(lateMs % 10);
  const { term, commit } = script.status(crashed);
  const last = {
    type: 'heartbeat',
    from: crashed,
    to: heard,
    term,
    commit,
    round: 99,
    promiseMs: 150,
    successor: 2,
  } as const;
  script.step(heard, { type: 'message', message: last, senderUuid: scriptedUuid(crashed) });
  for (const id of survivors) script.step(id, { type: 'peerUnreachable', peer: crashed });
  return script;
}

/** Ticks the survivors, whose messages cross, until one of them leads; the time it took. */
function msUntilLeader(script: ScriptedCluster, drops: (message: Message) => boolean = ofCrashed): number {
  const startMs = script.nowMs;
  while (!survivors.some((id) => script.status(id).role === 'leader') && script.nowMs < startMs + 1_000) {
    script.tick(1, survivors);
    script.settle(drops);
  }
  return script.nowMs - startMs;
}

/** The same, with each message in flight for this many ticks. */
function msUntilSlowLeader(lateMs: number, latencyTicks: number): number {
  const script = crash(2, lateMs);
  const startMs = script.nowMs;
  const inFlight: Message[][] = Array.from({ length: latencyTicks }, () => []);
  while (!survivors.some((id) => script.status(id).role === 'leader') && script.nowMs < startMs + 60_000) {
    script.tick(1, survivors);
    script.network = inFlight.shift() ?? [];
    script.deliver();
    for (const id of survivors) {
      while (script.process(id)) script.persist(id);
      script.apply(id);
    }
    script.drop(ofCrashed);
    inFlight.push(script.network);
  }
  return script.nowMs - startMs;
}

const skews = Array.from({ length: 31 }, (_, ms) => ms);

describe('competing candidates', () => {
  it.each(survivors)('elect a leader within 190 ms of the last heartbeat, which only %i heard', (heard) => {
    const waits = skews.map((lateMs) => msUntilLeader(crash(heard, lateMs)));
    expect(Math.max(...waits)).toBeLessThanOrEqual(190);
  });

  it('the lower id of two concurrent candidates goes first, and the other defers', () => {
    const script = crash(2, 0);
    script.advance(300);
    for (const id of survivors) script.campaign(id);
    script.settle(ofCrashed);
    expect(script.status(2)).toMatchObject({ role: 'leader', term: 3 });
    expect(script.status(3)).toMatchObject({ role: 'follower', term: 3, leaderId: 2 });
  });

  it('a node that granted a pre-vote does not campaign while that candidate is about to win', () => {
    const script = crash(2, 0);
    script.advance(151);
    script.tick(1, [2]);
    script.process(2);
    script.drop(ofCrashed);
    script.deliver();
    script.tick(5, [3]);
    expect(script.status(3)).toMatchObject({ role: 'follower', term: 2 });
    script.tick(2, [3]);
    expect(script.status(3).role).toBe('preCandidate');
  });

  it('the candidate with priority denies a pre-vote for one heartbeat, then grants it', () => {
    const script = crash(2, 0);
    script.advance(300);
    script.campaign(2);
    script.process(2);
    script.drop();
    const ask = {
      type: 'preVoteRequest',
      from: 3,
      to: 2,
      term: 3,
      lastIndex: 2,
      lastTerm: 2,
      commit: 0,
      commitTerm: 0,
    } as const;
    const responseOf2 = (): Message | undefined => {
      script.step(2, { type: 'message', message: ask, senderUuid: scriptedUuid(3) });
      script.process(2);
      return script.network.pop();
    };
    expect(responseOf2()).toMatchObject({ granted: false, remainingMs: 30 });
    script.tick(2, [2]);
    expect(responseOf2()).toMatchObject({ granted: false, remainingMs: 10 });
    script.tick(1, [2]);
    expect(responseOf2()).toMatchObject({ granted: true });
    expect(script.status(2).role).toBe('follower');
  });

  it('retry within two heartbeats after a split vote', () => {
    const script = crash(2, 0);
    script.advance(300);
    const notYet = ({ type }: Message): boolean => type === 'preVoteRequest';
    for (const id of survivors) {
      script.campaign(id);
      script.process(id);
      script.drop(notYet);
      const granted = {
        type: 'preVoteResponse',
        from: 5 - id,
        to: id,
        term: 3,
        granted: true,
        remainingMs: 0,
      } as const;
      const message = { ...granted, commit: 0, commitTerm: 0 };
      script.step(id, { type: 'message', message, senderUuid: scriptedUuid(5 - id) });
    }
    script.settle(ofCrashed);
    expect(survivors.map((id) => script.status(id))).toEqual([
      expect.objectContaining({ role: 'candidate', term: 3 }),
      expect.objectContaining({ role: 'candidate', term: 3 }),
    ]);
    expect(msUntilLeader(script)).toBeLessThanOrEqual(40);
  });

  it('campaign again soon when the candidate that they deferred to goes silent', () => {
    const script = crash(2, 0);
    script.advance(300);
    for (const id of survivors) script.campaign(id);
    script.settle(ofCrashedOrVoteRequest);
    expect(script.status(3).role).toBe('follower');
    expect(msUntilLeader(script)).toBeLessThanOrEqual(140);
  });

  it.each([5, 10, 20])('elect a leader when messages take %i ticks, however short the election timeout is', (ticks) => {
    const waits = skews.map((lateMs) => msUntilSlowLeader(lateMs, ticks));
    expect(Math.max(...waits)).toBeLessThan(20_000);
  });
});
