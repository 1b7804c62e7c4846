/** The output of `k8sop dev`: each reconcile and admission between the operator's own log lines, with repeated failures and loops collapsed. */
import type { ObjectMeta } from '@k8sop/builders';
import { describeLoop, firstSummaries } from '@k8sop/runtime/internal';
import { clockOf, entryOf, failureOf, readableLine } from '../readable-line.ts';
import { printable } from '../terminal.ts';
import { changeLines } from './change-lines.ts';
import { notFoundLines } from './not-found-lines.ts';
import type { DevAdmission, DevReconcile } from './reconcile-trace.ts';
import type { ValueMask } from './value-mask.ts';

/** Reports share the operator's stdout with its log, which keeps both in order. */
export const reportPrefix = '\u001ek8sop:';
const maxCauses = 3;

/** The reconciles of one object that threw the same error in a row. */
interface Streak {
  readonly report: DevReconcile;
  readonly count: number;
}

export class ReconcileLog {
  readonly #controllers: Set<string> = new Set();
  /** By controller and key. */
  readonly #streaks: Map<string, Streak> = new Map();
  /** By key, then controller: the last reconcile of each object. */
  readonly #last: Map<string, Map<string, DevReconcile>> = new Map();
  /** By controller and key: the loop that an object is in, as a sentence. */
  readonly #loops: Map<string, string> = new Map();
  readonly #mask: ValueMask;
  /** By controller and key: the generation that the previous process of the operator has reconciled last. */
  readonly #earlierGenerations: ReadonlyMap<string, number | undefined>;
  #count = 0;

  /** `previous`: the log of the process before the last save. */
  constructor(mask: ValueMask, previous?: ReconcileLog) {
    this.#mask = mask;
    const reports = previous === undefined ? [] : [...previous.#last.values()].flatMap((last) => [...last.values()]);
    this.#earlierGenerations = new Map(reports.map((report) => [idOf(report), report.generation]));
  }

  /** How many reconciles have ended. */
  get count(): number {
    return this.#count;
  }

  /** The objects whose last reconcile threw, each with the error's message. */
  get unfinished(): readonly string[] {
    return [...this.#streaks.values()].map(({ report }) => printable(`${report.key}: ${report.err?.message}`));
  }

  /** One sentence for each object whose reconciles are in a loop. */
  get loops(): readonly string[] {
    return [...this.#loops.values()];
  }

  /** The last reconcile of an object by each of its controllers. `resource` is such as `deployments.apps`, with which their names end. */
  lastOf(resource: string, { namespace, name }: ObjectMeta): readonly DevReconcile[] {
    const reports = this.#last.get(namespace === undefined ? `${name}` : `${namespace}/${name}`)?.values() ?? [];
    return [...reports].filter(
      ({ controller, outcome }) => outcome !== 'gone' && `.${controller}`.endsWith(`.${resource}`),
    );
  }

  /** The text to print for a line of the operator's stdout; undefined if it adds nothing. */
  read(line: string): string | undefined {
    const at = line.lastIndexOf(reportPrefix);
    if (at < 0) return entryOf(line) === undefined ? line : printableLines(this.#logged(line));
    const message = JSON.parse(line.slice(at + reportPrefix.length)) as DevReconcile | DevAdmission;
    const text = printableLines(
      'admission' in message ? this.#admitted(message) : this.#reconciled(this.#withSampleEdit(message)),
    );
    return at === 0 ? text : `${line.slice(0, at)}\n${text ?? ''}`.trimEnd(); // the operator left a line unfinished
  }

  /** The runtime logs each reconcile after its report was printed, so only the remedy of a failure or a loop is new. */
  #logged(line: string): string | undefined {
    const entry = entryOf(line);
    const last = this.#last.get(String(entry?.['key']))?.get(String(entry?.['controller']));
    if (entry === undefined || last === undefined || last.reconcileId !== entry['reconcileId'])
      return readableLine(line);
    if (entry.err !== undefined && last.err === undefined) return readableLine(line); // Degraded could not be cleared
    const isRepeated = entry.err !== undefined && this.#streaks.get(idOf(last))?.count !== 1;
    const remedy = entry['remedy'] ?? (entry.err as { readonly remedy?: unknown } | undefined)?.remedy;
    return !isRepeated && typeof remedy === 'string' ? `  ${remedy}` : undefined;
  }

  /** Saving a sample also restarts the operator, so the new process takes the edit for its start. */
  #withSampleEdit(report: DevReconcile): DevReconcile {
    const earlier = this.#earlierGenerations.get(idOf(report));
    const isFirst = this.#last.get(report.key)?.has(report.controller) !== true;
    const isEdited = earlier !== undefined && (report.generation ?? earlier) > earlier;
    return isFirst && isEdited ? { ...report, causes: ['its spec changed'] } : report;
  }

  #reconciled(report: DevReconcile): string | undefined {
    const { controller, key, time, loop } = report;
    this.#count++;
    this.#controllers.add(controller);
    this.#last.set(key, (this.#last.get(key) ?? new Map()).set(controller, report));
    const subject = `${clockOf(time)} ${key}${this.#controllers.size > 1 ? ` (${controller})` : ''}`;
    const text = report.err === undefined ? this.#returned(report) : this.#threw(report, report.err);
    const wasLooping = this.#loops.has(idOf(report));
    if (loop === undefined) this.#loops.delete(idOf(report));
    else this.#loops.set(idOf(report), `${key} is in a loop: ${printable(describeLoop(loop))}`);
    if (loop === undefined || report.err !== undefined) return text && `${subject} ${text}`;
    return wasLooping ? undefined : `${subject} is in a loop: ${printable(describeLoop(loop))}; repeats are not shown`;
  }

  #returned(report: DevReconcile): string {
    const before = this.#streaks.get(idOf(report));
    this.#streaks.delete(idOf(report));
    const failures = before?.count === 1 ? '1 failure' : `${before?.count} failures`;
    const recovery = before?.report.outcome === 'failed' ? ` after ${failures}` : '';
    const verb = report.outcome === 'gone' ? 'released' : report.outcome;
    return `${verb} in ${report.durationMs} ms${recovery}, ${because(report)}${this.#changes(report)}${withoutEffect(report)}`;
  }

  #threw(report: DevReconcile, err: NonNullable<DevReconcile['err']>): string | undefined {
    const before = this.#streaks.get(idOf(report));
    const count = before?.report.err?.message === err.message ? before.count + 1 : 1;
    this.#streaks.set(idOf(report), { report, count });
    const changes = this.#changes(report);
    // "failed, because it was deleted" would read as the cause of the failure.
    const details = `it ran ${because(report)}${changes}${withoutEffect(report)}`;
    if (report.outcome === 'waiting')
      return count === 1 || changes !== '' ? `waits: ${printable(err.message)}; ${details}` : undefined;
    const failed = report.failedIn === undefined ? 'failed' : `${report.failedIn} failed`;
    if (count === 1) return `${failed} in ${report.durationMs} ms; ${details}${failureOf(err)}`;
    if (changes !== '') return `${failed} again; ${details}`;
    return count === 2 ? `${failed} again; retries with the same error are not shown` : undefined;
  }

  /** Indented lines to append. */
  #changes({ key, written }: DevReconcile): string {
    const masked = written.map((object) => this.#mask.written(object));
    return changeLines(masked, key)
      .map((line) => `\n${line}`)
      .join('');
  }

  #admitted({ time, admission }: DevAdmission): string {
    const { key, kind, operation, webhook, denial, changed, warnings } = admission;
    const verb = denial === undefined ? (changed.length === 0 ? 'allowed' : 'changed') : 'denied';
    const details = [denial ?? changed.join(', '), ...warnings.map((warning) => `warning: ${warning}`)].filter(Boolean);
    const suffix = details.length === 0 ? '' : `: ${this.#mask.text(details.join('; '))}`;
    return printable(`${clockOf(time)} ${key} ${operation} of ${kind} ${verb} by ${webhook}${suffix}`);
  }
}

function idOf({ controller, key }: DevReconcile): string {
  return `${controller} ${key}`;
}

/** An error may quote any string from the cluster. */
function printableLines(text: string | undefined): string | undefined {
  return text?.split('\n').map(printable).join('\n');
}

/** Indented lines to append, for the calls that have left an object in place or found nothing. */
function withoutEffect(report: DevReconcile): string {
  const left = firstSummaries(report.left ?? []).map((summary) => `  left: ${summary}`);
  return [...left, ...notFoundLines(report)].map((line) => `\n${printable(line)}`).join('');
}

/** Such as `because its spec changed`. */
function because({ causes }: DevReconcile): string {
  const more = causes.length > maxCauses ? [`${causes.length - maxCauses} more`] : [];
  return `because ${printable([...causes.slice(0, maxCauses), ...more].join(' and '))}`;
}
