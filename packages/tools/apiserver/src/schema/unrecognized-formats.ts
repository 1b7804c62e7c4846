/** Formats in the schemas of a CustomResourceDefinition that the server doesn't check. Kubernetes warns about them. */
import { isJsonObject, type JsonObject } from '../store/kube-object.ts';
import { objectAt, objectsAt, textAt } from '../store/read-member.ts';
import type { JsonValue } from './schema-node.ts';
import { isKnownFormat } from './string-formats.ts';

/** Sorted, each once. */
export function unrecognizedFormats(crd: JsonObject): string[] {
  const found = new Set<string>();
  for (const version of objectsAt(objectAt(crd, 'spec'), 'versions')) {
    collect(objectAt(version, 'schema', 'openAPIV3Schema'), found);
  }
  return [...found].toSorted();
}

function collect(schema: JsonValue | undefined, found: Set<string>): void {
  if (!isJsonObject(schema)) return;
  const format = textAt(schema, 'format');
  if (format !== '' && !isChecked(format, textAt(schema, 'type'))) found.add(format);
  const { items, additionalProperties, not } = schema;
  const parts = ['allOf', 'anyOf', 'oneOf'].flatMap((name) => objectsAt(schema, name));
  const members = Object.values(objectAt(schema, 'properties'));
  for (const part of [...members, ...parts, items, additionalProperties, not]) collect(part, found);
}

function isChecked(format: string, type: string): boolean {
  switch (type) {
    case '':
    case 'string':
      return isKnownFormat(format);
    case 'integer':
      return format === 'int32' || format === 'int64';
    case 'number':
      return format === 'float' || format === 'double';
    default:
      return false;
  }
}
