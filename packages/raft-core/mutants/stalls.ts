/** Mutants of the rules that raise the timeouts after repeated lapses. */
import type { Mutant } from './mutant.ts';

const lapses = 'test/paper/lapses.test.ts';
const adaptive = 'test/paper/adaptive-timing.stress.test.ts';
const changes = 'test/paper/timing-changes.test.ts';

export const stallMutants: readonly Mutant[] = [
  {
    name: 'one lapse raises the timeouts',
    rule: 'stalls',
    within: 'coverLapses',
    find: 'lapses.length < 2',
    replace: 'lapses.length < 1',
    test: [lapses, 'do not change the timeouts after one stall'],
  },
  {
    name: 'a leader forgets the lapses of its predecessors',
    rule: 'stalls',
    within: 'clusterLapses',
    find: ', ...reported',
    replace: '',
    test: [lapses, 'count together when each stalled leader was replaced'],
  },
  {
    name: 'a lapse counts forever',
    rule: 'stalls',
    within: 'recent',
    find: '<= lapseRules.windowMs',
    replace: '<= Infinity',
    test: [lapses, 'that are 11 minutes apart'],
  },
  {
    name: 'a gap beyond the cap counts',
    rule: 'stalls',
    within: 'closeLapse',
    find: 'leaseDurationMs(state, timeoutCapMs)',
    replace: 'Infinity',
    test: [lapses, 'are ignored if the cap could not cover the gap'],
  },
  {
    name: 'a revoked lease lapses',
    rule: 'stalls',
    within: 'openLapse',
    find: '|| isRevoked(state)',
    replace: '',
    test: [lapses, 'do not include a lease that was revoked'],
  },
  {
    name: 'the raise leaves no room for a heartbeat interval',
    rule: 'stalls',
    within: 'covers',
    find: '+ timing.heartbeatMs',
    replace: '',
    test: [lapses, 'leave room for a stall that begins just before a heartbeat'],
  },
  {
    name: 'old lapses undo a later timing',
    rule: 'stalls',
    within: 'coverLapses',
    find: 'atMs <= state.timingSetMs',
    replace: 'atMs < 0',
    test: [lapses, 'do not undo a timing that was set after them'],
  },
  {
    name: 'each tick appends the raise again',
    rule: 'stalls',
    within: 'mayChangeTiming',
    find: '&& !isPending',
    replace: '',
    test: [lapses, 'append one timing entry'],
  },
  {
    name: 'a longer heartbeat interval begins under the shorter lease',
    rule: 'stalls',
    within: 'applyEntry',
    find: 'if (isLeading(state))',
    replace: 'if (false)',
    test: [lapses, 'end with a raise to the cap'],
  },
  {
    name: 'the timeouts are halved while the stalls continue',
    rule: 'stalls',
    within: 'needsCurrentTiming',
    find: 'covers(state, half, lateMs)',
    replace: 'covers(state, state.timing, lateMs)',
    test: [adaptive, 'has a timeout of 1000 ms 30 minutes after one tick'],
  },
  {
    name: 'the stall of a learner keeps the timeouts up',
    rule: 'stalls',
    within: 'noteLateness',
    find: '&& isVotingId(state, progress.id)',
    replace: '',
    test: [adaptive, 'has a timeout of 500 ms 30 minutes after one tick'],
  },
  {
    name: 'a raise outlasts a configuration of the same election timeout',
    rule: 'stalls',
    within: 'timingInForce',
    find: '<= electionTimeoutMs',
    replace: '< electionTimeoutMs',
    test: [changes, 'prefers the configured'],
  },
];
