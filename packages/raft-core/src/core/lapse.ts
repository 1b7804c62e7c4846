/** What a node keeps about a lapse of a lease. `lapses.ts` has the rules. */
import type { NodeId, Term } from '../ids.ts';

/** A lapse whose gap has not ended yet. */
export interface OpenLapse {
  readonly term: Term;
  readonly sinceMs: number;
  /** The nodes that were heard since the lease expired, and this node. */
  readonly heard: Set<NodeId>;
}

export interface Lapse {
  /** When the gap ended, on this node's clock. */
  readonly atMs: number;
  readonly gapMs: number;
}
