/**
 * Converts objects of one kind between its versions, through the operator's version. Pure.
 *
 * Guarantees: a round trip returns the same spec, and the same status of the operator's version. A stored object always converts:
 * if `up` or `down` throws, the result is a stand-in that carries the original.
 * Not here: where the remainders are kept (whole-object.ts), and how server-side apply removes fields from them (apply-conversion.ts).
 */
import type { CustomResourceDefinition, StructuralSchema, VersionContent } from '@k8sop/builders/crd';
import { pruneValue, valueProblem } from '@k8sop/builders/internal/crd';
import { isObject } from '@k8sop/builders/internal';
import { sameJson } from '@k8sop/builders/internal/syntax';
import { type KubeObject, RuntimeError } from '@k8sop/runtime';
import { type DefinedKind, redactedMessageOf } from '@k8sop/runtime/internal';
import {
  conversionFailureOf,
  failedAnnotation,
  fitsAnnotations,
  incompleteAnnotation,
  remainderAnnotation,
} from '../conversion-annotations.ts';
import { roundedField } from '../exact-json.ts';
import { copyOf, type JsonObject, memberOf, objectFrom, parseJson } from '../json-object.ts';
import { attempt } from '../attempt.ts';
import { convertPartial, isComplete, partialSchema } from './partial-object.ts';
import type { HiddenList } from './remainder.ts';
import type { Version, VersionedObject, Versions } from './version.ts';
import { encodeWhole, type Purpose, wholeOf, withRemainder } from './whole-object.ts';

export type { Version, VersionedObject };

/** The CRD of this name in the cluster; undefined while it is unknown. */
export type InstalledCrd = (name: string) => CustomResourceDefinition | undefined;

const maxErrorLength = 500;

const withoutData = { [remainderAnnotation]: undefined, [failedAnnotation]: undefined };

const unchanged = (content: VersionContent): VersionContent => content;

export class Converter implements Versions {
  /** The operator's version. */
  readonly own: Version;
  readonly versions: readonly Version[];
  readonly crd: CustomResourceDefinition;

  constructor(kind: DefinedKind, installedCrd?: InstalledCrd) {
    this.crd = kind.crd().toJSON() as CustomResourceDefinition;
    this.versions = this.crd.spec.versions.map(({ name, schema: { openAPIV3Schema: root } }) => {
      const properties = objectFrom(['spec', 'status'], (part) => root.properties?.[part]);
      const schema = { type: 'object', properties, required: root.required ?? [] } as StructuralSchema;
      const { up, down } = kind.conversions?.[name] ?? { up: unchanged, down: unchanged };
      const installedSchema = (): StructuralSchema =>
        installedCrd?.(this.crd.metadata.name ?? '')?.spec.versions.find((version) => version.name === name)?.schema
          .openAPIV3Schema ?? schema;
      const apiVersion = `${this.crd.spec.group}/${name}`;
      return { name, apiVersion, schema, partial: partialSchema(schema), installedSchema, up, down };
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
  convert(given: VersionedObject, apiVersion: string, purpose: Purpose = {}): VersionedObject {
    const object = this.#originalOf(given);
    const [from, to] = [this.version(object.apiVersion), this.version(apiVersion)];
    if (from === to) return object;
    try {
      return this.#encode(object, from, to, purpose);
    } catch (error) {
      const message = redactedMessageOf(error).slice(0, maxErrorLength);
      if (purpose.isApply !== true || isComplete({ spec: object.spec, status: object.status }, from.schema)) {
        return standIn(object, from, to, message);
      }
      // The API server would treat a stand-in as an object without fields, and remove fields that are still applied.
      const subject = `a partial ${object.kind} of a server-side apply from ${from.name} to ${to.name}`;
      throw new RuntimeError('CONVERSION_FAILED', `cannot convert ${subject}: ${message}`, { cause: error });
    }
  }

  /** `object` without the parts of its remainders that edits have made obsolete; as it is if it does not convert. */
  refresh(object: VersionedObject): VersionedObject {
    if (conversionFailureOf(object) !== undefined) return object;
    const version = this.version(object.apiVersion);
    const fresh = attempt(() => this.#encode(object, version, version, { keepsUnknownFields: true })) ?? object;
    return fresh.metadata.annotations?.[incompleteAnnotation] === undefined ? fresh : object;
  }

  /** Identifies each list whose hidden items do not fit `object`. None if it does not convert. */
  conflicts(object: VersionedObject): readonly string[] {
    return this.#conflictingLists(object).map(({ part, isEdited }) => JSON.stringify([part.value, isEdited]));
  }

  /** Whether the spec of `object` replaces an item that has hidden fields in `old`, whatever remainder `object` has. */
  replacesItemOf(object: VersionedObject, old: VersionedObject): boolean {
    const remainder = this.refresh(old).metadata.annotations?.[remainderAnnotation];
    const replaces = (source: VersionedObject): boolean =>
      remainder !== undefined &&
      this.#conflictingLists(withRemainder({ ...source, status: undefined }, remainder)).some(
        ({ hasReplacedItem }) => hasReplacedItem,
      );
    return replaces(object) && !replaces(old);
  }

  /** The result of `up` or `down` alone, without any remainder. One of the versions is the operator's. @throws what they throw. */
  call(content: VersionContent, from: Version, to: Version): VersionContent {
    const convert = (input: unknown): unknown => {
      const copy = copyOf(input) as VersionContent;
      const result: unknown = from === this.own ? to.down(copy) : from.up(copy);
      if (!isObject(result) || result instanceof Promise) {
        throw new TypeError(`${from === this.own ? 'down' : 'up'} must return { spec } synchronously`);
      }
      const status = 'status' in result ? result['status'] : memberOf(input, 'status');
      return pruneValue(copyOf({ spec: result['spec'], status }), to.schema);
    };
    if (isComplete(content, from.schema)) {
      const result = convert(content);
      const field = roundedField(result, content);
      if (field === undefined) return result as VersionContent;
      throw new RangeError(
        `${field} of ${to.name} is computed above 2^53, so it may be rounded; declare it as a string`,
      );
    }
    const { spec, status } = (convertPartial(content, from.schema, convert) ?? {}) as VersionContent;
    return {
      spec: content.spec === undefined ? undefined : (spec ?? {}),
      status: content.status === undefined && sameJson(status, {}) ? undefined : (status ?? (content.status && {})),
    };
  }

  #conflictingLists(object: VersionedObject): readonly HiddenList[] {
    return attempt(() => wholeOf(this, object, this.version(object.apiVersion), {}).conflicts()) ?? [];
  }

  #encode(object: VersionedObject, from: Version, to: Version, purpose: Purpose): VersionedObject {
    const encoded = encodeWhole(this, wholeOf(this, object, from, purpose), to, purpose);
    const annotations = (remainders: string | undefined) => ({
      [remainderAnnotation]: remainders,
      [failedAnnotation]: undefined,
    });
    const result = assemble(object, to, encoded.content, annotations(encoded.annotation('all')), from);
    if (result.metadata.annotations?.[incompleteAnnotation] === undefined) return result;
    return assemble(object, to, encoded.content, annotations(encoded.annotation('without hints')), from);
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

function standIn(object: VersionedObject, from: Version, to: Version, error: string): VersionedObject {
  const failure = (spec: unknown): string => JSON.stringify({ version: from.name, error, spec });
  const content = { status: fittingStatus(object, to) };
  const whole = assemble(object, to, content, { [failedAnnotation]: failure(object.spec) }, from);
  if (conversionFailureOf(whole) !== undefined) return whole;
  return assemble(whole, to, content, { [failedAnnotation]: failure(null) }, from);
}

function fittingStatus({ status }: VersionContent, { schema, partial }: Version): unknown {
  const pruned = pruneValue(copyOf({ status }), schema) as VersionContent;
  return valueProblem(pruned, partial) === undefined ? pruned.status : undefined;
}

/** `object` in version `to`. Annotations that do not fit are left out, and `incompleteAnnotation` names `complete`, the version that has the data. */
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
    return fitsAnnotations(changed) ? changed : undefined;
  };
  const annotations =
    fitting(changes) ?? fitting({ ...withoutData, [incompleteAnnotation]: complete.name }) ?? present ?? {};
  return {
    apiVersion: to.apiVersion,
    kind: object.kind,
    metadata: Object.keys(annotations).length === 0 ? metadata : { ...metadata, annotations },
    ...(spec === undefined ? {} : { spec }),
    ...(status === undefined ? {} : { status }),
  };
}
