/**
 * Splits a byte stream into lines of JSON. Works on bytes, so a character or a line may be split anywhere between two
 * chunks.
 */
import { RuntimeError } from '../errors.ts';
import { recordRoundedIntegers } from './rounded-integers.ts';

/** A longer line cannot be a watch event: objects are limited to a few MiB by the server's storage. */
const defaultMaxLineBytes = 32 * 1024 * 1024;
const newline = 0x0a;

export class NdjsonDecoder {
  readonly #maxLineBytes: number;
  readonly #recognise: (line: Buffer) => unknown;
  #parts: Buffer[] = [];
  #partBytes = 0;

  /** `recognise` may know the value of a line without parsing it; undefined when it does not. */
  constructor(options: { readonly maxLineBytes?: number; readonly recognise?: (line: Buffer) => unknown } = {}) {
    this.#maxLineBytes = options.maxLineBytes ?? defaultMaxLineBytes;
    this.#recognise = options.recognise ?? nothing;
  }

  /**
   * The values of all lines completed by `chunk`; blank lines are ignored.
   * @throws RuntimeError `STREAM_CORRUPT` when a line is too long or not valid JSON.
   */
  push(chunk: Buffer): unknown[] {
    const values: unknown[] = [];
    let start = 0;
    for (let end = chunk.indexOf(newline); end >= 0; end = chunk.indexOf(newline, start)) {
      const line = this.#complete(chunk.subarray(start, end));
      start = end + 1;
      if (line.length > 0) {
        values.push(this.#recognise(line) ?? parseLine(line));
      }
    }
    this.#keep(chunk.subarray(start));
    return values;
  }

  /** Call at the end of the stream. @throws RuntimeError `STREAM_CORRUPT` when a line was truncated. */
  end(): void {
    if (this.#partBytes > 0) {
      throw new RuntimeError('STREAM_CORRUPT', `the stream ended inside a line after ${this.#partBytes} B; reconnect`);
    }
  }

  #complete(tail: Buffer): Buffer {
    if (this.#partBytes === 0) {
      return tail;
    }
    const line = Buffer.concat([...this.#parts, tail]);
    this.#parts = [];
    this.#partBytes = 0;
    return line;
  }

  #keep(rest: Buffer): void {
    if (rest.length === 0) {
      return;
    }
    this.#parts.push(rest);
    this.#partBytes += rest.length;
    if (this.#partBytes > this.#maxLineBytes) {
      throw new RuntimeError(
        'STREAM_CORRUPT',
        `a line exceeds ${this.#maxLineBytes} B (${this.#partBytes} B so far); reconnect`,
      );
    }
  }
}

function nothing(): undefined {
  return undefined;
}

function parseLine(line: Buffer): unknown {
  try {
    const json = line.toString('utf8');
    recordRoundedIntegers(json);
    return JSON.parse(json);
  } catch (cause) {
    throw new RuntimeError('STREAM_CORRUPT', `a line of ${line.length} B is not valid JSON; reconnect`, { cause });
  }
}
