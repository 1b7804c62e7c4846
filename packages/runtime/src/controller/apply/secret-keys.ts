/** The keys that one reconcile has applied to each Secret. It holds no value. */
import { isObject } from '@k8sop/builders/internal';
import { isRuntimeError } from '../../errors.ts';
import { asJson, type KubeObject } from '../../object/kube-object.ts';
import { qualifiedName } from '../../object/owner-ref.ts';

export class SecretKeys {
  /** By Secret, the keys of each apply that is in progress or may have been stored. */
  readonly #applies = new Map<string, Set<readonly string[]>>();
  readonly #uids = new Map<string, string | undefined>();

  /** The keys of earlier applies that `manifest` omits. */
  omittedBy(manifest: KubeObject): readonly string[] {
    const earlier = isSecret(manifest) ? this.#applies.get(qualifiedName(manifest)) : undefined;
    if (earlier === undefined) return [];
    const keys = new Set(keysOf(manifest));
    return [...new Set([...earlier].flat())].filter((key) => !keys.has(key));
  }

  /** Records an apply. For a Secret, it returns the function to call if that apply fails. */
  add(manifest: KubeObject): ((error: unknown) => void) | undefined {
    if (!isSecret(manifest)) return undefined;
    const id = qualifiedName(manifest);
    const keys = keysOf(manifest);
    const applies = (this.#applies.get(id) ?? new Set()).add(keys);
    this.#applies.set(id, applies);
    return (error) => {
      if (!isRuntimeError(error, 'WRITE_OUTCOME_UNKNOWN')) applies.delete(keys);
    };
  }

  noteStored(object: KubeObject): void {
    if (isSecret(object)) this.#uids.set(qualifiedName(object), object.metadata.uid);
  }

  /** The handler has deleted `object`, so no apply can erase a value of it. A delete with another `uid` has left it. */
  noteDeleted(object: KubeObject, uid: string | undefined): void {
    const id = qualifiedName(object);
    if (uid === undefined || uid === this.#uids.get(id)) this.#applies.delete(id);
  }
}

function isSecret({ apiVersion, kind }: KubeObject): boolean {
  return kind === 'Secret' && apiVersion === 'v1';
}

function keysOf(secret: KubeObject): readonly string[] {
  const { data } = asJson(secret);
  return isObject(data) ? Object.keys(data).filter((key) => data[key] !== undefined) : [];
}
