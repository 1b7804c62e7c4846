/** What a TypeBox schema demands of a value besides its shape, so that a transform's result can be compared with its argument. */
import { isObject } from '@k8sop/builders/internal';
import { sameJson } from '@k8sop/builders/internal/syntax';

export interface Constraint {
  /** Such as `ports[].name`; empty for the schema itself. */
  readonly path: string;
  readonly keyword: string;
  readonly value: unknown;
}

interface Part {
  readonly path: string;
  readonly schema: Readonly<Record<string, unknown>>;
}

/** The shape, which a transform changes on purpose, the documentation, and the fields of a transform that waits for its reference. */
const otherKeywords = new Set(
  (
    'type properties required items const enum anyOf allOf $ref $defs $id title description examples ' +
    'action parameters options'
  ).split(' '),
);

/** `definitions` are the targets of references. */
export function constraintsOf(schema: unknown, definitions: object = {}): readonly Constraint[] {
  return partsOf(schema, '', definitions, []).flatMap(ownConstraints);
}

/** The keywords of `source` that `result` lacks, with their paths. A property that `result` omits as a whole is not a loss. */
export function lostConstraints(source: unknown, result: unknown, definitions: object = {}): readonly string[] {
  const parts = partsOf(result, '', {}, []);
  const paths = new Set(parts.map(({ path }) => path));
  const kept = parts.flatMap(ownConstraints);
  const isKept = ({ path, keyword, value }: Constraint): boolean =>
    kept.some(
      (one) => one.path === path && one.keyword === keyword && (one.value === value || sameJson(one.value, value)),
    );
  return constraintsOf(source, definitions)
    .filter((constraint) => paths.has(constraint.path) && !isKept(constraint))
    .map(({ path, keyword }) => (path === '' ? keyword : `${keyword} of ${path.replace(/^\./, '')}`));
}

function ownConstraints({ path, schema }: Part): readonly Constraint[] {
  // TypeBox does not look into such a schema, as of `BuiltIn()`.
  if ('~unsafe' in schema && 'properties' in schema)
    return [{ path, keyword: 'all properties', value: schema['properties'] }];
  return Object.entries(schema).flatMap(([keyword, value]) => {
    if (otherKeywords.has(keyword) || value === undefined || (value === false && keyword !== 'default')) return [];
    if (keyword === 'patternProperties')
      return [{ path, keyword: 'the keys of a record', value: Object.keys(value as object) }];
    const values: readonly unknown[] = keyword === 'x-kubernetes-validations' && Array.isArray(value) ? value : [value];
    return values.map((one) => ({ path, keyword, value: one }));
  });
}

/** `schema`, and each schema that it holds or refers to. `followed` are the references that have led to it. */
function partsOf(schema: unknown, path: string, outer: object, followed: readonly string[]): readonly Part[] {
  if (!isObject(schema)) return [];
  if ('~unsafe' in schema) return [{ path, schema }];
  const definitions: Readonly<Record<string, unknown>> = { ...outer, ...(schema['$defs'] as object | undefined) };
  const below = (inner: unknown, step: string): readonly Part[] => partsOf(inner, path + step, definitions, followed);
  const { $ref: name, anyOf, allOf, parameters, properties, patternProperties, items } = schema;
  const isNew = typeof name === 'string' && !followed.includes(name);
  return [
    { path, schema },
    ...(isNew ? partsOf(definitions[name], path, definitions, [...followed, name]) : []),
    ...[anyOf, allOf, (parameters as readonly unknown[] | undefined)?.[0]].flat().flatMap((inner) => below(inner, '')),
    ...Object.entries(properties ?? {}).flatMap(([key, inner]) => below(inner, `.${key}`)),
    ...Object.values(patternProperties ?? {}).flatMap((inner) => below(inner, '{}')),
    ...[items].flat().flatMap((inner) => below(inner, '[]')),
  ];
}
