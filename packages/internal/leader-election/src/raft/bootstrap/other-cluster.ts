/**
 * A leader finds another cluster, or a later generation of its own, in the membership ConfigMap. May that cluster be alive? Pure.
 *
 * Only the cluster that the ConfigMap names may write. If the other cluster may be alive, the leader stops writing. If it has
 * provably lost its majority, the ConfigMap is stale, as after a restore from backup, and the leader overwrites it.
 */
import type { Member } from '@k8sop/raft-core';
import { hasMajority, hearsLeader, type LossFacts, ordinalsOf, type SelfDescription } from './lost-majority.ts';
import type { MembershipRecord } from './membership-config-map.ts';

/** Why the recorded cluster may be alive; undefined when it cannot be. A silent voter may be. */
export function signOfLife(
  record: MembershipRecord,
  { responses, isGone }: Pick<LossFacts, 'responses' | 'isGone'>,
): string | undefined {
  const isMember = ({ clusterId, generation }: SelfDescription): boolean =>
    clusterId === record.clusterId && generation >= record.generation;
  const led = [...responses.values()].find(
    (response) => isMember(response) && hearsLeader(response, response.promiseMs),
  );
  if (led !== undefined) return `its leader is ${led.leaderId - 1}`;
  const remains = ({ id, uuid }: Member): boolean => {
    const response = responses.get(id);
    if (response === undefined) return !isGone(id);
    return response.empty ? response.uuid === uuid : isMember(response); // an initial member is empty until its first entry
  };
  const voters = [record.voters, record.pendingVoters ?? []].find((some) => hasMajority(some, remains));
  return voters && `its voters ${ordinalsOf(voters.filter(remains))} are running or do not respond`;
}
