/**
 * Which voters does a node without a leader need? Pure.
 *
 * The node's own configuration decides, not the membership ConfigMap: a node that restarts during a change of members can need a
 * voter that the ConfigMap no longer names.
 */
import type { Configuration, Member, NodeId } from '@k8sop/raft-core';
import { hasMajority, ordinalsOf, type SelfDescription } from './lost-majority.ts';

/** A sentence that names the voters, and how to bring them back. Undefined: enough voters respond with their storage. */
export function missingVoters(
  { voters, outgoing }: Pick<Configuration, 'voters' | 'outgoing'>,
  responses: ReadonlyMap<NodeId, Pick<SelfDescription, 'uuid'>>,
): string | undefined {
  const isPresent = ({ id, uuid }: Member): boolean => responses.get(id)?.uuid === uuid;
  const describe = (name: string, members: readonly Member[]): readonly string[] => {
    if (members.length === 0 || hasMajority(members, isPresent)) return [];
    const silent = members.filter(({ id }) => !responses.has(id));
    const replaced = members.filter((member) => responses.has(member.id) && !isPresent(member));
    const causes: string[] = [];
    if (silent.length > 0) causes.push(`no response from ${ordinalsOf(silent)}: start them, or make them reachable`);
    if (replaced.length > 0) causes.push(`the storage of ${ordinalsOf(replaced)} was replaced`);
    return [`of the ${name} ${ordinalsOf(members)}, ${causes.join('; ')}`];
  };
  const sentences = [...describe('voters', voters), ...describe('still needed previous voters', outgoing)];
  return sentences.length === 0 ? undefined : sentences.join('; ');
}
