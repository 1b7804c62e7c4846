/** The manifests that one reconcile has applied, or tried to apply. */
import { asJson, type JsonValue, type KubeObject } from '../../object/kube-object.ts';
import { qualifiedName } from '../../object/owner-ref.ts';

export class AppliedManifests {
  readonly #last: Map<string, KubeObject> = new Map();

  /** Records `next`. Returns whether it omits fields of an earlier apply of the same object, which removes them. */
  add(next: KubeObject): boolean {
    const id = qualifiedName(next);
    const before = this.#last.get(id);
    this.#last.set(id, next);
    return before !== undefined && omits(asJson(before), asJson(next));
  }

  has(object: KubeObject): boolean {
    return this.#last.has(qualifiedName(object));
  }
}

function omits(before: JsonValue | undefined, next: JsonValue | undefined): boolean {
  if (before === undefined) return false;
  if (next === undefined) return true;
  if (typeof before !== 'object' || typeof next !== 'object' || before === null || next === null) return false;
  return Object.entries(before).some(([name, value]) => omits(value, (next as Record<string, JsonValue>)[name]));
}
