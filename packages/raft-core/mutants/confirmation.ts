/** Broken parts of the rule that lets any majority elect a leader. */
import type { Mutant } from './mutant.ts';

const confirmation = 'test/paper/confirmation.test.ts';
const pitfalls = 'test/paper/pitfalls.test.ts';
const removed = 'test/driver/removed-member.test.ts';

export const confirmationMutants: readonly Mutant[] = [
  {
    name: 'a change gets no confirmation',
    rule: 'any-majority',
    within: 'finishChangeWhenDue',
    find: 'appendOwn(…)',
    replace: 'state.configurationIndex',
    test: [confirmation, 'lets the two followers elect'],
  },
  {
    name: 'a new leader does not confirm',
    rule: 'any-majority',
    within: 'createLeading',
    find: 'confirmationIndex: 1',
    replace: 'confirmationIndex: noopIndex',
    test: [confirmation, 'once by each new leader'],
  },
  {
    name: 'the bootstrap entry is confirmed',
    rule: 'any-majority',
    within: 'createLeading',
    find: 'confirmationIndex: 1',
    replace: 'confirmationIndex: 0',
    test: [confirmation, 'not appended for the bootstrap'],
  },
  {
    name: 'a leader confirms while a change may be pending',
    rule: 'any-majority',
    within: 'finishChangeWhenDue',
    find: '|| isChangePending(state)',
    replace: '',
    test: [confirmation, 'before its first entry is applied'],
  },
  {
    name: 'a restart ignores the confirmation',
    rule: 'any-majority',
    within: 'impliedCommit',
    find: 'isLastConfirmed ? -1 : -2',
    replace: '-2',
    test: [confirmation, 'lets the two followers elect'],
  },
  {
    name: 'the first entry of a term counts as a confirmation',
    rule: 'any-majority',
    within: 'isConfirmation',
    find: '&& entry.term === previous?.term',
    replace: '',
    test: [confirmation, 'the first entry of a term'],
  },
  {
    name: 'a command counts as a confirmation',
    rule: 'any-majority',
    within: 'isConfirmation',
    find: "entry.type === 'empty' &&",
    replace: '',
    test: [confirmation, 'a command proves nothing'],
  },
  {
    name: 'a confirmation counts for a later change',
    rule: 'any-majority',
    within: 'impliedCommit',
    find: '> (indexes.at(-1) ?? 0)',
    replace: '> 0',
    test: [confirmation, 'proves no later change'],
  },
  {
    name: 'a change resolves before its confirmation is committed',
    rule: 'any-majority',
    within: 'isConfigurationKnown',
    find: '&& state.commit >= confirmationIndex',
    replace: '',
    test: [pitfalls, 'has stored its confirmation'],
  },
  {
    name: 'a repeated leave does not wait',
    rule: 'any-majority',
    within: 'PeerAdmission.#removeMember',
    find: 'this.#parts.untilConfirmed()',
    replace: 'Promise.resolve()',
    test: [removed, 'repeated leave'],
  },
  {
    name: 'a repeated addVoter does not wait',
    rule: 'any-majority',
    within: 'addVoter',
    find: 'await loop.untilKnown(index, signal);',
    replace: '',
    test: [removed, 'repeated addVoter'],
  },
];
