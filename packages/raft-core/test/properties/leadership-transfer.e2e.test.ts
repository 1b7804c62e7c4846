/**
 * Leadership transfers under random faults: two nodes never act as leader at the same time. The actor models an
 * operator: it starts with a lease, continues until the lease expires, and reports when it stops earlier.
 */
import { expect, it } from 'vitest';
import { Prng } from '../../src/core/prng.ts';
import { isRaftError } from '../../src/errors.ts';
import type { NodeId } from '../../src/ids.ts';
import type { Message } from '../../src/message.ts';
import { ScriptedCluster, type ScriptedNode } from '../../src/testing/index.ts';

interface Acting {
  readonly term: number;
  readonly untilMs: number;
}

class Scene {
  readonly prng: Prng;
  readonly script: ScriptedCluster;
  readonly #acting = new Map<NodeId, Acting>();
  readonly #leases = new Map<ScriptedNode, number>();
  readonly #revocations = new Map<ScriptedNode, number>();
  /** The partitioned node; 0 for none. */
  #partitioned: NodeId = 0;
  readonly #copies: Message[] = [];
  /** Processes that are terminating, and act on no lease again. */
  readonly #terminating = new Set<ScriptedNode>();

  constructor(seed: number) {
    this.prng = new Prng(seed, 13);
    this.script = new ScriptedCluster({ voters: [1, 2, 3], core: { seed } });
    this.script.elect(1);
    this.script.run(4);
  }

  /** Nodes that act at this moment. */
  actors(): readonly NodeId[] {
    for (const node of this.script.nodes) {
      const lease = node.leases.at(-1);
      if (lease === undefined || node.leases.length === this.#leases.get(node) || this.#terminating.has(node)) continue;
      this.#leases.set(node, node.leases.length);
      this.#acting.set(node.id, { term: lease.term, untilMs: lease.validUntilMs });
    }
    return [...this.#acting].filter(([, { untilMs }]) => untilMs > this.script.nowMs).map(([id]) => id);
  }

  act(): void {
    const { script, prng } = this;
    const id = this.#any([1, 2, 3]);
    const other = this.#any([1, 2, 3]);
    const choice = prng.below(100);
    if (choice < 25) {
      script.tick();
      script.settle((message) => this.#loses(message));
    } else if (choice < 45) while (script.process(id));
    else if (choice < 55) script.persist(id);
    else if (choice < 60) script.apply(id);
    else if (choice < 80) this.#deliverOne();
    else if (choice < 86) this.#partitioned = prng.below(2) * id;
    else if (choice < 90) this.#restart(id);
    else if (choice < 95) attempt(() => script.transfer(id, other));
    else if (choice < 97) this.#stop(id);
    else if (choice < 98) script.step(id, { type: 'peerUnreachable', peer: other });
    else script.campaign(id);
  }

  /** Drops the messages of the partitioned node, and a few others. */
  #loses(message: Message): boolean {
    this.#remember(message);
    const isPartitioned = message.from === this.#partitioned || message.to === this.#partitioned;
    return isPartitioned || this.prng.below(isRoutine(message) ? 3 : 30) === 0;
  }

  /** Delivers one of the newest messages, or a duplicate of an earlier one. */
  #deliverOne(): void {
    const { network } = this.script;
    const again = this.prng.below(3) === 0;
    const message = this.#any((again ? this.#copies : network).slice(-8));
    if (message === undefined) return;
    if (again) network.push(message);
    else this.#remember(message);
    this.script.deliver((each) => each === message);
  }

  #remember(message: Message): void {
    if (!isRoutine(message) && this.prng.below(2) === 0) this.#copies.push({ ...message });
  }

  #restart(id: NodeId): void {
    this.#acting.delete(id);
    this.script.restart(id);
  }

  /** After a revocation, or because the process terminates. */
  #stop(id: NodeId): void {
    const node = this.script.node(id);
    const revoked = node.revoked.length > (this.#revocations.get(node) ?? 0);
    this.#revocations.set(node, node.revoked.length);
    if (!revoked) this.#terminating.add(node);
    const term = this.#acting.get(id)?.term ?? node.revoked.at(-1);
    this.#acting.delete(id);
    if (term !== undefined) this.script.step(id, { type: 'reconcilerStopped', term });
  }

  #any<T>(of: readonly T[]): T {
    return of[this.prng.below(of.length)] as T;
  }
}

function isRoutine({ type }: Message): boolean {
  return type.startsWith('append') || type.startsWith('heartbeat');
}

function attempt(run: () => void): void {
  try {
    run();
  } catch (error) {
    if (!isRaftError(error)) throw error;
  }
}

/** The first act after which two nodes act; undefined when there was none. */
function overlapIn(seed: number, acts: number): number | undefined {
  const scene = new Scene(seed);
  for (let i = 0; i < acts; i++) {
    scene.act();
    if (scene.actors().length > 1) return i;
  }
  return undefined;
}

it('two nodes never act concurrently, whatever happens around a leadership transfer', { timeout: 120_000 }, () => {
  const overlaps = Array.from({ length: 1_000 }, (_, seed) => ({ seed, act: overlapIn(seed, 300) }));
  expect(overlaps.filter(({ act }) => act !== undefined)).toEqual([]);
});
