/**
 * Copies of the objects that one reconcile has received from the API server. The handler may have edited its own, so only a copy can
 * show that a patch would change nothing.
 */
import { copyForAuthor, isExposed } from '../../cache/exposed-objects.ts';
import type { Clock } from '../../clock.ts';
import type { KubeObject } from '../../object/kube-object.ts';
import type { LiveRead } from '../../write/object-writer.ts';

/** For this long, a read counts as current without a watch that confirms it. */
const freshMs = 1_000;

type Kind = Pick<KubeObject, 'kind'>;
type Key = Pick<KubeObject['metadata'], 'namespace' | 'name'>;

export class LiveReads {
  readonly #clock: Clock;
  readonly #reads = new Map<string, { readonly object: KubeObject; readonly atMs: number }>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Ignores an object from a cache. */
  note(object: KubeObject): void {
    if (Object.isFrozen(object) || isExposed(object)) return;
    this.#reads.set(idOf(object, object.metadata), { object: copyForAuthor(object), atMs: this.#clock.nowMs() });
  }

  /** `object` is the result of a patch, which may come from a cache. */
  replace(object: KubeObject): void {
    this.forget(object, object.metadata);
    this.note(object);
  }

  /** A write of the reconcile outdates what it has read. */
  forget(kind: Kind, key: Key): void {
    this.#reads.delete(idOf(kind, key));
  }

  get(object: KubeObject): LiveRead<KubeObject> | undefined {
    const read = this.#reads.get(idOf(object, object.metadata));
    return read && { object: read.object, isFresh: this.#clock.nowMs() - read.atMs < freshMs };
  }
}

function idOf({ kind }: Kind, { namespace, name }: Key): string {
  return `${kind} ${namespace}/${name}`;
}
