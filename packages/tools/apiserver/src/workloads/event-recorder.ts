/** Records Events as controllers do: a repeated Event increments the count of the existing one. */
import type { ApiCore } from '../rest/api-core.ts';
import { StatusError } from '../rest/reply/status-error.ts';
import { createObject } from '../rest/write/create-object.ts';
import { replaceObject } from '../rest/write/update-object.ts';
import type { WriteContext } from '../rest/write/write-context.ts';
import { timestamp } from '../store/clock.ts';
import type { KubeObject } from '../store/kube-object.ts';

/** The identity that writes, and the source component of its Events. */
export interface Writer {
  readonly context: WriteContext;
  readonly component: string;
}

export interface NewEvent {
  /** @default 'Normal' */
  readonly type?: 'Normal' | 'Warning';
  readonly reason: string;
  readonly message: string;
  /** The part of the object that it is about: `spec.containers{main}`. */
  readonly fieldPath?: string;
}

/** The TTL of an Event: as in a cluster, it is deleted when it hasn't recurred for this time. */
const ttlMs = 3_600_000;

interface KnownEvent {
  readonly key: string;
  readonly lastMs: number;
}

export class EventRecorder {
  readonly #core: ApiCore;
  readonly #writer: Writer;
  /** By identity, least recently seen first. */
  readonly #known = new Map<string, KnownEvent>();

  constructor(core: ApiCore, writer: Writer) {
    this.#core = core;
    this.#writer = writer;
  }

  /** An Event that is rejected, as in a terminating namespace, is dropped without failing the reconcile. */
  async record(about: KubeObject, event: NewEvent): Promise<void> {
    try {
      await this.#core.steps.run(() => this.#write(about, event));
    } catch (error) {
      if (!(error instanceof StatusError)) throw error;
    }
  }

  #write({ apiVersion, kind, metadata }: KubeObject, event: NewEvent): void {
    const { type = 'Normal', reason, message, fieldPath } = event;
    const { name = '', namespace = '', uid = '', resourceVersion = '' } = metadata;
    const identity = JSON.stringify([uid, type, reason, message, fieldPath]);
    const served = this.#core.registry.builtin('events');
    const now = timestamp(this.#core.clock.nowMs());
    const { component, context } = this.#writer;
    const former = served.collection.get(this.#known.get(identity)?.key ?? '');
    if (former !== undefined) {
      const count = Number(former.object['count'] ?? 1) + 1;
      replaceObject(
        this.#core,
        served,
        former,
        { ...former.object, count, lastTimestamp: now },
        context,
        'precondition',
      );
      this.#remember(identity, former.key);
      return;
    }
    const home = namespace === '' ? 'default' : namespace;
    const created = createObject(
      this.#core,
      served,
      home,
      {
        kind: 'Event',
        apiVersion: 'v1',
        metadata: { name: `${name}.${this.#nameSuffix()}`, namespace: home },
        involvedObject: {
          kind,
          ...(namespace !== '' && { namespace }),
          name,
          uid,
          apiVersion,
          resourceVersion,
          ...(fieldPath !== undefined && { fieldPath }),
        },
        reason,
        message,
        source: { component },
        firstTimestamp: now,
        lastTimestamp: now,
        count: 1,
        type,
        eventTime: null,
        reportingComponent: component,
        reportingInstance: '',
      },
      context,
    );
    this.#remember(identity, created.key);
  }

  /** The name suffix: the time of the first occurrence in nanoseconds, in hexadecimal. */
  #nameSuffix(): string {
    const nanoseconds = BigInt(this.#core.clock.nowMs()) * 1_000_000n + BigInt(this.#core.random.below(1_000_000));
    return nanoseconds.toString(16);
  }

  #remember(identity: string, key: string): void {
    const nowMs = this.#core.clock.nowMs();
    this.#known.delete(identity); // to move it to the end
    this.#known.set(identity, { key, lastMs: nowMs });
    const { collection } = this.#core.registry.builtin('events');
    for (const [oldest, { key: oldKey, lastMs }] of this.#known) {
      if (nowMs - lastMs < ttlMs) return;
      this.#known.delete(oldest);
      const expired = collection.get(oldKey);
      if (expired !== undefined) collection.delete(expired);
    }
  }
}
