/** Makes the report of each reconcile of one controller, and shows it: in the log, and to `k8sop dev`. */
import { channel } from 'node:diagnostics_channel';
import type { Logger } from '../../logger.ts';
import { describeFields } from '../../object/field-changes.ts';
import { formatKey, parseKey } from '../../object/object-key.ts';
import type { QueueItem } from '../../queue/work-queue.ts';
import type { ControllerSpec } from '../controller-spec.ts';
import type { ActiveReconcile } from '../loop/active-reconcile.ts';
import type { ReconcileOutcome } from '../loop/reconcile-outcome.ts';
import type { Sources } from '../sources/sources.ts';
import { describeTrigger } from './describe-trigger.ts';
import type { LoopDetector } from './loop-detector.ts';
import {
  describeAction,
  fitPhrase,
  hasChangedObjects,
  logFieldsOf,
  type ReconcileReport,
  type ReportedChange,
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

export interface ReconcileReporterPorts {
  readonly spec: ControllerSpec;
  readonly logger: Logger;
  readonly loops: LoopDetector;
  readonly sources: Pick<Sources, 'get'>;
}

/** What is known when a reconcile begins. */
export interface Beginning {
  readonly item: QueueItem;
  readonly active: ActiveReconcile;
  readonly hasNewSpec: boolean | undefined;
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
    const object = this.#ports.sources.get(parseKey(key));
    const generation = object?.metadata.generation;
    const last = this.#generations.get(key);
    const hasNewSpec = last === undefined || generation === undefined ? undefined : last !== generation;
    if (generation !== undefined && hasNewSpec !== false) this.#generations.set(key, generation);
    // A kind without a generation does not show whether an update has changed its spec.
    if (hasNewSpec ?? triggers.some(({ reason }) => reason === 'updated')) this.#ports.loops.forget(key);
    return { item, active, hasNewSpec };
  }

  /** The handler has returned or thrown. */
  end({ item, active, hasNewSpec }: Beginning, outcome: ReconcileOutcome): ReconcileReport {
    const { key, triggers } = item;
    const written = active.writes.close().map((object) => this.#withOwnStatusOnly(object, key));
    this.#ports.loops.count(item, active, written);
    const loop = this.#ports.loops.loopOf(key);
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
      const generation = this.#generations.get(key);
      devChannel.publish({ report, written, error, generation } satisfies ReportWithValues);
    }
    return report;
  }

  /** Logs a reconcile that returned. `FailureReport` logs the others. */
  log(report: ReconcileReport): void {
    this.#ports.logger[hasChangedObjects(report) ? 'info' : 'debug']('reconciled', logFieldsOf(report));
  }

  /** The object has left the cache. */
  forget(key: string): void {
    this.#generations.delete(key);
    this.#ports.loops.forget(key);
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
