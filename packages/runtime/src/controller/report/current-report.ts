/** Adds the effect of each request to the `WriteLog` of the reconcile that sends it. A skipped write never gets here, and so costs nothing. */
import type { MutationOptions } from '../../client/kube-client.ts';
import { isStatusError } from '../../client/status-error.ts';
import { isRuntimeError } from '../../errors.ts';
import type { KubeObject } from '../../object/kube-object.ts';
import { keyOf } from '../../object/object-key.ts';
import type { EarlierState, WriteRecord, WriteReport } from '../../write/write-record.ts';
import { currentWriteLog } from '../reconcile-state/reconcile-scope.ts';
import type { WriteEffect, WriteLog } from '../reconcile-state/write-log.ts';
import { effectOfDelete, effectOfEviction, effectOfScale, effectOfUpdate, unknownEffect } from './write-effect.ts';

const scaleKind = { apiVersion: 'autoscaling/v1', kind: 'Scale' };

/** Undefined outside a reconcile. */
export function currentReport(): WriteReport | undefined {
  const log = currentWriteLog();
  if (log === undefined) return undefined;
  return {
    see(object, { subresource, metadataOnly }) {
      const isState = subresource === undefined || subresource === 'scale';
      if (isState) log.see(withTrueKind(object, subresource), metadataOnly);
    },
    lastSeen: (kind, key, subresource) =>
      (subresource === 'scale' ? [kind, scaleKind] : [kind]).flatMap((one) => log.lastSeen(one, key) ?? []),
    add(record) {
      try {
        add(log, record);
      } catch {
        log.add(record.kind, record.key, unknownEffect); // a handler may have edited what it read into anything, and the write has succeeded
      }
    },
  };
}

function add(log: WriteLog, record: WriteRecord): void {
  const { kind, key, options, outcome } = record;
  if (outcome.type === 'updated') log.see(withTrueKind(outcome.result.object, options.subresource));
  const effect = effectOf(record);
  if (effect === undefined) return;
  const mayBeGenerated = outcome.type === 'created' && options.subresource === undefined;
  log.add(kind, mayBeGenerated ? keyOf(outcome.result.object) : key, effect);
}

/** Undefined if the request has changed nothing. */
function effectOf(record: WriteRecord): WriteEffect | undefined {
  const { options, outcome } = record;
  const { subresource } = options;
  switch (outcome.type) {
    case 'failed':
      return mayHaveWritten(outcome.error, options) ? unknownEffect : undefined;
    case 'deleted':
      return effectOfDelete(earlierStates(record), outcome.result);
    case 'updated':
      if (subresource !== 'scale') return effectOfUpdate(outcome, subresource, earlierStates(record));
      return effectOfScale(earlierStates(record), withTrueKind(outcome.result.object, subresource));
    case 'created':
      if (subresource === 'eviction') return effectOfEviction(earlierStates(record));
      if (subresource !== undefined) return unknownEffect; // it may do anything, as a binding does
      // A review, such as a SelfSubjectAccessReview, stores nothing and has no UID.
      return outcome.result.object.metadata?.uid === undefined ? undefined : { action: 'creates', fields: [] };
  }
}

/** The cached object comes first, because a handler may have edited the others. */
function earlierStates({ cached, seen, options: { read } }: WriteRecord): readonly EarlierState[] {
  const given = read && { object: read, metadataOnly: isMetadataOnly(read) };
  return [cached, ...seen, given].filter((state) => state !== undefined);
}

/** The client gives each response the kind of its request, also a Scale. */
function withTrueKind(object: KubeObject, subresource: string | undefined): KubeObject {
  return subresource === 'scale' ? { ...object, ...scaleKind } : object;
}

function isMetadataOnly(object: KubeObject): boolean {
  return Object.keys(object).every((name) => name === 'apiVersion' || name === 'kind' || name === 'metadata');
}

/** Whether the response was lost, or the request was aborted in flight. */
function mayHaveWritten(error: unknown, { signal, fence }: MutationOptions): boolean {
  if (isStatusError(error)) return false;
  return isRuntimeError(error, 'WRITE_OUTCOME_UNKNOWN') || signal.aborted || fence?.signal.aborted === true;
}
