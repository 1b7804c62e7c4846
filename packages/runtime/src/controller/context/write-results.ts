/** The results of one reconcile's applies and patches. The handler gets copies, which it may edit, because the cache keeps parts of a result. */
import { copyForAuthor } from '../../cache/exposed-objects.ts';
import type { KubeObject } from '../../object/kube-object.ts';
import { HeldBytes } from '../../object/large-values.ts';

type MetadataOnly = Pick<KubeObject, 'metadata'> & { readonly kind?: undefined };

export class WriteResults {
  /** By UID, the last result. After many large results, a further one has only its metadata here. */
  readonly #last = new Map<string | undefined, KubeObject | MetadataOnly>();
  /** Those further results, by the metadata of their copy, so that each lives only as long as the handler holds it. */
  #whole: WeakMap<object, KubeObject> | undefined;
  readonly #held = new HeldBytes();

  /** Records `result`, and returns the handler's copy. */
  copyOf(result: KubeObject): KubeObject {
    const { metadata } = result;
    const copy = copyForAuthor(result);
    const isHeld = this.#held.tryAdd(result);
    this.#last.set(metadata.uid, isHeld ? result : { metadata });
    if (!isHeld) (this.#whole ??= new WeakMap()).set(copy.metadata, result);
    return copy;
  }

  /** A result for the object of `copy`, as far as it is known without the handler's edits. It may be of another version. */
  originalOf(copy: KubeObject): KubeObject | undefined {
    const known = this.#whole?.get(copy.metadata) ?? this.#last.get(copy.metadata.uid);
    return known === undefined || known.kind !== undefined ? known : { ...copy, metadata: known.metadata };
  }
}
