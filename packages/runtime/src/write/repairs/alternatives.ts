/**
 * Finds the stored fields that are mutually exclusive with a manifest's own, here called alternatives. An alternative is another source of an
 * environment variable or a volume, another handler of a probe or a lifecycle hook, and another port with the same name. Pure.
 *
 * A schema path is a dotted path without list indexes, such as `spec.template.spec.containers.env`.
 */
import { isObject } from '@k8sop/builders/internal';
import {
  asJson,
  type JsonObject,
  type JsonValue,
  type KubeObject,
  type ManagedFieldsEntry,
} from '../../object/kube-object.ts';
import { type FieldSet, foreignEntries } from '../field-set.ts';
import type { Write } from '../merged-content.ts';

/** A path in a `fieldsV1` set, such as `['f:spec', 'f:ports']`. */
export type FieldPath = readonly string[];

/** A field that another manager owns, with that manager's `managedFields` entry. */
export interface ForeignField {
  readonly entry: ManagedFieldsEntry;
  readonly path: FieldPath;
  readonly node: FieldSet;
}

const probes = ['livenessProbe', 'readinessProbe', 'startupProbe'];
const hooks = ['postStart', 'preStop'];
const handlerFields = [...probes, ...hooks];
const handlers = ['exec', 'httpGet', 'tcpSocket', 'grpc', 'sleep'];
/** The fields of a pod spec whose members can be mutually exclusive. */
const exclusiveFields = ['env', 'volumes', 'ports', ...handlerFields];
const exclusivePathsInContainer = ['env', 'ports', ...probes, ...hooks.map((hook) => `lifecycle.${hook}`)];

/** The paths in a pod spec, without list indexes, at which fields can be mutually exclusive. */
export const exclusivePathsInPodSpec: readonly string[] = [
  'volumes',
  ...['containers', 'initContainers'].flatMap((list) => exclusivePathsInContainer.map((path) => `${list}.${path}`)),
];

/**
 * The schema path of the list, probe or hook that contains the `field` of a 422, such as `spec.ports` for `spec.ports[1].name`. The 422 does
 * not identify the other manager's conflicting field: it often names our own field, and its indexes refer to the merged object.
 */
export function exclusivePathOf(field: string): string | undefined {
  const path = field
    .replaceAll(/\[[^\]]*\]/g, '')
    .split('.')
    .slice(0, -1);
  return exclusiveFields.includes(path.at(-1) ?? '') ? path.join('.') : undefined;
}

/** At the given paths, finds the fields of `live` that other managers own and that cannot coexist with those of the manifest. */
export function foreignAlternatives(
  write: Write,
  live: KubeObject,
  schemaPaths: readonly string[],
): readonly ForeignField[] {
  const paths = schemaPaths.flatMap((path) => alternativesAt(path.split('.'), asJson(write.desired), asJson(live)));
  if (paths.length === 0) return [];
  return foreignEntries(live, write).flatMap((entry) =>
    paths.flatMap((path) => {
      const node = path.reduce((parent, name) => parent?.[name], entry.fieldsV1 as FieldSet | undefined);
      return node === undefined ? [] : [{ entry, path, node }];
    }),
  );
}

/** Walks a schema path through both objects, and returns the fields of `live` that cannot coexist with those of `desired`. */
function alternativesAt(
  [name = '', ...rest]: readonly string[],
  desired: JsonObject,
  live: JsonObject,
): readonly FieldPath[] {
  const [ours, theirs] = [desired[name], live[name]];
  const below = (one: JsonValue | undefined, other: JsonValue | undefined): readonly FieldPath[] => {
    if (!isObject(one) || !isObject(other)) return [];
    const pair = [one as JsonObject, other as JsonObject] as const;
    return rest.length > 0 ? alternativesAt(rest, ...pair) : otherUnionMembers(name, ...pair);
  };
  if (!Array.isArray(ours) || !Array.isArray(theirs)) return below(ours, theirs).map((path) => [`f:${name}`, ...path]);
  const [items, others] = [ours as JsonObject[], theirs as JsonObject[]];
  if (name === 'ports') return otherPorts(items, others).map((key) => ['f:ports', key]);
  return items.flatMap((item) => {
    const sameName = others.find((other) => other['name'] === item['name']);
    return below(item, sameName).map((path) => [`f:${name}`, `k:${JSON.stringify({ name: item['name'] })}`, ...path]);
  });
}

/** If the manifest sets exactly one member of a union, such as one source of a volume, returns the other members that the live object sets. */
function otherUnionMembers(union: string, ours: JsonObject, theirs: JsonObject): readonly FieldPath[] {
  const isMember = (name: string): boolean =>
    handlerFields.includes(union) ? handlers.includes(name) : name !== 'name';
  const [chosen, ...more] = Object.keys(ours).filter((name) => isMember(name) && Boolean(ours[name]));
  if (chosen === undefined || more.length > 0) return [];
  const others = Object.keys(theirs).flatMap((name) => (isMember(name) && name !== chosen ? [[`f:${name}`]] : []));
  return chosen === 'valueFrom' ? [...others, ...alternativesAt([chosen], ours, theirs)] : others;
}

/** Returns the keys of the live ports that share a name with one of ours, but have another number or protocol. */
function otherPorts(ours: readonly JsonObject[], theirs: readonly JsonObject[]): readonly string[] {
  const moved = theirs.filter((other) => {
    const sameName = ours.filter((one) => portName(one) !== undefined && portName(one) === portName(other));
    return sameName.length > 0 && !sameName.some((one) => portKey(one) === portKey(other));
  });
  const keys = moved.map(portKey);
  // If such a port now has the number of another of our ports, the apply would merge the two and keep the wrong `targetPort`.
  return ours.some((one) => keys.includes(portKey(one))) ? [] : keys;
}

function portKey({ port, containerPort, protocol = 'TCP' }: JsonObject): string {
  return `k:${JSON.stringify({ containerPort, port, protocol })}`;
}

/** The name that must be unique. A container may have several unnamed ports, but a Service only one, so its missing name counts as `''`. */
function portName({ name, port }: JsonObject): JsonValue | undefined {
  return name || (port === undefined ? undefined : '');
}
