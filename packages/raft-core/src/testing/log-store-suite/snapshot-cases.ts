/** Cases for snapshots, compaction and cancellation. */
import { codeOf } from '../suite-framework.ts';
import {
  append,
  bounds,
  configuration,
  contentOfSnapshot,
  filledTo,
  indexes,
  metaAt,
  receive,
  receivedAt,
  entryRange,
  snapshotAt,
  callOptions,
  writeSnapshot,
  type StoreCase,
} from './store-content.ts';

export const compactionCases: readonly StoreCase[] = [
  ...[1, 6, 20].map(
    (firstIndex): StoreCase => ({
      name: `discards the entries below ${firstIndex}`,
      run: async (store, expect) => {
        await filledTo(store, 20);
        await snapshotAt(store, 19);
        await store.compact(firstIndex, callOptions);
        expect(await bounds(store)).toEqual([firstIndex, 20]);
        const below = store.read({ from: firstIndex - 1, to: 20, maxBytes: 1 }, callOptions);
        expect(await codeOf(below)).toEqual('STORAGE_OUT_OF_RANGE');
      },
    }),
  ),
  {
    name: 'rejects a compaction beyond the snapshot',
    run: async (store, expect) => {
      await filledTo(store, 10);
      await snapshotAt(store, 5);
      expect(await codeOf(store.compact(7, callOptions))).toEqual('STORAGE_OUT_OF_RANGE');
      expect(await bounds(store)).toEqual([1, 10]);
    },
  },
  {
    name: 'discards the whole log and appends after it',
    run: async (store, expect) => {
      await filledTo(store, 10);
      await snapshotAt(store, 10);
      await store.compact(11, callOptions);
      expect(await bounds(store)).toEqual([11, 10]);
      await append(store, entryRange(11, 12));
      expect(await indexes(store, 11, 12)).toEqual([11, 12]);
    },
  },
  {
    name: 'never brings discarded entries back',
    run: async (store, expect) => {
      await filledTo(store, 10);
      await snapshotAt(store, 8);
      await store.compact(9, callOptions);
      await store.compact(4, callOptions);
      expect(await bounds(store)).toEqual([9, 10]);
    },
  },
];

export const snapshotCases: readonly StoreCase[] = [
  {
    name: 'keeps membership, learners included, and timing',
    run: async (store, expect) => {
      await filledTo(store, 4);
      const timing = { electionTimeoutMs: 300, heartbeatMs: 60 };
      const ref = await writeSnapshot(store, { ...metaAt(4), timing }, [1, 2, 3]);
      expect((await store.load(callOptions)).snapshot).toEqual(ref);
      expect([ref.configuration, ref.timing]).toEqual([configuration, timing]);
    },
  },
  {
    name: 'keeps an empty image and one of many chunks',
    run: async (store, expect) => {
      await filledTo(store, 4);
      expect(await contentOfSnapshot(store, await writeSnapshot(store, metaAt(2), []))).toEqual([]);
      const long = Array.from({ length: 200_000 }, (_, i) => i % 251);
      expect(await contentOfSnapshot(store, await writeSnapshot(store, metaAt(4), long))).toEqual(long);
    },
  },
  {
    name: 'shows the newest snapshot',
    run: async (store, expect) => {
      await filledTo(store, 9);
      await snapshotAt(store, 3);
      await snapshotAt(store, 7);
      expect((await store.load(callOptions)).snapshot?.index).toEqual(7);
    },
  },
  {
    name: 'discards a snapshot that was not finished',
    run: async (store, expect) => {
      await filledTo(store, 9);
      for (const end of ['abort', 'dispose'] as const) {
        const sink = await store.createSnapshot(metaAt(5), callOptions);
        await sink.write(Uint8Array.of(1), callOptions);
        await (end === 'abort' ? sink.abort() : sink[Symbol.asyncDispose]());
      }
      expect((await store.load(callOptions)).snapshot).toEqual(null);
    },
  },
  {
    name: 'installs a received snapshot: log gone, first entry after it',
    run: async (store, expect) => {
      await filledTo(store, 3);
      const ref = await receive(store, receivedAt(50), [9, 8, 7]);
      expect(await bounds(store)).toEqual([1, 3]);
      await store.installSnapshot(ref, callOptions);
      expect(await bounds(store)).toEqual([51, 50]);
      expect((await store.load(callOptions)).snapshot).toEqual(ref);
      expect(await contentOfSnapshot(store, ref)).toEqual([9, 8, 7]);
      await append(store, entryRange(51, 52));
      expect(await indexes(store, 51, 52)).toEqual([51, 52]);
    },
  },
  {
    name: 'installs a snapshot idempotently',
    run: async (store, expect) => {
      const ref = await receive(store, receivedAt(5), [9, 8, 7]);
      await store.installSnapshot(ref, callOptions);
      await store.installSnapshot(ref, callOptions);
      expect(await bounds(store)).toEqual([6, 5]);
    },
  },
  {
    name: 'keeps a received snapshot during a compaction after a local snapshot',
    run: async (store, expect) => {
      await filledTo(store, 9);
      const ref = await receive(store, receivedAt(50), [9, 8, 7]);
      await snapshotAt(store, 8);
      await store.compact(5, callOptions);
      await store.installSnapshot(ref, callOptions);
      expect(await bounds(store)).toEqual([51, 50]);
      expect(await contentOfSnapshot(store, ref)).toEqual([9, 8, 7]);
    },
  },
  {
    name: 'rejects the installation of a snapshot that was not received',
    run: async (store, expect) => {
      await filledTo(store, 3);
      expect(await codeOf(store.installSnapshot(receivedAt(50), callOptions))).toEqual('STORAGE_OUT_OF_RANGE');
      expect(await bounds(store)).toEqual([1, 3]);
    },
  },
  {
    name: 'rejects a received snapshot that differs from its announcement',
    run: async (store, expect) => {
      expect(await codeOf(receive(store, receivedAt(5), [9, 8, 6]))).toEqual('RAFT_SNAPSHOT_MISMATCH');
      expect(await codeOf(receive(store, receivedAt(5), [9, 8]))).toEqual('RAFT_SNAPSHOT_MISMATCH');
      await receive(store, receivedAt(5), [9, 8, 7]);
    },
  },
  {
    name: 'keeps a snapshot readable while a newer one replaces it',
    run: async (store, expect) => {
      await filledTo(store, 9);
      const source = await store.openSnapshot(await writeSnapshot(store, metaAt(3), [1, 2]), callOptions);
      await snapshotAt(store, 9);
      await store.compact(10, callOptions);
      expect([...(await source.read(0, 10, callOptions))]).toEqual([1, 2]);
      await source[Symbol.asyncDispose]();
    },
  },
  {
    name: 'fails to open a snapshot that it does not have',
    run: async (store, expect) => {
      expect(await codeOf(store.openSnapshot(receivedAt(5), callOptions))).toEqual('STORAGE_OUT_OF_RANGE');
    },
  },
];

export const waitingCases: readonly StoreCase[] = [
  {
    name: 'begins nothing once the signal has aborted',
    run: async (store, expect) => {
      const controller = new AbortController();
      controller.abort(new Error('enough'));
      const aborted = { signal: controller.signal };
      const outcomes = [
        await codeOf(store.saveHardState({ term: 10, vote: 1, promiseMs: 150 }, aborted)),
        await codeOf(store.append({ truncateFrom: 0, entries: entryRange(1, 1), commit: 0 }, aborted)),
      ];
      expect(outcomes).toEqual(['Error: enough', 'Error: enough']);
      expect(await bounds(store)).toEqual([1, 0]);
    },
  },
];
