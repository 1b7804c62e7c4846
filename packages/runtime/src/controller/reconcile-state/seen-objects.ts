/** The last responses to one reconcile, with which its writes are compared. A handler may read any number of objects, of any size. */
import type { KubeObject } from '../../object/kube-object.ts';
import { estimateBytes } from '../../object/large-values.ts';
import { objectId } from '../../object/object-key.ts';
import type { EarlierState } from '../../write/write-record.ts';

interface Entry {
  /** Copied when the response arrives, because the handler may edit the object. */
  readonly version: EarlierState;
  state: EarlierState;
  sizeBytes: number;
}

const maxObjects = 100;
/** Beyond this size, the oldest objects keep only their versions. The newest object stays whole, whatever its size. */
const maxBytes = 2_000_000;

export class SeenObjects {
  /** By `objectId`, oldest first. */
  readonly #entries = new Map<string, Entry>();
  #sizeBytes = 0;

  get(id: string): EarlierState | undefined {
    return this.#entries.get(id)?.state;
  }

  add(state: EarlierState): void {
    const id = objectId(state.object);
    const sizeBytes = estimateBytes(state.object);
    this.#forget(id);
    if (this.#entries.size === maxObjects) this.#forget(this.#entries.keys().next().value as string);
    this.#shrinkTo(maxBytes - sizeBytes);
    this.#entries.set(id, { version: versionOf(state.object), state, sizeBytes });
    this.#sizeBytes += sizeBytes;
  }

  #forget(id: string): void {
    this.#sizeBytes -= this.#entries.get(id)?.sizeBytes ?? 0;
    this.#entries.delete(id);
  }

  #shrinkTo(limitBytes: number): void {
    for (const entry of this.#entries.values()) {
      if (this.#sizeBytes <= limitBytes) return;
      this.#sizeBytes -= entry.sizeBytes;
      entry.sizeBytes = 0;
      entry.state = entry.version;
    }
  }
}

function versionOf({ apiVersion, kind, metadata }: KubeObject): EarlierState {
  const { uid, resourceVersion, deletionTimestamp } = metadata;
  const object = { apiVersion, kind, metadata: { uid, resourceVersion, deletionTimestamp } } as KubeObject;
  return { object, metadataOnly: true, versionOnly: true };
}
