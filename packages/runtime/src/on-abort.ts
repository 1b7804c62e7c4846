/**
 * Listens to abort signals that outlive their listeners by far, such as that of a leadership, which every write
 * subscribes to.
 *
 * Node keeps the listeners of a signal in a linked list, and one that was removed still points at its successor. Once a
 * removed listener has reached the old generation, the collector of the young one keeps everything added later: with a
 * listener per request, whole requests and responses are promoted as garbage. A Set does no better: each table it
 * outgrew points at the next one. Here a signal has one listener, and its subscribers form a circular list; a member
 * that leaves keeps no pointer to the others.
 *
 * The listener is removed with the last member: as long as a signal made by `AbortSignal.any()` has one, Node keeps it
 * until its source signals abort.
 */

const rings = new WeakMap<AbortSignal, Ring>();

/**
 * Calls `callback` once when `signal` aborts; immediately if it already has. Returns the unsubscribe function
 * (idempotent).
 */
export function onAbort(signal: AbortSignal, callback: () => void): () => void {
  if (signal.aborted) {
    callback();
    return () => undefined;
  }
  let ring = rings.get(signal);
  if (ring === undefined) {
    ring = new Ring(signal);
    rings.set(signal, ring);
  }
  return ring.add(callback);
}

/** Resolves when `signal` aborts. */
export function untilAborted(signal: AbortSignal): Promise<void> {
  return new Promise((resolve) => void onAbort(signal, resolve));
}

/** Settles as `work` does, or rejects with the reason of `signal` as soon as it aborts. The work itself continues. */
export function unlessAborted<T>(work: Promise<T>, signal: AbortSignal | undefined): Promise<T> {
  if (signal === undefined) return work;
  return new Promise((resolve, reject) => {
    const stopListening = onAbort(signal, () => reject(signal.reason as Error));
    work.finally(stopListening).then(resolve, reject);
  });
}

/** Why `signal` aborted, as an error even when the caller gave another value. */
export function abortReason(signal: AbortSignal): Error {
  const reason: unknown = signal.reason;
  return reason instanceof Error ? reason : new Error('aborted', { cause: reason });
}

/** A node of the circular list. The first one is a sentinel. */
class Subscriber {
  readonly #callback: () => void;
  #next: Subscriber = this;
  #previous: Subscriber = this;

  constructor(callback: () => void) {
    this.#callback = callback;
  }

  get isAlone(): boolean {
    return this.#next === this;
  }

  /** Becomes the last of the ring that begins with `first`. */
  join(first: Subscriber): void {
    this.#next = first;
    this.#previous = first.#previous;
    this.#previous.#next = this;
    first.#previous = this;
  }

  leave(): void {
    this.#previous.#next = this.#next;
    this.#next.#previous = this.#previous;
    this.#next = this;
    this.#previous = this;
  }

  /** Calls those behind it, in order; each leaves before it is called. */
  callOthers(): void {
    while (this.#next !== this) {
      const next = this.#next;
      next.leave();
      next.#callback();
    }
  }
}

/** The subscribers of one signal. */
class Ring {
  readonly #signal: AbortSignal;
  readonly #first = new Subscriber(() => undefined);
  readonly #listener = (): void => this.#first.callOthers();
  #isListening = false;

  constructor(signal: AbortSignal) {
    this.#signal = signal;
  }

  add(callback: () => void): () => void {
    const subscriber = new Subscriber(callback);
    subscriber.join(this.#first);
    if (!this.#isListening) {
      this.#isListening = true;
      this.#signal.addEventListener('abort', this.#listener, { once: true });
    }
    return () => {
      subscriber.leave();
      if (!this.#isListening || !this.#first.isAlone) return;
      this.#isListening = false;
      this.#signal.removeEventListener('abort', this.#listener);
    };
  }
}
