/**
 * Who decides which ordinals are members of a manager's cluster. With DNS discovery the StatefulSet does, until the program calls
 * `followReplicas`. With `.peers(…)` only the program does, because a listed peer may run outside the StatefulSet.
 */
import { type NodeId, nodeIdOf } from '@k8sop/raft-core';
import { ordinalsOf } from '../bootstrap/lost-majority.ts';
import type { RaftSettings } from '../settings/raft-settings.ts';
import { isWanted, type WantedReplicas } from '../membership/membership-plan.ts';

export interface ReplicaSourceOptions {
  readonly settings: Pick<RaftSettings, 'peers' | 'namespace' | 'set'>;
  readonly setReplicas: (replicas: WantedReplicas) => void;
  readonly memberIds: () => readonly NodeId[];
  readonly warn: (message: string) => void;
}

export class ReplicaSource {
  readonly #options: ReplicaSourceOptions;
  /** The nodes that were seen in the StatefulSet, until their scale-down is confirmed. */
  readonly #pods = new Set<NodeId>();
  /** What the program last passed to `followReplicas`. */
  #chosen: WantedReplicas | undefined;
  #expected: WantedReplicas['expected'];

  constructor(options: ReplicaSourceOptions) {
    this.#options = options;
  }

  get isStatefulSet(): boolean {
    return this.#chosen === undefined && this.#options.settings.peers === undefined;
  }

  fromProgram(replicas: WantedReplicas): void {
    this.#chosen = replicas;
    this.#options.setReplicas({ ...replicas, expected: this.#expected });
  }

  fromStatefulSet(replicas: WantedReplicas): void {
    const { setReplicas } = this.#options;
    this.#expected = replicas.admitted;
    if (this.isStatefulSet) return setReplicas(replicas);
    setReplicas({ admitted: undefined, kept: undefined, ...this.#chosen, expected: this.#expected });
    if (this.#chosen === undefined) this.#warnOfScaleDown(replicas);
  }

  #warnOfScaleDown({ admitted = { start: 0, end: 0 }, kept }: WantedReplicas): void {
    const { settings, memberIds, warn } = this.#options;
    for (let ordinal = admitted.start; ordinal < admitted.end; ordinal++) this.#pods.add(nodeIdOf(ordinal));
    const scaledAway = [...this.#pods].filter((id) => !isWanted(kept, id));
    for (const id of scaledAway) this.#pods.delete(id);
    const members = scaledAway.filter((id) => memberIds().includes(id)).map((id) => ({ id }));
    if (members.length === 0) return;
    warn(
      `raft: StatefulSet ${settings.namespace}/${settings.set} was scaled down, but the ordinals ${ordinalsOf(members)} are still members. ` +
        `With .peers(…), call node.cluster.followReplicas(${admitted.end}) on each node, which removes every member from that ordinal on. ` +
        'If no majority runs, first scale up again',
    );
  }
}
