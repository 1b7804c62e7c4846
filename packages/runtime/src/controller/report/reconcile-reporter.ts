/** Makes the report of each reconcile of one controller, and shows it: in the log, and to `k8sop dev`. */
import { channel } from 'node:diagnostics_channel';
import { drops, type Logger } from '../../logger.ts';
import { describeFields, fieldName } from '../../object/field-changes.ts';
import { formatKey, parseKey } from '../../object/object-key.ts';
import type { QueueItem } from '../../queue/work-queue.ts';
import type { ControllerSpec } from '../contract/controller-spec.ts';
import type { ActiveReconcile } from '../reconcile-state/active-reconcile.ts';
import type { ReconcileOutcome } from '../reconcile-state/reconcile-outcome.ts';
import type { Sources } from '../sources/sources.ts';
import { type CreationTrigger, creationTrigger } from './creation-trigger.ts';
import { describeTrigger, type TriggeredObject } from './describe-trigger.ts';
import type { EmptyRead } from '../reconcile-state/empty-reads.ts';
import type { LeftObject } from '../reconcile-state/left-object.ts';
import type { LoopDetector } from './loop-detector.ts';
import {
  describeAction,
  fitPhrase,
  hasChangedObjects,
  leftPhrases,
  logFieldsOf,
  notFoundFieldsOf,
  type ReconcileReport,
  type ReportedChange,
  type ReportedLeft,
  type ReportedRead,
  titleOf,
} from './reconcile-report.ts';
import type { WrittenObject } from '../reconcile-state/write-log.ts';

/** A report with the old and new values, for `k8sop dev`. */
export interface ReportWithValues {
  readonly report: ReconcileReport;
  /** In the order of `report.changes`. */
  readonly written: readonly WrittenObject[];
  readonly error: Error | undefined;
  /** Of the reconciled object. */
  readonly generation: number | undefined;
  /** In the order of `report.notFound`: whether creating that object would trigger the reconcile. */
  readonly creationTriggers?: readonly CreationTrigger[];
}

/** Publishes each `ReportWithValues`, and the webhooks' verdicts. It is internal, because the values may be secrets. */
export const devChannelName = 'k8sop:dev';
const devChannel = channel(devChannelName);

export interface ReconcileReporterPorts {
  readonly spec: ControllerSpec;
  readonly logger: Logger;
  readonly loops: LoopDetector;
  readonly sources: Pick<Sources, 'get'>;
}

/** What is known when a reconcile begins. */
export interface Beginning extends TriggeredObject {
  readonly item: QueueItem;
  readonly active: ActiveReconcile;
}

/** What a report is built from. Most reconciles send nothing and have no listener, so they need no report. */
export interface Ending {
  readonly beginning: Beginning;
  readonly outcome: ReconcileOutcome;
  readonly written: readonly WrittenObject[];
  readonly durationMs: number;
}

export class ReconcileReporter {
  readonly #ports: ReconcileReporterPorts;
  /** By key, for cached objects only: the generation at the last reconcile. */
  readonly #generations = new Map<string, number>();

  constructor(ports: ReconcileReporterPorts) {
    this.#ports = ports;
  }

  begin(item: QueueItem, active: ActiveReconcile): Beginning {
    const { key, triggers } = item;
    const metadata = this.#ports.sources.get(parseKey(key))?.metadata;
    const generation = metadata?.generation;
    const last = this.#generations.get(key);
    const hasNewSpec = last === undefined || generation === undefined ? undefined : last !== generation;
    if (generation !== undefined && hasNewSpec !== false) this.#generations.set(key, generation);
    // A kind without a generation does not show whether an update has changed its spec.
    if (hasNewSpec ?? triggers.some(({ reason }) => reason === 'updated')) this.#ports.loops.forget(key);
    return { item, active, key, hasNewSpec, isTerminating: metadata?.deletionTimestamp !== undefined };
  }

  /** The handler has returned or thrown. */
  end(beginning: Beginning, outcome: ReconcileOutcome): Ending {
    const { item, active, key } = beginning;
    const written = active.writes.close().map((object) => this.#withOwnStatusOnly(object, key));
    this.#ports.loops.count(item, active, written);
    const ending = { beginning, outcome, written, durationMs: active.ageMs };
    if (devChannel.hasSubscribers) devChannel.publish(this.#withValues(ending));
    return ending;
  }

  reportOf({ beginning, outcome, written, durationMs }: Ending): ReconcileReport {
    const { spec, loops } = this.#ports;
    const { item, active, key } = beginning;
    const notFound = active.emptyReads.unmetBy(written).map((read) => reportedRead(read, key));
    const left = stillLeft(active.left, written).map((object) => reportedLeft(object, key));
    const loop = loops.loopOf(key);
    const result = reportedOutcome(outcome);
    return {
      controller: spec.name,
      key,
      reconcileId: active.id,
      triggers: item.triggers,
      causes: item.triggers.map((trigger) => describeTrigger(trigger, beginning, spec)),
      outcome: result,
      ...(result === 'failed' && active.hasOnDeleteThrown && { failedIn: 'onDelete' }),
      durationMs: Math.round(durationMs),
      changes: written.map((object) => withoutValues(object, key)),
      ...(notFound.length > 0 && { notFound }),
      ...(left.length > 0 && { left }),
      ...(loop && { loop }),
    };
  }

  /** Logs a reconcile that returned. `FailureReport` logs the others. */
  log(ending: Ending): void {
    const { logger } = this.#ports;
    if (drops(logger, 'debug') && (ending.written.length === 0 || drops(logger, 'info'))) return;
    const report = this.reportOf(ending);
    if (hasChangedObjects(report)) logger.info('reconciled', logFieldsOf(report));
    else logger.debug('reconciled', { ...logFieldsOf(report), ...notFoundFieldsOf(report) });
  }

  /** The object has left the cache. */
  forget(key: string): void {
    this.#generations.delete(key);
    this.#ports.loops.forget(key);
  }

  #withValues(ending: Ending): ReportWithValues {
    const { beginning, outcome, written } = ending;
    const reads = beginning.active.emptyReads.unmetBy(written);
    return {
      report: this.reportOf(ending),
      written,
      error: 'error' in outcome ? outcome.error : undefined,
      generation: this.#generations.get(beginning.key),
      creationTriggers: reads.map((read) => creationTrigger(read, this.#ports.spec)),
    };
  }

  /** Writing the status of another object is a change like any other. */
  #withOwnStatusOnly(object: WrittenObject, key: string): WrittenObject {
    const isOwn = object.kind === this.#ports.spec.kind.kind && formatKey(object) === key;
    return object.action === 'status' && !isOwn ? { ...object, action: 'changes' } : object;
  }
}

function withoutValues({ fields, ...object }: WrittenObject, key: string): ReportedChange {
  const paths = fields.map(({ path }) => path);
  const phrase =
    object.action === 'unknown' ? paths.map(fieldName).join(', ') : describeFields(fields, { values: false });
  const described = describeAction(object.action, fitPhrase(phrase));
  return { ...object, fields: paths, summary: `${titleOf(object, key)}: ${described}` };
}

function reportedRead({ kind: { apiVersion, kind }, namespace, name }: EmptyRead, key: string): ReportedRead {
  // A handler in JavaScript may pass anything as a name, and a report must not throw.
  const read = { apiVersion, kind, ...(namespace !== undefined && { namespace: fitPhrase(`${namespace}`) }) };
  if (name !== undefined) {
    const named = { ...read, name: fitPhrase(`${name}`) };
    return { ...named, summary: titleOf(named, key) };
  }
  const isElsewhere = Boolean(namespace) && !key.startsWith(`${namespace}/`);
  return { ...read, summary: `any matching ${kind}${isElsewhere ? ` in ${read.namespace}` : ''}` };
}

/** Each object once, and none that a call has deleted, by itself or with its Namespace. */
function stillLeft(left: readonly LeftObject[], written: readonly WrittenObject[]): readonly LeftObject[] {
  const idOf = (object: LeftObject | WrittenObject): string => `${object.kind} ${formatKey(object)}`;
  const byId = new Map(left.map((object) => [idOf(object), object]));
  const deleted = new Set(written.filter(({ action }) => action === 'deletes').map(idOf));
  return [...byId.values()].filter(
    (object) => !deleted.has(idOf(object)) && !deleted.has(`Namespace ${object.namespace}`),
  );
}

function reportedLeft({ reason, ...object }: LeftObject, key: string): ReportedLeft {
  return { ...object, summary: `${fitPhrase(titleOf(object, key))}, ${leftPhrases[reason]}` };
}

function reportedOutcome(outcome: ReconcileOutcome): ReconcileReport['outcome'] {
  if (outcome.type === 'gone' || outcome.type === 'skipped') return outcome.type;
  if (outcome.type === 'requeueError' || outcome.type === 'interrupted') return 'waiting';
  return 'error' in outcome ? 'failed' : 'reconciled';
}
