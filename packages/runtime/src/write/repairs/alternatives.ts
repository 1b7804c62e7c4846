/**
 * The fields of a built-in object that can never be valid beside a manifest: another source of a variable or a volume, another action of a
 * probe or a hook, and another port of the same name. Pure.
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

/** Names of nodes in a field set. */
export type FieldPath = readonly string[];

/** A field in the entry of another manager. */
export interface ForeignField {
  readonly entry: ManagedFieldsEntry;
  readonly path: FieldPath;
  readonly node: FieldSet;
}

const probes = ['livenessProbe', 'readinessProbe', 'startupProbe'];
const hooks = ['postStart', 'preStop'];
const holdersOfActions = [...probes, ...hooks];
const actions = ['exec', 'httpGet', 'tcpSocket', 'grpc', 'sleep'];
const places = ['env', 'volumes', 'ports', ...holdersOfActions];
const placesInContainer = ['env', 'ports', ...probes, ...hooks.map((hook) => `lifecycle.${hook}`)];

export const placesInPodSpec: readonly string[] = [
  'volumes',
  ...['containers', 'initContainers'].flatMap((list) => placesInContainer.map((place) => `${list}.${place}`)),
];

/**
 * The list, probe or hook that holds the `field` of a 422, such as `spec.ports` for `spec.ports[1].name`. The 422 often names our own
 * field, and its indexes are those of the merged object, so it gives only the place.
 */
export function placeOf(field: string): string | undefined {
  const path = field
    .replaceAll(/\[[^\]]*\]/g, '')
    .split('.')
    .slice(0, -1);
  return places.includes(path.at(-1) ?? '') ? path.join('.') : undefined;
}

/** The alternatives to the manifest that other managers own at these places of `live`. */
export function foreignAlternatives(write: Write, live: KubeObject, at: readonly string[]): readonly ForeignField[] {
  const paths = at.flatMap((place) => alternativesAt(place.split('.'), asJson(write.desired), asJson(live)));
  if (paths.length === 0) return [];
  return foreignEntries(live, write).flatMap((entry) =>
    paths.flatMap((path) => {
      const node = path.reduce((parent, name) => parent?.[name], entry.fieldsV1 as FieldSet | undefined);
      return node === undefined ? [] : [{ entry, path, node }];
    }),
  );
}

/** What `live` has at a place that cannot exist beside what `desired` has there. */
function alternativesAt(
  [name = '', ...rest]: readonly string[],
  desired: JsonObject,
  live: JsonObject,
): readonly FieldPath[] {
  const [ours, theirs] = [desired[name], live[name]];
  const below = (one: JsonValue | undefined, other: JsonValue | undefined): readonly FieldPath[] => {
    if (!isObject(one) || !isObject(other)) return [];
    const pair = [one as JsonObject, other as JsonObject] as const;
    return rest.length > 0 ? alternativesAt(rest, ...pair) : otherMembers(name, ...pair);
  };
  if (!Array.isArray(ours) || !Array.isArray(theirs)) return below(ours, theirs).map((path) => [`f:${name}`, ...path]);
  const [items, others] = [ours as JsonObject[], theirs as JsonObject[]];
  if (name === 'ports') return otherPorts(items, others).map((key) => ['f:ports', key]);
  return items.flatMap((item) => {
    const namesake = others.find((other) => other['name'] === item['name']);
    return below(item, namesake).map((path) => [`f:${name}`, `k:${JSON.stringify({ name: item['name'] })}`, ...path]);
  });
}

/** Of a union in which the manifest has chosen exactly one member. */
function otherMembers(place: string, ours: JsonObject, theirs: JsonObject): readonly FieldPath[] {
  const isMember = (name: string): boolean =>
    holdersOfActions.includes(place) ? actions.includes(name) : name !== 'name';
  const [chosen, ...more] = Object.keys(ours).filter((name) => isMember(name) && Boolean(ours[name]));
  if (chosen === undefined || more.length > 0) return [];
  const others = Object.keys(theirs).flatMap((name) => (isMember(name) && name !== chosen ? [[`f:${name}`]] : []));
  return chosen === 'valueFrom' ? [...others, ...alternativesAt([chosen], ours, theirs)] : others;
}

/** The keys of the ports that have the name of one of ours, and another number or protocol. */
function otherPorts(ours: readonly JsonObject[], theirs: readonly JsonObject[]): readonly string[] {
  const moved = theirs.filter((other) => {
    const namesakes = ours.filter((one) => portName(one) !== undefined && portName(one) === portName(other));
    return namesakes.length > 0 && !namesakes.some((one) => portKey(one) === portKey(other));
  });
  const keys = moved.map(portKey);
  // A port that has moved to the key of another of ours would be merged with that one, and give it its `targetPort`.
  return ours.some((one) => keys.includes(portKey(one))) ? [] : keys;
}

function portKey({ port, containerPort, protocol = 'TCP' }: JsonObject): string {
  return `k:${JSON.stringify({ containerPort, port, protocol })}`;
}

/** A container may have several ports without a name, and a Service only one. */
function portName({ name, port }: JsonObject): JsonValue | undefined {
  return name || (port === undefined ? undefined : '');
}
