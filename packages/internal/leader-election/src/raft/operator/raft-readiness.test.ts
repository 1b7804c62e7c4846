import { describe, expect, it } from 'vitest';
import type { NodeView } from '../thread/raft-thread-protocol.ts';
import { raftHealth, raftReadiness, type ReadinessFacts } from './raft-readiness.ts';
import type { StatefulSetState } from '../membership/wanted-replicas.ts';

const voter: NodeView = {
  role: 'follower',
  term: 3,
  leaderId: 1,
  caughtUp: true,
  member: 'voter',
  voters: 3,
  promotionDue: false,
  displaced: false,
  hasStuckWrite: false,
};
const leaderless: NodeView = { ...voter, leaderId: 0 };
const empty: NodeView = { ...leaderless, member: 'none', voters: 0, caughtUp: false };
const onlyVoter: NodeView = { ...voter, role: 'leader', voters: 1 };
const learner: NodeView = { ...voter, member: 'learner', voters: 1 };
const dueLearner: NodeView = { ...learner, promotionDue: true };

type Given = Partial<Pick<ReadinessFacts, 'outlook' | 'wasReady'> & StatefulSetState>;

/** The readiness of each pod, from the first ordinal on. */
function ready(views: readonly NodeView[], { outlook, wasReady = false, ...more }: Given = {}): readonly boolean[] {
  const flags = { trimmed: true, hasSurplus: false, isNew: true, waits: false, minReadyMs: 0 };
  const set = { uid: 's', createdAt: '', start: 0, replicas: views.length, ...flags, ...more };
  const around = { maxVoters: 5, doing: 'searching', outlook, set, wasReady, isHeld: false };
  return views.map((view, index) => raftReadiness(view, { ...around, ordinal: set.start + index }).ok);
}

describe('during a first install', () => {
  it.each([
    { when: 'before the bootstrap', views: [empty, empty, empty] },
    { when: 'while the last pod is the only voter', views: [empty, empty, onlyVoter] },
    { when: 'while the last pod is one of two members', views: [onlyVoter, empty, learner] },
    { when: 'before the learners are promoted', views: [dueLearner, onlyVoter, dueLearner] },
  ])('only the last pod is unready $when', ({ views }) => {
    expect(ready(views, { outlook: 'forming' })).toEqual([true, true, false]);
    expect(ready(views, { outlook: 'forming', start: 4 })).toEqual([true, true, false]);
  });

  it('the last pod becomes ready with three voters of three, or five of five', () => {
    expect(ready([voter, voter, voter])).toEqual([true, true, true]);
    expect(ready(Array(5).fill(voter)).at(-1)).toBe(false);
    expect(ready(Array(5).fill({ ...voter, voters: 5 })).at(-1)).toBe(true);
  });

  it('a stale count of pods does not make the last pod ready', () => {
    expect(ready([empty, empty, empty], { waits: true })).toEqual([true, true, false]);
  });

  it('one or two replicas are ready with one voter, and not before they are members', () => {
    expect(ready([onlyVoter])).toEqual([true]);
    expect(ready([onlyVoter, learner])).toEqual([true, true]);
    expect(ready([empty, onlyVoter], { outlook: 'forming' })).toEqual([false, true]);
  });
});

// Invariant `guarded-majority`.
describe('in a cluster that has had all its voters', () => {
  it('a partitioned pod is unready, with its log or with an empty disk', () => {
    expect(ready([leaderless, voter, voter], { wasReady: true })).toEqual([false, true, true]);
    expect(ready([empty, voter, voter])).toEqual([false, true, true]);
  });

  it('a pod with a stuck write is unready and names the disk, unless it leads', () => {
    const stuck = { ...voter, hasStuckWrite: true };
    expect(ready([stuck, voter, voter], { wasReady: true })).toEqual([false, true, true]);
    expect(ready([stuck, { ...stuck, role: 'leader' }, stuck], { wasReady: true })).toEqual([false, true, false]);
    expect(raftHealth({ ...stuck, leaderId: 0 }, 'searching').detail).toContain('the disk is hung or full');
  });

  it('the last pod stays ready while the voter of a lost disk is replaced', () => {
    const views = [dueLearner, voter, voter].map((view) => ({ ...view, voters: 2 }));
    expect(ready(views, { wasReady: true })).toEqual([false, true, true]);
  });

  it('after a proven loss of the majority, a pod serves webhooks, but no rollout finishes', () => {
    expect(ready([empty, empty, empty], { outlook: 'lost' })).toEqual([true, true, false]);
    expect(ready([empty], { outlook: 'lost' })).toEqual([true]);
  });

  it('a pod that is scaled away is ready without a leader, or the StatefulSet would not delete the pods after it', () => {
    expect(ready([leaderless, leaderless, empty], { replicas: 0 })).toEqual([true, true, true]);
    expect(ready([leaderless, empty, empty], { replicas: 1 })).toEqual([false, true, true]);
  });
});
