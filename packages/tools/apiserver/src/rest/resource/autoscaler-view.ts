/**
 * HorizontalPodAutoscalers are stored as autoscaling/v2. v1 has one field for the CPU utilisation; everything else that
 * it can't express goes into annotations, so that a write through v1 loses nothing.
 */
import type { JsonValue } from '../../schema/schema-node.ts';
import { isJsonObject, type JsonObject, type KubeObject, type ObjectMeta } from '../../store/kube-object.ts';
import { objectAt, objectsAt } from '../../store/read-member.ts';
import { flatMetric, nestedMetric } from './autoscaler-metric.ts';
import type { ObjectView } from './served-resource.ts';

const prefix = 'autoscaling.alpha.kubernetes.io/';
const metricsKey = `${prefix}metrics`;
const behaviorKey = `${prefix}behavior`;
const currentMetricsKey = `${prefix}current-metrics`;
const conditionsKey = `${prefix}conditions`;

export const autoscalerView: ObjectView = {
  fromStorage: (stored) => {
    const { metrics: _m, behavior, ...spec } = objectAt(stored, 'spec');
    const { currentMetrics: _c, conditions: _s, ...status } = objectAt(stored, 'status');
    const metrics = objectsAt(objectAt(stored, 'spec'), 'metrics');
    const currentMetrics = objectsAt(objectAt(stored, 'status'), 'currentMetrics');
    const conditions = objectsAt(objectAt(stored, 'status'), 'conditions');
    const target = metrics.map((metric) => cpuUtilisation(metric, 'target')).find((value) => value !== undefined);
    const current = currentMetrics
      .map((metric) => cpuUtilisation(metric, 'current'))
      .find((value) => value !== undefined);
    const others = metrics.filter((metric) => cpuUtilisation(metric, 'target') === undefined);
    return {
      kind: 'HorizontalPodAutoscaler',
      apiVersion: 'autoscaling/v1',
      metadata: withAnnotations((stored as KubeObject).metadata, {
        [metricsKey]: others.map((metric) => flatMetric(metric, 'target')),
        [behaviorKey]: isJsonObject(behavior) ? renamed(behavior, (name) => name.charAt(0).toUpperCase()) : [],
        [currentMetricsKey]: currentMetrics.map((metric) => flatMetric(metric, 'current')),
        [conditionsKey]: conditions,
      }),
      spec: { ...spec, ...(target === undefined ? {} : { targetCPUUtilizationPercentage: target }) },
      status: {
        currentReplicas: 0,
        ...status,
        ...(current === undefined ? {} : { currentCPUUtilizationPercentage: current }),
      },
    };
  },
  toStorage: (served) => {
    const { metadata } = served as KubeObject;
    const { targetCPUUtilizationPercentage: target, ...spec } = objectAt(served, 'spec');
    const { currentCPUUtilizationPercentage: current, ...status } = objectAt(served, 'status');
    const annotated = (key: string): JsonValue | undefined => parsed(metadata.annotations?.[key]);
    const listed = (key: string): JsonObject[] => objectsAt({ [key]: annotated(key) ?? [] }, key);
    const others = listed(metricsKey).map((metric) => nestedMetric(metric, 'target'));
    const utilisation = target ?? (others.length === 0 ? 80 : undefined);
    const cpu = utilisation === undefined ? [] : [cpuMetric('target', { type: 'Utilization' }, utilisation)];
    const behavior = annotated(behaviorKey);
    const currentMetrics = listed(currentMetricsKey).map((metric) => nestedMetric(metric, 'current'));
    const currentCpu = current === undefined ? [] : [cpuMetric('current', {}, current)];
    const conditions = listed(conditionsKey);
    return {
      kind: 'HorizontalPodAutoscaler',
      apiVersion: 'autoscaling/v2',
      metadata: withAnnotations(metadata, {}),
      spec: {
        ...spec,
        metrics: [...others, ...cpu],
        ...(isJsonObject(behavior) ? { behavior: renamed(behavior, (name) => name.charAt(0).toLowerCase()) } : {}),
      },
      status: {
        ...status,
        currentMetrics: currentMetrics.length > 0 ? currentMetrics : currentCpu.length > 0 ? currentCpu : null,
        ...(conditions.length === 0 ? {} : { conditions }),
      },
    };
  },
};

function cpuUtilisation({ resource }: JsonObject, side: 'target' | 'current'): JsonValue | undefined {
  if (!isJsonObject(resource) || resource['name'] !== 'cpu') return undefined;
  return objectAt(resource, side)['averageUtilization'];
}

function cpuMetric(side: 'target' | 'current', type: JsonObject, averageUtilization: JsonValue): JsonObject {
  return { type: 'Resource', resource: { name: 'cpu', [side]: { ...type, averageUtilization } } };
}

/** The metadata with these round-trip annotations and no others; empty values have none. */
function withAnnotations(metadata: ObjectMeta, values: Readonly<Record<string, JsonValue>>): ObjectMeta {
  const own = Object.entries(metadata.annotations ?? {}).filter(([key]) => !roundTripKeys.has(key));
  const added = Object.entries(values).filter(([, value]) => !Array.isArray(value) || value.length > 0);
  const { annotations: _, ...rest } = metadata;
  if (own.length + added.length === 0) return rest;
  const annotations = Object.fromEntries([...own, ...added.map(([key, value]) => [key, JSON.stringify(value)])]);
  return { ...rest, annotations };
}

const roundTripKeys = new Set([metricsKey, behaviorKey, currentMetricsKey, conditionsKey]);

/** Kubernetes ignores an annotation that it can't parse. */
function parsed(text: string | undefined): JsonValue | undefined {
  try {
    return text === undefined ? undefined : (JSON.parse(text) as JsonValue);
  } catch {
    return undefined;
  }
}

/** Kubernetes writes the behavior with Go's names, which begin with capitals. */
function renamed(value: JsonObject, initial: (name: string) => string): JsonObject {
  const change = (member: JsonValue): JsonValue =>
    Array.isArray(member) ? member.map(change) : isJsonObject(member) ? renamed(member, initial) : member;
  const members = Object.entries(value).filter(([, member]) => member !== null);
  return Object.fromEntries(members.map(([name, member]) => [initial(name) + name.slice(1), change(member)]));
}
