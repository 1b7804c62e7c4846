/** Tells about a run that threw: in the log, in metrics, and on the object itself, where its users look. */
import { isObjectMissing, isStatusError } from '../../client/status-error.ts';
import { isRuntimeError, RuntimeError } from '../../errors.ts';
import type { Leadership } from '../../leadership-gate.ts';
import type { Logger } from '../../logger.ts';
import type { KubeObject } from '../../object/kube-object.ts';
import { parseKey } from '../../object/object-key.ts';
import type { QueueItem } from '../../queue/work-queue.ts';
import type { ControllerMetrics } from './controller-metrics.ts';
import type { EventRecorder } from '../events/event-recorder.ts';
import { LoggedDenials } from './logged-denials.ts';
import { type Failure, isPanic } from '../loop/reconcile-outcome.ts';
import type { Sources } from '../sources/sources.ts';
import { lacksStatusFields } from '../status/status-writer.ts';
import { messageOf } from '../loop/thrown-value.ts';

/** What `.owns()` grants. */
const ownedVerbs: ReadonlySet<string> = new Set(['get', 'list', 'watch', 'create', 'patch']);

const ENDING_REMEDY =
  'onDelete created an object, which no namespace takes while it is being deleted; let onDelete return without it then';

export interface FailureReportPorts {
  readonly logger: Logger;
  readonly metrics: ControllerMetrics;
  readonly recorder: EventRecorder;
  readonly sources: Pick<Sources, 'get'>;
}

export interface FailedReconcile {
  readonly item: QueueItem;
  readonly reconcileId: string;
  readonly leadership: Leadership;
}

export class FailureReport {
  readonly #ports: FailureReportPorts;
  readonly #refusals: LoggedDenials = new LoggedDenials();

  constructor(ports: FailureReportPorts) {
    this.#ports = ports;
  }

  report({ item, reconcileId, leadership }: FailedReconcile, failure: Failure): void {
    const { type, error } = failure;
    const { logger, metrics, sources } = this.#ports;
    const remedy = remedyOf(error);
    const more = remedy === undefined ? {} : { remedy };
    const fields = { key: item.key, reconcileId, attempt: item.attempt, ...more, err: error };
    if (type === 'interrupted') {
      logger.info('run interrupted', fields);
      return;
    }
    if (error instanceof RuntimeError && error.code === 'RECONCILE_TIMEOUT') metrics.timeout();
    if (type === 'terminal') metrics.terminalError();
    if (isPanic(error)) metrics.panic();
    const key = parseKey(item.key);
    const object = sources.get(key);
    const isEnding = type === 'namespaceTerminating';
    const isDeleted = object?.metadata.deletionTimestamp !== undefined;
    const ofNamespace = isEnding && !isDeleted;
    if (!this.#refusals.isNews(item.key, error, { ofNamespace })) logger.debug('run failed as before', fields);
    else if (isEnding && isDeleted) logger.error('a namespace cannot end', { ...fields, remedy: ENDING_REMEDY });
    else if (isEnding) logger.warn('a namespace is being deleted; runs of its objects wait', fields);
    else if (failure.type === 'requeueError') {
      logger.info('run asked to be repeated', { ...fields, afterMs: failure.error.afterMs });
    } else logger.error(type === 'terminal' ? 'run failed for good' : 'run failed', fields);
    // A first failure that is retried at once is often over before it is noticed, and a conflict has an event of its own.
    const lasts = type !== 'requeueError' && (type !== 'failed' || item.attempt > 1);
    if (object !== undefined && lasts && !isEnding && !isRuntimeError(error, 'APPLY_CONFLICT')) {
      // Rights that the server lists on further lines would push the remedy out of an event.
      const message = remedy === undefined ? messageOf(error) : `${messageOf(error).split('\n', 1)[0]}; ${remedy}`;
      this.#record(object, message.replaceAll(/\s*\n\s*/g, ' '), leadership); // kubectl shows the first line of an event
    }
  }

  /** A run of `key` has succeeded. */
  forget(key: string): void {
    this.#refusals.forget(key);
  }

  #record(object: KubeObject, message: string, leadership: Leadership): void {
    const event = { type: 'Warning', reason: 'ReconcileFailed', message } as const;
    void this.#ports.recorder.record(object, event, { signal: leadership.signal, fence: leadership });
  }
}

/** What the author or the installer can do about it, where that is known. */
function remedyOf(error: Error): string | undefined {
  if (lacksStatusFields(error)) {
    return 'state them with ctx.setStatus({ …, conditions: […] }), which writes both, or make them optional in the definition';
  }
  if (isStatusError(error, 404) && !isObjectMissing(error)) {
    return 'the server lacks a kind that the run used, or its version; install its definition';
  }
  if (isStatusError(error, 401)) {
    return 'the server no longer accepts the credentials of this process; if its ServiceAccount was made anew, restart the pod';
  }
  const refusal = isStatusError(error, 403) ? error.message : '';
  if (refusal.includes('attempting to grant RBAC permissions not currently held')) {
    return "to let the operator give rights that it lacks, declare 'bind' for the role that it binds, or 'escalate' for the one that it writes, with .uses() and apply its manifests again";
  }
  const [, verb = '', resource] = / cannot (\w+) resource "([^"]+)"/.exec(refusal) ?? [];
  if (resource === undefined) return undefined;
  const calls = ownedVerbs.has(verb) ? '.owns() or .uses()' : '.uses()';
  return `to let the operator ${verb} ${resource}, declare it with ${calls} and apply its manifests again`;
}
