/** Replaces Raft in tests and under `k8sop dev`, where one process runs without peers. */
import { setImmediate as nextTurn } from 'node:timers/promises';
import type { LeadershipGate, ReplicatedState } from '@k8sop/runtime';
import type { Election } from '../election.ts';
import { ReplicatedMap } from './operator/replicated-map.ts';
import { KvStateMachine } from './node/kv-state-machine.ts';

/** Raft's state machine in memory. It commits each command without a log, and can outlive the operators that use it. */
export class LocalRaft {
  readonly #machine = new KvStateMachine();
  #lastIndex = 0;

  /** An election that `gate` decides. Once `crashed` has aborted, a write to `ctx.replicated` has no effect and gets no response. */
  election(gate: LeadershipGate, crashed?: AbortSignal): Election {
    const replicated: ReplicatedState = new ReplicatedMap(() => ({
      propose: (data) => (crashed?.aborted === true ? new Promise<never>(() => {}) : this.#commit(data)),
      read: (key) => this.#read(key),
      list: (prefix) => asMessage(this.#machine.list(prefix)),
    }));
    return { '~election': true, open: async () => ({ gate, replicated, [Symbol.asyncDispose]: async () => {} }) };
  }

  async #commit(data: Uint8Array): Promise<Uint8Array> {
    this.#lastIndex += 1;
    const [result = new Uint8Array(0)] = await this.#machine.apply([{ index: this.#lastIndex, term: 1, data }]);
    return asMessage(result);
  }

  #read(key: string): Promise<Uint8Array | undefined> {
    return asMessage(this.#machine.get(key));
  }
}

/** A response of the Raft thread is a copy, and arrives in a later turn, so that a retry loop does not block timers. */
function asMessage<T>(response: T): Promise<T> {
  return nextTurn(structuredClone(response));
}
