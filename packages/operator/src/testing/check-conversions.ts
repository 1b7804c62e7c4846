/** Property checks for `up` and `down`: generates objects from the schemas, and shrinks the first object that fails. */
import { defaultValue, type StructuralSchema, valueProblem, type VersionContent } from '@k8sop/builders/crd';
import { sameJson } from '@k8sop/builders/syntax';
import { type AnyKind, RuntimeError, seededRandom } from '@k8sop/runtime';
import { conversionFailureOf } from '../webhooks/conversion/conversion-marks.ts';
import { Converter, type Version, type VersionedObject } from '../webhooks/conversion/converter.ts';
import { isJsonObject, memberOf, objectFrom } from '../webhooks/conversion/json-object.ts';
import { fieldSchema } from '../webhooks/conversion/remainder.ts';
import type { DefinedKind } from '../webhooks/webhook-needs.ts';
import { sampleValue } from './sample-values.ts';

export interface ConversionCheckOptions {
  /**
   * Fields of other versions that `up` drops or rewrites on purpose, such as `spec.legacy` or `spec.ports[].protocol`. k8sop preserves
   * them for clients of that version, but the operator never sees their value. @default none
   */
  readonly dropped?: readonly string[];
  /** Return false for a generated object that cannot exist, such as one that a CEL rule rejects. @default all objects are checked */
  readonly where?: (object: { readonly apiVersion: string } & VersionContent) => boolean;
  /** Objects per version and direction. @default 100 */
  readonly count?: number;
  /** The same seed generates the same objects. @default 1 */
  readonly seed?: number;
}

type Path = readonly (string | number)[];

interface Direction {
  readonly converter: Converter;
  readonly from: Version;
  readonly to: Version;
  readonly dropped: readonly string[];
}

/**
 * Checks the `up` and `down` functions of a kind in both directions: results are valid, `up` loses no field, round trips keep spec and
 * status, an edit in the other version keeps the fields that it cannot express, and partial objects convert.
 * @throws RuntimeError `CONVERSION_FAILED` with the smallest failing object that was found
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
    { converter, dropped, from: other, to: own },
    { converter, dropped, from: own, to: other },
  ]);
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
    if (failing === undefined) continue;
    const smallest = shrink(failing, (content) => canExist(content) && fails(content)) as VersionContent;
    const problem = `${kind.kind} ${from.name} → ${to.name}: ${problemOf(smallest, direction)}`;
    const message = `${problem}\n  smallest ${from.name} object: ${JSON.stringify(smallest)}`;
    throw new RuntimeError('CONVERSION_FAILED', message, { details: smallest });
  }
}

function problemOf(content: VersionContent, direction: Direction): string | undefined {
  const { converter, from, to } = direction;
  const isDown = from === converter.own;
  try {
    const result = converter.call(content, from, to);
    const invalid = valueProblem(defaultValue(result, to.schema), to.schema);
    if (invalid !== undefined)
      return `${isDown ? 'down' : 'up'} returns an invalid object: ${invalid.replace(/^[.:] ?/, '')}`;
    const loss = isDown ? roundTripLoss(content, direction) : upLoss(content, result, direction);
    return loss ?? partialProblem(content, direction);
  } catch (error) {
    return `the conversion throws ${String(error)}`;
  }
}

function upLoss(
  { spec }: VersionContent,
  result: VersionContent,
  { converter, from, to, dropped }: Direction,
): string | undefined {
  const back = converter.call(defaultValue(result, to.schema) as VersionContent, to, from);
  const isDropped = (path: Path): boolean =>
    path.some((_, index) => dropped.includes(nameOf(path.slice(0, index + 1))));
  const lost = changedLeaves({ spec }, defaultValue(back, from.schema)).find((path) => !isDropped(path));
  if (lost === undefined) return undefined;
  const values = `${JSON.stringify(valueAt({ spec }, lost))} became ${JSON.stringify(valueAt(back, lost))}`;
  return `up and down lose ${nameOf(lost)}: ${values}; convert it, or list it in \`dropped\``;
}

function roundTripLoss(content: VersionContent, { converter, from, to }: Direction): string | undefined {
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

  const plain = converter.call(converter.call(content, from, to), to, from);
  const inexpressible = changedLeaves({ spec: content.spec }, plain).filter(
    (path) => valueAt(plain, path) === undefined,
  );
  for (const path of leavesOf({ spec: view.spec })) {
    const edited = editAt(view, path, to.schema);
    const result = edited === undefined ? undefined : convert(edited, from);
    const gone = result && inexpressible.find((kept) => valueAt(result, kept) === undefined);
    if (gone !== undefined) return `editing ${nameOf(path)} in ${to.name} loses ${nameOf(gone)}`;
  }
  return undefined;
}

/** `object` with another value at `path`. Undefined for a list key or an enum: such an edit may rightly discard other fields. */
function editAt(object: VersionedObject, path: Path, root: StructuralSchema): VersionedObject | undefined {
  const schemaAt = (steps: Path): StructuralSchema | undefined =>
    steps.reduce<StructuralSchema | undefined>(
      (schema, step) => (typeof step === 'number' ? schema?.items : fieldSchema(schema, step)),
      root,
    );
  const schema = schemaAt(path);
  const keys =
    typeof path.at(-2) === 'number' ? (schemaAt(path.slice(0, -2))?.['x-kubernetes-list-map-keys'] ?? ['name']) : [];
  if (schema === undefined || schema.enum !== undefined || keys.includes(String(path.at(-1)))) return undefined;
  const value = sampleValue(schema, seededRandom(path.length));
  const edited = replaced(object, path, value) as VersionedObject;
  return typeof value !== 'object' && isValid({ spec: edited.spec }, root) ? edited : undefined;
}

function partialProblem(content: VersionContent, { converter, from, to }: Direction): string | undefined {
  for (const path of pathsOf(content)) {
    try {
      converter.call(replaced(content, path, undefined) as VersionContent, from, to);
    } catch (error) {
      const why = 'server-side apply sends such objects, and k8sop fills in placeholders';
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
  const steps = Array.isArray(value) ? [...value.keys()] : isJsonObject(value) ? Object.keys(value) : [];
  return steps.flatMap((step) => [[step], ...pathsOf(valueAt(value, [step])).map((path) => [step, ...path])]);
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
