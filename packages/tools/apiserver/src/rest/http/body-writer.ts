/** Writes a response body, at full speed or with an injected fault: truncated, or in slow chunks. */
import type { ServerResponse } from 'node:http';
import type { Clock, Timer } from '../../store/clock.ts';

export interface BodyDefects {
  readonly truncate?: number;
  readonly slow?: { readonly bytes: number; readonly everyMs: number };
}

export class BodyWriter {
  readonly #response: ServerResponse;
  readonly #clock: Clock;
  readonly #slow: BodyDefects['slow'];
  readonly #abort: () => void;
  #left: number;
  #queue: Buffer[] = [];
  #queuedBytes = 0;
  #timer: Timer | undefined;
  #ending = false;

  /** `abort` breaks the connection. */
  constructor(response: ServerResponse, clock: Clock, defects: BodyDefects | undefined, abort: () => void) {
    this.#response = response;
    this.#clock = clock;
    this.#slow = defects?.slow;
    this.#left = defects?.truncate ?? Infinity;
    this.#abort = abort;
  }

  unsentBytes(): number {
    return this.#queuedBytes + this.#response.writableLength;
  }

  write(chunk: Buffer): void {
    if (this.#slow === undefined) {
      this.#put(chunk);
      return;
    }
    this.#queue.push(chunk);
    this.#queuedBytes += chunk.length;
    this.#schedule();
  }

  end(): void {
    this.#ending = true;
    if (this.#queuedBytes === 0) this.#response.end();
  }

  /** Drops the queue after the connection has closed. */
  stop(): void {
    this.#timer?.cancel();
    this.#queue = [];
    this.#queuedBytes = 0;
  }

  #put(chunk: Buffer): void {
    if (chunk.length < this.#left) {
      this.#left -= chunk.length;
      this.#response.write(chunk);
      return;
    }
    const last = chunk.subarray(0, this.#left);
    this.#left = 0;
    this.stop();
    this.#response.write(last, () => this.#abort());
  }

  #schedule(): void {
    if (this.#timer !== undefined || this.#slow === undefined) return;
    this.#timer = this.#clock.setTimer(() => this.#step(), this.#slow.everyMs);
  }

  #step(): void {
    this.#timer = undefined;
    const all = Buffer.concat(this.#queue);
    const piece = all.subarray(0, this.#slow?.bytes ?? all.length);
    const rest = all.subarray(piece.length);
    this.#queue = rest.length === 0 ? [] : [rest];
    this.#queuedBytes = rest.length;
    this.#put(piece);
    if (this.#queuedBytes > 0) this.#schedule();
    else if (this.#ending) this.#response.end();
  }
}
