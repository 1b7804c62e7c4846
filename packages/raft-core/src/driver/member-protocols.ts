/**
 * The protocol versions that the members announced in their hellos. A new type of entry or command may be proposed only
 * once all members support it, because any other member would have to stop at that entry.
 */
import type { Configuration, Member } from '../configuration.ts';
import { type Hello, protocolVersions } from '../hello.ts';
import type { NodeId } from '../ids.ts';

/** Maximum number of cached ids: more than a cluster has members. */
const maxNodes = 256;

export class MemberProtocols {
  readonly #newest = new Map<NodeId, Pick<Hello, 'uuid' | 'protocolMax'>>();

  heard({ id, uuid, protocolMax }: Hello): void {
    if (this.#newest.has(id) || this.#newest.size < maxNodes) this.#newest.set(id, { uuid, protocolMax });
  }

  /**
   * The newest version that this node and every other member speaks. A member that has sent no hello counts as speaking
   * the oldest.
   */
  commonTo({ voters, outgoing, learners, learnersNext }: Configuration, ownId: NodeId): number {
    const others = [...voters, ...outgoing, ...learners, ...learnersNext].filter(({ id }) => id !== ownId);
    return Math.min(protocolVersions.max, ...others.map((member) => this.#newestOf(member)));
  }

  #newestOf({ id, uuid }: Member): number {
    const heard = this.#newest.get(id);
    return heard?.uuid === uuid ? heard.protocolMax : protocolVersions.min;
  }
}
