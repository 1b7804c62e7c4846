/** The `/scale` view of an object: `autoscaling/v1 Scale` read from its scale paths and written back to its spec. */
import type { ScalePaths } from '../schema/validate-custom-resource.ts';
import type { JsonValue } from '../schema/schema-node.ts';
import { isJsonObject, type JsonObject, type KubeObject } from '../store/kube-object.ts';
import { valueAt } from '../store/read-member.ts';

/** The scale paths of built-in workloads. Their selector is an object, which `/scale` shows as a string. */
export const builtinScalePaths: ScalePaths = {
  specReplicasPath: '.spec.replicas',
  statusReplicasPath: '.status.replicas',
  labelSelectorPath: undefined,
};

/** `selector` is the selector string for built-in kinds; custom resources keep theirs at `labelSelectorPath`. */
export function scaleOf(object: KubeObject, paths: ScalePaths, selector?: string): JsonObject {
  const { name, namespace, uid, resourceVersion, creationTimestamp } = object.metadata;
  const spec = valueAt(object, steps(paths.specReplicasPath));
  const status = valueAt(object, steps(paths.statusReplicasPath));
  const shownSelector =
    selector ?? (paths.labelSelectorPath === undefined ? '' : valueAt(object, steps(paths.labelSelectorPath)));
  const metadata = Object.entries({ name, namespace, uid, resourceVersion, creationTimestamp });
  return {
    kind: 'Scale',
    apiVersion: 'autoscaling/v1',
    metadata: Object.fromEntries(metadata.filter((entry): entry is [string, string] => typeof entry[1] === 'string')),
    // Scale's spec.replicas is left out when it is zero
    spec: typeof spec === 'number' && spec !== 0 ? { replicas: spec } : {},
    status: {
      replicas: typeof status === 'number' ? status : 0,
      ...(typeof shownSelector === 'string' && shownSelector !== '' ? { selector: shownSelector } : {}),
    },
  };
}

/** The object with the replicas of a Scale at `specReplicasPath`; shares all else. */
export function withReplicas(object: KubeObject, paths: ScalePaths, replicas: number): KubeObject {
  return write(object, steps(paths.specReplicasPath), replicas) as KubeObject;
}

/** The value at `specReplicasPath`. */
export function replicasIn(object: KubeObject, paths: ScalePaths): JsonValue | undefined {
  return valueAt(object, steps(paths.specReplicasPath));
}

function write(object: JsonObject, path: readonly string[], value: JsonValue): JsonObject {
  const [first = '', ...rest] = path;
  const member = object[first];
  if (rest.length === 0) return member === value ? object : { ...object, [first]: value };
  return { ...object, [first]: write(isJsonObject(member) ? member : {}, rest, value) };
}

function steps(path: string): string[] {
  return path.split('.').filter((step) => step !== '');
}
