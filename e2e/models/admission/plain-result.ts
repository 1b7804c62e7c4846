/** The pod spec that the handlers' own edits give, apart from the two kinds of item that the manual says k8sop skips. */
import { isDeepStrictEqual } from 'node:util';
import type { V1EnvVar, V1PodSpec } from '@k8sop/builders/k8s/core/v1';
import { app, containersOf, edits } from './edits.ts';
import type { Rule } from './history.ts';

export function plainResult(given: V1PodSpec, mutators: readonly Rule[]): V1PodSpec {
  const spec = structuredClone(given);
  for (const { edits: names, tag, id } of mutators) {
    const taken = containersOf(spec).map(({ name }) => name);
    // A mark survives the copy that a handler makes of an item.
    for (const item of listsOf(spec).flat()) Object.assign(item, { isOld: true });
    for (const name of names) edits[name]?.(spec, tag, id);
    for (const list of [spec.initContainers ?? [], spec.containers]) skip(list, ({ name }) => taken.includes(name));
    for (const list of listsOf(spec).slice(2)) {
      skip(list, (item, at) => {
        const hasEqual = list.some((other, index) => ('isOld' in other || index < at) && isEqual(other, item));
        return hasEqual && (list !== app(spec).env || isEqual(valuesOf(list), valuesOf(list.toSpliced(at, 1))));
      });
    }
  }
  return spec;
}

function listsOf(spec: V1PodSpec): object[][] {
  const { env, ports, volumeMounts } = app(spec);
  return [spec.initContainers, spec.containers, spec.volumes, spec.tolerations, env, ports, volumeMounts].map(
    (list) => list ?? [],
  );
}

function skip<T extends object>(list: T[], isSkipped: (item: T, at: number) => boolean): void {
  for (const item of list.filter((one) => !('isOld' in one))) {
    if (isSkipped(item, list.indexOf(item))) list.splice(list.indexOf(item), 1);
  }
}

/** As the kubelet computes them. */
function valuesOf(env: readonly object[]): object {
  const values: Record<string, string> = {};
  for (const { name, value = '' } of env as V1EnvVar[]) {
    values[name] = value.replace(/\$\((\w+)\)/, (reference, other: string) => values[other] ?? reference);
  }
  return values;
}

const isEqual = (a: object, b: object): boolean => isDeepStrictEqual(comparable(a), comparable(b));

const ignoredFields =
  /^(isOld|apiVersion|defaultMode|imagePullPolicy|terminationMessage.*|dnsPolicy|enableServiceLinks|preemptionPolicy|priority|restartPolicy|schedulerName|securityContext|serviceAccount.*|terminationGracePeriodSeconds)$/;
const spellings: Readonly<Record<string, string>> = { '0.1': '100m', '0.5': '500m', '1024Ki': '1Mi', '1024Mi': '1Gi' };

/** Without the defaults, and without the items that the API server and the other webhook add. */
export function comparable(value: unknown): unknown {
  if (typeof value === 'string') return ['', '0', 'TCP'].includes(value) ? undefined : (spellings[value] ?? value);
  if (typeof value !== 'object' || value === null) return value === false ? undefined : value;
  if (Array.isArray(value)) {
    const own = value.filter(({ name, key }) => !/^(REGION|kube-api-access-|node\.kubernetes)/.test(name ?? key));
    return own.length === 0 ? undefined : own.map(comparable);
  }
  // The requests of a pod default to its limits.
  const isKept = (name: string): boolean => !ignoredFields.test(name) && !(name === 'requests' && 'limits' in value);
  const fields = Object.entries(value)
    .map(([name, field]) => [name, isKept(name) ? comparable(field) : undefined])
    .filter(([, field]) => field !== undefined);
  return fields.length === 0 ? undefined : Object.fromEntries(fields);
}

/** Whether the API server has to reject the spec, because two items have one key. */
export function hasCollision(spec: V1PodSpec): boolean {
  const { ports = [], volumeMounts = [] } = app(spec);
  return [
    containersOf(spec).map(({ name }) => name),
    spec.volumes?.map(({ name }) => name) ?? [],
    ports.flatMap(({ name }) => name ?? []),
    volumeMounts.map(({ mountPath }) => mountPath),
  ].some((keys) => new Set(keys).size < keys.length);
}
