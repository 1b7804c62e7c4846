/**
 * The last apply to each object and how the server answered it. Repeating a statement changes nothing as long as the server's record of
 * what it made this manager own is the same: a client that changes or removes one of these values takes it out of that record.
 *
 * So no value is compared, and it does not matter how the server stores one: defaults, canonical quantities and omitted empty values
 * match, in caches that hold only metadata, too.
 */
import { hash } from 'node:crypto';
import { sameJson } from '@k8sop/builders/syntax';
import type { KubeObject, ManagedFieldsEntry } from '../object/kube-object.ts';
import { formatKey, keyOf, type ObjectKey } from '../object/object-key.ts';
import { kindId, type ResourceKind } from '../object/resource-kind.ts';
import { isNewerVersion } from '../object/resource-version.ts';
import { FENCE_ANNOTATION } from './desired-match.ts';
import { maySetNull } from './explicit-nulls.ts';
import { applyEntry, type FieldSet, rivalFields } from './field-set.ts';
import type { ApplyRequest } from './object-writer.ts';

/** Answers kept, some 800 bytes each. One that was forgotten costs a request that changes nothing. */
const LIMIT = 100_000;
/** So many are kept without a look whether their objects still exist. */
const FEW = 1_000;

/** What one apply says. Made before anything waits, because its author may change the object afterwards. */
export interface Statement {
  /** Object, manager and subresource. */
  readonly subject: string;
  readonly digest: string;
  /** `desired` as JSON. */
  readonly text: string;
}

interface Answer {
  readonly kind: ResourceKind;
  readonly key: ObjectKey;
  readonly digest: string;
  readonly uid: string | undefined;
  readonly resourceVersion: string | undefined;
  readonly owned: ManagedFieldsEntry | undefined;
  /** Leadership that spoke last; another leader with the same manager may have said something else. */
  readonly speaker: string | undefined;
  readonly yields: boolean;
  /** What other managers owned then, where that matters: yielded fields can become free, and a `null` can be filled without a conflict. */
  readonly others: readonly FieldSet[] | undefined;
}

/** The subject of what `fieldManager` states about an object. */
export function subjectOf(
  kind: ResourceKind<never> | ResourceKind,
  key: ObjectKey,
  {
    fieldManager,
    subresource,
  }: { readonly fieldManager?: string | undefined; readonly subresource?: string | undefined },
): string {
  // Joined, because a template would keep all of its parts in memory.
  return [kindId(kind as ResourceKind), formatKey(key), subresource, fieldManager].join('|');
}

export function configurationOf<T extends KubeObject>(request: ApplyRequest<T>): Statement {
  const { kind, desired, onConflict = 'owner' } = request;
  const text = JSON.stringify(desired);
  return {
    subject: subjectOf(kind as ResourceKind, keyOf(desired), request),
    // How conflicts are decided belongs to it: what was left to another manager is asked for again when it is to be taken.
    digest: hash('sha256', `${onConflict} ${text}`, 'base64'),
    text,
  };
}

export class AppliedConfigurations {
  /** By subject; the one made longest ago comes first. */
  readonly #answers = new Map<string, Answer>();
  readonly #exists: (kind: ResourceKind, key: ObjectKey) => boolean;
  /** At this number of answers, those about objects that are gone are forgotten. */
  #many = FEW;

  constructor(exists: (kind: ResourceKind, key: ObjectKey) => boolean) {
    this.#exists = exists;
  }

  /** Whether an answer to some statement about the subject is remembered. */
  has({ subject }: Statement): boolean {
    return this.#answers.has(subject);
  }

  /** Whether the answer to this very statement still holds for `live`. */
  stands<T extends KubeObject>(statement: Statement, request: ApplyRequest<T>, live: T): boolean {
    const answer = this.#answers.get(statement.subject);
    if (answer === undefined || answer.digest !== statement.digest || answer.uid !== live.metadata.uid) return false;
    if (answer.resourceVersion === live.metadata.resourceVersion) return true;
    const intact =
      answer.owned !== undefined &&
      sameJson(answer.owned, applyEntry(live, request)) &&
      answer.speaker === speakerOf(request, live) &&
      (answer.others === undefined || sameJson(answer.others, rivalFields(live, request)));
    if (intact) this.note(statement, request, live);
    return intact;
  }

  /** Whether this very statement was the last one, and another client has changed or deleted since what it had made. */
  isUndone<T extends KubeObject>(statement: Statement, live: T | undefined): boolean {
    const answer = this.#answers.get(statement.subject);
    if (answer?.digest !== statement.digest) return false;
    return live === undefined || answer.uid !== live.metadata.uid || (answer.owned !== undefined && !answer.yields);
  }

  /**
   * Who undid the statement, where no conflict names a manager: `''` for a client that deleted the object, and `'unknown'` for one that
   * removed a field, which leaves no trace. Only an apply under our own name renews our entry in `managedFields` or adds to it.
   */
  undoer<T extends KubeObject>({ subject }: Statement, request: ApplyRequest<T>, live: T | undefined): string {
    const answer = this.#answers.get(subject);
    if (live === undefined || answer?.uid !== live.metadata.uid) return '';
    const [before, now] = [answer?.owned, applyEntry(live, request)];
    const isReapplied =
      now !== undefined &&
      ((now.time ?? '') > (before?.time ?? '') || !isWithin(now.fieldsV1 as FieldSet, before?.fieldsV1 as FieldSet));
    return isReapplied ? request.fieldManager : 'unknown';
  }

  /** A request leaves: until its answer arrives, the last apply that the server carried out is unknown. */
  forget(subject: string): void {
    this.#answers.delete(subject);
  }

  /** `object` is how the server answered, or what says the same already. */
  note<T extends KubeObject>(statement: Statement, request: ApplyRequest<T>, object: T): void {
    const { subject, digest, text } = statement;
    const yields = request.onConflict === 'yield';
    const { uid, resourceVersion } = object.metadata;
    const answeredLater = this.#answers.get(subject);
    if (answeredLater?.uid === uid && isNewerVersion(answeredLater?.resourceVersion, resourceVersion)) return;
    this.#answers.delete(subject);
    this.#answers.set(subject, {
      kind: request.kind as ResourceKind,
      key: keyOf(object),
      digest,
      uid,
      resourceVersion,
      owned: applyEntry(object, request),
      speaker: speakerOf(request, object),
      yields,
      others: yields || maySetNull(request.kind, text) ? rivalFields(object, request) : undefined,
    });
    if (this.#answers.size > this.#many) this.#forgetGone();
    if (this.#answers.size > LIMIT) this.#answers.delete(this.#answers.keys().next().value as string);
  }

  #forgetGone(): void {
    for (const [subject, { kind, key }] of this.#answers) {
      if (!this.#exists(kind, key)) this.#answers.delete(subject);
    }
    this.#many = Math.max(FEW, 2 * this.#answers.size);
  }
}

function isWithin(fields: FieldSet | undefined, all: FieldSet | undefined): boolean {
  return Object.entries(fields ?? {}).every(([name, below]) => all?.[name] !== undefined && isWithin(below, all[name]));
}

/** Writes of a subresource carry no annotation, so only the leadership that made them can vouch for them. */
function speakerOf<T extends KubeObject>({ subresource, fence }: ApplyRequest<T>, object: T): string | undefined {
  return subresource === undefined ? object.metadata.annotations?.[FENCE_ANNOTATION] : fence?.stamp;
}
