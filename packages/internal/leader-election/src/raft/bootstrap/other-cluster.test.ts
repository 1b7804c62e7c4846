import { expect, it } from 'vitest';
import type { SelfDescription } from './lost-majority.ts';
import { signOfLife } from './other-cluster.ts';

const recorded = (id: number): { id: number; uuid: string } => ({ id, uuid: `theirs-${id}` });
const plain = {
  leaderId: 0,
  leaderSeenMsAgo: -1,
  promiseMs: 150,
  electorate: { voters: [], outgoing: [], settled: false },
  generation: 2,
  empty: false,
};
const theirs = (id: number): SelfDescription => ({ ...plain, ...recorded(id), clusterId: 'theirs' });
const ours = (id: number): SelfDescription => ({ ...plain, id, uuid: `ours-${id}`, clusterId: 'ours' });
const empty = (id: number, uuid: string): SelfDescription => ({ ...plain, id, uuid, clusterId: '', empty: true });

function signOf(given: {
  voters: number[];
  planned?: number[];
  gone?: number[];
  responses: SelfDescription[];
}): unknown {
  const { voters, planned, gone = [], responses } = given;
  const members = { founder: recorded(1), voters: voters.map(recorded), pendingVoters: planned?.map(recorded) ?? null };
  return signOfLife(
    { clusterId: 'theirs', generation: 2, ...members },
    { responses: new Map(responses.map((response) => [response.id, response])), isGone: (id) => gone.includes(id) },
  );
}

it.each([
  { why: 'its voters respond', voters: [2, 3], responses: [ours(1), theirs(2), theirs(3)], alive: true },
  { why: 'its only voter is silent', voters: [2], responses: [ours(1)], alive: true },
  { why: 'its initial member is about to start', voters: [2], responses: [empty(2, 'theirs-2')], alive: true },
  { why: 'its planned voters remain', voters: [1], planned: [1, 2, 3], responses: [ours(1)], alive: true },
  {
    why: 'a member that is not recorded hears its leader',
    voters: [1],
    responses: [ours(1), { ...theirs(3), leaderId: 2, leaderSeenMsAgo: 20 }],
    alive: true,
  },
  { why: 'a majority of its ordinals are ours', voters: [1, 2, 3], responses: [ours(1), ours(2)], alive: false },
  { why: 'its disks were replaced', voters: [1, 2, 3], responses: [ours(1), empty(2, 'new')], alive: false },
  { why: 'its pods were scaled away', voters: [1, 2, 3], gone: [2, 3], responses: [ours(1)], alive: false },
  {
    why: 'its voter runs an earlier generation',
    voters: [1],
    responses: [{ ...theirs(1), generation: 1 }],
    alive: false,
  },
])('the recorded cluster may be alive: $alive, when $why', ({ alive, ...given }) => {
  expect(signOf(given) !== undefined).toBe(alive);
});
