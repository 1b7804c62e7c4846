import { type ChangeStep, configurationOf, type Member } from '@k8sop/raft-core';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { successorOfUnwanted, type MembershipView, planMembership, voterTarget } from './membership-plan.ts';

const member = (id: number): Member => ({ id, uuid: `u${id}` });
const members = (...ids: number[]): Member[] => ids.map(member);

function view(
  change: Partial<MembershipView> & {
    voters: number[];
    learners?: number[];
    lagging?: number[];
    dead?: number[];
    replicas?: number;
    start?: number;
  },
): MembershipView {
  const { voters, learners = [], lagging = [], dead = [], replicas, start = 0, selfId = 1, ...rest } = change;
  const wanted = replicas === undefined ? undefined : { start, end: start + replicas };
  return {
    configuration: configurationOf(members(...voters), members(...learners)),
    selfId,
    peers: [...voters, ...learners].map((id) => ({
      id,
      caughtUp: !lagging.includes(id),
      live: !dead.includes(id),
      isDown: dead.includes(id),
    })),
    admitted: wanted,
    kept: wanted,
    maxVoters: 5,
    hasDisks: true,
    ...rest,
  };
}

const nameOf = (step: ChangeStep): string => `${step.type} ${step.type === 'remove' ? step.id : step.member.id}`;

describe('the number of voters', () => {
  it.each([
    [0, 0],
    [1, 1],
    [2, 1],
    [3, 3],
    [4, 3],
    [5, 5],
    [6, 5],
    [9, 5],
  ])('for %i members is %i', (count, voters) => {
    expect(voterTarget(count, 5)).toBe(voters);
  });
});

describe('the next membership change', () => {
  it.each([
    {
      why: 'three voters of three are as they should be',
      given: view({ voters: [1, 2, 3], replicas: 3 }),
      steps: undefined,
    },
    {
      why: 'a member below ordinals.start is removed like one above the last ordinal',
      given: view({ voters: [1, 2, 3], learners: [4], dead: [1], selfId: 2, start: 1, replicas: 3 }),
      steps: ['remove 1'],
    },
    {
      why: 'an unwanted member that is down is removed after one reading',
      given: view({ voters: [1, 2, 3], dead: [3], replicas: 1, kept: undefined }),
      steps: ['remove 3'],
    },
    {
      why: 'a wanted member that is down stays',
      given: view({ voters: [1, 2, 3], dead: [3], replicas: 3, kept: undefined }),
      steps: undefined,
    },
    {
      why: 'an unwanted member that a new leader has yet to hear from waits for the second reading',
      given: view({
        voters: [1, 2, 3],
        replicas: 1,
        kept: undefined,
        peers: [1, 2, 3].map((id) => ({ id, caughtUp: true, live: id !== 3, isDown: false })),
      }),
      steps: undefined,
    },
    {
      why: 'scaling to zero removes no member that is down',
      given: view({ voters: [1, 2, 3], dead: [3], replicas: 0, kept: undefined }),
      steps: undefined,
    },
    {
      why: 'an only voter waits for the second learner: two voters are no better than one',
      given: view({ voters: [1], learners: [2] }),
      steps: undefined,
    },
    {
      why: 'two caught-up learners become voters together',
      given: view({ voters: [1], learners: [2, 3] }),
      steps: ['addVoter 2', 'addVoter 3'],
    },
    {
      why: 'a learner that lags is waited for',
      given: view({ voters: [1], learners: [2, 3], lagging: [3] }),
      steps: undefined,
    },
    {
      why: 'a wiped voter comes back alone: from two voters to three',
      given: view({ voters: [1, 2], learners: [3] }),
      steps: ['addVoter 3'],
    },
    {
      why: 'a dead learner does not become a voter',
      given: view({ voters: [1], learners: [2, 3], dead: [2] }),
      steps: undefined,
    },
    { why: 'maxVoters holds', given: view({ voters: [1, 2, 3], learners: [4, 5], maxVoters: 3 }), steps: undefined },
    {
      why: 'scale-down removes the highest ordinal first',
      given: view({ voters: [1, 2, 3, 4, 5], replicas: 3 }),
      steps: ['remove 5'],
    },
    { why: 'unknown replicas remove no member', given: view({ voters: [1, 2, 3, 4, 5] }), steps: undefined },
    {
      why: 'a lowered number that was read once removes no member',
      given: view({ voters: [1, 2, 3, 4, 5], admitted: { start: 0, end: 3 } }),
      steps: undefined,
    },
    {
      why: 'a lowered number that was read once promotes no member beyond it',
      given: view({ voters: [1], learners: [2, 3], admitted: { start: 0, end: 2 } }),
      steps: undefined,
    },
    {
      why: 'no removal that leaves no live majority',
      given: view({ voters: [1, 2, 3], replicas: 2, dead: [2] }),
      steps: undefined,
    },
    {
      why: 'the leader never removes itself',
      given: view({ voters: [1, 2, 3], replicas: 0, dead: [2, 3] }),
      steps: undefined,
    },
    {
      why: 'an only voter that is no longer wanted promotes a wanted learner',
      given: view({ voters: [2], learners: [1], selfId: 2, replicas: 1 }),
      steps: ['addVoter 1'],
    },
    {
      why: 'an only voter promotes no successor for a lowered number that was read once',
      given: view({ voters: [2], learners: [1], selfId: 2, admitted: { start: 0, end: 1 } }),
      steps: undefined,
    },
    { why: 'four voters become three', given: view({ voters: [1, 2, 3, 4] }), steps: ['addLearner 4'] },
    {
      why: 'an unwanted learner is not promoted',
      given: view({ voters: [1, 2], learners: [3], replicas: 2, dead: [2] }),
      steps: undefined,
    },
  ])('$why', ({ given, steps }) => {
    const planned = planMembership(given)?.change.steps.map(nameOf);
    expect(planned).toEqual(steps);
  });

  it.each([
    { why: 'a wanted leader stays', given: view({ voters: [1, 2, 3], replicas: 1 }), successor: undefined },
    {
      why: 'an unwanted leader transfers it',
      given: view({ voters: [1, 2, 3], selfId: 3, replicas: 1 }),
      successor: 1,
    },
    {
      why: 'to a live voter that is wanted',
      given: view({ voters: [1, 2, 3], selfId: 3, replicas: 2, dead: [1] }),
      successor: 2,
    },
    {
      why: 'to no other member',
      given: view({ voters: [1, 2, 3], selfId: 3, replicas: 1, dead: [1] }),
      successor: undefined,
    },
    { why: 'below ordinals.start too', given: view({ voters: [1, 2, 3], start: 1, replicas: 3 }), successor: 2 },
    {
      why: 'after one reading',
      given: view({ voters: [1, 2, 3], selfId: 3, admitted: { start: 0, end: 1 } }),
      successor: 1,
    },
    {
      why: 'before any reading, once the pod above it has left',
      given: view({ voters: [1, 2], selfId: 2, replicas: 3 }),
      successor: 1,
    },
    {
      why: 'but not with memory storage, where each restart leaves',
      given: view({ voters: [1, 2], selfId: 2, replicas: 3, hasDisks: false }),
      successor: undefined,
    },
    {
      why: 'nor to an only voter that has promoted this node in order to leave',
      given: view({ voters: [1, 2], selfId: 2, replicas: 2 }),
      successor: undefined,
    },
  ])('leadership: $why', ({ given, successor }) => {
    expect(successorOfUnwanted(given)).toBe(successor);
  });

  it('an unwanted leader demotes no member', () => {
    expect(planMembership(view({ voters: [1, 3], selfId: 3, replicas: 1 }))).toBeUndefined();
  });

  it('waits while another change is in progress', () => {
    const given = view({ voters: [1, 2, 3], learners: [4, 5] });
    const joint = { ...given.configuration, outgoing: members(1), autoLeave: true };
    expect(planMembership({ ...given, configuration: joint })).toBeUndefined();
  });
});

/**
 * A StatefulSet shrinks from its last pod. Each pod leaves the cluster as it stops, and the membership loop then runs until it is
 * idle. The leaders read the new number once `staleFor` pods have left. The next pod after `killedAfter` gets SIGKILL.
 */
function votersAfterKill(given: { from: number; to: number; leader: number; staleFor: number; killedAfter: number }) {
  const { from, to, staleFor, killedAfter } = given;
  const all = Array.from({ length: from }, (_, index) => index + 1);
  let [voters, learners, selfId] = [all, [] as number[], given.leader];
  const without = (id: number): void => {
    [voters, learners] = [voters.filter((one) => one !== id), learners.filter((one) => one !== id)];
  };
  const runLoop = (end: number): void => {
    for (let round = 0; round < 20; round++) {
      const seen = view({ voters, learners, selfId, replicas: from, admitted: { start: 0, end }, maxVoters: 7 });
      const successor = successorOfUnwanted(seen);
      const steps = successor === undefined ? planMembership(seen)?.change.steps : [];
      if (steps === undefined) return;
      selfId = successor ?? selfId;
      for (const step of steps) {
        const id = step.type === 'remove' ? step.id : step.member.id;
        without(id);
        if (step.type === 'addVoter') voters = [...voters, id].sort((a, b) => a - b);
        if (step.type === 'addLearner') learners = [...learners, id];
      }
    }
    throw new Error('the membership loop does not become idle');
  };
  const killed = Math.max(to + 1, from - killedAfter);
  for (let leaving = from; leaving > killed; leaving--) {
    if (selfId === leaving) selfId = voters[0] as number;
    without(leaving);
    runLoop(from - leaving >= staleFor ? to : from);
  }
  return { voters, running: voters.filter((id) => id !== killed) };
}

describe('a scale-down', () => {
  it('keeps a majority of the voters when the next pod to stop is killed, whoever leads', async () => {
    const cases = fc.constantFrom(3, 5, 7).chain((from) =>
      fc.record({
        from: fc.constant(from),
        to: fc.integer({ min: 1, max: from - 1 }),
        leader: fc.integer({ min: 1, max: from }),
        staleFor: fc.nat(from),
        killedAfter: fc.nat(from),
      }),
    );
    const property = fc.property(cases, (given) => {
      const { voters, running } = votersAfterKill(given);
      expect(running.length * 2).toBeGreaterThan(voters.length);
    });
    await fc.assert(property, { numRuns: 1_000 });
  });
});
