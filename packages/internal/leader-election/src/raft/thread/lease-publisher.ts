/**
 * Publishes the lease in shared memory and notifies the main thread of each grant, once and with a number. Work on a
 * grant may end after the next one has begun: its acknowledgement then does not apply to the current lease.
 */
import type { ToMain, ToThread } from './raft-thread-protocol.ts';
import type { SharedLease } from './shared-lease.ts';

export interface LeasePublisherPorts {
  readonly lease: SharedLease;
  readonly granted: (grant: Extract<ToMain, { readonly type: 'leadership' }>) => void;
  /** Nothing acts any longer on the lease of that term. */
  readonly stopped: (term: number) => void;
}

export class LeasePublisher {
  readonly #ports: LeasePublisherPorts;
  /** Term of the grant that the main thread knows of; 0: none. */
  #term = 0;
  #count = 0;

  constructor(ports: LeasePublisherPorts) {
    this.#ports = ports;
  }

  /** Grants or renews a lease. */
  publish(
    { clusterId, generation }: { readonly clusterId: string; readonly generation: number },
    { term, validUntilMs }: { readonly term: number; readonly validUntilMs: number },
  ): void {
    const { lease, granted } = this.#ports;
    if (lease.publish({ generation, term, validUntilMs })) return;
    this.#term = term;
    this.#count += 1;
    granted({ type: 'leadership', clusterId, generation, term, grant: this.#count });
  }

  /** Revokes the lease. True when the main thread knew of one. */
  end(): boolean {
    this.#ports.lease.revoke();
    const known = this.#term !== 0;
    this.#term = 0;
    return known;
  }

  /** The main thread has stopped its work on a grant. */
  acknowledge({ term, grant }: Extract<ToThread, { readonly type: 'stopped' }>): void {
    if (grant === this.#count) this.#ports.stopped(term);
  }
}
