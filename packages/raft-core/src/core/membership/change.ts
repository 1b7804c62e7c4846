/**
 * Membership arithmetic: from a configuration and a requested change to the next configuration (Raft §6, and Ongaro's
 * thesis §4.3 for the joint form). Pure; `conf-change.ts` decides when a change is allowed.
 */
import {
  configurationProblem,
  isJoint,
  sortedById,
  type ChangeStep,
  type Configuration,
  type ConfigurationChange,
  type Member,
} from '../../configuration.ts';
import { defaultNodeName, type NodeId } from '../../ids.ts';

/** The next configuration, or the rule that forbids the change. */
export type ChangeOutcome =
  | { readonly configuration: Configuration; readonly problem: undefined }
  | { readonly configuration: undefined; readonly problem: string };

/** Longest list of steps in one change. */
const maxSteps = 64;

/** Result of applying `change` to `base`. */
export function changeConfiguration(
  base: Configuration,
  change: ConfigurationChange,
  nodeName: (id: NodeId) => string = defaultNodeName,
): ChangeOutcome {
  const malformed = malformation(change);
  if (malformed !== undefined) return reject(malformed);
  if (change.transition === 'leave') return leaveJoint(base, change);
  if (isJoint(base)) return reject('a joint phase is in progress: leave it first');
  if (change.steps.length === 0) return reject('the change has no steps');
  if (change.steps.length > maxSteps) return reject(`the change has more than ${maxSteps} steps`);
  const draft = { voters: membersById(base.voters), learners: membersById(base.learners) };
  for (const step of change.steps) {
    const problem = applyStep(draft, step);
    const id = step.type === 'remove' ? step.id : step.member.id;
    if (problem !== undefined) return reject(`${nodeName(id)} ${problem}`);
  }
  if (draft.voters.size === 0) return reject('no voter would remain');
  const simple = change.transition === 'auto' && changedVoterCount(base.voters, draft.voters) <= 1;
  const next = simple ? simpleForm(draft) : jointForm(base, draft, change.transition !== 'explicit');
  const problem = configurationProblem(next);
  return problem === undefined ? { configuration: next, problem } : reject(problem);
}

/** A change may be user input from a service's own API, so a malformed change must not crash the leader. */
function malformation({ steps }: { readonly steps?: unknown }): string | undefined {
  if (!Array.isArray(steps)) return 'the change has no list of steps';
  const isStep = (step: Partial<ChangeStep & { readonly member: unknown }> | null | undefined): boolean =>
    step?.type === 'remove' ||
    ((step?.type === 'addVoter' || step?.type === 'addLearner') &&
      typeof step.member === 'object' &&
      step.member !== null);
  const odd = steps.findIndex((step) => !isStep(step));
  return odd < 0
    ? undefined
    : `step ${odd + 1} is not valid: use { type: 'addVoter' or 'addLearner', member } or { type: 'remove', id }`;
}

interface Draft {
  readonly voters: Map<NodeId, Member>;
  readonly learners: Map<NodeId, Member>;
}

function reject(problem: string): ChangeOutcome {
  return { configuration: undefined, problem };
}

function leaveJoint(base: Configuration, change: ConfigurationChange): ChangeOutcome {
  if (change.steps.length > 0) return reject('a change that leaves a joint phase must have no steps');
  if (!isJoint(base)) return reject('there is no joint phase to leave');
  const configuration = {
    voters: base.voters,
    outgoing: [],
    learners: sortedById([...base.learners, ...base.learnersNext]),
    learnersNext: [],
    autoLeave: false,
  };
  return { configuration, problem: undefined };
}

/** Returns why the step is not possible, in words that follow the member's name. */
function applyStep(draft: Draft, step: ChangeStep): string | undefined {
  switch (step.type) {
    case 'addVoter':
      return addVoter(draft, step.member);
    case 'addLearner':
      return addLearner(draft, step.member);
    case 'remove':
      if (!draft.voters.delete(step.id) && !draft.learners.delete(step.id)) return 'is not a member';
      return undefined;
  }
}

/** A voter whose uuid differs is a different member: it must be replaced by a learner first. */
function addVoter(draft: Draft, member: Member): string | undefined {
  const present = draft.voters.get(member.id) ?? draft.learners.get(member.id);
  if (present !== undefined && present.uuid !== member.uuid) {
    return `has uuid ${present.uuid}: replace it by a learner first`;
  }
  if (draft.voters.has(member.id)) return 'is a voter already';
  draft.learners.delete(member.id);
  draft.voters.set(member.id, member);
  return undefined;
}

function addLearner(draft: Draft, member: Member): string | undefined {
  if (draft.learners.get(member.id)?.uuid === member.uuid) return 'is a learner already';
  draft.voters.delete(member.id);
  draft.learners.set(member.id, member);
  return undefined;
}

/** Voters that differ between the two sets, by id; a voter with another uuid counts too. */
function changedVoterCount(before: readonly Member[], after: ReadonlyMap<NodeId, Member>): number {
  const kept = before.filter((member) => after.get(member.id)?.uuid === member.uuid).length;
  return before.length - kept + (after.size - kept);
}

function simpleForm(draft: Draft): Configuration {
  return {
    voters: sortedById([...draft.voters.values()]),
    outgoing: [],
    learners: sortedById([...draft.learners.values()]),
    learnersNext: [],
    autoLeave: false,
  };
}

/**
 * A voter of the old half that becomes a learner waits in `learnersNext`, so that it is never voter and learner at the
 * same time.
 */
function jointForm(base: Configuration, draft: Draft, autoLeave: boolean): Configuration {
  const old = membersById(base.voters);
  const learners = [...draft.learners.values()];
  return {
    voters: sortedById([...draft.voters.values()]),
    outgoing: base.voters,
    learners: sortedById(learners.filter((member) => !old.has(member.id))),
    learnersNext: sortedById(learners.filter((member) => old.has(member.id))),
    autoLeave,
  };
}

function membersById(members: readonly Member[]): Map<NodeId, Member> {
  return new Map(members.map((member) => [member.id, member]));
}
