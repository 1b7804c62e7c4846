import { setImmediate as nextTurn } from 'node:timers/promises';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { LogTail } from '../../src/core/log/log-tail.ts';

interface Operation {
  readonly type: 'append' | 'truncateFrom' | 'trimData' | 'trimToSize' | 'forgetBefore' | 'reset';
  readonly at: number;
}

/** Long enough that the log spans several of its blocks; `at` is a count or a position, by the operation. */
const operation: fc.Arbitrary<Operation> = fc.record({
  type: fc.constantFrom('append', 'append', 'truncateFrom', 'trimData', 'trimToSize', 'forgetBefore', 'reset'),
  at: fc.oneof(fc.integer({ min: 0, max: 3000 }), fc.constantFrom(0, 1, 1023, 1024, 1025, 2048)),
});

/** The naive model: every entry by its index, and the two ends of what is held. */
interface NaiveLog {
  readonly entries: Map<number, { readonly term: number; readonly type: number; readonly data: Uint8Array }>;
  first: number;
  last: number;
}

function run(tail: LogTail, model: NaiveLog, { type, at }: Operation, term: number): void {
  const index = model.first + Math.min(at, model.last - model.first + 1);
  if (type === 'append') {
    for (let i = 0; i < at; i++) {
      const entry = { term, type: i % 2, data: Uint8Array.of(i & 255) };
      model.last = tail.append(term, entry.type, entry.data);
      model.entries.set(model.last, entry);
    }
  } else if (type === 'truncateFrom') {
    tail.truncateFrom(index);
    model.last = index - 1;
  } else if (type === 'trimToSize') {
    tail.trimToSize(index - 1, 1000); // each entry holds a byte
    model.first = Math.max(model.first, index - 1000);
  } else if (type === 'reset') {
    model.last += at;
    model.first = model.last + 1;
    tail.reset(model.last, term);
  } else {
    tail[type](index);
    model.first = Math.min(index, model.last) + 1;
  }
}

/** First index at which the two differ. */
function differenceOf(tail: LogTail, model: NaiveLog): number | undefined {
  if (tail.firstIndex !== model.first || tail.lastIndex !== model.last) return tail.lastIndex;
  for (let index = model.first; index <= model.last; index++) {
    const entry = model.entries.get(index);
    const same = tail.dataAt(index) === entry?.data && tail.typeCodeAt(index) === entry.type;
    if (!same || tail.termAt(index) !== entry.term) return index;
  }
  return undefined;
}

describe('log tail', () => {
  it('holds what a naive log holds, over any appends, truncations and trims', async () => {
    await fc.assert(
      fc.property(fc.array(operation, { minLength: 1, maxLength: 12 }), (operations) => {
        const tail = new LogTail(0, 0);
        const model: NaiveLog = { entries: new Map(), first: 1, last: 0 };
        for (const [step, next] of operations.entries()) {
          run(tail, model, next, step + 1);
          expect(differenceOf(tail, model)).toBeUndefined();
        }
      }),
    );
  });

  it.each([
    { removal: 'trimData', at: 700 },
    { removal: 'truncateFrom', at: 1 },
    { removal: 'truncateFrom', at: 1500 },
  ] as const)('frees the data of removed entries: $removal($at)', async ({ removal, at }) => {
    setFlagsFromString('--expose-gc');
    const collect = runInNewContext('gc') as () => void;
    const tail = new LogTail(0, 0);
    const data = Array.from({ length: 2000 }, () => {
      const bytes = new Uint8Array(8);
      tail.append(1, 0, bytes);
      return new WeakRef(bytes);
    });
    tail[removal](at);
    await nextTurn();
    collect();
    const held = data.filter((ref) => ref.deref() !== undefined).length;
    expect(held).toBe(tail.lastIndex - tail.firstIndex + 1);
  });
});
