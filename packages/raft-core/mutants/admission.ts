/** Broken rules of who may join, vote or lead. */
import type { Mutant } from './mutant.ts';

const backup = 'test/driver/backup.test.ts';
const problems = 'test/driver/problems.test.ts';
const promotion = 'test/driver/promotion.test.ts';

export const admissionMutants: readonly Mutant[] = [
  {
    name: 'a quick pass does not count',
    rule: 'admission',
    within: 'noteCaughtUp',
    find: '|| nowMs < progress.keepsUpUntilMs',
    replace: '',
    test: [promotion, 'under steady load'],
  },
  {
    name: 'a slow pass counts',
    rule: 'admission',
    within: 'noteCaughtUp',
    find: 'nowMs - pass.sinceMs <= limitMs',
    replace: 'true',
    test: [promotion, 'lags by seconds'],
  },
  {
    name: 'a quick pass counts forever',
    rule: 'admission',
    within: 'noteCaughtUp',
    find: 'nowMs + limitMs',
    replace: 'Infinity',
    test: [promotion, 'returns far behind'],
  },
  {
    name: 'a silent learner is promoted',
    rule: 'admission',
    within: 'promotionProblem',
    find: 'isLive(state, progress)',
    replace: 'true',
    test: [promotion, 'no longer responds'],
  },
  {
    name: 'addVoter trusts an earlier response',
    rule: 'admission',
    within: 'addVoter',
    find: '|| peer.ackedRound <= round',
    replace: '',
    test: [promotion, 'stopped just before the call'],
  },
  {
    name: 'a duplicate id replaces a running member',
    rule: 'admission',
    within: 'PeerAdmission.#addLearner',
    find: 'await this.#parts.untilIdIsFree(member);',
    replace: '',
    test: [problems, 'is rejected and reported while'],
  },
  {
    name: 'a new leader counts silence from before its election',
    rule: 'admission',
    within: 'PeerSilence.silentMs',
    find: '? this.#notLeaderAtMs',
    replace: '? 0',
    test: [problems, 'has not heard the member yet'],
  },
  {
    name: 'a restored node forgets the other cluster',
    rule: 'admission',
    within: 'foreignMembers',
    find: ', ...remembered',
    replace: '',
    test: [backup, 'remembers a rejection'],
  },
];
