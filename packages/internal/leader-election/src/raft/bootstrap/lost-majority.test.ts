import type { Member } from '@k8sop/raft-core';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { MembershipRecord } from './membership-config-map.ts';
import { lostMajority, type LossVerdict, type SelfDescription } from './lost-majority.ts';

const clusterId = 'c';
const member = (id: number): Member => ({ id, uuid: `old-${id}` });

function recordOf(voters: readonly number[], pending: readonly number[] | null = null): MembershipRecord {
  return {
    clusterId,
    generation: 3,
    founder: member(1),
    voters: voters.map(member),
    pendingVoters: pending === null ? null : pending.map(member),
  };
}

const plain = {
  leaderId: 0,
  leaderSeenMsAgo: -1,
  promiseMs: 150,
  electorate: { voters: [], outgoing: [], settled: false },
};
/** Restarted with an empty storage. */
const fresh = (id: number): SelfDescription => ({
  ...plain,
  id,
  uuid: `new-${id}`,
  clusterId: '',
  generation: 0,
  empty: true,
});
/** Still the recorded member. */
const member3 = (id: number, change: Partial<SelfDescription> = {}): SelfDescription => ({
  ...plain,
  id,
  uuid: `old-${id}`,
  clusterId,
  generation: 3,
  empty: false,
  ...change,
});
const led = (id: number): SelfDescription => member3(id, { leaderId: 2, leaderSeenMsAgo: 20 });

function verdictOn(
  record: MembershipRecord,
  responses: readonly SelfDescription[],
  heldMs = 300,
  gone: readonly number[] = [],
): LossVerdict {
  const isGone = (id: number): boolean => gone.includes(id);
  return lostMajority(record, { responses: new Map(responses.map((a) => [a.id, a])), isGone, heldMs, promiseMs: 150 });
}

describe('a lost majority', () => {
  it.each([
    {
      why: 'all three restart with empty storage',
      voters: [1, 2, 3],
      responses: [fresh(1), fresh(2), fresh(3)],
      is: 'lost',
    },
    {
      why: 'two of three, and the third, silent, may lead still',
      voters: [1, 2, 3],
      responses: [fresh(1), fresh(2)],
      is: 'suspected',
    },
    {
      why: 'two of three, the third still there without a leader',
      voters: [1, 2, 3],
      responses: [fresh(1), fresh(2), member3(3, { leaderId: 2, leaderSeenMsAgo: 400 })],
      is: 'lost',
    },
    { why: 'the only voter of all', voters: [1], responses: [fresh(1), member3(2)], is: 'lost' },
    {
      why: 'one of two voters: the other can never win alone',
      voters: [1, 2],
      responses: [fresh(1), member3(2)],
      is: 'lost',
    },
    { why: 'one of three', voters: [1, 2, 3], responses: [fresh(1), member3(2), member3(3)], is: 'alive' },
    { why: 'silence proves nothing', voters: [1, 2, 3], responses: [fresh(1)], is: 'alive' },
    { why: 'silence of all', voters: [1, 2, 3], responses: [], is: 'alive' },
    {
      why: 'a third one still hears a leader',
      voters: [1, 2, 3],
      responses: [fresh(1), fresh(2), led(3)],
      is: 'alive',
    },
    {
      why: 'a learner still hears a leader',
      voters: [1, 2, 3],
      responses: [fresh(1), fresh(2), led(7)],
      is: 'alive',
    },
    {
      why: 'another cluster has a leader: the ConfigMap is stale, and that leader overwrites it',
      voters: [1, 2, 3],
      responses: [fresh(1), fresh(2), { ...led(3), clusterId: 'other' }],
      is: 'alive',
    },
    {
      why: 'empty under the same uuid: an initial member that crashed before its first entry',
      voters: [1],
      responses: [{ ...fresh(1), uuid: 'old-1' }],
      is: 'alive',
    },
    {
      why: 'another uuid that is not empty: a replaced voter that the ConfigMap does not name yet',
      voters: [1, 2, 3],
      responses: [fresh(1), member3(2, { uuid: 'new-2' }), member3(3)],
      is: 'alive',
    },
    {
      why: 'a replica is of the next generation: the ConfigMap that was read is stale',
      voters: [1, 2, 3],
      responses: [fresh(1), fresh(2), member3(3, { generation: 4 })],
      is: 'alive',
    },
  ])('$is: $why', ({ voters, responses, is }) => {
    expect(verdictOn(recordOf(voters), responses).type).toBe(is);
  });

  it('is not proven by a response with another node id than the one that was asked', () => {
    const responses = new Map([[1, fresh(2)]]); // an address that leads elsewhere
    expect(lostMajority(recordOf([1]), { responses, isGone: () => false, heldMs: 300, promiseMs: 150 }).type).toBe(
      'alive',
    );
  });

  it('counts voters whose pods were scaled away as lost, unless they still respond', () => {
    expect(verdictOn(recordOf([3]), [fresh(1)], 300, [3])).toEqual({
      type: 'lost',
      why: 'of the voters 2, lost: 2; silent: none',
    });
    expect(verdictOn(recordOf([3]), [fresh(1), member3(3)], 300, [3]).type).toBe('alive');
  });

  it('must hold for the current and for the pending voters', () => {
    const responses = [fresh(1), fresh(2), member3(3), member3(4), member3(5)];
    expect(verdictOn(recordOf([1, 2, 3], [1, 2, 3, 4, 5]), responses).type).toBe('alive');
    expect(verdictOn(recordOf([1, 2, 3, 4, 5], [1, 2, 3]), responses).type).toBe('alive');
    expect(verdictOn(recordOf([1, 2, 3], [1, 2]), responses).type).toBe('lost');
  });

  const knows = (id: number, voters: number[], outgoing: number[] = [], settled = true): SelfDescription =>
    member3(id, { electorate: { voters, outgoing, settled } });

  it.each([
    { why: 'both are still learners', others: [knows(2, [1]), knows(3, [1])], is: 'lost' },
    {
      why: 'the joint configuration needs the lost voter',
      others: [knows(2, [1, 2, 3], [1]), knows(3, [1])],
      is: 'lost',
    },
    { why: 'one has completed the change', others: [knows(2, [1, 2, 3]), knows(3, [1])], is: 'alive' },
    { why: 'one may be about to complete it', others: [knows(2, [1], [], false), knows(3, [1])], is: 'alive' },
    { why: 'a silent one may have completed it, and lead', others: [knows(2, [1])], is: 'alive' },
  ])('$is when the only voter is lost while two more are planned: $why', ({ others, is }) => {
    expect(verdictOn(recordOf([1], [1, 2, 3]), [fresh(1), ...others], 1e9).type).toBe(is);
  });

  it('is proven when one of two voters is lost before its removal took effect', () => {
    expect(verdictOn(recordOf([1, 2], [2]), [fresh(1), knows(2, [1, 2])]).type).toBe('lost');
    expect(verdictOn(recordOf([1, 2], [2]), [fresh(1), knows(2, [2])]).type).toBe('alive');
  });

  it('must hold for twice the longest vote promise', () => {
    const responses = [fresh(1), fresh(2), fresh(3)];
    const record = recordOf([1, 2, 3]);
    expect(verdictOn(record, responses, 299).type).toBe('suspected');
    expect(verdictOn(record, responses, 300).type).toBe('lost');
    const slow = [...responses, member3(4, { promiseMs: 1_000 })];
    expect(verdictOn(record, slow, 1_999).type).toBe('suspected');
    expect(verdictOn(record, slow, 2_000).type).toBe('lost');
  });

  it('must hold for as long as any timing lets a lease last, while a voter is silent', () => {
    const responses = [fresh(1), fresh(2)];
    expect(verdictOn(recordOf([1, 2, 3]), responses, 9_999).type).toBe('suspected');
    expect(verdictOn(recordOf([1, 2, 3]), responses, 10_000).type).toBe('lost');
    expect(verdictOn(recordOf([1, 2], [1, 2, 3]), responses, 9_999).type).toBe('suspected');
    expect(verdictOn(recordOf([1, 2, 3]), responses, 300, [3]).type).toBe('lost');
  });

  it('is explained in one sentence', () => {
    expect(verdictOn(recordOf([1, 2, 3]), [fresh(1), member3(2)]).why).toBe(
      'of the voters 0, 1, 2, lost: 0; silent: 2',
    );
    const foreignNodes = [fresh(1), member3(2, { clusterId: 'other' })];
    expect(verdictOn(recordOf([1]), foreignNodes).why).toBe(
      'of the voters 0, lost: 0; silent: none; of a cluster that the ConfigMap does not name: 1',
    );
  });

  it('is declared exactly when no quorum could ever elect again', async () => {
    const ids = [1, 2, 3, 4, 5];
    const state = fc.constantFrom<State>('member', 'fresh', 'silent');
    const subset = fc.subarray(ids, { minLength: 1 });
    await fc.assert(
      fc.property(fc.tuple(state, state, state, state, state), subset, fc.option(subset), (states, voters, pending) => {
        const responses = ids.flatMap((id) => responsesOf[states[id - 1] as State](id));
        const { type } = verdictOn(recordOf(voters, pending), responses, 1e9);
        expect(type).toBe(expectedVerdict(states, voters, pending));
      }),
      { numRuns: 500 },
    );
  });
});

type State = 'member' | 'fresh' | 'silent';

const responsesOf: Readonly<Record<State, (id: number) => readonly SelfDescription[]>> = {
  member: (id) => [member3(id)],
  fresh: (id) => [fresh(id)],
  silent: () => [],
};

/** A silent replica may come back with its votes; one with an empty storage never will. */
function expectedVerdict(
  states: readonly State[],
  voters: readonly number[],
  pending: readonly number[] | null,
): LossVerdict['type'] {
  const canElect = (among: readonly number[]): boolean =>
    among.filter((id) => states[id - 1] !== 'fresh').length * 2 > among.length;
  return canElect(voters) || (pending !== null && canElect(pending)) ? 'alive' : 'lost';
}
