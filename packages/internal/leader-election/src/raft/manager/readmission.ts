/**
 * When a running node with listed peers asks to join again: after `followReplicas` has excluded it, at the next number that includes it.
 * Any other number would also bring back a node that `remove` has removed.
 */
import type { NodeId } from '@k8sop/raft-core';
import { isWanted, type WantedReplicas } from '../membership/membership-plan.ts';

export class Readmission {
  /** Asks to join until `excluded` aborts. Undefined unless the node has entered its cluster among listed peers. */
  rejoin: ((excluded: AbortSignal) => void) | undefined;
  readonly #id: NodeId;
  #excluded = new AbortController();

  constructor(id: NodeId) {
    this.#id = id;
  }

  /** Call it for each `followReplicas`. */
  follow(admitted: WantedReplicas['admitted']): void {
    if (admitted === undefined) return;
    if (!isWanted(admitted, this.#id)) this.#excluded.abort();
    else if (this.#excluded.signal.aborted) {
      this.#excluded = new AbortController();
      this.rejoin?.(this.#excluded.signal);
    }
  }
}
