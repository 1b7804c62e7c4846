/** A cursor into a live object and its `managedFields`: the stored value of one field, and who owns it. Pure. */
import { valueAt } from '../object/json-pointer.ts';
import { asJson, type JsonValue, type KubeObject } from '../object/kube-object.ts';
import { applyEntry, type FieldSet, foreignEntries } from './field-set.ts';

export interface LiveField {
  /** Undefined if the field is absent, or if only the object's metadata is cached. */
  readonly stored: JsonValue | undefined;
  /** The field's node in our `Apply` entry; undefined if we do not own the field. */
  readonly own: FieldSet | undefined;
  /** The other managers that own the field, or a part of it. */
  readonly others: readonly { readonly operation: string | undefined; readonly fields: FieldSet }[];
}

/** The whole object, as the manager `by` sees it. */
export function liveRoot(live: KubeObject, by: { readonly fieldManager: string }): LiveField {
  return {
    stored: asJson(live),
    own: applyEntry(live, by)?.fieldsV1 as FieldSet | undefined,
    others: foreignEntries(live, by).map(({ operation, fieldsV1 = {} }) => ({
      operation,
      fields: fieldsV1 as FieldSet,
    })),
  };
}

export function fieldOf(parent: LiveField, name: string): LiveField {
  return descend(parent, `f:${name}`, valueAt(parent.stored, [name]));
}

/** An item of a list whose key is `name`. */
export function itemOf(list: LiveField, name: unknown): LiveField {
  const stored = Array.isArray(list.stored) ? list.stored.find((item) => item?.name === name) : undefined;
  return descend(list, `k:${JSON.stringify({ name })}`, stored);
}

function descend({ own, others }: LiveField, step: string, stored: JsonValue | undefined): LiveField {
  const owners = others.flatMap(({ operation, fields }) => {
    const node = fields[step];
    return node === undefined ? [] : [{ operation, fields: node }];
  });
  return { stored, own: own?.[step], others: owners };
}
