/**
 * Removes the protection finalizers of PVCs, PVs and VolumeAttributesClasses once nothing uses them. It's part of the
 * API server: it runs even with controllers off, since the server puts these finalizers on every such object.
 */
import type { ApiCore } from '../rest/api-core.ts';
import { isRemovable } from '../rest/write/delete-object.ts';
import type { Collection } from '../store/collection.ts';
import { canonicalMetadata, type JsonObject, type KubeObject } from '../store/kube-object.ts';
import { objectAt, objectsAt, textAt } from '../store/read-member.ts';
import type { KeyedWorker } from './keyed-worker.ts';

interface Protection {
  readonly finalizer: string;
  /** The collections whose objects may use the protected one. */
  readonly users: readonly string[];
  readonly isInUse: (object: KubeObject, core: ApiCore) => boolean;
}

const classUsers = ['persistentvolumeclaims', 'persistentvolumes'];

/** By collection. */
const protections: Readonly<Record<string, Protection>> = {
  persistentvolumeclaims: {
    finalizer: 'kubernetes.io/pvc-protection',
    users: ['pods'],
    isInUse: ({ metadata }, { store }) => {
      const name = metadata.name ?? '';
      return some(store.collection('pods'), metadata.namespace, (pod) => mountsClaim(pod, name));
    },
  },
  persistentvolumes: {
    finalizer: 'kubernetes.io/pv-protection',
    users: [],
    isInUse: (volume) => textAt(objectAt(volume, 'status'), 'phase') === 'Bound',
  },
  'volumeattributesclasses.storage.k8s.io': {
    finalizer: 'kubernetes.io/vac-protection',
    users: classUsers,
    isInUse: ({ metadata }, { store }) =>
      classUsers.some((users) =>
        some(store.collection(users), undefined, (user) => {
          return textAt(objectAt(user, 'spec'), 'volumeAttributesClassName') === metadata.name;
        }),
      ),
  },
};

export class VolumeProtection {
  readonly #core: ApiCore;
  readonly #worker: KeyedWorker;
  /** Terminating objects that are still in use, by the collections that may use them. */
  readonly #held = new Map<string, Map<string, () => void>>();

  constructor(core: ApiCore, worker: KeyedWorker) {
    this.#core = core;
    this.#worker = worker;
  }

  start(): void {
    this.resync();
    this.#core.store.subscribe((collection, { entry, type }) => {
      if (type !== 'DELETED' && entry.object.metadata.deletionTimestamp !== undefined) {
        this.#enqueue(collection, entry.key);
      }
      const held = this.#held.get(collection.name);
      if (held === undefined) return;
      this.#held.delete(collection.name);
      for (const retry of held.values()) retry();
    });
  }

  /** Requeues every terminating object after the store was restored. */
  resync(): void {
    this.#held.clear();
    for (const name of Object.keys(protections)) {
      const collection = this.#core.store.collection(name);
      collection.forEach(undefined, ({ key, object }) => {
        if (object.metadata.deletionTimestamp !== undefined) this.#enqueue(collection, key);
      });
    }
  }

  #enqueue(collection: Collection, key: string): void {
    const protection = protections[collection.name];
    if (protection === undefined) return;
    this.#worker.add(`volume-protection/${collection.name}/${key}`, () => this.#release(collection, key, protection));
  }

  #release(collection: Collection, key: string, { finalizer, users, isInUse }: Protection): void {
    const entry = collection.get(key);
    const served = this.#core.registry.findQualified(collection.name);
    if (entry === undefined || served === undefined) return;
    const { metadata } = entry.object;
    if (metadata.deletionTimestamp === undefined || metadata.finalizers?.includes(finalizer) !== true) return;
    if (isInUse(entry.object, this.#core)) {
      for (const name of users) this.#hold(name, collection, key);
      return;
    }
    const finalizers = metadata.finalizers.filter((name) => name !== finalizer);
    const released: KubeObject = { ...entry.object, metadata: canonicalMetadata({ ...metadata, finalizers }) };
    if (isRemovable(served, released)) collection.delete(entry);
    else collection.update(entry, released);
  }

  #hold(users: string, collection: Collection, key: string): void {
    const held = this.#held.get(users) ?? new Map<string, () => void>();
    held.set(`${collection.name}/${key}`, () => this.#enqueue(collection, key));
    this.#held.set(users, held);
  }
}

/** Only scheduled pods matter: others can't start with a terminating claim. */
function mountsClaim(pod: JsonObject, claim: string): boolean {
  const spec = objectAt(pod, 'spec');
  if (textAt(spec, 'nodeName') === '') return false;
  const podName = textAt(objectAt(pod, 'metadata'), 'name');
  return objectsAt(spec, 'volumes').some((volume) => {
    if (volume['ephemeral'] !== undefined) return `${podName}-${textAt(volume, 'name')}` === claim;
    return textAt(objectAt(volume, 'persistentVolumeClaim'), 'claimName') === claim;
  });
}

function some(collection: Collection, namespace: string | undefined, test: (object: KubeObject) => boolean): boolean {
  let isFound = false;
  collection.forEach(namespace, ({ object }) => {
    isFound ||= test(object);
  });
  return isFound;
}
