/**
 * The objects of a CRD in one version, converted by a webhook. Watches of this version read from here, like the watch
 * cache of kube-apiserver, since delivering an event can't wait for its conversion.
 *
 * Guarantees: all events from its first use on, in order and with the revisions of the store. While the webhook fails,
 * events are buffered, and it is retried every second. Beyond 10,000 buffered events, only the last ones of each object
 * are kept.
 */
import type { AtomicSteps } from '../rest/atomic-steps.ts';
import { Collection } from '../store/collection.ts';
import { HistoryRing } from '../store/history-ring.ts';
import type { KubeObject } from '../store/kube-object.ts';
import type { ObjectStore } from '../store/object-store.ts';
import type { StoreEntry, StoreEvent } from '../store/store-entry.ts';

interface Dependencies {
  readonly steps: AtomicSteps;
  readonly store: ObjectStore;
}

const batchSize = 100;
const retryMs = 1000;
const history = { events: 10_000, ms: 300_000 };

export class ConvertedCollection {
  readonly #core: Dependencies;
  readonly #source: Collection;
  readonly #convert: (object: KubeObject) => KubeObject;
  #target: Collection | undefined;
  /** The events that are not converted yet. */
  #waiting: StoreEvent[] = [];
  #revision = 0;
  #working: Promise<void> | undefined;
  #unsubscribe: (() => void) | undefined;

  /** @param convert Is called within an atomic step. */
  constructor(core: Dependencies, source: Collection, convert: (object: KubeObject) => KubeObject) {
    this.#core = core;
    this.#source = source;
    this.#convert = convert;
  }

  /** Up to this revision, nothing is missing. */
  get revision(): number {
    const [next] = this.#waiting;
    return next === undefined ? this.#core.store.revision : next.revision - 1;
  }

  /** Subscribes to the store, so that watches can start from now on. */
  start(): Collection {
    if (this.#target !== undefined) return this.#target;
    const { store, steps } = this.#core;
    const target = new Collection(
      this.#source.name,
      {
        next: () => this.#revision,
        current: () => this.revision,
        nowMs: () => steps.clock.nowMs(),
        published: () => undefined,
      },
      new HistoryRing(history, store.revision),
    );
    this.#target = target;
    const entries: StoreEntry[] = [];
    this.#source.forEach(undefined, (entry) => entries.push(entry));
    this.#waiting = entries
      .toSorted((a, b) => a.revision - b.revision)
      .map((entry) => ({ type: 'ADDED', entry, previous: undefined, revision: entry.revision }));
    this.#unsubscribe = this.#source.subscribe((event) => {
      this.#waiting.push(event);
      this.#continue();
    });
    return target;
  }

  /** Resolves when it has caught up with the store. Rejects when the webhook fails. */
  async upToDate(): Promise<void> {
    this.start();
    while (this.#waiting.length > 0) await this.#work();
  }

  /** Drops all state. The next use starts from scratch. */
  stop(): void {
    this.#unsubscribe?.();
    this.#target = undefined;
    this.#waiting = [];
  }

  #continue(): void {
    if (this.#waiting.length > 0) this.#work().catch(() => undefined); // a timer retries it
  }

  /** One run at a time. */
  #work(): Promise<void> {
    this.#working ??= this.#convertAll().finally(() => {
      this.#working = undefined;
    });
    return this.#working;
  }

  async #convertAll(): Promise<void> {
    const target = this.#target;
    const { steps } = this.#core;
    try {
      while (this.#waiting.length > 0 && this.#target === target) {
        const batch = this.#waiting.slice(0, batchSize);
        const convert = ({ entry }: StoreEvent): KubeObject => this.#convert(entry.object);
        const objects = await steps.run(() => {
          steps.prefetch(batch, convert);
          return batch.map(convert);
        });
        if (this.#target !== target) return;
        for (const [index, event] of batch.entries()) this.#apply(event, objects[index] ?? event.entry.object);
        this.#waiting.splice(0, batch.length);
      }
    } catch (error) {
      if (this.#waiting.length > history.events) this.#waiting = lastEvents(this.#waiting);
      steps.clock.setTimer(() => this.#continue(), retryMs);
      throw error;
    }
  }

  #apply({ type, entry, revision }: StoreEvent, object: KubeObject): void {
    const target = this.#target;
    const known = target?.get(entry.key);
    this.#revision = revision;
    if (type === 'DELETED') {
      if (known !== undefined) target?.delete(known, object);
    } else if (known === undefined) target?.create(entry.key, object);
    else target?.update(known, object);
  }
}

/** The last state of each object, and its last deletion: a recreated object is a different one. */
function lastEvents(events: readonly StoreEvent[]): StoreEvent[] {
  const idOf = ({ type, entry }: StoreEvent): string => `${type === 'DELETED'}/${entry.key}`;
  const last = new Map(events.map((event) => [idOf(event), event]));
  return events.filter((event) => last.get(idOf(event)) === event);
}
