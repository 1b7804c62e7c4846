/** Which role changes are worth a log line. A node without a leader retries its pre-vote several times a second, in the same term. */
import type { RoleChange } from '../thread/raft-thread-protocol.ts';

export class RoleLog {
  readonly #logged = new Set<RoleChange['role']>();
  #term = 0;

  /** False for a role that the node has already had in this term, since it last knew a leader. */
  shouldLog({ role, term, leaderId }: RoleChange): boolean {
    if (leaderId !== 0 || term !== this.#term) this.#logged.clear();
    this.#term = term;
    if (this.#logged.has(role)) return false;
    if (leaderId === 0) this.#logged.add(role);
    return true;
  }
}
