/** The conditions of an imported CRD may lack `observedGeneration`, and the API server rejects an apply with an undeclared field. */
import { valueAt } from '../../object/json-pointer.ts';
import type { JsonValue } from '../../object/kube-object.ts';

interface Kind {
  readonly apiVersion: string;
  crd?(): { toJSON(): unknown };
}

const known = new WeakMap<Kind, boolean>();
const conditionFields = 'schema.openAPIV3Schema.properties.status.properties.conditions.items.properties'.split('.');

/** True unless the kind carries a CRD whose conditions lack the field. */
export function takesGeneration(kind: Kind): boolean {
  if (!known.has(kind)) {
    const versions = valueAt(kind.crd?.().toJSON() as JsonValue, ['spec', 'versions']) as
      | { name: string }[]
      | undefined;
    const fields = valueAt(
      versions?.find(({ name }) => kind.apiVersion.endsWith(`/${name}`)),
      conditionFields,
    );
    known.set(kind, fields === undefined || valueAt(fields, ['observedGeneration']) !== undefined);
  }
  return known.get(kind) === true;
}
