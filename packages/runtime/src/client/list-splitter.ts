/**
 * Splits the JSON of a list into shorter lists while it arrives, so that a large response is never in memory as a whole. It only looks
 * for commas between items; `JSON.parse` validates every part. A response below the batch size is not scanned at all.
 */
import { StringDecoder } from 'node:string_decoder';

/** Characters after which the complete items are split off. */
const defaultBatchLength = 512 * 1024;
/** Inside the list object and its array. */
const itemDepth = 2;
const itemsKey = /"items"\s*:\s*\[$/;

export class ListSplitter {
  readonly #decoder = new StringDecoder('utf8');
  readonly #batchLength: number;
  /** The response so far, without the items that were split off. */
  #json = '';
  #splitAtLength: number;

  constructor(batchLength: number = defaultBatchLength) {
    this.#batchLength = batchLength;
    this.#splitAtLength = batchLength;
  }

  /** Returns a JSON array of the next items, once enough of them have arrived. */
  push(chunk: Buffer): string | undefined {
    this.#json += this.#decoder.write(chunk);
    const json = this.#json;
    if (json.length < this.#splitAtLength) return undefined;
    const range = completeItems(json);
    if (range !== undefined) this.#json = json.slice(0, range.start) + json.slice(range.end + 1);
    this.#splitAtLength = Math.max(this.#batchLength, 2 * this.#json.length); // keeps the scans of one huge item linear
    return range && `[${json.slice(range.start, range.end)}]`;
  }

  /** Returns the JSON of the list, with the items that `push` has not returned. */
  end(): string {
    return this.#json + this.#decoder.end();
  }
}

/** From the first item to the last comma between two items. */
function completeItems(json: string): { readonly start: number; readonly end: number } | undefined {
  let depth = 0;
  let start: number | undefined;
  let end: number | undefined;
  for (let i = 0; i < json.length; i++) {
    const character = json[i];
    if (character === '"') {
      i = closingQuote(json, i);
    } else if (character === '{' || character === '[') {
      depth += 1;
      if (depth === itemDepth && itemsKey.test(json.slice(Math.max(0, i - 32), i + 1))) start ??= i + 1;
    } else if (character === '}' || character === ']') {
      depth -= 1;
      if (depth < itemDepth && start !== undefined) break;
    } else if (character === ',' && depth === itemDepth && start !== undefined) {
      end = i;
    }
  }
  return start === undefined || end === undefined ? undefined : { start, end };
}

/** The length of `json` when the string is incomplete. */
function closingQuote(json: string, opening: number): number {
  for (let quote = json.indexOf('"', opening + 1); quote >= 0; quote = json.indexOf('"', quote + 1)) {
    let backslashes = 0;
    while (json[quote - backslashes - 1] === '\\') backslashes += 1;
    if (backslashes % 2 === 0) return quote;
  }
  return json.length;
}
