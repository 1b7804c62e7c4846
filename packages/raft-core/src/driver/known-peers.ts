/** The nodes that the transport is connected to: the members, and other nodes that need a response. */
import type { Configuration } from '../configuration.ts';
import type { NodeId } from '../ids.ts';
import type { Transport } from '../ports/transport.ts';

/** Bounds the connections that non-members can cause. */
const maxPeers = 64;

export class KnownPeers {
  readonly #ownId: NodeId;
  readonly #transport: Pick<Transport, 'setPeers'>;
  readonly #ids = new Set<NodeId>();
  #configuration: Configuration | null = null;

  constructor(ownId: NodeId, transport: Pick<Transport, 'setPeers'>) {
    this.#ownId = ownId;
    this.#transport = transport;
  }

  /** Each change of the membership drops peers that are not members, except the leader. */
  follow(configuration: Configuration, leaderId: NodeId): void {
    if (configuration === this.#configuration) return;
    this.#configuration = configuration;
    const { voters, outgoing, learners, learnersNext } = configuration;
    this.#ids.clear();
    for (const { id } of [...voters, ...outgoing, ...learners, ...learnersNext]) this.#ids.add(id);
    if (leaderId !== 0) this.#ids.add(leaderId);
    this.#ids.delete(this.#ownId);
    this.#connect();
  }

  /** Adds a node that needs a response. */
  add(id: NodeId): void {
    if (this.#ids.has(id) || this.#ids.size >= maxPeers) return;
    this.#ids.add(id);
    this.#connect();
  }

  #connect(): void {
    this.#transport.setPeers([...this.#ids]);
  }
}
