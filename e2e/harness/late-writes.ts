/**
 * Writes during whose sending the lease expired, as their writers logged them. A process that was paused there detects
 * it as soon as it resumes; an overlap without such a line is a bug of the operator.
 */
import type { FencedWrite, Overlap } from './fence-oracle.ts';
import type { LogLine } from './replica.ts';

type Written = Pick<FencedWrite, 'fence' | 'resource' | 'name'>;

export class LateWrites {
  #described = 0;
  readonly #logged: { readonly fence: string; readonly request: string; readonly lateMs: number }[] = [];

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

  /** Whether its writer logged this one. */
  include(write: Written): boolean {
    return this.#find(write) !== undefined;
  }

  /** How many of the overlaps their writers logged. */
  flagged(overlaps: readonly Overlap[]): number {
    return overlaps.filter(({ late }) => this.include(late)).length;
  }

  /** The overlaps since the last call, one line each, for debugging. */
  describeNew(overlaps: readonly Overlap[]): readonly string[] {
    const fresh = overlaps.slice(this.#described);
    this.#described = overlaps.length;
    return fresh.map((overlap) => this.#describe(overlap));
  }

  #describe({ late, after, overwrote }: Overlap): string {
    const ms = (late.atMs - after.atMs).toFixed(1);
    const logged = this.#find(late);
    const flagged =
      logged === undefined ? 'not logged by its writer' : `flagged by its writer as ${logged.lateMs} ms late`;
    const harm = overwrote ? 'it overwrote a later leader' : 'no later leader had written this object';
    return `${late.verb} ${late.resource}/${late.name} (status ${late.code}) of ${late.fence}, ${ms} ms after one of ${after.fence}; ${flagged}; ${harm}`;
  }

  #find({ fence, resource, name }: Written): { readonly lateMs: number } | undefined {
    const [kind = '', subresource] = resource.split('/');
    const parts = [kind.split('.')[0], name, subresource];
    const end = `/${parts.filter((part) => part !== undefined && part !== '').join('/')}`;
    return this.#logged.find((logged) => logged.fence === fence && logged.request.endsWith(end));
  }
}
