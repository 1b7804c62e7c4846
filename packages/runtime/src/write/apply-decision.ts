/**
 * Whether an apply is skipped, needs a read first, or is sent. Pure; `apply-writer.ts` acts on the decision. The first row that fits
 * decides. After a read the table is consulted again, without the rows that read.
 *
 * | The object                                                          | Decision | Reason                                           |
 * |---------------------------------------------------------------------|----------|--------------------------------------------------|
 * | is cached as metadata, and we and another manager have set content  | read     | the result has to hold the other manager's data  |
 * | is current, and this process has seen the same manifest applied to  | skip     | whoever changes one of its values also changes   |
 * | it, and our entry in `managedFields` is as it was then              |          | that entry (`applied-configurations.ts`)         |
 * | is current and comparable, and we own exactly the manifest's fields | skip     | an apply would set and remove nothing            |
 * | with the manifest's values                                          |          | (`desired-match.ts`)                             |
 * | is not comparable, and has our entry, but this process has not      | read     | a no-op apply costs more: webhooks see it, and   |
 * | applied it                                                          |          | it records the new leadership in the object      |
 * | is covered by no cache, and the request has `admit`                 | read     | `admit` checks whose object it is                |
 * | is in any other state, or absent                                    | send     | `send-apply.ts` has the requests                 |
 *
 * Current: a working watch or a read shows it. Comparable: it has its content, and no handler can have edited it. A dry run is never
 * skipped, and reads only for `admit`.
 */
import { isExposed } from '../cache/exposed-objects.ts';
import type { KubeObject } from '../object/kube-object.ts';
import { type Configuration, isIntact, type LastApply } from './applied-configurations.ts';
import { matchesDesired } from './desired-match.ts';
import { applyEntry, contentManagers } from './field-set.ts';
import { hasLostContainer, mayMiss } from './missed-content.ts';
import type { ApplyRequest } from './object-writer.ts';
import type { StoredForms } from './stored-forms.ts';
import type { KnownObject } from './write-caches.ts';

export interface ApplyFacts<T extends KubeObject> {
  readonly request: ApplyRequest<T>;
  readonly configuration: Configuration;
  readonly known: KnownObject<T>;
  /** False once the object has been read, or RBAC has forbidden that. */
  readonly mayRead: boolean;
  readonly last: LastApply | undefined;
  readonly forms: Pick<StoredForms, 'isForm'>;
}

export interface Skip<T extends KubeObject> {
  readonly type: 'skip';
  readonly live: T;
  readonly metadataOnly: boolean;
}

export type ApplyDecision<T extends KubeObject> = Skip<T> | { readonly type: 'read' } | { readonly type: 'send' };

export function decideApply<T extends KubeObject>(facts: ApplyFacts<T>): ApplyDecision<T> {
  const { request, known, mayRead, last } = facts;
  const { live, metadataOnly, isCurrent, isCovered } = known;
  if (live !== undefined && request.dryRun !== true) {
    const isComparable = !metadataOnly && !isExposed(live);
    const readShowsMore = mayRead && !isComparable && applyEntry(live, request) !== undefined;
    const maySkip = isCurrent && !lacksEmptyList(facts, live);
    if (readShowsMore && metadataOnly && contentManagers(live, request).length > 0) return { type: 'read' };
    if (maySkip && isStillApplied(facts, live)) return { type: 'skip', live, metadataOnly };
    if (maySkip && isComparable && matchesManifest(facts, live)) return { type: 'skip', live, metadataOnly };
    if (readShowsMore && last === undefined) return { type: 'read' };
  }
  if (mayRead && !isCovered && request.admit !== undefined) return { type: 'read' };
  return { type: 'send' };
}

/** No entry in `managedFields` shows that an empty keyed list was dropped. */
function lacksEmptyList<T extends KubeObject>({ request, configuration, known }: ApplyFacts<T>, live: T): boolean {
  return !known.metadataOnly && configuration.text.includes(':[]') && hasLostContainer(request, live);
}

function isStillApplied<T extends KubeObject>({ request, configuration, last }: ApplyFacts<T>, live: T): boolean {
  return last?.digest === configuration.digest && isIntact(last, request, live);
}

function matchesManifest<T extends KubeObject>({ request, known, forms }: ApplyFacts<T>, live: T): boolean {
  return matchesDesired(request.desired, live, request, forms) && !mayMiss(request, known);
}
