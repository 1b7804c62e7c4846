/**
 * Writes on whose way out the lease ended, as their writers told of them. A process that was frozen there knows it as soon as it
 * goes on; an overlap without such a line is a fault of the operator.
 */
import type { FencedWrite, Overlap } from './fence-oracle.ts';
import type { LogLine } from './replica.ts';

type Written = Pick<FencedWrite, 'fence' | 'resource' | 'name'>;

export class LateWrites {
  #described = 0;
  readonly #told: { readonly fence: string; readonly request: string; readonly lateMs: number }[] = [];

  /** Takes every line of every replica. */
  hear(line: LogLine): void {
    if (line.msg !== 'the lease expired while a write was being sent') return;
    this.#told.push({ fence: String(line['fence']), request: String(line['request']), lateMs: Number(line['lateMs']) });
  }

  /** How many were told of. */
  get count(): number {
    return this.#told.length;
  }

  /** Whether its writer told of this one. */
  include(write: Written): boolean {
    return this.#find(write) !== undefined;
  }

  /** How many of the overlaps their writers told of. */
  flagged(overlaps: readonly Overlap[]): number {
    return overlaps.filter(({ late }) => this.include(late)).length;
  }

  /** Those that came since the last call, in a line each, for those who look for a cause. */
  describeNew(overlaps: readonly Overlap[]): readonly string[] {
    const fresh = overlaps.slice(this.#described);
    this.#described = overlaps.length;
    return fresh.map((overlap) => this.#describe(overlap));
  }

  #describe({ late, after, overwrote }: Overlap): string {
    const ms = (late.atMs - after.atMs).toFixed(1);
    const told = this.#find(late);
    const flagged = told === undefined ? 'not logged by its writer' : `flagged by its writer as ${told.lateMs} ms late`;
    const harm = overwrote ? 'it overwrote a later leader' : 'no later leader had written this object';
    return `${late.verb} ${late.resource}/${late.name} (status ${late.code}) of ${late.fence}, ${ms} ms after one of ${after.fence}; ${flagged}; ${harm}`;
  }

  #find({ fence, resource, name }: Written): { readonly lateMs: number } | undefined {
    const [kind = '', subresource] = resource.split('/');
    const parts = [kind.split('.')[0], name, subresource];
    const end = `/${parts.filter((part) => part !== undefined && part !== '').join('/')}`;
    return this.#told.find((told) => told.fence === fence && told.request.endsWith(end));
  }
}
