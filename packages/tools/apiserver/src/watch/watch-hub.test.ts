import { describe, expect, it } from 'vitest';
import { ObjectStore } from '../store/object-store.ts';
import type { Collection } from '../store/collection.ts';
import { manualClock } from '../store/manual-clock.ts';
import { WatchHub, type WatchSink, type WatchStart, type WatchSubject } from './watch-hub.ts';

const oneTurn = (): Promise<void> => new Promise((done) => setImmediate(done));

const liveOnly: WatchStart = {
  initialState: false,
  initialEventsEnd: false,
  replayAfter: undefined,
  bookmarks: false,
  timeoutMs: 1e6,
};

interface Watched {
  /** Stores one more object. */
  readonly write: () => void;
  /** Names of the objects in each write to the connection. */
  readonly sent: string[][];
  /** Opens another watch with the same parameters. */
  readonly join: (sink: WatchSink) => void;
}

function sinkInto(sent: string[][], unsentBytes = 0): WatchSink {
  return {
    send: (events) => sent.push([...events]),
    unsentBytes: () => unsentBytes,
    end: () => undefined,
    destroy: () => undefined,
  };
}

function watchAll(unsentBytes = 0): Watched {
  const store = new ObjectStore({ history: { events: 1000, ms: 1e9 }, nowMs: () => 0 });
  const collection = store.collection('configmaps');
  const hub = new WatchHub(manualClock(), () => store.revision);
  const sent: string[][] = [];
  const join = (sink: WatchSink): void => void hub.open(everything(collection), liveOnly, sink, undefined);
  join(sinkInto(sent, unsentBytes));
  let written = 0;
  const write = (): void => {
    const name = `o${written++}`;
    collection.create(name, { kind: 'ConfigMap', apiVersion: 'v1', metadata: { name } });
  };
  return { write, sent, join };
}

function everything(collection: Collection): WatchSubject {
  return {
    collection,
    namespace: undefined,
    match: () => true,
    encode: (_type, { key }) => key,
    encodeBookmark: () => 'bookmark',
    groupKey: '',
    afterRevision: 0,
  };
}

describe('events of a burst', () => {
  it('are sent in one write, after the first event loop turn without an event', async () => {
    const { write, sent } = watchAll();
    for (let turn = 0; turn < 3; turn++) {
      write();
      write();
      await oneTurn();
    }
    expect(sent).toEqual([]);
    await oneTurn();
    expect(sent).toEqual([['o0', 'o1', 'o2', 'o3', 'o4', 'o5']]);
  });

  it('are sent even if more arrive in every turn', async () => {
    const { write, sent } = watchAll();
    for (let turn = 0; turn < 100; turn++) {
      write();
      await oneTurn();
    }
    await oneTurn();
    await oneTurn();
    expect(sent.flat()).toEqual(Array.from({ length: 100 }, (_, i) => `o${i}`));
    expect(Math.max(...sent.map((events) => events.length))).toBeLessThan(20);
    expect(sent.length).toBeLessThan(10);
  });
});

it('delivers later events to a watcher whose registration disconnected the last other watcher of its group', async () => {
  const { write, join } = watchAll(1e9);
  write();
  const sent: string[][] = [];
  join(sinkInto(sent));
  write();
  await oneTurn();
  await oneTurn();
  expect(sent).toEqual([['o1']]);
});
