/**
 * Reads all data of an object, in whichever version it is, and writes it in another version. What that version cannot express goes
 * into remainders: for the spec, one per version in an annotation; for the status, that of the operator's version in a status field.
 *
 * The remainder of the operator's version is relative to `up`. Those of other versions are relative to `down`. Pods of different
 * releases share one object, so the remainders have these additions, which releases before them ignore:
 * - `~via`: the operator's version when the remainder was written. Without it, the remainder may hold fields that `up` can convert.
 * - `~split`: the same data for a pod that lacks this version.
 * - `~held`: fields of the object's own version that this pod does not know.
 * - `~version`: the version of the status remainder.
 */
import type { StructuralSchema, VersionContent } from '@k8sop/builders/crd';
import { defaultValue, pruneValue, statusRemainderField, valueProblem } from '@k8sop/builders/internal/crd';
import { isObject } from '@k8sop/builders/internal';
import { sameJson } from '@k8sop/builders/internal/syntax';
import { attempt } from '../attempt.ts';
import { remainderAnnotation } from '../conversion-annotations.ts';
import { type JsonObject, memberOf, objectFrom, parseJson } from '../json-object.ts';
import { conflictingLists } from './hidden-items.ts';
import { isComplete, withoutNulls } from './partial-object.ts';
import { fieldSchema, type HiddenList, type Remainder, remainderOf, restore, type Restores } from './remainder.ts';
import type { Version, VersionedObject, Versions } from './version.ts';

export interface Purpose {
  /** For server-side apply, where a default would keep a dropped field alive. */
  readonly isApply?: boolean;
  /** The result may have fields that only a later release knows. Otherwise they stay in the annotation. */
  readonly keepsUnknownFields?: boolean;
}

interface Whole {
  /** In the operator's version. */
  readonly content: VersionContent;
  /** Spec remainders of the other versions, also of those that this release lacks. */
  readonly rests: JsonObject;
  /** The hidden lists that do not fit the object as it was written. */
  readonly conflicts: () => readonly HiddenList[];
}

interface Encoded {
  readonly content: VersionContent;
  /** Hints only help with edits and rollbacks, so an object that is too large for them does without. */
  annotation(detail: 'all' | 'without hints'): string | undefined;
}

const hints = new Set(['~parts', '~order', '~shown', '~split', '~via']);

/** @throws what `up` throws */
export function wholeOf(converter: Versions, object: VersionedObject, from: Version, { isApply }: Purpose): Whole {
  const { own, versions } = converter;
  const specs = readable(parseJson(object.metadata.annotations?.[remainderAnnotation]), versions);
  const statuses = readable(statusRemainders(object.status, converter), versions);
  const remainderFor = ({ name }: Version): unknown =>
    (memberOf(specs, name) ?? memberOf(statuses, name)) === undefined
      ? undefined
      : { fields: { spec: specs[name], status: statuses[name] } };
  const sent = { spec: object.spec, status: withStatusField(object.status, undefined) };
  const visible = isComplete(sent, from.schema) ? sent : (withoutNulls(sent, from.schema) as VersionContent);
  const given = restored(visible, memberOf(specs[from.name], '~held'), from);

  let content = given;
  let conflicts: Whole['conflicts'] = () => [];
  const rests: Record<string, unknown> = { ...specs, [own.name]: undefined, [from.name]: undefined };
  const thirds = versions.filter(
    (version) => version !== own && version !== from && remainderFor(version) !== undefined,
  );
  if (from !== own) {
    content = converter.call(given, from, own);
    for (const third of thirds) {
      if (memberOf(specs[third.name], '~via') === own.name && statuses[third.name] === undefined) continue;
      const plain = tryCall(converter, content, own, third);
      const view = restored(plain ?? {}, remainderFor(third), third);
      const gained = plain && withFieldsOf(converter, content, third, plain, view);
      if (gained === undefined) continue;
      content = gained;
      rests[third.name] = specRemainder(view, tryCall(converter, content, own, third), third);
    }
    const plain = content;
    const having = (restores: Restores): VersionContent =>
      withSchemaDefaults(restored(plain, remainderFor(own), own, restores), own, isApply);
    const conflicting = (lists: readonly HiddenList[]): readonly HiddenList[] =>
      conflictingLists(lists, given, (restores) => tryCall(converter, having(restores), own, from));
    const lists: HiddenList[] = [];
    content = having((list) => lists.push(list) > 0);
    conflicts = () => [...lists.filter(({ hasCollision }) => hasCollision), ...conflicting(lists)];
    // An unedited list is always restored: `down` may show more of it than in the release that stored it.
    const omitted = isApply === true ? [] : conflicting(lists.filter(({ isEdited }) => isEdited));
    if (omitted.length > 0) content = having(({ part }) => omitted.every((list) => list.part !== part));
    rests[from.name] = stamped(converter, specRemainder(given, tryCall(converter, content, own, from), from));
  }
  for (const third of thirds) {
    const plain = tryCall(converter, content, own, third);
    if (plain === undefined) continue;
    const view = restored(plain, { fields: { spec: rests[third.name] } }, third);
    rests[third.name] = stamped(converter, specRemainder(view, plain, third));
  }
  return { content, rests, conflicts };
}

/** @throws what `down` throws */
export function encodeWhole(converter: Versions, whole: Whole, to: Version, purpose: Purpose): Encoded {
  const { own } = converter;
  const view = viewOf(converter, whole, to, purpose);
  // The field manager fails on a field that the CRD lacks, and it must see the same fields whichever pod converts.
  const schema = purpose.isApply === true ? to.installedSchema() : to.schema;
  const shown = purpose.keepsUnknownFields === true ? view : (pruneValue(view, schema) as VersionContent);
  const held = remainderOf(view, shown, to.schema);
  const specs: Record<string, unknown> = { ...whole.rests, [to.name]: held && { '~held': held } };
  let { status } = shown;
  if (to !== own) {
    const back = tryCall(converter, view, to, own);
    const [rest, split] = [partsOf(whole.content, back, own), back && splitOf(converter, whole, to, back)];
    specs[own.name] = rest.spec && { ...rest.spec, '~split': split?.spec };
    const remainder = rest.status && { ...rest.status, '~version': own.name, '~split': split?.status };
    if (remainder !== undefined) status = withStatusField(status ?? {}, JSON.stringify(remainder));
  }
  return {
    content: { spec: shown.spec, status },
    annotation: (detail) => {
      const sorted = objectFrom(Object.keys(specs).sort(), (name) => specs[name]);
      const json = JSON.stringify(
        sorted,
        detail === 'all' ? undefined : (key, value: unknown) => (hints.has(key) ? undefined : value),
      );
      return json === '{}' ? undefined : json;
    },
  };
}

export function withRemainder(object: VersionedObject, annotation: string): VersionedObject {
  const annotations = { ...object.metadata.annotations, [remainderAnnotation]: annotation };
  return { ...object, metadata: { ...object.metadata, annotations } };
}

export function withoutRemainders(object: VersionedObject): VersionedObject {
  return { ...withRemainder(object, ''), status: withStatusField(object.status, undefined) };
}

function viewOf(
  converter: Versions,
  { content, rests }: Whole,
  version: Version,
  { isApply }: Purpose,
): VersionContent {
  if (version === converter.own) return content;
  const view = restored(
    converter.call(content, converter.own, version),
    rests[version.name] && { fields: { spec: rests[version.name] } },
    version,
  );
  return withSchemaDefaults(view, version, isApply);
}

function withSchemaDefaults(content: VersionContent, { schema }: Version, isApply = false): VersionContent {
  return isApply || isComplete(content, schema) ? content : (defaultValue(content, schema) as VersionContent);
}

/** The remainders if each third version held what it can express; undefined if that is nothing. */
function splitOf(
  converter: Versions,
  whole: Whole,
  to: Version,
  back: VersionContent,
): { spec: JsonObject; status: JsonObject } | undefined {
  const { own, versions } = converter;
  const [spec, status]: [Record<string, unknown>, Record<string, unknown>] = [{}, {}];
  let content = back;
  for (const third of versions.filter(
    (version) => version !== own && version !== to && !sameJson(content, whole.content),
  )) {
    const [plain, full] = [tryCall(converter, content, own, third), tryCall(converter, whole.content, own, third)];
    const view = full && restored(full, { fields: { spec: whole.rests[third.name] } }, third);
    const gained = plain && view && withFieldsOf(converter, content, third, plain, view);
    if (gained === undefined || view === undefined) continue;
    content = gained;
    ({ spec: spec[third.name], status: status[third.name] } = partsOf(view, plain, third));
  }
  if (content === back) return undefined;
  ({ spec: spec[own.name], status: status[own.name] } = partsOf(whole.content, content, own));
  return { spec, status };
}

/** `content` with the difference that `view` makes to `plain` after `up`; undefined if there is none. */
function withFieldsOf(
  converter: Versions,
  content: VersionContent,
  third: Version,
  plain: VersionContent,
  view: VersionContent,
): VersionContent | undefined {
  const { own } = converter;
  if (sameJson(plain, view)) return undefined;
  const [before, after] = [plain, view].map((one) => defaultValue(tryCall(converter, one, third, own), own.schema));
  const gain = before === undefined || after === undefined ? undefined : remainderOf(after, before, own.schema);
  return gain && restored(defaultValue(content, own.schema) as VersionContent, gain, own);
}

/** The remainders by version. That of a version which this release lacks is replaced by its `~split`. */
function readable(remainders: unknown, versions: readonly Version[]): JsonObject {
  if (!isObject(remainders)) return {};
  const foreign = Object.keys(remainders).find(
    (name) => !versions.some((version) => version.name === name) && memberOf(remainders[name], '~split'),
  );
  return foreign === undefined
    ? remainders
    : { ...remainders, [foreign]: undefined, ...(memberOf(remainders[foreign], '~split') as object) };
}

/** A remainder without `~version` belongs to the first version that has its fields. */
function statusRemainders(status: unknown, { own, versions }: Versions): JsonObject {
  const remainder = parseJson(memberOf(status, statusRemainderField));
  if (remainder === undefined) return {};
  const names = Object.keys(memberOf(remainder, 'fields') ?? memberOf(remainder, 'value') ?? {});
  const fits = ({ schema }: Version): boolean =>
    names.every((name) => fieldSchema(schema.properties?.['status'], name));
  const version = memberOf(remainder, '~version');
  return { [typeof version === 'string' ? version : ([own, ...versions].find(fits) ?? own).name]: remainder };
}

function stamped({ own, versions }: Versions, remainder: Remainder | undefined): unknown {
  return remainder !== undefined && versions.length > 2 ? { ...remainder, '~via': own.name } : remainder;
}

function specRemainder(
  original: VersionContent,
  back: VersionContent | undefined,
  { schema }: Version,
): Remainder | undefined {
  return remainderOf(original.spec, back?.spec, schema.properties?.['spec']);
}

/** Without `back`, the remainders hold everything. */
function partsOf(
  original: VersionContent,
  back: VersionContent | undefined,
  version: Version,
): Record<'spec' | 'status', Remainder | undefined> {
  const status = remainderOf(original.status, back?.status, version.schema.properties?.['status']);
  return { spec: specRemainder(original, back, version), status };
}

function tryCall(converter: Versions, content: VersionContent, from: Version, to: Version): VersionContent | undefined {
  return attempt(() => converter.call(content, from, to));
}

/** `content` with its remainder, unless that is malformed. */
function restored(
  content: VersionContent,
  remainder: unknown,
  { schema }: Version,
  restores: Restores = () => true,
): VersionContent {
  if (remainder === undefined) return content;
  const result = attempt(() => wellTyped(restore(content, remainder as Remainder, schema, restores), content, schema));
  return (result as VersionContent | undefined) ?? content;
}

/**
 * `value`, with the field of `fallback` wherever its type is wrong. A value that only exceeds a limit stays: Kubernetes keeps a stored
 * value that a stricter schema would reject, and conversion-guard.ts keeps clients from adding one.
 */
function wellTyped(value: unknown, fallback: unknown, schema: StructuralSchema | undefined): unknown {
  if (value === fallback || value === undefined || schema === undefined) return value;
  if (Array.isArray(value) && schema.type === 'array') {
    const items = value.map((item) => wellTyped(item, undefined, schema.items));
    return items.includes(undefined) ? fallback : items;
  }
  if (isObject(value) && schema.type === 'object') {
    return objectFrom(Object.keys(value), (name) =>
      wellTyped(value[name], memberOf(fallback, name), fieldSchema(schema, name)),
    );
  }
  const { type, nullable, 'x-kubernetes-int-or-string': intOrString } = schema;
  const onlyType = { type, nullable, 'x-kubernetes-int-or-string': intOrString } as StructuralSchema;
  return valueProblem(value, onlyType) === undefined ? value : fallback;
}

function withStatusField(status: unknown, remainder: string | undefined): unknown {
  if (!isObject(status)) return status;
  if (remainder === undefined && !Object.hasOwn(status, statusRemainderField)) return status;
  return objectFrom([...Object.keys(status), statusRemainderField], (name) =>
    name === statusRemainderField ? remainder : status[name],
  );
}
