/**
 * Converts objects of one kind between its versions, through the operator's version. Pure.
 *
 * Guarantees: a round trip returns the same spec, and the same status of the operator's version. A stored object always converts:
 * if `up` or `down` throws, the result is a stand-in that carries the original.
 */
import {
  type CustomResourceDefinition,
  pruneValue,
  statusRemainderField,
  type StructuralSchema,
  valueProblem,
  type VersionContent,
  type VersionConversion,
} from '@k8sop/builders/crd';
import { type KubeObject, RuntimeError } from '@k8sop/runtime';
import type { DefinedKind } from '../webhook-needs.ts';
import {
  conversionFailureOf,
  failedAnnotation,
  incompleteAnnotation,
  remainderAnnotation,
} from './conversion-marks.ts';
import { copyOf, isJsonObject, type JsonObject, memberOf, objectFrom, parseJson } from './json-object.ts';
import { convertPartial, isComplete, partialSchema, withoutNulls } from './partial-object.ts';
import { type Remainder, remainderOf, restore } from './remainder.ts';

export type VersionedObject = KubeObject & VersionContent;

export interface Version extends VersionConversion {
  readonly name: string;
  readonly apiVersion: string;
  /** Of `{ spec, status }`. */
  readonly schema: StructuralSchema;
  readonly partial: StructuralSchema;
}

/** The API server's limit for all keys and values of an object's annotations. */
const maxAnnotationBytes = 256 * 1024;
const maxErrorLength = 500;

const withoutMarks = { [remainderAnnotation]: undefined, [failedAnnotation]: undefined };

const unchanged = (content: VersionContent): VersionContent => content;

export class Converter {
  /** The operator's version. */
  readonly own: Version;
  readonly versions: readonly Version[];
  readonly crd: CustomResourceDefinition;

  constructor(kind: DefinedKind) {
    this.crd = kind.crd().toJSON() as CustomResourceDefinition;
    this.versions = this.crd.spec.versions.map(({ name, schema: { openAPIV3Schema: root } }) => {
      const properties = objectFrom(['spec', 'status'], (part) => root.properties?.[part]);
      const schema = { type: 'object', properties, required: root.required ?? [] } as StructuralSchema;
      const { up, down } = kind.conversions?.[name] ?? { up: unchanged, down: unchanged };
      return { name, apiVersion: `${this.crd.spec.group}/${name}`, schema, partial: partialSchema(schema), up, down };
    });
    this.own = this.version(kind.apiVersion);
  }

  /** @throws RuntimeError `CONVERSION_FAILED` if the kind has no such version. */
  version(apiVersion: string): Version {
    const found = this.versions.find((version) => version.apiVersion === apiVersion);
    if (found !== undefined) return found;
    const known = this.versions.map(({ name }) => name).join(', ');
    const message = `${this.crd.spec.names.kind} has no version ${apiVersion} in this release, only ${known}`;
    throw new RuntimeError('CONVERSION_FAILED', message);
  }

  /** @throws RuntimeError `CONVERSION_FAILED` for an unknown version, and for a partial object of an apply that does not convert. */
  convert(given: VersionedObject, apiVersion: string): VersionedObject {
    const object = this.#originalOf(given);
    const [from, to] = [this.version(object.apiVersion), this.version(apiVersion)];
    if (from === to) return object;
    try {
      const own = from === this.own ? object : this.#step(object, from, this.own);
      return to === this.own ? own : this.#step(own, this.own, to);
    } catch (error) {
      const message = (error instanceof Error ? error.message : String(error)).slice(0, maxErrorLength);
      if (!isPartOfApply(object, from)) return standIn(object, from, to, message);
      // The API server would take a stand-in for an object without fields, and remove fields that are still applied.
      const subject = `a partial ${object.kind} of a server-side apply from ${from.name} to ${to.name}`;
      throw new RuntimeError('CONVERSION_FAILED', `cannot convert ${subject}: ${message}`, { cause: error });
    }
  }

  /** The result of `up` or `down` alone, without any remainder. One of the versions is the operator's. @throws what they throw. */
  call(content: VersionContent, from: Version, to: Version): VersionContent {
    const convert = (input: unknown): unknown => {
      const copy = copyOf(input) as VersionContent;
      const result: unknown = from === this.own ? to.down(copy) : from.up(copy);
      if (!isJsonObject(result) || result instanceof Promise) {
        throw new TypeError(`${from === this.own ? 'down' : 'up'} must return { spec } synchronously`);
      }
      const status = 'status' in result ? result['status'] : memberOf(input, 'status');
      return pruneValue(copyOf({ spec: result['spec'], status }), to.schema);
    };
    if (isComplete(content, from.schema)) return convert(content) as VersionContent;
    const { spec, status } = (convertPartial(content, from.schema, convert) ?? {}) as VersionContent;
    return {
      spec: content.spec === undefined ? undefined : (spec ?? {}),
      status: content.status === undefined ? status : (status ?? {}),
    };
  }

  #step(object: VersionedObject, from: Version, to: Version): VersionedObject {
    const remainders = parseJson(object.metadata.annotations?.[remainderAnnotation]);
    const given = { spec: object.spec, status: withStatusField(object.status, undefined) };
    const content = isComplete(given, from.schema) ? given : (withoutNulls(given, from.schema) as VersionContent);
    const plain = this.call(content, from, to);
    const spec = restored(plain.spec, memberOf(remainders, to.name), to, 'spec');
    const statusRemainder = parseJson(memberOf(object.status, statusRemainderField));
    let status = to === this.own ? restored(plain.status, statusRemainder, to, 'status') : plain.status;

    const back = this.#callBack({ spec, status }, to, from);
    if (from === this.own) {
      const rest = remainderOf(content.status, back.status, from.schema.properties?.['status']);
      if (rest !== undefined) status = withStatusField(status ?? {}, JSON.stringify(rest));
    }
    const kept = objectFrom(
      this.versions.filter((version) => version !== to).map(({ name }) => name),
      (name) =>
        name === from.name
          ? remainderOf(content.spec, back.spec, from.schema.properties?.['spec'])
          : memberOf(remainders, name),
    );
    const annotations = {
      [remainderAnnotation]: Object.keys(kept).length === 0 ? undefined : JSON.stringify(kept),
      [failedAnnotation]: undefined,
    };
    return assemble(object, to, { spec, status }, annotations, from);
  }

  /** If the way back throws, the remainder holds everything. */
  #callBack(content: VersionContent, from: Version, to: Version): VersionContent {
    try {
      return this.call(content, from, to);
    } catch {
      return {};
    }
  }

  /** The object that a stand-in carries; any other object as it is. */
  #originalOf(object: VersionedObject): VersionedObject {
    if (conversionFailureOf(object) === undefined) return object;
    const carried = parseJson(object.metadata.annotations?.[failedAnnotation]);
    const version = this.versions.find(({ name }) => name === memberOf(carried, 'version'));
    if (version === undefined) return object;
    const { spec } = pruneValue({ spec: memberOf(carried, 'spec') }, version.schema) as VersionContent;
    if (valueProblem(copyOf({ spec }), version.partial) !== undefined) {
      return assemble(
        object,
        this.version(object.apiVersion),
        object,
        { [incompleteAnnotation]: version.name },
        version,
      );
    }
    const content = { spec, status: fittingStatus(object, version) };
    return assemble(object, version, content, { [failedAnnotation]: undefined }, version);
  }
}

/** The field manager strips `managedFields` from the objects that it converts, and may prune all metadata. Stored objects have no `resourceVersion` yet. */
function isPartOfApply({ metadata, spec, status }: VersionedObject, { schema }: Version): boolean {
  const isLive =
    (metadata.resourceVersion !== undefined || metadata.name === undefined) && metadata.managedFields === undefined;
  return isLive && !isComplete({ spec, status }, schema);
}

function standIn(object: VersionedObject, from: Version, to: Version, error: string): VersionedObject {
  const mark = (spec: unknown): string => JSON.stringify({ version: from.name, error, spec });
  const content = { status: fittingStatus(object, to) };
  const whole = assemble(object, to, content, { [failedAnnotation]: mark(object.spec) }, from);
  if (conversionFailureOf(whole) !== undefined) return whole;
  return assemble(whole, to, content, { [failedAnnotation]: mark(null) }, from);
}

function fittingStatus({ status }: VersionContent, { schema, partial }: Version): unknown {
  const pruned = pruneValue(copyOf({ status }), schema) as VersionContent;
  return valueProblem(pruned, partial) === undefined ? pruned.status : undefined;
}

/** `value` with its remainder, unless the remainder is malformed or makes the value invalid. */
function restored(value: unknown, remainder: unknown, version: Version, part: 'spec' | 'status'): unknown {
  const [schema, partial] = [version.schema.properties?.[part], version.partial.properties?.[part]];
  if (remainder === undefined || schema === undefined || partial === undefined) return value;
  try {
    const result = pruneValue(restore(value, remainder as Remainder, schema), schema);
    if (result === undefined) return part === 'status' || version.schema.required?.length === 0 ? undefined : value;
    if (valueProblem(result, schema) === undefined) return result;
    const isPartial = valueProblem(value, schema) !== undefined && valueProblem(result, partial) === undefined;
    return isPartial ? result : value;
  } catch {
    return value;
  }
}

function withStatusField(status: unknown, remainder: string | undefined): unknown {
  if (!isJsonObject(status)) return status;
  if (remainder === undefined && !Object.hasOwn(status, statusRemainderField)) return status;
  return objectFrom([...Object.keys(status), statusRemainderField], (name) =>
    name === statusRemainderField ? remainder : status[name],
  );
}

/** `object` in version `to`. Annotations that do not fit are left out, and a mark names `complete`, the version that has the data. */
function assemble(
  object: KubeObject,
  to: Version,
  { spec, status }: VersionContent,
  changes: Readonly<Record<string, string | undefined>>,
  complete: Version,
): VersionedObject {
  const { annotations: present, ...metadata } = object.metadata;
  const fitting = (change: JsonObject): Record<string, string> | undefined => {
    const all: JsonObject = { ...present, ...change };
    const changed = objectFrom(Object.keys(all), (key) => all[key]) as Record<string, string>;
    return sizeOf(changed) <= maxAnnotationBytes ? changed : undefined;
  };
  const annotations =
    fitting(changes) ?? fitting({ ...withoutMarks, [incompleteAnnotation]: complete.name }) ?? present ?? {};
  return {
    apiVersion: to.apiVersion,
    kind: object.kind,
    metadata: Object.keys(annotations).length === 0 ? metadata : { ...metadata, annotations },
    ...(spec === undefined ? {} : { spec }),
    ...(status === undefined ? {} : { status }),
  };
}

function sizeOf(annotations: Readonly<Record<string, string>>): number {
  return Object.entries(annotations).reduce((sum, [key, value]) => sum + key.length + Buffer.byteLength(value), 0);
}
