/**
 * The lease as two threads see it, and each other's heartbeat: 64-bit numbers in shared memory. The consensus thread
 * writes, the main thread reads at the moment of each write to the API; a check needs no message and no event loop.
 *
 * Both threads use `process.hrtime`, whose origin is the process's. `performance.now()` has an origin per thread.
 *
 * A grant is a seqlock: the epoch is odd while generation and term change, and `validUntilNs` comes last. A revocation
 * stores `validUntilNs` = 0 first. A reader that meets a changed epoch reads again. An odd epoch means that no lease is
 * held, and is not waited for: a consensus thread that dies in the middle of a grant leaves it odd forever.
 */
const validUntilNs = 0;
const generation = 1;
const term = 2;
const grantEpoch = 3;
const beatMs = { main: 4, consensus: 5 } as const;
const fieldCount = 6;

type Side = keyof typeof beatMs;

export interface LeaseReading {
  readonly generation: number;
  readonly term: number;
  /** Rises by two with each grant and revocation; odd while a grant is written. */
  readonly epoch: number;
  /** 0 or less: not held. */
  readonly remainingMs: number;
}

export class SharedLease {
  /** Passed to the other thread. */
  readonly buffer: SharedArrayBuffer;
  readonly #fields: BigInt64Array;
  readonly #nowNs: () => bigint;

  constructor(
    buffer: SharedArrayBuffer = new SharedArrayBuffer(fieldCount * 8),
    nowNs: () => bigint = () => process.hrtime.bigint(),
  ) {
    this.buffer = buffer;
    this.#fields = new BigInt64Array(buffer);
    this.#nowNs = nowNs;
  }

  /**
   * Grants or renews. Times are the writing thread's `process.hrtime` in ms.
   * @returns true for a renewal in time: no reader can have found this lease expired.
   */
  publish(lease: { readonly generation: number; readonly term: number; readonly validUntilMs: number }): boolean {
    const untilNs = BigInt(Math.floor(lease.validUntilMs * 1e6));
    const fields = this.#fields;
    const renewal =
      Atomics.load(fields, term) === BigInt(lease.term) &&
      Atomics.load(fields, generation) === BigInt(lease.generation) &&
      Atomics.load(fields, validUntilNs) !== 0n;
    if (!renewal) {
      Atomics.store(fields, validUntilNs, 0n);
      Atomics.add(fields, grantEpoch, 1n);
      Atomics.store(fields, generation, BigInt(lease.generation));
      Atomics.store(fields, term, BigInt(lease.term));
      Atomics.store(fields, validUntilNs, untilNs);
      Atomics.add(fields, grantEpoch, 1n);
      return false;
    }
    const formerlyNs = Atomics.exchange(fields, validUntilNs, untilNs);
    return this.#nowNs() < formerlyNs; // the clock is read only now: this thread may have been paused until here
  }

  /** Nothing may be written from here on, whatever was published. */
  revoke(): void {
    Atomics.store(this.#fields, validUntilNs, 0n);
    Atomics.add(this.#fields, grantEpoch, 2n);
  }

  read(): LeaseReading {
    const fields = this.#fields;
    for (;;) {
      const before = Atomics.load(fields, grantEpoch);
      if (before % 2n !== 0n) return { generation: 0, term: 0, epoch: Number(before), remainingMs: 0 };
      const untilNs = Atomics.load(fields, validUntilNs);
      const found = {
        generation: Number(Atomics.load(fields, generation)),
        term: Number(Atomics.load(fields, term)),
        epoch: Number(before),
        remainingMs: Number(untilNs - this.#nowNs()) / 1e6,
      };
      // A renewal may have come while this thread was paused between reading the lease and reading the clock.
      const isOver = found.remainingMs <= 0;
      if (isOver && Atomics.load(fields, validUntilNs) !== untilNs) continue;
      if (Atomics.load(fields, grantEpoch) === before) return found;
    }
  }

  /** Milliseconds left of the lease of exactly this term; 0 or less when it has expired or belongs to another term. */
  remainingMsOf(lease: { readonly generation: number; readonly term: number }): number {
    const found = this.read();
    return found.term === lease.term && found.generation === lease.generation ? found.remainingMs : 0;
  }

  /** Records a heartbeat of this thread. */
  beat(side: Side): void {
    Atomics.store(this.#fields, beatMs[side], this.#nowNs() / 1_000_000n);
  }

  /** Milliseconds since that thread's last heartbeat; -1 before its first. */
  sinceBeatMs(side: Side): number {
    const beat = Atomics.load(this.#fields, beatMs[side]);
    return beat === 0n ? -1 : Number(this.#nowNs() / 1_000_000n - beat);
  }
}
