/**
 * Writes during whose sending the lease expired, as their writers logged them. A process that was paused there detects
 * it as soon as it resumes; an overlap without such a line is a bug of the operator. One line excuses one overlap.
 */
import type { FencedWrite, Overlap } from './fence-oracle.ts';
import type { LogLine } from './replica.ts';

interface LoggedWrite {
  readonly fence: string;
  readonly request: string;
  readonly lateMs: number;
}

export class LateWrites {
  #described = 0;
  readonly #logged: LoggedWrite[] = [];

  /** Receives every log line of every replica. */
  hear(line: LogLine): void {
    if (line.msg !== 'the lease expired while a write was being sent') return;
    this.#logged.push({
      fence: String(line['fence']),
      request: String(line['request']),
      lateMs: Number(line['lateMs']),
    });
  }

  /** How many were logged. */
  get count(): number {
    return this.#logged.length;
  }

  /** How many of the overlaps their writers logged. */
  flagged(overlaps: readonly Overlap[]): number {
    return this.#linesOf(overlaps).filter((logged) => logged !== undefined).length;
  }

  /** The overlaps since the last call, one line each, for debugging. */
  describeNew(overlaps: readonly Overlap[]): readonly string[] {
    const lines = this.#linesOf(overlaps);
    const fresh = overlaps.map((overlap, index) => describe(overlap, lines[index])).slice(this.#described);
    this.#described = overlaps.length;
    return fresh;
  }

  /** For each overlap, the first line of its write that no earlier overlap has used. */
  #linesOf(overlaps: readonly Overlap[]): readonly (LoggedWrite | undefined)[] {
    const unused = [...this.#logged];
    return overlaps.map(({ late }) => {
      const index = unused.findIndex((logged) => isLineOf(late, logged));
      return index < 0 ? undefined : unused.splice(index, 1)[0];
    });
  }
}

function describe({ late, after, overwrote }: Overlap, logged: LoggedWrite | undefined): string {
  const ms = (late.atMs - after.atMs).toFixed(1);
  const flagged =
    logged === undefined ? 'not logged by its writer' : `flagged by its writer as ${logged.lateMs} ms late`;
  const harm = overwrote ? 'it overwrote a later leader' : 'no later leader had written this object';
  return `${late.verb} ${late.resource}/${late.name} (status ${late.code}) of ${late.fence}, ${ms} ms after one of ${after.fence}; ${flagged}; ${harm}`;
}

function isLineOf({ fence, resource, name }: FencedWrite, logged: LoggedWrite): boolean {
  const [kind = '', subresource] = resource.split('/');
  const parts = [kind.split('.')[0], name, subresource];
  const end = `/${parts.filter((part) => part !== undefined && part !== '').join('/')}`;
  return logged.fence === fence && logged.request.endsWith(end);
}
