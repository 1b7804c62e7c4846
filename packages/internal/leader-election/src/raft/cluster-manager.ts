/**
 * The membership of a cluster. Members join automatically and become voters when they have caught up; it shrinks by an explicit
 * removal or with the wanted replicas, never because a member is unreachable.
 */
import { nodeIdOf, ordinalOf, RaftError, type RaftStatus } from '@k8sop/raft-core';
import type { RaftNode } from './node/raft-node.ts';

/** A member of a Raft cluster. */
export interface ClusterMember {
  readonly ordinal: number;
  /** Of its storage: a wiped disk is another member. */
  readonly uuid: string;
  readonly role: 'voter' | 'learner';
}

type ManagedNode = Pick<RaftNode, 'driver' | 'setReplicas' | 'changeMembership' | 'leave'>;

/** Lists and changes the members of the Raft cluster of a `RaftNodeManager`. */
export class ClusterManager {
  readonly #node: ManagedNode;
  readonly #onLeave: () => void;

  /** @param onLeave called before the node leaves: from then on it must not ask to join again. @internal */
  constructor(node: ManagedNode, onLeave: () => void = () => {}) {
    this.#node = node;
    this.#onLeave = onLeave;
  }

  /** The members as this node knows them, sorted by ordinal. */
  members(): readonly ClusterMember[] {
    const { voters, learners } = this.#status.configuration;
    const as = (role: ClusterMember['role']) => (member: { id: number; uuid: string }) => ({
      ordinal: ordinalOf(member.id),
      uuid: member.uuid,
      role,
    });
    return [...voters.map(as('voter')), ...learners.map(as('learner'))].sort((a, b) => a.ordinal - b.ordinal);
  }

  /** Admits a node as learner, as its own request to join would. @throws `RAFT_NOT_LEADER`, `RAFT_CHANGE_REFUSED`. */
  async add(ordinal: number, uuid: string): Promise<void> {
    await this.#node.changeMembership({
      transition: 'auto',
      steps: [{ type: 'addLearner', member: { id: nodeIdOf(ordinal), uuid } }],
    });
  }

  /**
   * Removes a member. With a membership ConfigMap, a node that still runs asks to join again, so stop it first, or call `followReplicas`.
   * Without one, it joins again at its next start, on the same data directory.
   * @throws `RAFT_NOT_LEADER`; `RAFT_CHANGE_REFUSED` for this node itself, which leaves instead.
   */
  async remove(ordinal: number): Promise<void> {
    const id = nodeIdOf(ordinal);
    if (id === this.#status.id) {
      throw new RaftError('RAFT_CHANGE_REFUSED', `${ordinal} is this node: call leave() instead`);
    }
    await this.#node.changeMembership({ transition: 'auto', steps: [{ type: 'remove', id }] });
  }

  /**
   * Removes this node from its cluster permanently: transfers leadership first, and resolves once the new leader has removed it.
   * Shut the node down afterwards. @throws `RAFT_CHANGE_REFUSED` when the others would have no live majority, or none of them can lead.
   */
  async leave({ signal = new AbortController().signal }: { readonly signal?: AbortSignal } = {}): Promise<void> {
    this.#onLeave();
    await this.#node.leave(signal);
  }

  /**
   * Members with an ordinal of `count` or more leave while this node leads; undefined: none does. After the first call, this node no
   * longer takes that number from its StatefulSet. A running node that one number has excluded rejoins at the next number that includes it.
   * @throws RaftError `RAFT_INVALID_OPTION` for NaN or a negative count, which would remove each member but the leader
   */
  followReplicas(count: number | undefined): void {
    if (count !== undefined && !(count >= 0))
      throw new RaftError('RAFT_INVALID_OPTION', `followReplicas(${count}): pass the number of replicas, or undefined`);
    const range = count === undefined ? undefined : { start: 0, end: count };
    this.#node.setReplicas({ admitted: range, kept: range, isFromProgram: true });
  }

  get #status(): RaftStatus {
    return this.#node.driver.status();
  }
}
