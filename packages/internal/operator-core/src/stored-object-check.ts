/**
 * Warns about stored objects that do not have the types that handlers expect. The API server validates an object only
 * when it is written, so after a schema change old objects keep their old shape.
 *
 * Only what TypeScript types express is compared: types, required fields and enums. Values are never logged.
 */
import type { StructuralSchema } from '@k8sop/builders/crd';
import type { Informer, KubeObject, Logger } from '@k8sop/runtime';
import { declaredSchemaOf } from './crd-schema-check.ts';

const maxExamples = 5;
const maxProblemsPerObject = 3;
const mismatchFix =
  'edit these objects, or let the schema accept both shapes; until then, handlers get values that do not match their types';

export class StoredObjectCheck {
  readonly #logger: Logger;
  /** Kinds that have had their warning. */
  readonly #reported = new Set<string>();

  constructor(logger: Logger) {
    this.#logger = logger;
  }

  /** Checks what `informer` lists and watches, and warns once per kind. Call it before the informer starts. */
  watch(informer: Informer<KubeObject>): void {
    const { apiVersion, kind } = informer.kind;
    const schema = informer.metadataOnly ? undefined : declaredSchemaOf(informer.kind);
    if (schema === undefined) return;
    const id = `${apiVersion}/${kind}`;
    const examples: string[] = [];
    let count = 0;
    const report = (): void => {
      if (count === 0 || !informer.hasSynced || this.#reported.has(id)) return;
      this.#reported.add(id);
      const fields = { kind, apiVersion, count, examples, remedy: mismatchFix };
      this.#logger.warn('stored objects do not match the schema', fields);
    };
    informer.onState(report);
    informer.addHandler((change) => {
      if (change.type === 'deleted' || this.#reported.has(id)) return;
      const { generation, namespace, name = '' } = change.object.metadata;
      if (change.type === 'updated' && change.previous.metadata.generation === generation) return;
      const problems = mismatches(change.object, schema).slice(0, maxProblemsPerObject);
      if (problems.length === 0) return;
      const key = namespace === undefined ? name : `${namespace}/${name}`;
      if (++count <= maxExamples) examples.push(`${kind} ${key}: ${problems.join('; ')}`);
      report();
    });
  }
}

/** Each place where `value` lacks the type that `schema` describes, as `spec.size: expected integer, found string`. */
export function mismatches(value: unknown, schema: StructuralSchema, path = '', found: string[] = []): string[] {
  if (value === null && schema.nullable === true) return found;
  const actual = typeOf(value);
  const expected = schema['x-kubernetes-int-or-string'] === true ? 'integer or string' : schema.type;
  if (expected !== undefined && !accepts(expected, actual)) {
    found.push(`${path}: expected ${expected}, found ${actual}`);
  } else if (Array.isArray(value)) {
    const { items } = schema;
    if (items !== undefined) value.forEach((item, index) => mismatches(item, items, `${path}[${index}]`, found));
  } else if (actual === 'object') {
    fieldMismatches(value as Readonly<Record<string, unknown>>, schema, path === '' ? '' : `${path}.`, found);
  } else if (schema.enum?.some((allowed) => allowed === value) === false) {
    found.push(`${path}: expected one of ${JSON.stringify(schema.enum)}`);
  }
  return found;
}

function fieldMismatches(
  object: Readonly<Record<string, unknown>>,
  { properties = {}, additionalProperties, required = [] }: StructuralSchema,
  prefix: string,
  found: string[],
): void {
  for (const name of Object.keys(object)) {
    const schema = Object.hasOwn(properties, name) ? properties[name] : additionalProperties;
    if (schema !== undefined) mismatches(object[name], schema, prefix + name, found);
  }
  for (const name of required) {
    // The API server fills in a default once the CRD has it; `CrdSchemaCheck` reports an outdated CRD.
    const isMissing = !Object.hasOwn(object, name) && properties[name]?.default === undefined;
    if (isMissing) found.push(`${prefix}${name}: required, but missing`);
  }
}

function typeOf(value: unknown): string {
  if (value === null) return 'null';
  if (Array.isArray(value)) return 'array';
  return Number.isInteger(value) ? 'integer' : typeof value;
}

function accepts(expected: string, actual: string): boolean {
  if (expected === 'integer or string') return actual === 'integer' || actual === 'string';
  return expected === actual || (expected === 'number' && actual === 'integer');
}
