/** The loop beside a node that performs what `departure-rule.ts` decides. It has no rule and no limit of its own. */
import type { Clock, ConfigurationChange, JoinAnswer, NodeId, RaftDriver } from '@k8sop/raft-core';
import type { OrdinalRange, WantedReplicas } from '../membership/membership-plan.ts';
import type { LeaderWork } from '../protocol/node-api.ts';
import { type Action, decide, type DepartureFacts, type Goal, noProgress, type Outcome } from './departure-rule.ts';

/** The parts of a node that exist only while it runs. */
export interface RunningNode {
  readonly driver: RaftDriver;
  readonly membership: {
    readonly isChanging: boolean;
    readonly isProposing: boolean;
    change(change: ConfigurationChange): Promise<void>;
  };
  readonly unreachableSinceMs: ReadonlyMap<NodeId, number>;
}

/**
 * Reads the ordinals that the StatefulSet wants now. Undefined: a later read would not succeed either, or no StatefulSet decides about
 * the members. Rejects while the API server is unavailable.
 */
export type ReadWanted = () => Promise<OrdinalRange | undefined>;

export interface DepartureOptions {
  readonly goal: Goal;
  readonly work: LeaderWork;
  /** Undefined before the node's start, and after it has stopped or failed. */
  readonly node: () => RunningNode | undefined;
  readonly replicas: () => WantedReplicas;
  readonly readWanted: ReadWanted;
  /** Called if a node that stops could not leave. */
  readonly problem: (message: string) => void;
  readonly clock: Clock;
  readonly signal: AbortSignal;
}

const pollMs = 5;
const none = { count: 0, beganAtMs: Number.NEGATIVE_INFINITY, endedAtMs: Number.NEGATIVE_INFINITY };

export class Departure {
  readonly #options: DepartureOptions;
  readonly #firstTransfer = Promise.withResolvers<void>();
  readonly #outcome: Promise<Outcome>;
  readonly #requests = { read: none, promote: none, askRemoval: none };
  #workStoppedAtMs = Number.POSITIVE_INFINITY;
  #isFinishing = false;
  #reading: DepartureFacts['reading'];
  #response: JoinAnswer | undefined;
  #rejection: string | undefined;

  /** Begins immediately. */
  constructor(options: DepartureOptions) {
    this.#options = options;
    this.#outcome = this.#run().finally(this.#firstTransfer.resolve);
    this.#outcome.catch(() => {}); // `finish` gets the error
  }

  /** Starts the deadline, and resolves once the first leadership transfer has succeeded or failed. */
  reportWorkStopped(): Promise<void> {
    this.#workStoppedAtMs = Math.min(this.#workStoppedAtMs, this.#options.clock.nowMs());
    return this.#firstTransfer.promise;
  }

  /** Also reports that the work has stopped. @throws the signal's reason. */
  finish(): Promise<Outcome> {
    void this.reportWorkStopped();
    this.#isFinishing = true;
    return this.#outcome;
  }

  async #run(): Promise<Outcome> {
    const { clock, signal } = this.#options;
    let progress = noProgress;
    for (;;) {
      signal.throwIfAborted();
      const node = this.#options.node();
      if (node === undefined && this.#isFinishing) return { transferred: false, left: false };
      if (node !== undefined) {
        const { action, progress: next } = decide(this.#factsOf(node), progress);
        progress = next;
        if (action.type === 'stop') return this.#reported(action.outcome);
        this.#perform(action, node).catch((error: Error) => (this.#rejection = error.message));
      }
      if (node === undefined || progress.isFirstTransferOver) this.#firstTransfer.resolve();
      await new Promise<void>((resolve) => void clock.setTimer(pollMs, resolve));
    }
  }

  #factsOf({ driver, membership, unreachableSinceMs }: RunningNode): DepartureFacts {
    const { goal, clock, replicas } = this.#options;
    return {
      goal,
      nowMs: clock.nowMs(),
      workStoppedAtMs: this.#workStoppedAtMs,
      isFinishing: this.#isFinishing,
      status: driver.status(),
      isChanging: membership.isChanging,
      isProposing: membership.isProposing,
      unreachableSinceMs,
      replicas: replicas(),
      reading: this.#reading,
      requests: this.#requests,
      response: this.#response,
      rejection: this.#rejection,
    };
  }

  /** The loop does not wait for an action, so that no request outlasts the deadline. */
  async #perform(action: Exclude<Action, { type: 'stop' }>, { driver, membership }: RunningNode): Promise<void> {
    const { work, readWanted, signal } = this.#options;
    switch (action.type) {
      case 'wait':
        return;
      case 'transfer': {
        const { term } = driver.status();
        driver.transferLeadership(action.to);
        if (work === 'over') driver.reconcilerStopped(term);
        return;
      }
      case 'promote':
        return await this.#request(action.type, () =>
          membership.change({ transition: 'auto', steps: [{ type: 'addVoter', member: action.member }] }),
        );
      case 'read':
        return await this.#request(action.type, async () => {
          const wanted = await readWanted();
          this.#reading ??= wanted ?? 'unreadable';
        }).catch(() => {}); // the rule reads again, and words the problem
      case 'askRemoval':
        return await this.#request(action.type, async () => {
          this.#response = undefined;
          this.#response = await driver.leave(action.contact, { signal }).catch(() => undefined); // another node is asked next
          if (this.#response?.type === 'refused') this.#rejection = this.#response.reason;
        });
    }
  }

  async #request(kind: keyof DepartureFacts['requests'], send: () => Promise<void>): Promise<void> {
    const { clock } = this.#options;
    const count = this.#requests[kind].count + 1;
    this.#requests[kind] = { count, beganAtMs: clock.nowMs(), endedAtMs: Number.POSITIVE_INFINITY };
    try {
      await send();
    } finally {
      this.#requests[kind] = { ...this.#requests[kind], endedAtMs: clock.nowMs() };
    }
  }

  #reported(outcome: Outcome): Outcome {
    const { goal, problem } = this.#options;
    if (goal.type === 'stop' && outcome.problem !== undefined) {
      problem(
        `this node is stopping, but is still a member: ${outcome.problem}. If the others now lack a majority, start this ordinal again`,
      );
    }
    return outcome;
  }
}
