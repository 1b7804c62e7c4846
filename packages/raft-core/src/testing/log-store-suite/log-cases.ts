/** Entries: appended, truncated, read. */
import { encodeConfiguration } from '../../configuration.ts';
import type { Entry } from '../../entry.ts';
import { codeOf } from '../suite-framework.ts';
import {
  append,
  bounds,
  configuration,
  filledTo,
  indexes,
  plain,
  entryRange,
  snapshotAt,
  terms,
  unlimited,
  callOptions,
  type StoreCase,
} from './store-content.ts';

export const logCases: readonly StoreCase[] = [
  ...[1, 2, 20, 300].map(
    (count): StoreCase => ({
      name: `appends ${count} entries in one batch`,
      run: async (store, expect) => {
        await append(store, entryRange(1, count));
        expect(await bounds(store)).toEqual([1, count]);
        expect(await indexes(store, 1, count)).toEqual(entryRange(1, count).map(({ index }) => index));
      },
    }),
  ),
  {
    name: 'appends batch after batch',
    run: async (store, expect) => {
      for (const index of [1, 2, 3]) await append(store, entryRange(index, index));
      expect(await indexes(store, 1, 3)).toEqual([1, 2, 3]);
    },
  },
  {
    name: 'keeps every type, term and byte',
    run: async (store, expect) => {
      const entries: readonly Entry[] = [
        { index: 1, term: 1, type: 'configuration', data: encodeConfiguration(configuration) },
        { index: 2, term: 1, type: 'empty', data: new Uint8Array(0) },
        { index: 3, term: 4, type: 'command', data: Uint8Array.from({ length: 256 }, (_, i) => i) },
        { index: 4, term: 9, type: 'timing', data: Uint8Array.of(0, 0, 0, 150, 0, 0, 0, 30) },
      ];
      await append(store, entries);
      const found = await store.read({ from: 1, to: 4, maxBytes: unlimited }, callOptions);
      expect(found.map(plain)).toEqual(entries.map(plain));
    },
  },
  {
    name: 'keeps an entry of 1 MiB',
    run: async (store, expect) => {
      const data = new Uint8Array(1024 * 1024).fill(7);
      await append(store, [{ index: 1, term: 1, type: 'command', data }]);
      const [entry] = await store.read({ from: 1, to: 1, maxBytes: 1 }, callOptions);
      expect([entry?.data.byteLength, entry?.data.every((byte) => byte === 7)]).toEqual([data.byteLength, true]);
    },
  },
  {
    name: 'rejects a gap and writes nothing',
    run: async (store, expect) => {
      await append(store, entryRange(1, 3));
      expect(await codeOf(append(store, entryRange(5, 6)))).toEqual('STORAGE_OUT_OF_RANGE');
      expect(await bounds(store)).toEqual([1, 3]);
    },
  },
  {
    name: 'rejects an overwrite without truncating',
    run: async (store, expect) => {
      await append(store, entryRange(1, 3));
      expect(await codeOf(append(store, entryRange(2, 4, 2)))).toEqual('STORAGE_OUT_OF_RANGE');
      expect(await terms(store, 1, 3)).toEqual([1, 1, 1]);
    },
  },
  {
    name: 'rejects a second write while one is in progress, and finishes the first',
    run: async (store, expect) => {
      const first = append(store, entryRange(1, 2));
      const second = codeOf(append(store, entryRange(3, 4)));
      const third = codeOf(store.saveHardState({ term: 10, vote: 9, promiseMs: 150 }, callOptions));
      await first;
      expect([await second, await third]).toEqual(['STORAGE_BUSY', 'STORAGE_BUSY']);
      expect(await bounds(store)).toEqual([1, 2]);
      expect((await store.load(callOptions)).hardState.term).toEqual(9);
    },
  },
];

export const truncationCases: readonly StoreCase[] = [
  ...[11, 6, 5, 1].map(
    (from): StoreCase => ({
      name: `truncates ten entries from ${from}`,
      run: async (store, expect) => {
        await append(store, entryRange(1, 10));
        await store.append({ truncateFrom: from, entries: [], commit: 0 }, callOptions);
        expect(await bounds(store)).toEqual([1, from - 1]);
      },
    }),
  ),
  {
    name: 'replaces a tail by another in one write',
    run: async (store, expect) => {
      await append(store, entryRange(1, 10));
      await store.append({ truncateFrom: 5, entries: entryRange(5, 6, 2), commit: 4 }, callOptions);
      expect(await terms(store, 1, 6)).toEqual([1, 1, 1, 1, 2, 2]);
      expect(await bounds(store)).toEqual([1, 6]);
    },
  },
  {
    name: 'replaces a tail by a longer one, twice',
    run: async (store, expect) => {
      await append(store, entryRange(1, 3));
      await store.append({ truncateFrom: 2, entries: entryRange(2, 6, 2), commit: 0 }, callOptions);
      await store.append({ truncateFrom: 4, entries: entryRange(4, 8, 3), commit: 0 }, callOptions);
      expect(await terms(store, 1, 8)).toEqual([1, 2, 2, 3, 3, 3, 3, 3]);
    },
  },
  {
    name: 'does not truncate when the batch would leave a gap',
    run: async (store, expect) => {
      await append(store, entryRange(1, 5));
      const gap = store.append({ truncateFrom: 3, entries: entryRange(4, 5, 2), commit: 0 }, callOptions);
      expect(await codeOf(gap)).toEqual('STORAGE_OUT_OF_RANGE');
      expect(await terms(store, 1, 5)).toEqual([1, 1, 1, 1, 1]);
    },
  },
  {
    name: 'rejects a truncation below the first entry',
    run: async (store, expect) => {
      await filledTo(store, 10);
      await snapshotAt(store, 6);
      await store.compact(7, callOptions);
      const below = store.append({ truncateFrom: 4, entries: [], commit: 0 }, callOptions);
      expect(await codeOf(below)).toEqual('STORAGE_OUT_OF_RANGE');
      expect(await bounds(store)).toEqual([7, 10]);
    },
  },
];

export const readingCases: readonly StoreCase[] = [
  ...(
    [
      [1, 1, [1]],
      [1, 10, [1, 2, 3, 4, 5, 6, 7, 8, 9, 10]],
      [4, 7, [4, 5, 6, 7]],
      [10, 10, [10]],
      [9, 99, [9, 10]],
    ] as const
  ).map(
    ([from, to, found]): StoreCase => ({
      name: `reads ${from} to ${to} of ten`,
      run: async (store, expect) => {
        await append(store, entryRange(1, 10));
        expect(await indexes(store, from, to)).toEqual(found);
      },
    }),
  ),
  {
    name: 'stops at the byte limit, never before one entry',
    run: async (store, expect) => {
      await append(store, entryRange(1, 10));
      const counts: number[] = [];
      for (const maxBytes of [0, 1, 4, 8, 11, 12]) {
        counts.push((await store.read({ from: 1, to: 10, maxBytes }, callOptions)).length);
      }
      expect(counts).toEqual([1, 1, 1, 2, 2, 3]);
    },
  },
  ...[0, 11].map(
    (from): StoreCase => ({
      name: `rejects a read from ${from} of ten`,
      run: async (store, expect) => {
        await append(store, entryRange(1, 10));
        expect(await codeOf(store.read({ from, to: 12, maxBytes: unlimited }, callOptions))).toEqual(
          'STORAGE_OUT_OF_RANGE',
        );
      },
    }),
  ),
  {
    name: 'rejects a read of an empty log',
    run: async (store, expect) => {
      expect(await codeOf(store.read({ from: 1, to: 1, maxBytes: 1 }, callOptions))).toEqual('STORAGE_OUT_OF_RANGE');
    },
  },
  {
    name: 'reads concurrently with a write',
    run: async (store, expect) => {
      await append(store, entryRange(1, 5));
      const writing = append(store, entryRange(6, 9));
      expect(await indexes(store, 1, 5)).toEqual([1, 2, 3, 4, 5]);
      await writing;
      expect(await indexes(store, 6, 9)).toEqual([6, 7, 8, 9]);
    },
  },
];
