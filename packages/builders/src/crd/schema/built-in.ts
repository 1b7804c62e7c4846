/** The structural schema of any type of the Kubernetes API, derived on demand from the definitions that the builders check against. */
import type { TUnsafe } from 'typebox';
import { BuilderError } from '../../builder-error.ts';
import { attempt, optionsOf } from '../../guard-calls.ts';
import type { Kind } from '../../kinds/kind.ts';
import { closest } from '../../schema/closest.ts';
import { definitionOf, type FieldDefinition, typeOfKind } from '../../schema/definitions.ts';
import { IntOrString, Quantity, type SchemaOptions, unsafe } from './schema-functions.ts';
import type { StructuralSchema } from './structural-schema.ts';

/** The type of the field of `T` at a path such as `spec.containers[].resources`; `never` if there is none. */
export type FieldAt<T, Path extends string> = Path extends `${infer Head}.${infer Rest}`
  ? FieldAt<FieldAt<T, Head>, Rest>
  : Path extends `${infer List}[]`
    ? Extract<FieldAt<T, List>, readonly unknown[]>[number]
    : Path extends ''
      ? T
      : Path extends keyof T
        ? NonNullable<T[Path]>
        : never;

/**
 * The full schema of a built-in kind, or of its field at `path`, in which `[]` selects the items of a list. The API server checks types,
 * required fields and enums, treats other fields as unknown, and merges lists by the same keys as in the kind.
 *
 * @example
 * ```ts nocheck fragments of a schema
 * BuiltIn(PersistentVolumeClaim, 'spec');
 * BuiltIn(Pod, 'spec.tolerations');
 * BuiltIn(Pod, 'spec.containers[].resources');
 * ```
 * @throws BuilderError for a kind or field that Kubernetes does not have
 */
export function BuiltIn<T, const Path extends string = ''>(
  kind: Kind<T>,
  path?: Path & ([FieldAt<T, Path>] extends [never] ? 'a field of the kind' : unknown),
  options: SchemaOptions = {},
): TUnsafe<FieldAt<T, Path>> {
  return attempt('BuiltIn()', () => unsafe({ ...fieldOfKind(kind, path ?? ''), ...optionsOf(options) }));
}

/** The schema of a type in the grammar of `definitions.ts`, such as `@core.PodTemplateSpec`. `outer` lists the types around it. */
export function builtInSchema(type: string, field?: FieldDefinition, outer: readonly string[] = []): StructuralSchema {
  if (type.startsWith('[')) return listSchema(type, field, outer);
  const isAtomic = field?.isAtomic ?? definitionOf(type)?.isAtomic;
  const merging: StructuralSchema = isAtomic === true ? { 'x-kubernetes-map-type': 'atomic' } : {};
  if (type.startsWith('{'))
    return { type: 'object', additionalProperties: builtInSchema(type.slice(1), undefined, outer), ...merging };
  const definition = definitionOf(type);
  // A CRD cannot be recursive, so a type within itself is kept unchecked.
  if (definition === undefined || outer.includes(type)) return scalarSchema(type, field);
  const fields = [...definition.fields].filter(([name]) => type !== '@meta.ObjectMeta' || templateMetadata.has(name));
  return {
    type: 'object',
    properties: Object.fromEntries(
      fields.map(([name, inner]) => [name, builtInSchema(inner.type, inner, [...outer, type])]),
    ),
    ...(definition.required.length === 0 ? {} : { required: [...definition.required] }),
    ...merging,
  };
}

/** The other fields belong to stored objects. `kubectl create --dry-run` writes `creationTimestamp: null` into templates. */
const templateMetadata = new Set([
  'annotations',
  'creationTimestamp',
  'finalizers',
  'generateName',
  'labels',
  'name',
  'namespace',
]);

const scalars: Readonly<Record<string, StructuralSchema>> = {
  s: { type: 'string' },
  i: { type: 'integer', format: 'int32' },
  l: { type: 'integer', format: 'int64' },
  d: { type: 'number' },
  b: { type: 'boolean' },
  t: { type: 'string', format: 'date-time' },
  u: { type: 'string', format: 'date-time' },
  y: { type: 'string', format: 'byte' },
};

function scalarSchema(type: string, field: FieldDefinition | undefined): StructuralSchema {
  if (type === 'q' || type === 'x') return { ...((type === 'q' ? Quantity() : IntOrString()) as object) };
  const values = field?.values && [...new Set([...field.values, ...(field.omitsZero ? [''] : [])])];
  return {
    ...(scalars[type] ?? { 'x-kubernetes-preserve-unknown-fields': true }),
    ...(values === undefined ? {} : { enum: values }),
    ...(field?.default === undefined ? {} : { default: field.default }),
  };
}

function listSchema(type: string, field: FieldDefinition | undefined, outer: readonly string[]): StructuralSchema {
  const items = builtInSchema(type.slice(1), type.startsWith('[@') ? undefined : field, outer);
  const { keys = [], isSet = false } = field ?? {};
  if (keys.length === 0) return { type: 'array', items, ...(isSet ? { 'x-kubernetes-list-type': 'set' } : {}) };
  // The API server demands that each key is required or has a default.
  for (const key of keys) {
    const schema = items.properties?.[key];
    if (schema !== undefined && items.required?.includes(key) !== true)
      schema.default ??= schema.type === 'string' ? '' : 0;
  }
  return { type: 'array', items, 'x-kubernetes-list-type': 'map', 'x-kubernetes-list-map-keys': [...keys] };
}

function fieldOfKind({ apiVersion, kind }: Kind<unknown>, path: string): StructuralSchema {
  const problem = (message: string): BuilderError =>
    new BuilderError(`BuiltIn(${kind})`, [{ code: 'CRD_REF', path, message }]);
  const type = typeOfKind(apiVersion, kind);
  if (definitionOf(type) === undefined) {
    throw problem(`${apiVersion} ${kind} is not a kind that Kubernetes serves by default; use EmbeddedResource()`);
  }
  let schema = builtInSchema(type);
  // The kind's TypeScript type has these three, so an object without them gets them.
  Object.assign(schema.properties ?? {}, {
    apiVersion: { type: 'string', enum: [apiVersion], default: apiVersion },
    kind: { type: 'string', enum: [kind], default: kind },
    metadata: { ...builtInSchema('@meta.ObjectMeta'), default: {} },
  });
  for (const step of path.match(/\[\]|[^.[]+|\[/g) ?? []) {
    const fields = new Map(
      schema.items === undefined ? Object.entries(schema.properties ?? {}) : [['[]', schema.items]],
    );
    const inner = fields.get(step);
    const names = [...fields.keys()];
    if (inner === undefined)
      throw problem(
        `there is no field ${step}; write ${closest(step, names) ?? (names.join(', ') || 'a shorter path')}`,
      );
    schema = inner;
  }
  return schema;
}
