/** Property checks for `up` and `down`: generates objects from the schemas, and shrinks the first object that fails. */
import type { StructuralSchema, VersionContent } from '@k8sop/builders/crd';
import { defaultValue, pruneValue, statusRemainderField, valueProblem } from '@k8sop/builders/internal/crd';
import { isObject } from '@k8sop/builders/internal';
import { sameJson } from '@k8sop/builders/internal/syntax';
import { type AnyKind, RuntimeError } from '@k8sop/runtime';
import { type DefinedKind, seededRandom } from '@k8sop/runtime/internal';
import { conversionFailureOf } from '@k8sop/webhooks';
import {
  Converter,
  fieldSchema,
  memberOf,
  objectFrom,
  sampleValue,
  type Version,
  type VersionedObject,
} from '@k8sop/webhooks/tools';

/** Options of `checkConversions`. */
export interface ConversionCheckOptions {
  /**
   * Fields of other versions that `up` drops or rewrites on purpose, such as `spec.legacy` or `spec.ports[].protocol`. k8sop preserves
   * them for clients of that version, but the operator never sees their value. A status field is not preserved; listing it
   * silences its warning. @default none
   */
  readonly dropped?: readonly string[];
  /** Return false for a generated object that cannot exist, such as one that a CEL rule rejects. @default all objects are checked */
  readonly where?: (object: { readonly apiVersion: string } & VersionContent) => boolean;
  /** Objects per version and direction. More objects cover more optional fields of a large schema. @default 100 */
  readonly count?: number;
  /** The same seed generates the same objects. @default 1 */
  readonly seed?: number;
}

type Path = readonly (string | number)[];

const maxTriedPaths = 40;

interface Direction {
  readonly converter: Converter;
  readonly from: Version;
  readonly to: Version;
  readonly dropped: readonly string[];
  readonly where: NonNullable<ConversionCheckOptions['where']>;
}

/**
 * Checks the `up` and `down` functions of a kind between every two versions: results are valid and repeatable, `up` loses no field, round
 * trips change nothing, edits of fields and lists in the other version keep the fields that it cannot express, and partial objects convert.
 * @throws RuntimeError `CONVERSION_FAILED` with the smallest failing object that was found
 *
 * @remarks
 * The check edits only the 40 outermost fields, and evaluates no CEL rule. It compares only scalars, so it misses a lost `{}` or `[]`. It
 * does not compare the values of status fields, so a fallback such as `?? ''` hides a loss.
 */
export function checkConversions(kind: AnyKind, options: ConversionCheckOptions = {}): void {
  const { dropped = [], where = () => true, count = 100, seed = 1 } = options;
  if (!('conversions' in kind)) {
    throw new RuntimeError('OPTION_INVALID', `checkConversions: no version of ${kind.kind} has up and down`);
  }
  const converter = new Converter(kind as DefinedKind);
  const { own } = converter;
  const others = converter.versions.filter((version) => version !== own);
  const directions = others.flatMap((other): Direction[] => [
    { converter, dropped, where, from: other, to: own },
    { converter, dropped, where, from: own, to: other },
  ]);
  for (const from of others) {
    for (const to of others) if (to !== from) directions.push({ converter, dropped, where, from, to });
  }
  for (const direction of directions) {
    const { from, to } = direction;
    const random = seededRandom(seed);
    const canExist = (content: unknown): boolean =>
      isValid(content, from.schema) && where({ apiVersion: from.apiVersion, ...(content as VersionContent) });
    const samples = Array.from({ length: count }, () => sampleValue(from.schema, random)).filter(canExist);
    if (samples.length === 0) {
      const fix = 'give fields with a complex pattern an `example`, or relax `where`';
      throw new RuntimeError(
        'OPTION_INVALID',
        `checkConversions: cannot generate a ${kind.kind} of ${from.name}; ${fix}`,
      );
    }
    const fails = (content: unknown): boolean => problemOf(content as VersionContent, direction) !== undefined;
    const failing = samples.find(fails);
    if (failing === undefined) {
      if (to === own) assertStatusKept(samples as VersionContent[], direction);
      continue;
    }
    const smallest = shrink(failing, (content) => canExist(content) && fails(content)) as VersionContent;
    const problem = `${kind.kind} ${from.name} → ${to.name}: ${problemOf(smallest, direction)}`;
    const message = `${problem}\n  smallest ${from.name} object: ${JSON.stringify(smallest)}`;
    throw new RuntimeError('CONVERSION_FAILED', message, { details: smallest });
  }
}

function problemOf(content: VersionContent, direction: Direction): string | undefined {
  const { converter, to } = direction;
  const isUp = to === converter.own;
  try {
    const result = plainly(content, direction);
    const invalid = valueProblem(defaultValue(result, to.schema), to.schema);
    if (invalid !== undefined)
      return `${isUp ? 'up' : 'down'} returns an invalid object: ${invalid.replace(/^[.:] ?/, '')}`;
    const [unstable] = changedLeaves(result, plainly(content, direction));
    if (unstable !== undefined)
      return `${nameOf(unstable)} differs between two calls, so every apply would change the object`;
    const loss = (isUp ? upLoss(content, direction) : undefined) ?? roundTripLoss(content, direction);
    return loss ?? partialProblem(content, direction);
  } catch (error) {
    return `the conversion throws ${String(error)}`;
  }
}

/** The result of `up` and `down` alone. */
function plainly(content: VersionContent, { converter, from, to }: Direction): VersionContent {
  const { own } = converter;
  const inOwn = from === own ? content : converter.call(content, from, own);
  return to === own ? inOwn : converter.call(defaultValue(inOwn, own.schema) as VersionContent, own, to);
}

/** Keeps the order of keys, because k8sop restores the order of a list that `up` turns into a map. */
function upLoss(content: VersionContent, { from, to, dropped }: Direction): string | undefined {
  const { spec } = content;
  const asSent = (value: unknown, { schema }: Version): VersionContent =>
    pruneValue(JSON.parse(JSON.stringify(value)), schema) as VersionContent;
  const result = { status: content.status, ...from.up(asSent(content, from)) };
  const back = asSent(from.down(defaultValue(asSent(result, to), to.schema) as VersionContent), from);
  const lost = changedLeaves({ spec }, defaultValue(back, from.schema)).find((path) => !isDropped(path, dropped));
  if (lost === undefined) return undefined;
  const values = `${JSON.stringify(valueAt({ spec }, lost))} became ${JSON.stringify(valueAt(back, lost))}`;
  return `up and down lose ${nameOf(lost)}: ${values}; convert it, or list it in \`dropped\``;
}

function assertStatusKept(samples: readonly VersionContent[], direction: Direction): void {
  const fields = lostStatusFields(samples, direction);
  if (fields.length === 0) return;
  const { converter, from, to } = direction;
  const subject = `checkConversions: ${converter.crd.spec.names.kind} ${from.name} → ${to.name}`;
  const remedy = 'return each field in the status of both functions, or list it in `dropped`';
  const message = `${subject}: up and down lose ${fields.join(', ')}, which k8sop does not restore; ${remedy}`;
  throw new RuntimeError('CONVERSION_FAILED', message);
}

/** The outermost fields that no sample gets back. A changed value is not a loss: a status is often summarised, as from a phase to a boolean. */
function lostStatusFields(samples: readonly VersionContent[], direction: Direction): readonly string[] {
  const { from, to, dropped } = direction;
  const returned = samples
    .map((content) => defaultValue(plainly(content, direction), to.schema) as VersionContent)
    .map((content) => plainly(content, { ...direction, from: to, to: from }));
  const kept = new Set(returned.flatMap(({ status }) => pathsOf({ status })).map(nameOf));
  const lost = samples
    .flatMap(({ status }) => leavesOf({ status }))
    .filter((path) => path[1] !== statusRemainderField && !isDropped(path, dropped))
    .flatMap((path) => namesAlong(path).find((name) => !kept.has(name)) ?? []);
  return [...new Set(lost)].sort();
}

function isDropped(path: Path, dropped: readonly string[]): boolean {
  return namesAlong(path).some((name) => dropped.includes(name));
}

/** The names of a field's parents, outermost first, and its own. */
function namesAlong(path: Path): readonly string[] {
  return path.map((_, index) => nameOf(path.slice(0, index + 1)));
}

function roundTripLoss(given: VersionContent, direction: Direction): string | undefined {
  const { converter, from, to } = direction;
  const content = from === converter.own ? given : { spec: given.spec }; // only the operator's version keeps all of its status
  const convert = (object: VersionedObject, version: Version): VersionedObject => {
    const converted = converter.convert(object, version.apiVersion);
    const failure = conversionFailureOf(converted);
    if (failure !== undefined) throw new Error(failure);
    return converted;
  };
  const view = convert(
    { apiVersion: from.apiVersion, kind: converter.crd.spec.names.kind, metadata: {}, ...content },
    to,
  );
  const [lost] = changedLeaves(content, convert(view, from));
  if (lost !== undefined) return `a round trip loses ${nameOf(lost)}`;

  const plain = plainly(plainly(content, direction), { ...direction, from: to, to: from });
  const hidden = leavesOf({ spec: content.spec }).filter((path) => valueAt(plain, path) === undefined);
  const fieldOf = (object: unknown, path: Path): string => `${nameOf(path)}=${JSON.stringify(valueAt(object, path))}`;
  for (const [action, edited] of editsOf(view, to.schema)) {
    if (!direction.where({ apiVersion: to.apiVersion, spec: edited.spec })) continue;
    if (converter.conflicts(edited).length > 0) continue; // admission rejects this edit
    const result = convert(edited, from);
    const left = new Set(leavesOf({ spec: result.spec }).map((path) => fieldOf(result, path)));
    const gone = hidden.find((path) => !left.has(fieldOf(content, path)) && valueAt(result, path) === undefined);
    if (gone !== undefined) return `${action} in ${to.name} loses ${nameOf(gone)}`;
  }
  return undefined;
}

/** Valid edits that remove nothing. */
function* editsOf(
  object: VersionedObject,
  root: StructuralSchema,
): Generator<readonly [action: string, VersionedObject]> {
  for (const path of triedPaths({ spec: object.spec })) {
    const [value, name] = [valueAt(object, path), nameOf(path)];
    const edits = Array.isArray(value)
      ? {
          [`reordering ${name}`]: value.toReversed(),
          [`adding to ${name}`]: [...value, sampleValue(schemaAt(root, path)?.items ?? {}, seededRandom(value.length))],
        }
      : { [`editing ${name}`]: typeof value === 'object' ? undefined : otherValue(root, path) };
    for (const [action, next] of Object.entries(edits)) {
      const edited = replaced(object, path, next) as VersionedObject;
      if (next !== undefined && isValid({ spec: edited.spec }, root)) yield [action, edited];
    }
  }
}

function keysOf(list: StructuralSchema | undefined): readonly string[] {
  return list?.['x-kubernetes-list-map-keys'] ?? ['name'];
}

function schemaAt(root: StructuralSchema, path: Path): StructuralSchema | undefined {
  return path.reduce<StructuralSchema | undefined>(
    (schema, step) => (typeof step === 'number' ? schema?.items : fieldSchema(schema, step)),
    root,
  );
}

/** Undefined for a list item, a list key or an enum: such an edit may rightly discard other fields. */
function otherValue(root: StructuralSchema, path: Path): unknown {
  const schema = schemaAt(root, path);
  const keys = typeof path.at(-2) === 'number' ? keysOf(schemaAt(root, path.slice(0, -2))) : [];
  const isIdentity = typeof path.at(-1) === 'number' || keys.includes(String(path.at(-1)));
  const value =
    schema === undefined || schema.enum !== undefined || isIdentity
      ? undefined
      : sampleValue(schema, seededRandom(path.length));
  return typeof value === 'object' ? undefined : value;
}

function partialProblem(content: VersionContent, direction: Direction): string | undefined {
  for (const path of triedPaths(content)) {
    try {
      plainly(replaced(content, path, undefined) as VersionContent, direction);
    } catch (error) {
      const why = 'server-side apply sends such objects';
      return `the conversion of a partial object without ${nameOf(path)} throws ${String(error)}; ${why}`;
    }
  }
  return undefined;
}

function isValid(content: unknown, schema: StructuralSchema): boolean {
  return valueProblem(content, schema) === undefined && sameJson(content, defaultValue(content, schema));
}

/** Removes and simplifies parts of `value` for as long as it still fails. */
function shrink(value: unknown, fails: (value: unknown) => boolean): unknown {
  const size = JSON.stringify(value).length;
  for (const path of pathsOf(value)) {
    for (const simpler of [undefined, 0, 1, '', 'a']) {
      const candidate = replaced(value, path, simpler);
      if (JSON.stringify(candidate).length < size && fails(candidate)) return shrink(candidate, fails);
    }
  }
  return value;
}

/** Every path below `value`, parents first. */
function pathsOf(value: unknown): readonly Path[] {
  const steps = Array.isArray(value) ? [...value.keys()] : isObject(value) ? Object.keys(value) : [];
  return steps.flatMap((step) => [[step], ...pathsOf(valueAt(value, [step])).map((path) => [step, ...path])]);
}

/** Each edit or removal converts the whole object again, so a large object gets them only at its outermost paths. */
function triedPaths(value: unknown): readonly Path[] {
  const paths = pathsOf(value);
  return paths.length > maxTriedPaths ? paths.toSorted((a, b) => a.length - b.length).slice(0, maxTriedPaths) : paths;
}

/** The paths of strings, numbers and booleans. */
function leavesOf(value: unknown): readonly Path[] {
  return pathsOf(value).filter((path) => !['object', 'undefined'].includes(typeof valueAt(value, path)));
}

function changedLeaves(before: unknown, after: unknown): readonly Path[] {
  return leavesOf(before).filter((path) => valueAt(before, path) !== valueAt(after, path));
}

function valueAt(value: unknown, path: Path): unknown {
  return path.reduce<unknown>((at, step) => (Array.isArray(at) ? at[Number(step)] : memberOf(at, String(step))), value);
}

/** A copy of `value` with `member` at `path`; undefined removes it. */
function replaced(value: unknown, [step, ...rest]: Path, member: unknown): unknown {
  if (step === undefined) return member;
  const inner = replaced(valueAt(value, [step]), rest, member);
  if (Array.isArray(value)) return value.toSpliced(Number(step), 1, ...(inner === undefined ? [] : [inner]));
  return objectFrom(Object.keys(value as object), (name) => (name === step ? inner : memberOf(value, name)));
}

/** Such as `spec.ports[].name`. */
function nameOf(path: Path): string {
  return path
    .map((step) => (typeof step === 'number' ? '[]' : `.${step}`))
    .join('')
    .slice(1);
}
