/**
 * A leadership gate over a lease: it opens when a lease is granted, closes when the lease expires, and opens again when the
 * same or another term is granted. Where the lease comes from (Raft in shared memory, a Lease object) is not known here.
 */
import { type Clock, type Leadership, type LeadershipGate, RuntimeError, sleep, type Timer } from '@k8sop/runtime';
import { untilAborted } from '@k8sop/runtime/internal';

/** One won term. `remainingMs` reflects every renewal and is correct even when the event loop is late. */
export interface GrantedLease {
  readonly clusterId: string;
  readonly generation: number;
  readonly term: number;
  /** Milliseconds until the lease expires; 0 or less afterwards. */
  remainingMs(): number;
}

export interface LeaseGateOptions {
  readonly clock: Clock;
  /** Wait between winning a term and acting on it, in ms. Closes the window in which the last leader's requests may land. */
  readonly takeoverGraceMs: number;
  /**
   * Resolves once a quorum, asked after the call, confirms that this process still leads the term; rejects otherwise.
   * Called when a higher token of the same cluster was seen.
   */
  readonly confirm: (lease: GrantedLease) => Promise<void>;
  /** Starts a leadership transfer. Absent: the election has none. */
  readonly transfer?: () => void;
  /**
   * Nothing acts on the lease any more: the acknowledgement that a leadership transfer waits for. Not called if a write was
   * aborted in flight just before, because the server may still apply it. The lease has to expire instead.
   */
  readonly onStopped: (lease: GrantedLease) => void;
  /** The process stops, and nothing will act on any lease again. `stopped` as for `onStopped`. `run` waits for it. */
  readonly onEnded?: (end: { readonly stopped: boolean }) => Promise<void> | void;
}

/** How long a write without a response holds back the acknowledgement. */
const recentMs = 15_000;
const confirmRetryMs = 500;

/** `00000001.000000000042`: sorts as a string in the order of grants. */
export function tokenOf({ generation, term }: Pick<GrantedLease, 'generation' | 'term'>): string {
  return `${String(generation).padStart(8, '0')}.${String(term).padStart(12, '0')}`;
}

export function stampOf(lease: GrantedLease): string {
  return `${lease.clusterId}.${tokenOf(lease)}`;
}

export class LeaseGate implements LeadershipGate {
  readonly #options: LeaseGateOptions;
  #granted: GrantedLease | undefined;
  #held: HeldLeadership | undefined;
  /** The last leadership whose work has settled. */
  #settled: HeldLeadership | undefined;
  /** Stamp of a leadership that saw a higher token and has not been confirmed since. */
  #unconfirmed: string | undefined;
  #failure: Error | undefined;
  #changed = Promise.withResolvers<void>();

  constructor(options: LeaseGateOptions) {
    this.#options = options;
  }

  get current(): Leadership | undefined {
    return this.#held !== undefined && this.#held.remainingMs() > 0 ? this.#held : undefined;
  }

  /** A term was won, or its expired lease was renewed. Calling again for a lease in use changes nothing. */
  grant(lease: GrantedLease): void {
    const before = this.#granted;
    if (before?.term === lease.term && before.generation === lease.generation && this.#held !== undefined) return;
    this.#granted = lease;
    this.#wake();
  }

  /**
   * The term is over, whatever its lease says. `onStopped` follows, immediately if nothing is running.
   * @returns false when nothing was granted, so that no `onStopped` follows.
   */
  revoke(reason: string): boolean {
    const lease = this.#granted;
    const held = this.#held;
    this.#granted = undefined;
    if (held !== undefined) held.end(reason);
    else if (lease !== undefined) this.#acknowledge(lease);
    this.#wake();
    return held !== undefined || lease !== undefined;
  }

  /** No lease will ever be granted again: the work ends and `run` rejects with the error. */
  fail(error: Error): void {
    this.#failure ??= error;
    this.revoke(error.message);
  }

  observe(stamp: string): void {
    const held = this.#held;
    if (held === undefined || stamp <= held.stamp || !stamp.startsWith(`${held.lease.clusterId}.`)) return;
    held.pause(() => this.#confirm(held.lease));
  }

  transferLeadership(): boolean {
    const { transfer } = this.#options;
    if (transfer === undefined || (this.#granted?.remainingMs() ?? 0) <= 0) return false;
    transfer();
    return true;
  }

  async run(
    lead: (leadership: Leadership) => Promise<void>,
    { signal }: { readonly signal: AbortSignal },
  ): Promise<void> {
    const onAbort = (): void => {
      this.#held?.end('the process is shutting down');
      this.#wake();
    };
    signal.addEventListener('abort', onAbort, { once: true });
    try {
      while (!signal.aborted) {
        if (this.#failure !== undefined) throw this.#failure;
        const lease = this.#granted;
        if (lease === undefined || lease.remainingMs() <= 0) await this.#changed.promise;
        else if (stampOf(lease) === this.#unconfirmed) await this.#confirmAgain(lease, signal);
        else await this.#lead(lease, lead, signal);
      }
    } finally {
      signal.removeEventListener('abort', onAbort);
      await this.#options.onEnded?.({ stopped: this.#settled?.mayStillWrite !== true });
    }
  }

  async #lead(
    lease: GrantedLease,
    lead: (leadership: Leadership) => Promise<void>,
    signal: AbortSignal,
  ): Promise<void> {
    const held = new HeldLeadership(lease, this.#options.clock);
    this.#held = held;
    try {
      if (signal.aborted) return;
      if (this.#options.takeoverGraceMs > 0) await this.#grace(held);
      if (!held.signal.aborted) await lead(held);
      await untilAborted(held.signal); // work that ends early does not begin again under the same lease
    } finally {
      held.end('the work has settled');
      this.#held = undefined;
      this.#settled = held;
      const isRenewed = this.#granted === lease && lease.remainingMs() > 0; // renewed while the work ended
      if (this.#granted === lease && !isRenewed) this.#granted = undefined; // comes back with a new grant
      if (!isRenewed || signal.aborted) this.#acknowledge(lease);
    }
  }

  async #confirm(lease: GrantedLease): Promise<void> {
    const stamp = stampOf(lease);
    this.#unconfirmed = stamp;
    await this.#options.confirm(lease);
    if (this.#unconfirmed === stamp) this.#unconfirmed = undefined;
  }

  /** The lease is still valid by this process's clock, but that is not enough: the clock may have been paused. */
  async #confirmAgain(lease: GrantedLease, signal: AbortSignal): Promise<void> {
    try {
      await sleep(this.#options.clock, confirmRetryMs, { signal });
      await this.#confirm(lease);
    } catch {
      // Retried until the lease expires or is revoked.
    }
  }

  #acknowledge(lease: GrantedLease): void {
    const settled = this.#settled;
    const same = settled?.term === lease.term && settled.generation === lease.generation;
    if (!same || !settled.mayStillWrite) this.#options.onStopped(lease);
  }

  async #grace(held: HeldLeadership): Promise<void> {
    const { clock, takeoverGraceMs } = this.#options;
    await sleep(clock, takeoverGraceMs, { signal: held.signal }).catch(() => {}); // ended: the caller sees the signal
  }

  #wake(): void {
    this.#changed.resolve();
    this.#changed = Promise.withResolvers<void>();
  }
}

class HeldLeadership implements Leadership {
  readonly lease: GrantedLease;
  readonly generation: number;
  readonly term: number;
  readonly token: string;
  readonly stamp: string;
  readonly #clock: Clock;
  readonly #controller = new AbortController();
  #timer: Timer | undefined;
  /** Set while a higher token is being checked. */
  #paused = false;
  #unansweredMs = Number.NEGATIVE_INFINITY;

  constructor(lease: GrantedLease, clock: Clock) {
    this.lease = lease;
    this.generation = lease.generation;
    this.term = lease.term;
    this.token = tokenOf(lease);
    this.stamp = stampOf(lease);
    this.#clock = clock;
    this.#arm();
  }

  get signal(): AbortSignal {
    return this.#controller.signal;
  }

  remainingMs(): number {
    return this.signal.aborted ? 0 : Math.max(0, this.lease.remainingMs());
  }

  assertHeld(): void {
    if (!this.#paused && this.remainingMs() > 0) return;
    if (!this.#paused) this.end('the lease has expired'); // no timer has fired yet: abort the work, so that it does not keep retrying
    const why = this.#paused ? 'a higher token was seen on a watched object' : 'the lease has expired';
    throw new RuntimeError('LEADERSHIP_LOST', `leadership ${this.token} may not write: ${why}`);
  }

  unanswered(): void {
    this.#unansweredMs = this.#clock.nowMs();
  }

  /** Whether the server may still apply a write that was aborted in flight. */
  get mayStillWrite(): boolean {
    return this.#clock.nowMs() - this.#unansweredMs < recentMs;
  }

  pause(confirm: () => Promise<void>): void {
    if (this.#paused) return;
    this.#paused = true;
    confirm().then(
      () => {
        this.#paused = false;
      },
      () => this.end('a higher fencing token was seen, and the election did not confirm this leader'),
    );
  }

  end(reason: string): void {
    if (this.signal.aborted) return;
    this.#timer?.cancel();
    this.#controller.abort(new RuntimeError('LEADERSHIP_LOST', `leadership ${this.token} ended: ${reason}`));
  }

  /** Fires when the lease would expire; a renewal in between only postpones the next check. */
  #arm(): void {
    const remainingMs = this.lease.remainingMs();
    if (remainingMs <= 0) return this.end('the lease has expired');
    this.#timer = this.#clock.setTimer(Math.min(Math.ceil(remainingMs), 60_000), () => this.#arm());
  }
}
