/** Cases for the initial state, the identity and the hard state of a store. */
import { entryRange, callOptions, type StoreCase } from './store-content.ts';

export const startCases: readonly StoreCase[] = [
  {
    name: 'begins empty, with a uuid and the first start counted',
    run: async (store, expect) => {
      const { identity, ...state } = await store.load(callOptions);
      expect(state).toEqual({
        hardState: { term: 0, vote: 0, promiseMs: 0 },
        snapshot: null,
        firstIndex: 1,
        lastIndex: 0,
        commit: 0,
      });
      expect([identity.startCount, identity.clusterId, identity.generation]).toEqual([1, '', 0]);
    },
  },
  {
    name: 'keeps the cluster',
    run: async (store, expect) => {
      await store.saveCluster({ clusterId: 'k', generation: 2 }, callOptions);
      const { identity } = await store.load(callOptions);
      expect([identity.clusterId, identity.generation]).toEqual(['k', 2]);
    },
  },
  {
    name: 'replaces the hard state as a whole',
    run: async (store, expect) => {
      await store.saveHardState({ term: 3, vote: 2, promiseMs: 150 }, callOptions);
      await store.saveHardState({ term: 4, vote: 0, promiseMs: 300 }, callOptions);
      expect((await store.load(callOptions)).hardState).toEqual({ term: 4, vote: 0, promiseMs: 300 });
    },
  },
  {
    name: 'keeps terms, votes and vote promises up to the largest safe integer',
    run: async (store, expect) => {
      const hardState = { term: Number.MAX_SAFE_INTEGER, vote: 7, promiseMs: 10_000 };
      await store.saveHardState(hardState, callOptions);
      expect((await store.load(callOptions)).hardState).toEqual(hardState);
    },
  },
  {
    name: 'keeps a fractional vote promise',
    run: async (store, expect) => {
      await store.saveHardState({ term: 1, vote: 1, promiseMs: 150.5 }, callOptions);
      expect((await store.load(callOptions)).hardState.promiseMs).toEqual(150.5);
    },
  },
  {
    name: 'never gives a commit hint above the last index',
    run: async (store, expect) => {
      await store.saveHardState({ term: 1, vote: 0, promiseMs: 0 }, callOptions);
      await store.append({ truncateFrom: 0, entries: entryRange(1, 5), commit: 99 }, callOptions);
      const { commit, lastIndex } = await store.load(callOptions);
      expect(commit <= lastIndex).toEqual(true);
    },
  },
];
