/**
 * Metrics of autoscalers in the flat form that autoscaling/v1 keeps in annotations (`targetAverageValue`), and in the
 * nested form of v2 (`target.averageValue`). The status uses `current` where the spec uses `target`.
 */
import { isJsonObject, type JsonObject } from '../../store/kube-object.ts';
import { objectAt } from '../../store/read-member.ts';

export type MetricSide = 'target' | 'current';

/** Maps each field of the flat form to its path in the nested form. */
function fieldsOf(source: string, side: MetricSide): readonly (readonly [flat: string, ...nested: string[]])[] {
  const selector = source === 'external' ? 'metricSelector' : 'selector';
  const metric = [['metricName', 'metric', 'name'] as const, [selector, 'metric', 'selector'] as const];
  switch (source) {
    case 'object':
      return [
        ['target', 'describedObject'],
        ...metric,
        [`${side}Value`, side, 'value'],
        ['averageValue', side, 'averageValue'],
      ];
    case 'pods':
      return [...metric, [`${side}AverageValue`, side, 'averageValue']];
    case 'external':
      return [...metric, [`${side}Value`, side, 'value'], [`${side}AverageValue`, side, 'averageValue']];
    default:
      return [
        ['name', 'name'],
        ['container', 'container'],
        [`${side}AverageUtilization`, side, 'averageUtilization'],
        [`${side}AverageValue`, side, 'averageValue'],
      ];
  }
}

const sources = ['object', 'pods', 'resource', 'containerResource', 'external'];

function convert(metric: JsonObject, change: (source: string, value: JsonObject) => JsonObject): JsonObject {
  const converted: JsonObject = { type: metric['type'] ?? '' };
  for (const source of sources) {
    const value = metric[source];
    if (isJsonObject(value)) converted[source] = change(source, value);
  }
  return converted;
}

export function flatMetric(metric: JsonObject, side: MetricSide): JsonObject {
  return convert(metric, (source, nested) => {
    const flat: JsonObject = {};
    for (const [name, ...path] of fieldsOf(source, side)) {
      const value = objectAt(nested, ...path.slice(0, -1))[path.at(-1) ?? ''];
      if (value !== undefined) flat[name] = value;
    }
    // v1 always writes this one
    if (source === 'object') flat[`${side}Value`] ??= '0';
    return flat;
  });
}

export function nestedMetric(metric: JsonObject, side: MetricSide): JsonObject {
  return convert(metric, (source, flat) => {
    const nested: JsonObject = {};
    for (const [name, ...path] of fieldsOf(source, side)) {
      const value = flat[name];
      const isPadding = source === 'object' && name === `${side}Value` && value === '0' && 'averageValue' in flat;
      if (value === undefined || isPadding) continue;
      const [first = '', second] = path;
      if (second === undefined) nested[first] = value;
      else nested[first] = { ...objectAt(nested, first), [second]: value };
    }
    const target = objectAt(nested, 'target');
    if (side === 'target') nested['target'] = { type: targetType(source, target), ...target };
    return nested;
  });
}

/** The flat form doesn't name the type: it follows from which values are set. */
function targetType(source: string, target: JsonObject): string {
  if ('averageUtilization' in target) return 'Utilization';
  return 'averageValue' in target && (source === 'object' || !('value' in target)) ? 'AverageValue' : 'Value';
}
