/** What admission needs to know about conversions: which writes would lose data, and how handlers see an object. */
import type { StructuralSchema } from '@k8sop/builders/crd';
import { defaultValue, statusRemainderField, valueProblem } from '@k8sop/builders/internal/crd';
import { sameJson } from '@k8sop/builders/internal/syntax';
import type { KubeObject } from '@k8sop/runtime';
import { allowed, denied, patched, type ReviewRequest, type Verdict } from './admission-review.ts';
import {
  conversionFailureOf,
  failedAnnotation,
  incompleteAnnotation,
  remainderAnnotation,
} from '../conversion-annotations.ts';
import type { Converter, VersionedObject } from '../conversion/converter.ts';
import { memberOf } from '../json-object.ts';
import { withoutNulls } from '../conversion/partial-object.ts';
import { fieldSchema } from '../conversion/remainder.ts';
import { withoutRemainders, withRemainder } from '../conversion/whole-object.ts';

/** An apply leaves null where it removes the last member. */
const exists = (path: string): string => `has(${path}) && ${path} != null`;
const has = (key: string, object = 'object'): string =>
  `${exists(`${object}.metadata.annotations`)} && '${key}' in ${object}.metadata.annotations`;
const annotation = (object: string, key: string): string =>
  `(${has(key, object)} ? ${object}.metadata.annotations['${key}'] : '')`;
const changed = (key: string): string => `${annotation('object', key)} != ${annotation('oldObject', key)}`;

/** CEL. The annotations hold the part of the spec that the written version cannot express. */
export const specChanged: string = [
  'oldObject == null',
  'has(object.spec) != has(oldObject.spec)',
  'has(object.spec) && object.spec != oldObject.spec',
  changed(remainderAnnotation),
  changed(failedAnnotation),
].join(' || ');

/** CEL. A stand-in that stays the same passes, so that its finalizers can be removed. */
export const losesData: string = `${has(incompleteAnnotation)} || ${has(failedAnnotation)} && (oldObject == null || ${changed(failedAnnotation)})`;

const statusRemainder = (object: string): string =>
  `(${exists(`${object}.status`)} && has(${object}.status.${statusRemainderField}) ? ${object}.status.${statusRemainderField} : '')`;
const isStatusWrite = "has(request.subResource) && request.subResource == 'status'";

const editsStatus = `${statusRemainder('object')} != '' && (!has(oldObject.status) || object.status != oldObject.status)`;
const editsBesideRemainder = `${isStatusWrite} ? ${editsStatus} : ${has(remainderAnnotation)} && (${specChanged})`;
const setsRemainder =
  `${isStatusWrite} ? ${statusRemainder('object')} != '' && ${statusRemainder('object')} != ${statusRemainder('oldObject')}` +
  ` : ${has(remainderAnnotation)} && (oldObject == null || ${changed(remainderAnnotation)})`;

/** CEL, for `guardRemainders`. An edit in the storage version must work without a pod, so `refreshRemainders` checks that. */
export function needsGuard(storageVersion: string): string {
  return `request.resource.version == '${storageVersion}' ? (${setsRemainder}) : (${editsBesideRemainder})`;
}

/** CEL, for `refreshRemainders`. */
export function needsRefresh(storageVersion: string): string {
  const dropsAnnotations = `oldObject != null && ${annotation('oldObject', remainderAnnotation)} != '' && !(${has(remainderAnnotation)})`;
  return `request.resource.version == '${storageVersion}' && (${editsBesideRemainder}) || ${dropsAnnotations}`;
}

/** Denies a write that hidden list items would change, or whose remainders newly violate the schema of their version. */
export function guardRemainders({ object, oldObject, subResource }: ReviewRequest, converter: Converter): Verdict {
  const conflictsIn = (source: VersionedObject): readonly string[] =>
    converter.conflicts(subResource === 'status' ? source : { ...source, status: undefined });
  const hasConflict = conflictsIn(object).some((conflict) => !oldObject || !conflictsIn(oldObject).includes(conflict));
  // An apply converts the object to the version of its last manifest and back, so it arrives with a remainder that fits the new items.
  if (hasConflict || (oldObject && converter.replacesItemOf(object, oldObject))) {
    const problem = `this write conflicts with list items or their fields that ${converter.version(object.apiVersion).name} does not show`;
    return denied(422, `${problem}; make it in ${converter.own.apiVersion}`);
  }
  const others = converter.versions.filter(({ apiVersion }) => apiVersion !== object.apiVersion);
  for (const { apiVersion, name, schema } of others) {
    const problemsIn = (source: VersionedObject): readonly string[] => {
      const converted = converter.convert(source, apiVersion);
      return conversionFailureOf(converted) === undefined ? problemsOf(converted, schema, '') : [];
    };
    const problems = problemsIn(object);
    if (problems.length === 0) continue;
    const known = new Set([withoutRemainders(object), oldObject ?? []].flat().flatMap(problemsIn));
    const added = problems.find((problem) => !known.has(problem));
    if (added === undefined) continue;
    const fix = `write the object in ${name}, or correct ${remainderAnnotation}`;
    return denied(422, `with the fields that k8sop keeps for ${name}, ${added.replace(/^[.:] ?/, '')}; ${fix}`);
  }
  return allowed;
}

/**
 * Keeps the remainder right where the API server calls no conversion. After a write in the storage version, the remainder of a removed
 * list item would stay, and apply to a later item of the same name.
 */
export function refreshRemainders(review: ReviewRequest, converter: Converter): Verdict {
  const { object, oldObject } = review;
  // Schema validation rejects a null that an apply has left. After a patch, the API server would drop it with its map entry instead.
  const hasNulls = !sameJson(object, withoutNulls(object, converter.version(object.apiVersion).schema));
  if (hasNulls || conversionFailureOf(object) !== undefined) return allowed;
  const isStatus = review.subResource === 'status';
  const remainderIn = ({ metadata, status }: VersionedObject): unknown =>
    isStatus ? memberOf(status, statusRemainderField) : metadata.annotations?.[remainderAnnotation];
  const having = (value: unknown): VersionedObject =>
    isStatus
      ? { ...object, status: { ...(object.status as object), [statusRemainderField]: value } }
      : withRemainder(object, (value as string | undefined) ?? '');
  const continuesOld =
    oldObject && (remainderIn(object) === remainderIn(oldObject) || (!isStatus && lostAnnotations(object, oldObject)));
  const current = continuesOld ? having(remainderIn(converter.refresh(oldObject))) : object;
  const verdict = guardRemainders({ ...review, object: current }, converter);
  const value = remainderIn(converter.refresh(current)) || undefined;
  if (!verdict.allowed || value === remainderIn(object)) return verdict;
  if (!isStatus && !object.metadata.annotations)
    return patched([{ op: 'add', path: '/metadata/annotations', value: { [remainderAnnotation]: value } }]);
  const path = isStatus
    ? `/status/${statusRemainderField}`
    : `/metadata/annotations/${remainderAnnotation.replace('/', '~1')}`;
  return patched([value === undefined ? { op: 'remove', path } : { op: 'add', path, value }]);
}

/** An apply that drops the last managed annotation removes all others too, unless a manager of another version causes a conversion. */
function lostAnnotations(object: VersionedObject, old: VersionedObject): boolean {
  const [before, after] = [old, object].map(({ metadata }) => Object.keys(metadata.annotations ?? {}).length);
  const hasOneVersion = old.metadata.managedFields?.every(({ apiVersion }) => apiVersion === old.apiVersion) === true;
  return after === 0 && Number(before) > 1 && hasOneVersion;
}

/** Every violation, without list indexes, so that moving an item adds none. */
function problemsOf(value: unknown, schema: StructuralSchema | undefined, path: string): readonly string[] {
  if (schema === undefined) return [];
  const { properties: _p, additionalProperties: _a, items, ...rules } = schema;
  const inner = Object.entries(typeof value === 'object' ? (value ?? {}) : {}).flatMap(([name, member]) =>
    Array.isArray(value)
      ? problemsOf(member, items, `${path}[]`)
      : problemsOf(member, fieldSchema(schema, name), `${path}.${name}`),
  );
  return [valueProblem(value, rules, path.slice(-200)) ?? [], inner].flat();
}

/** Denies a write that would store an object without all of its data. The API server sends only objects that match `losesData`. */
export function guardConversion({ object }: ReviewRequest): Verdict {
  const complete = object.metadata.annotations?.[incompleteAnnotation];
  if (complete !== undefined) {
    const problem = `this write would lose fields that only ${complete} has, because they exceed the 256 KiB of annotations`;
    return denied(
      422,
      `${problem}; write the object in ${complete} without ${incompleteAnnotation}, or make it smaller`,
    );
  }
  const failure = conversionFailureOf(object);
  return denied(422, failure ?? `the annotation ${failedAnnotation} is managed by k8sop; remove it`);
}

/** `object` in the operator's version, with the defaults of that version's schema. */
export function inOwnVersion(object: VersionedObject, converter: Converter): KubeObject {
  const { own } = converter;
  const converted = converter.convert(object, own.apiVersion);
  const isAsSent = converted === object || conversionFailureOf(converted) !== undefined;
  return isAsSent ? converted : (defaultValue(converted, own.schema) as KubeObject);
}
