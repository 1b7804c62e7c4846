/** A restore without the membership ConfigMap, for each mixture of three volumes. Invariant `whole-map`. */
import { expect, it } from 'vitest';
import type { SelfDescription } from '../bootstrap/lost-majority.ts';
import { presumedRecord, type UnrecordedFacts, unrecordedDoubt } from './presumed-record.ts';
import { restoreVerdict } from './restore-rule.ts';

const leaderless = { leaderId: 0, leaderSeenMsAgo: -1, promiseMs: 150 };
const empty = { clusterId: '', generation: 0, empty: true, electorate: { voters: [], outgoing: [], settled: true } };

function member(voters: readonly number[], outgoing: readonly number[] = []): Partial<SelfDescription> {
  return {
    clusterId: 'old',
    generation: 4,
    empty: false,
    lastIndex: 9,
    electorate: { voters, outgoing, settled: true },
  };
}

/** A silent replica is undefined. */
function factsOf(...volumes: readonly (Partial<SelfDescription> | undefined)[]): UnrecordedFacts {
  const nodes = volumes.flatMap((volume, ordinal) =>
    volume === undefined ? [] : { id: ordinal + 1, uuid: `u${ordinal}`, ...leaderless, ...empty, ...volume },
  );
  return { wanted: [1, 2, 3], responses: new Map(nodes.map((node) => [node.id, node])), hasSurplusPods: false };
}

function verdictOf(facts: UnrecordedFacts): string {
  const { responses } = facts;
  const [self] = responses.values();
  const presumed = { record: presumedRecord(facts, 'new'), doubt: unrecordedDoubt(facts) };
  const restore = { source: 'backup', self: self as SelfDescription, responses, replicas: 3, heldMs: 1e6 } as const;
  const { type, why } = restoreVerdict({ ...restore, ...presumed });
  return `${type}: ${why}`;
}

const volumes = { I: member([1, 2, 3]), E: empty, S: undefined };
const letters = ['I', 'E', 'S'] as const;
const mixtures = letters.flatMap((a) => letters.flatMap((b) => letters.map((c) => [a, b, c]))).slice(0, -1);

it('proves a restore only if no replica is silent, and the intact ones are a minority', () => {
  const proven = mixtures.filter((mixture) =>
    verdictOf(factsOf(...mixture.map((letter) => volumes[letter]))).startsWith('proven'),
  );
  expect(proven.map((mixture) => mixture.join(''))).toEqual(['IEE', 'EIE', 'EEI', 'EEE']);
});

it.each([
  { beside: 'an only voter', facts: factsOf(empty, member([2]), empty), why: 'may still be elected' },
  { beside: 'voters that were scaled away', facts: factsOf(member([1, 4, 5]), empty, empty), why: 'may still be' },
  { beside: 'a learner of such voters', facts: factsOf(member([4]), empty, empty), why: 'not proven to be lost' },
  { beside: 'surplus pods', facts: { ...factsOf(empty, empty, empty), hasSurplusPods: true }, why: 'scale-down' },
  {
    beside: 'a leader',
    facts: factsOf({ ...volumes.I, leaderId: 2, leaderSeenMsAgo: 0 }, empty, empty),
    why: 'its leader recreates it',
  },
  {
    beside: 'two clusters',
    facts: factsOf(volumes.I, { ...member([1, 3, 4]), clusterId: 'other' }, empty),
    why: 'several clusters (old, other)',
  },
])('waits beside $beside', ({ facts, why }) => {
  expect(verdictOf(facts)).toMatch(/^pending/);
  expect(verdictOf(facts)).toContain(why);
});

it('proves a restore beside a voter whose joint configuration lacks one majority', () => {
  expect(verdictOf(factsOf(member([1, 2, 3], [1]), empty, empty))).toMatch(/^proven/);
});

it("continues an intact replica's cluster, and otherwise begins a new one", () => {
  expect(presumedRecord(factsOf(empty, volumes.I, empty), 'new')).toMatchObject({ clusterId: 'old', generation: 4 });
  expect(presumedRecord(factsOf(empty, empty, empty), 'new')).toMatchObject({ clusterId: 'new', generation: 1 });
});
