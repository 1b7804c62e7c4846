/** Ties a node to its membership ConfigMap and its StatefulSet, for operators and for `RaftNodeManager`. */
import type { Member } from '@k8sop/raft-core';
import type { KubeClient } from '@k8sop/runtime';
import { retryWhileForbidden } from '../../lasting-denial.ts';
import { MembershipConfigMap } from '../bootstrap/membership-config-map.ts';
import type { RecordOutcome, VotersChange } from '../protocol/voters-change.ts';
import { NodeLifecycle, type NodeLifecycleOptions } from '../bootstrap/node-lifecycle.ts';
import { forbiddenVerb, rbacAdvice } from '../bootstrap/rbac-advice.ts';
import { StateRestore, type StateRestoreOptions } from '../restore/state-restore.ts';
import type { OrdinalRange } from '../membership/membership-plan.ts';
import {
  readReplicas,
  readWantedOrdinals,
  type StatefulSetState,
  type ReplicaWatch,
  watchReplicas,
} from '../membership/wanted-replicas.ts';

export interface KubernetesMembershipOptions
  extends Omit<NodeLifecycleOptions, 'configMap' | 'replicas' | 'canRestore'> {
  /** Only an operator with a data directory has restores. */
  readonly restores?: Pick<StateRestoreOptions, 'node' | 'memoryLimitBytes'> | undefined;
  readonly client: KubeClient;
  readonly confirmVoters: (voters: readonly Member[]) => Promise<void>;
  /** Whether this node has a state that empty volumes would lose. */
  readonly holdsState: () => boolean;
  readonly found: ReplicaWatch['found'];
  readonly read?: ReplicaWatch['read'];
  /** Called with the advice when RBAC forbids reading the StatefulSet. */
  readonly denied: (message: string) => void;
}

export class KubernetesMembership {
  readonly lifecycle: NodeLifecycle;
  readonly restore: StateRestore | undefined;
  readonly #options: KubernetesMembershipOptions;
  readonly #configMap: MembershipConfigMap;
  #set: StatefulSetState | undefined;
  #denial: { readonly verb: string; readonly message: string } | undefined;

  constructor(options: KubernetesMembershipOptions) {
    const { client, settings, restores } = options;
    this.#options = options;
    this.#configMap = new MembershipConfigMap(client, settings);
    const shared = {
      ...options,
      configMap: this.#configMap,
      replicas: (signal: AbortSignal) => readReplicas(client, settings, signal),
    };
    this.lifecycle = new NodeLifecycle({ ...shared, canRestore: restores !== undefined });
    this.restore = restores && new StateRestore({ ...shared, ...restores, lifecycle: this.lifecycle });
  }

  /** The StatefulSet as it was read last. */
  get set(): StatefulSetState | undefined {
    return this.#set;
  }

  /** The error and its fix, while RBAC keeps this node from recording the voters. */
  get denial(): string | undefined {
    return this.#denial?.message;
  }

  /** Runs until the signal aborts. @throws a storage failure or a broken invariant of the node. */
  async run(): Promise<void> {
    const { client, settings, clock, signal, found, read, denied } = this.#options;
    void watchReplicas(client, settings, {
      clock,
      signal,
      found,
      read: (reading) => {
        if (!(reading instanceof Error)) this.#set = typeof reading === 'object' ? reading : undefined;
        read?.(reading);
      },
      denied: () =>
        denied(
          `cannot get StatefulSet ${settings.namespace}/${settings.set} (forbidden), so replicas removed by a scale-down stay Raft members; grant the service account get on it`,
        ),
    });
    await this.lifecycle.run(async () => await this.restore?.settle());
  }

  /** @throws `RAFT_NOT_LEADER`, `API_UNREACHABLE`; `RAFT_WRONG_CLUSTER` if the ConfigMap names another cluster, which must stop all writes. */
  async recordVoters(change: VotersChange, signal: AbortSignal): Promise<RecordOutcome> {
    try {
      const outcome = await this.#record(change, signal);
      if (outcome !== 'kept' || this.#denial?.verb === 'get') this.#denial = undefined; // `kept` needs no write
      return outcome;
    } catch (error) {
      const verb = forbiddenVerb(error);
      if (verb === undefined) throw error;
      this.#denial = { verb, message: `${(error as Error).message}; ${rbacAdvice(this.#options.settings)}` };
      throw new Error(this.#denial.message, { cause: error });
    }
  }

  async #record(change: VotersChange, signal: AbortSignal): Promise<RecordOutcome> {
    const { clock, confirmVoters } = this.#options;
    return await retryWhileForbidden({ clock, signal }, () =>
      this.#configMap.recordVoters(change, {
        signal,
        confirm: () => confirmVoters(change.voters),
        set: this.#set,
        canRestore: this.restore !== undefined,
        holdsState: this.#options.holdsState(),
        signOfLife: (record) => this.lifecycle.signOfLife(record),
      }),
    );
  }

  /** As `readWantedOrdinals`. */
  readWanted(signal: AbortSignal): Promise<OrdinalRange | undefined> {
    return readWantedOrdinals(this.#options.client, this.#options.settings, signal);
  }
}
