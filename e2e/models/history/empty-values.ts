/** The empty lists and maps that a manifest could have in addition, as a Helm chart writes them for each value that is not set. Pure. */
import { isObject } from '@k8sop/builders/internal';
import { anyDefinitionOf, fieldType } from '@k8sop/builders/internal/schema';
import { builderClassOf } from '../values/subjects.ts';

export interface EmptyValue {
  /** Dotted. */
  readonly path: string;
  readonly value: object;
  /** Whether it adds a struct, which may then lack a required field. */
  readonly addsStruct: boolean;
}

/** Only the API server may write the first three, and `ctx.apply` rejects empty `resourceNames`. */
const skippedFields = ['status', 'managedFields', 'overhead', 'resourceNames'];
const maxAddedStructs = 2;

export function emptyValuesOf(kind: string, content: object): readonly EmptyValue[] {
  const token = builderClassOf(kind);
  const below = (value: unknown, path: readonly string[], added: number): readonly EmptyValue[] => {
    if (Array.isArray(value)) return value.flatMap((item, at) => below(item, [...path, `${at}`], added));
    const fields = anyDefinitionOf(fieldType(token, path) ?? '')?.fields;
    if (!isObject(value) || fields === undefined) return [];
    return [...fields].flatMap(([name, { type }]) => {
      const at = [...path, name];
      if (skippedFields.includes(name)) return [];
      if (value[name] !== undefined) return below(value[name], at, added);
      const empty = { path: at.join('.'), value: type.startsWith('[') ? [] : {} };
      if (/^[[{]/.test(type)) return [{ ...empty, addsStruct: added > 0 }];
      if (!type.startsWith('@') || added === maxAddedStructs) return [];
      return [{ ...empty, addsStruct: true }, ...below({}, at, added + 1)];
    });
  };
  return below({ metadata: {}, ...content }, [], 0);
}
