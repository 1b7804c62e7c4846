import { describe, expect, it } from 'vitest';
import type { SelfDescription } from '../bootstrap/lost-majority.ts';
import { isMarkedByOwnLeader, possibleLoss, type RestoreFacts, restoreVerdict } from './restore-rule.ts';

type Log = Pick<SelfDescription, 'commit' | 'lastIndex'>;

const voters = [1, 2, 3, 4, 5].map((id) => ({ id, uuid: `u${id}` }));
const record = { clusterId: 'c', generation: 1, founder: { id: 1, uuid: 'u1' }, voters, pendingVoters: null };
const leaderless = {
  leaderId: 0,
  leaderSeenMsAgo: -1,
  promiseMs: 150,
  electorate: { voters: [], outgoing: [], settled: false },
};

function survivor(id: number, log: Log): SelfDescription {
  return { id, uuid: `u${id}`, clusterId: 'c', generation: 1, empty: false, ...leaderless, ...log };
}

/** A recovery in replica 0, beside the survivor 1 and three empty replicas. */
function recovery(own: Log, other: Log): RestoreFacts {
  const self = survivor(1, own);
  const empty = [3, 4, 5].map((id) => ({ id, uuid: 'new', clusterId: '', generation: 0, empty: true, ...leaderless }));
  const responses = new Map([self, survivor(2, other), ...empty].map((node) => [node.id, node]));
  return { source: 'ownLog', record, self, responses, replicas: 5, heldMs: 1_000 };
}

describe('a recovery among two survivors', () => {
  const longer = { commit: 17, lastIndex: 47 };
  const committed = { commit: 30, lastIndex: 30 };

  it('accepts the longer log with the lower commit index, and names the other survivor', () => {
    const facts = recovery(longer, committed);
    expect(restoreVerdict(facts).type).toBe('proven');
    expect(possibleLoss(facts)).toContain('Replica 1 has committed up to index 30, and this replica only up to 17.');
  });

  it('warns that a longer log with a lower commit index may be that of a deposed leader', () => {
    expect(possibleLoss(recovery(committed, longer))).toContain(
      'Replica 1 has a longer log, up to index 47, but has committed only up to index 17. If it is a deposed leader',
    );
  });

  it('names a longer log with the same commit index without a warning', () => {
    expect(possibleLoss(recovery(committed, { commit: 30, lastIndex: 31 }))).toMatch(/longer log, up to index 31\.$/);
  });

  it('does not name a survivor that is not ahead', () => {
    expect(possibleLoss(recovery(committed, committed))).not.toContain('Replica 1');
  });
});

it('warns before a recovery that a quarantined state can be newer', () => {
  const facts = recovery({ commit: 30, lastIndex: 30 }, { commit: 30, lastIndex: 30 });
  const responses = new Map([...facts.responses].map(([id, node]) => [id, { ...node, holdsQuarantine: id >= 4 }]));
  expect(possibleLoss({ ...facts, responses })).toContain('which can be newer even if this replica led last: 3, 4.');
  expect(possibleLoss(facts)).not.toContain('quarantined');
});

it('does not attribute a mark in the ConfigMap to its own leader while the majority is lost', () => {
  const facts = recovery({ commit: 30, lastIndex: 30 }, { commit: 30, lastIndex: 30 });
  expect(isMarkedByOwnLeader(facts, { ...record, holdsState: true })).toBe(false);
});
