/** What one run has stated about each object: a second apply removes the fields that only the first one had. */
import { asJson, type JsonValue, type KubeObject } from '../../object/kube-object.ts';
import { objectId } from '../../object/object-key.ts';

export class AppliedManifests {
  readonly #last: Map<string, KubeObject> = new Map();

  /** Remembers `next`. Whether it omits what the run stated about the same object before. */
  omitsEarlier(next: KubeObject): boolean {
    const id = objectId(next);
    const before = this.#last.get(id);
    this.#last.set(id, next);
    return before !== undefined && omits(asJson(before), asJson(next));
  }
}

function omits(before: JsonValue | undefined, next: JsonValue | undefined): boolean {
  if (before === undefined) return false;
  if (next === undefined) return true;
  if (typeof before !== 'object' || typeof next !== 'object' || before === null || next === null) return false;
  return Object.entries(before).some(([name, value]) => omits(value, (next as Record<string, JsonValue>)[name]));
}
