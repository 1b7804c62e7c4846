/** The stages of a restore. The cluster id records them, so they are durable in every `LogStore`. */
import { RaftError } from '../errors.ts';
import type { NodeId, Term } from '../ids.ts';
import type { StoredState } from '../ports/log-store.ts';

/** The cluster id from the first write of a restore until its last. */
export const unfinishedClusterId = '(unfinished restore)';

const restoredMark = '/restored-in-term-';
const foreignMembersPrefix = /^\(saw ([\d,]+)\)/;
/** With more ids, the cluster id might not fit into a hello. */
const maxForeignMembers = 8;

export function restoredClusterId(restoreId: string, term: Term): string {
  return `${restoreId}${suffixOf(term)}`;
}

/** Whether the cluster began with a restore, however long ago. */
export function isRestoredCluster(clusterId: string): boolean {
  return clusterId.includes(restoredMark);
}

/** True until the restored node's first campaign, which raises its term. No other member is ever in the term of the restore. */
export function isNewlyRestored({ identity, hardState }: StoredState): boolean {
  return isRestoredInTerm(identity.clusterId, hardState.term);
}

export function isRestoredInTerm(clusterId: string, term: Term): boolean {
  return clusterId.endsWith(suffixOf(term));
}

/** The contacts that a newly restored node last saw in another cluster. */
export function foreignMembersOf(clusterId: string): readonly NodeId[] {
  return foreignMembersPrefix.exec(clusterId)?.[1]?.split(',').map(Number) ?? [];
}

/** Without `ids`, this is the cluster id that the restore gave. */
export function withForeignMembers(clusterId: string, ids: readonly NodeId[]): string {
  const restored = clusterId.replace(foreignMembersPrefix, '');
  return ids.length === 0 ? restored : `(saw ${ids.slice(0, maxForeignMembers).join()})${restored}`;
}

/** @throws `STORAGE_FAILED`. */
export function assertRestoreFinished({ identity }: StoredState): void {
  if (identity.clusterId !== unfinishedClusterId) return;
  throw new RaftError(
    'STORAGE_FAILED',
    'the restore into this storage did not finish; move its directory aside, and restore again',
  );
}

function suffixOf(term: Term): string {
  return `${restoredMark}${term}`;
}
