/** Warnings about an imported file: likely mistakes, which the code keeps, and the parts that it omits. */
import { readingProblems } from '../check/definition.ts';
import { builtInKinds } from '../gen/kind-tokens.ts';
import type { Kind, KubeObject } from '../kinds/kind.ts';
import { kindOf } from '../kinds/kind-of.ts';
import { closest } from '../schema/closest.ts';
import { typeOfKind } from '../schema/definitions.ts';
import { unknownFields } from '../schema/index.ts';
import { groupOf } from '../syntax/api-group.ts';
import { deadParts } from './without-dead-parts.ts';

const omittedOwners = {
  path: 'metadata.ownerReferences',
  message:
    'omitted, because the garbage collector of another cluster would delete the object. To keep them, remove metadata.uid from the input',
};

/** A warning for each kind and field that the API does not have, each value that it could not read, and each omitted part. */
export function importWarnings(object: KubeObject): readonly string[] {
  const { apiVersion, kind, metadata } = object;
  const name = `${kind} "${metadata.name ?? metadata.generateName}"`;
  const near = nearKind(apiVersion, kind);
  const unread = readingProblems(object, typeOfKind(apiVersion, kind), { nulls: true, complete: false });
  const omitted = metadata.uid !== undefined && metadata.ownerReferences?.length ? [omittedOwners] : [];
  const fields = [...unknownFields(object), ...unread, ...omitted, ...deadParts(object)].map(
    ({ path, message }) => `${name} ${path}: ${message}`,
  );
  if (near === undefined) return fields;
  return [`${name}: there is no ${apiVersion} ${kind}; did you mean ${near.apiVersion} ${near.kind}?`, ...fields];
}

/**
 * The current group or correct spelling of a built-in kind; undefined for kinds that exist, and for custom resources.
 */
function nearKind(apiVersion: string, kind: string): Kind<KubeObject> | undefined {
  if (kindOf(apiVersion, kind) !== undefined) return undefined;
  const group = groupOf(apiVersion);
  const isOurs = group === 'extensions' || builtInKinds.some((known) => groupOf(known.apiVersion) === group);
  if (!isOurs) return undefined;
  const near = closest(
    kind,
    builtInKinds.map((known) => known.kind),
  );
  const same = builtInKinds.filter((known) => known.kind === near);
  return (
    same.find((known) => known.apiVersion === apiVersion) ?? same.findLast((known) => /v\d+$/.test(known.apiVersion))
  );
}
