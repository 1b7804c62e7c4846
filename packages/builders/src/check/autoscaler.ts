/** Autoscalers: target, range and percentages. */
import type { Report } from '../builder-error.ts';
import type { V2HorizontalPodAutoscalerSpec, V2HPAScalingRules, V2MetricSpec } from '../gen/autoscaling/v2.ts';
import { checkWhole } from './numbers.ts';
import { checkOneOf } from './one-of.ts';

/** Reports what the API rejects in the spec of an autoscaler. */
export function checkAutoscaler(spec: Partial<V2HorizontalPodAutoscalerSpec> | undefined, report: Report): void {
  const { scaleTargetRef, minReplicas, maxReplicas, metrics = [] } = spec ?? {};
  if (scaleTargetRef === undefined) report('MISSING_CALL', 'spec.scaleTargetRef', 'call .target()');
  if (maxReplicas === undefined) report('MISSING_CALL', 'spec.maxReplicas', 'call .maxReplicas()');
  checkWhole(maxReplicas, 'spec.maxReplicas', report, 1);
  const scalesToZero = metrics.some(({ type }) => type === 'Object' || type === 'External');
  checkWhole(minReplicas, 'spec.minReplicas', report, scalesToZero ? 0 : 1);
  if (maxReplicas !== undefined && (minReplicas ?? 1) > maxReplicas) {
    report('RANGE', 'spec.minReplicas', `${minReplicas ?? 1} is above maxReplicas ${maxReplicas}`);
  }
  for (const [index, metric] of metrics.entries()) checkMetric(metric, `spec.metrics[${index}]`, report);
  for (const direction of ['scaleUp', 'scaleDown'] as const) {
    const rules = spec?.behavior?.[direction];
    if (rules) checkScalingRules(rules, `spec.behavior.${direction}`, report);
  }
}

/** The target fields of each metric source; one must be set, and only an object's target may have both. */
const targetFields: Readonly<Record<string, readonly string[]>> = {
  resource: ['averageUtilization', 'averageValue'],
  containerResource: ['averageUtilization', 'averageValue'],
  pods: ['averageValue'],
  object: ['value', 'averageValue'],
  external: ['value', 'averageValue'],
};

function checkMetric(metric: V2MetricSpec, path: string, report: Report): void {
  const source = `${metric.type?.[0]?.toLowerCase()}${metric.type?.slice(1)}` as 'resource';
  const fields = targetFields[source];
  if (fields === undefined) return; // a source of a later API server
  checkOneOf(metric, [source], path, report);
  const target = metric[source]?.target;
  if (target === undefined) return;
  const at = `${path}.${source}.target`;
  const isObjectWithValue = metric.type === 'Object' && target.value !== undefined;
  if (!isObjectWithValue) checkOneOf(target, fields, at, report);
  checkWhole(target.averageUtilization, `${at}.averageUtilization`, report, 1);
}

function checkScalingRules(rules: V2HPAScalingRules, path: string, report: Report): void {
  const { stabilizationWindowSeconds, policies } = rules;
  checkWhole(stabilizationWindowSeconds, `${path}.stabilizationWindowSeconds`, report, 0, 3600);
  if (policies?.length === 0)
    report('REQUIRED', `${path}.policies`, 'needs at least one policy; add one, or omit the list');
  for (const [index, { value, periodSeconds }] of (policies ?? []).entries()) {
    checkWhole(value, `${path}.policies[${index}].value`, report, 1);
    checkWhole(periodSeconds, `${path}.policies[${index}].periodSeconds`, report, 1, 1800);
  }
}
