/** The stages of a restore. The cluster id records them, so they are durable in every `LogStore`. */
import { RaftError } from '../errors.ts';
import type { Term } from '../ids.ts';
import type { StoredState } from '../ports/log-store.ts';

/** The cluster id from the first write of a restore until its last. */
export const unfinishedClusterId = '(unfinished restore)';

export function restoredClusterId(restoreId: string, term: Term): string {
  return `${restoreId}${suffixOf(term)}`;
}

/** True until the restored node's first campaign, which raises its term. No other member is ever in the term of the restore. */
export function isNewlyRestored({ identity, hardState }: StoredState): boolean {
  return identity.clusterId.endsWith(suffixOf(hardState.term));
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
  return `/restored-in-term-${term}`;
}
