/** The output of `k8sop dev`: one line per reconcile between the operator's own log lines, with repeated failures collapsed. */
import type { ObjectMeta } from '@k8sop/builders';
import { clockOf, entryOf, failureOf, readableLine } from '../readable-line.ts';
import type { ReconcileReport } from './reconcile-trace.ts';

/** Reports share the operator's stdout with its log, which keeps both in order. */
export const reportPrefix = '\u001ek8sop:';

/** The reconciles of one object that threw the same error in a row. */
interface Streak {
  readonly report: ReconcileReport;
  readonly count: number;
}

export class ReconcileLog {
  readonly #controllers: Set<string> = new Set();
  /** By controller and key. */
  readonly #streaks: Map<string, Streak> = new Map();
  /** By key, then controller: the last reconcile of each object. */
  readonly #last: Map<string, Map<string, ReconcileReport>> = new Map();
  #count = 0;

  /** How many reconciles have ended. */
  get count(): number {
    return this.#count;
  }

  /** The objects whose last reconcile threw, each with the error's message. */
  get unfinished(): readonly string[] {
    return [...this.#streaks.values()].map(({ report }) => `${report.key}: ${report.err?.message}`);
  }

  /** The last reconcile of an object by each of its controllers. `resource` is such as `deployments.apps`, with which their names end. */
  lastOf(resource: string, { namespace, name }: ObjectMeta): readonly ReconcileReport[] {
    const reports = this.#last.get(namespace === undefined ? `${name}` : `${namespace}/${name}`)?.values() ?? [];
    return [...reports].filter(
      ({ controller, outcome }) => outcome !== 'gone' && `.${controller}`.endsWith(`.${resource}`),
    );
  }

  /** The text to print for a line of the operator's stdout; undefined if it adds nothing. */
  read(line: string): string | undefined {
    const at = line.lastIndexOf(reportPrefix);
    if (at >= 0) {
      const text = this.#reported(JSON.parse(line.slice(at + reportPrefix.length)) as ReconcileReport);
      return at === 0 ? text : `${line.slice(0, at)}\n${text ?? ''}`.trimEnd(); // the operator left a line unfinished
    }
    const entry = entryOf(line);
    const streak = this.#streaks.get(`${String(entry?.['controller'])} ${String(entry?.['key'])}`);
    if (entry === undefined || streak === undefined || streak.report.reconcileId !== entry['reconcileId']) {
      return readableLine(line);
    }
    // The runtime logs the failure that was just printed.
    return streak.count === 1 && typeof entry['remedy'] === 'string' ? `  ${entry['remedy']}` : undefined;
  }

  #reported(report: ReconcileReport): string | undefined {
    const { controller, key, time, tookMs, outcome, err } = report;
    this.#count++;
    this.#controllers.add(controller);
    this.#last.set(key, (this.#last.get(key) ?? new Map()).set(controller, report));
    const subject = `${clockOf(time)} ${key}${this.#controllers.size > 1 ? ` (${controller})` : ''}`;
    const id = `${controller} ${key}`;
    const before = this.#streaks.get(id);
    if (err === undefined) {
      this.#streaks.delete(id);
      const recovery = before?.report.outcome === 'failed' ? ` after ${counted(before.count, 'failure')}` : '';
      return `${subject} ${outcome === 'gone' ? 'released' : 'reconciled'} in ${tookMs} ms${recovery}${effectsOf(report)}`;
    }
    const count = before?.report.err?.message === err.message ? before.count + 1 : 1;
    this.#streaks.set(id, { report, count });
    if (outcome === 'waiting') return count === 1 ? `${subject} waits: ${err.message}` : undefined;
    if (count === 1) return `${subject} failed in ${tookMs} ms${effectsOf(report)}${failureOf(err)}`;
    return count === 2 ? `${subject} failed again; retries with the same error are not shown` : undefined;
  }
}

/** Such as `: 1 Deployment changed, 2 Services unchanged, status changed`. */
function effectsOf({ effects, isStatusChanged }: ReconcileReport): string {
  const parts = Object.entries(effects).map(([effect, count]) =>
    effect.replace(/^\S+/, (kind) => counted(count, kind)),
  );
  if (isStatusChanged) parts.push('status changed');
  return parts.length === 0 ? '' : `: ${parts.join(', ')}`;
}

function counted(count: number, noun: string): string {
  if (count === 1) return `1 ${noun}`;
  return `${count} ${`${noun}s`.replace(/(?<![aeiou])ys$/, 'ies').replace(/(?<=s|x|ch|sh)s$/, 'es')}`;
}
