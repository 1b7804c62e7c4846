/**
 * Notices when the applies of several reconciled objects to one object that is no child undo each other. They share the controller's field
 * manager, so each apply removes the fields of the one before.
 *
 * A field manager per reconciled object would keep those fields, but would break objects that all apply the same manifest: a field that
 * a release drops would stay for as long as one of their entries has it, also that of a deleted object.
 */
import { hash } from 'node:crypto';
import { BoundedMap } from '../../bounded-map.ts';
import { asJson, type JsonArray, type KubeObject } from '../../object/kube-object.ts';
import { formatKey, type ObjectKey, objectId } from '../../object/object-key.ts';
import { patchedFields } from '../../write/merge-patch.ts';
import { isObject } from '../../write/desired-match.ts';

const maxApplies = 10_000;

/** The path of each value and list item of a manifest, by a hash of both. */
type Values = ReadonlyMap<string, string>;

/** What an apply has removed or changed of the apply before it. */
export interface Overwritten {
  /** The other reconciled object. */
  readonly of: ObjectKey;
  readonly fields: readonly string[];
}

export class SharedApplies {
  /** By the applied object. */
  readonly #last = new BoundedMap<{ readonly by: ObjectKey; readonly values: Values }>(maxApplies);
  /** By the applied and the reconciled object. */
  readonly #own = new BoundedMap<Values>(maxApplies);

  /** Records an apply. A value that `by` has applied itself does not count as overwritten: all objects may be about to drop it. */
  note(manifest: KubeObject, by: ObjectKey): Overwritten | undefined {
    const id = objectId(manifest);
    const ownId = `${id}|${formatKey(by)}`;
    const [last, own, applied] = [this.#last.get(id), this.#own.get(ownId), valuesOf(manifest)];
    const dropped = [...(last?.values ?? [])].filter(([digest]) => !applied.has(digest));
    const values = dropped.length === 0 && last?.values.size === applied.size ? last.values : applied; // one copy for all
    this.#last.set(id, { by, values });
    this.#own.set(ownId, values);
    const fields = new Set(dropped.filter(([digest]) => own?.has(digest) !== true).map(([, path]) => path));
    return last === undefined || fields.size === 0 ? undefined : { of: last.by, fields: [...fields] };
  }
}

function valuesOf(manifest: KubeObject): Values {
  const entries = patchedFields(asJson(manifest)).flatMap(({ path, value }) => {
    const items = Array.isArray(value) ? (value as JsonArray) : isObject(value) ? [] : [value];
    return items.map((item) => [hash('sha256', JSON.stringify([path, item]), 'base64'), `.${path.join('.')}`] as const);
  });
  return new Map(entries);
}
