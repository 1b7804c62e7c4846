/** Makes the report of each reconcile of one controller, and shows it: in the log, to `k8sop dev`, and for a loop in an event. */
import { channel } from 'node:diagnostics_channel';
import type { Leadership } from '../../leadership-gate.ts';
import type { Logger } from '../../logger.ts';
import { describeFields } from '../../object/field-changes.ts';
import { formatKey, parseKey } from '../../object/object-key.ts';
import type { QueueItem } from '../../queue/work-queue.ts';
import type { ControllerSpec } from '../controller-spec.ts';
import type { EventRecorder } from '../events/event-recorder.ts';
import type { ActiveReconcile } from '../loop/active-reconcile.ts';
import type { ReconcileOutcome } from '../loop/reconcile-outcome.ts';
import type { Sources } from '../sources/sources.ts';
import { describeTrigger } from './describe-trigger.ts';
import { describeLoop, loopOf, nextStreaks, type Streak } from './loop-detector.ts';
import {
  describeAction,
  fitPhrase,
  hasChangedObjects,
  logFieldsOf,
  type ReconcileReport,
  type ReportedChange,
  type ReportedLoop,
  titleOf,
} from './reconcile-report.ts';
import type { WrittenObject } from './write-log.ts';

/** A report with the old and new values, for `k8sop dev`. */
export interface ReportWithValues {
  readonly report: ReconcileReport;
  /** In the order of `report.changes`. */
  readonly written: readonly WrittenObject[];
  readonly error: Error | undefined;
  /** Of the reconciled object. */
  readonly generation: number | undefined;
}

/** Publishes each `ReportWithValues`, and the webhooks' verdicts. It is internal, because the values may be secrets. */
export const devChannelName = 'k8sop:dev';
const devChannel = channel(devChannelName);
const loopRemedy =
  'apply the same value for the same spec; create a time or a random value once, and store it in the status or in a Secret';

export interface ReconcileReporterPorts {
  readonly spec: ControllerSpec;
  readonly logger: Logger;
  readonly recorder: EventRecorder;
  readonly sources: Pick<Sources, 'get'>;
}

/** The reconciles of one object since its spec last changed. */
interface History {
  readonly generation: number | undefined;
  streaks: readonly Streak[];
  isLoopReported: boolean;
}

/** What is known when a reconcile begins. */
export interface Beginning {
  readonly item: QueueItem;
  readonly active: ActiveReconcile;
  readonly hasNewSpec: boolean | undefined;
}

const noStreaks: readonly Streak[] = [];

export class ReconcileReporter {
  readonly #ports: ReconcileReporterPorts;
  /** By key, for cached objects only. */
  readonly #histories = new Map<string, History>();

  constructor(ports: ReconcileReporterPorts) {
    this.#ports = ports;
  }

  begin(item: QueueItem, active: ActiveReconcile): Beginning {
    const object = this.#ports.sources.get(parseKey(item.key));
    const generation = object?.metadata.generation;
    const last = this.#histories.get(item.key);
    const hasNewSpec = last === undefined || generation === undefined ? undefined : last.generation !== generation;
    // A kind without a generation does not show whether an update has changed its spec.
    const startsOver = hasNewSpec ?? (last === undefined || item.triggers.some(({ reason }) => reason === 'updated'));
    if (object !== undefined && startsOver)
      this.#histories.set(item.key, { generation, streaks: noStreaks, isLoopReported: false });
    return { item, active, hasNewSpec };
  }

  /** The handler has returned or thrown. */
  end({ item, active, hasNewSpec }: Beginning, outcome: ReconcileOutcome): ReconcileReport {
    const { key, triggers } = item;
    const written = active.writes.close().map((object) => this.#withOwnStatusOnly(object, key));
    // A fight with another client has its own warning.
    const isUncontested = (one: WrittenObject): boolean =>
      !active.restored.some(({ kind, object }) => kind === one.kind && object === formatKey(one));
    const loop = this.#trackLoop(item, written.filter(isUncontested));
    const report: ReconcileReport = {
      controller: this.#ports.spec.name,
      key,
      reconcileId: active.id,
      triggers,
      causes: triggers.map((trigger) => describeTrigger(trigger, key, hasNewSpec)),
      outcome: reportedOutcome(outcome),
      durationMs: Math.round(active.ageMs),
      changes: written.map((object) => withoutValues(object, key)),
      ...(loop && { loop }),
    };
    if (devChannel.hasSubscribers) {
      const error = 'error' in outcome ? outcome.error : undefined;
      const generation = this.#histories.get(key)?.generation;
      devChannel.publish({ report, written, error, generation } satisfies ReportWithValues);
    }
    return report;
  }

  /** Logs a reconcile that returned. `FailureReport` logs the others. */
  log(report: ReconcileReport): void {
    this.#ports.logger[hasChangedObjects(report) ? 'info' : 'debug']('reconciled', logFieldsOf(report));
  }

  /** Logs a warning and records an event, once per object and spec. */
  warnOfLoop({ key, reconcileId }: ReconcileReport, loop: ReportedLoop, leadership: Leadership): void {
    const { logger, recorder, sources } = this.#ports;
    const history = this.#histories.get(key);
    const object = sources.get(parseKey(key));
    if (object === undefined || history === undefined || history.isLoopReported) return;
    history.isLoopReported = true;
    logger.warn('reconciles are in a loop: each changes a child, which triggers the next', {
      key,
      reconcileId,
      ...loop,
      remedy: loopRemedy,
    });
    const event = {
      type: 'Warning',
      reason: 'ReconcileLoop',
      message: `${describeLoop(loop)}; ${loopRemedy}`,
    } as const;
    void recorder.record(object, event, { signal: leadership.signal, fence: leadership });
  }

  /** The object has left the cache. */
  forget(key: string): void {
    this.#histories.delete(key);
  }

  #trackLoop({ key, triggers }: QueueItem, written: readonly WrittenObject[]): ReportedLoop | undefined {
    const history = this.#histories.get(key);
    if (history === undefined) return undefined;
    const streaks = nextStreaks(history.streaks, { key, triggers, written });
    history.streaks = streaks.length === 0 ? noStreaks : streaks;
    return loopOf(streaks);
  }

  /** Writing the status of another object is a change like any other. */
  #withOwnStatusOnly(object: WrittenObject, key: string): WrittenObject {
    const isOwn = object.kind === this.#ports.spec.kind.kind && formatKey(object) === key;
    return object.action === 'status' && !isOwn ? { ...object, action: 'changes' } : object;
  }
}

function withoutValues({ fields, ...object }: WrittenObject, key: string): ReportedChange {
  const described = describeAction(object.action, fitPhrase(describeFields(fields, { values: false })));
  return { ...object, fields: fields.map(({ path }) => path), summary: `${titleOf(object, key)}: ${described}` };
}

function reportedOutcome(outcome: ReconcileOutcome): ReconcileReport['outcome'] {
  if (outcome.type === 'gone' || outcome.type === 'skipped') return outcome.type;
  if (outcome.type === 'requeueError' || outcome.type === 'interrupted') return 'waiting';
  return 'error' in outcome ? 'failed' : 'reconciled';
}
