import { expect, it } from 'vitest';
import { wantedVoters } from './wanted-voters.ts';

const two = { start: 0, end: 2 };

it.each([
  { from: 'the admitted ordinals alone', admitted: two, known: [1, 2, 3], voters: 1 },
  { from: 'the StatefulSet, not the list of peers', expected: two, known: [1, 2], voters: 1 },
  { from: 'the StatefulSet and a peer that runs outside it', expected: two, known: [1, 3], voters: 3 },
  { from: 'the assumed replicas without a StatefulSet', known: [1], voters: 3 },
  { from: 'the members, up to maxVoters', known: [1, 2, 3, 4, 5, 6, 7], voters: 5 },
])('the wanted voters come from $from', ({ admitted, expected, known, voters }) => {
  const replicas = { admitted, kept: undefined, expected };
  expect(wantedVoters({ replicas, known, assumed: 3, maxVoters: 5 })).toBe(voters);
});
