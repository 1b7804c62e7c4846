/**
 * How a node stops, in operators and in `RaftNodeManager`: it transfers leadership, and leaves the cluster if its log will not come
 * back. No method rejects, because a node that has failed reports that itself.
 */
import { type Clock, sleep } from '@k8sop/runtime';
import type { TransferRequest } from '../protocol/transfer-request.ts';

export interface DepartureOptions {
  readonly node: {
    /** Resolves with whether another node leads now. */
    transfer(request: TransferRequest): Promise<boolean>;
    /** Resolves with whether the node has left. */
    leaveBeforeStop(limitMs: number): Promise<boolean>;
  };
  readonly isInMemory: boolean;
  /** False for an operator in memory, which rejects each write. */
  readonly canHoldState: boolean;
  readonly isScaledAway: () => Promise<boolean>;
  readonly clock: Clock;
  /** Aborted when the node is closed. */
  readonly signal: AbortSignal;
}

/**
 * How long a process that stops waits for the others to remove it. Operators that stop together cannot remove each other, and so wait
 * for the whole limit. An operator's shutdown has 20 s after its reconciles.
 */
const leaveLimitMs = { withState: 10_000, withoutState: 1_000 };
/** The successor's first writes have priority: on one host, this process's shutdown would take CPU from them. */
const successorsTurnMs = 50;

export class Departure {
  readonly #options: DepartureOptions;
  #begun: Promise<boolean> | undefined;
  /** The log will not come back: it is only in memory, or the pod was scaled away. */
  #isPermanent: boolean;

  constructor(options: DepartureOptions) {
    this.#options = options;
    this.#isPermanent = options.isInMemory;
  }

  /** Transfers leadership before it asks the API server anything. Runs once, and resolves with whether this node no longer leads. */
  begin(work: TransferRequest['work']): Promise<boolean> {
    this.#begun ??= this.#begin(work);
    return this.#begun;
  }

  /** Call it once the leader's work is over. Another replica that is stopping may have transferred leadership to this node meanwhile. */
  async transferAgain(): Promise<boolean> {
    return (await this.begin('ends')) && (await this.#transfer('over'));
  }

  /**
   * Removes this member if it stops permanently. Call it also after a transfer that has failed, because the others may have no majority
   * without this vote. The node must no longer ask to join.
   */
  async leave(): Promise<boolean> {
    const { node, canHoldState } = this.#options;
    const limitMs = canHoldState ? leaveLimitMs.withState : leaveLimitMs.withoutState;
    return this.#isPermanent && (await node.leaveBeforeStop(limitMs).catch(() => false));
  }

  async #begin(work: TransferRequest['work']): Promise<boolean> {
    const { clock, signal, isInMemory, isScaledAway } = this.#options;
    const transferred = await this.#transfer(work);
    await sleep(clock, successorsTurnMs, { signal }).catch(() => {}); // aborted: the node is closed
    if (isInMemory || !(await isScaledAway())) return transferred;
    this.#isPermanent = true;
    return transferred || (await this.#transfer(work));
  }

  async #transfer(work: TransferRequest['work']): Promise<boolean> {
    return await this.#options.node.transfer({ work, permanently: this.#isPermanent }).catch(() => false);
  }
}
