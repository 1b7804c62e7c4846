/** `missing-scale-target`, `replicas-with-autoscaler`, `autoscaler-range`, `autoscaler-needs-request`. */
import type { V2HorizontalPodAutoscaler, V2MetricSpec } from '../gen/autoscaling/v2.ts';
import type { KubeObject } from '../kinds/kind.ts';
import type { Inventory, PodSource } from './inventory.ts';
import type { ReportFinding } from './lint-rule.ts';

/** Checks an autoscaler against its target. */
export function lintAutoscaling(object: KubeObject, inventory: Inventory, report: ReportFinding): void {
  if (object.kind !== 'HorizontalPodAutoscaler') return;
  const { spec } = object as V2HorizontalPodAutoscaler;
  if (spec === undefined) return;
  const { kind, name } = spec.scaleTargetRef;
  const { namespace } = object.metadata;
  const minReplicas = spec.minReplicas ?? 1;
  if (minReplicas > spec.maxReplicas) {
    report('autoscaler-range', 'spec.minReplicas', `${minReplicas} exceeds maxReplicas ${spec.maxReplicas}`);
  }
  if (!inventory.has(kind, namespace, name)) {
    report('missing-scale-target', 'spec.scaleTargetRef', `there is no ${kind} ${name}; add it or declare it external`);
    return;
  }
  const target = inventory.find<KubeObject & { spec?: { replicas?: number } }>(kind, namespace, name);
  const [pod] = target === undefined ? [] : inventory.podsOf(target);
  if (pod !== undefined) lintRequests(spec, pod, report);
  const replicas = target?.spec?.replicas;
  if (replicas === undefined) return;
  const message = `${kind} ${name} sets replicas: ${replicas}, which every apply would restore; leave replicas out`;
  report('replicas-with-autoscaler', 'spec.scaleTargetRef', message);
}

/** The default metrics of an autoscaler. */
const defaultMetrics: V2MetricSpec[] = [
  { type: 'Resource', resource: { name: 'cpu', target: { type: 'Utilization', averageUtilization: 80 } } },
];

/** A utilization target needs a resource request. A LimitRange may add one, which is why this is a warning. */
function lintRequests(
  { metrics = defaultMetrics }: NonNullable<V2HorizontalPodAutoscaler['spec']>,
  pod: PodSource,
  report: ReportFinding,
): void {
  const sidecars = (pod.spec.initContainers ?? []).filter(({ restartPolicy }) => restartPolicy === 'Always');
  const containers = [...pod.spec.containers, ...sidecars];
  metrics.forEach(({ resource, containerResource }, index) => {
    const metric = resource ?? containerResource;
    if (metric?.target.type !== 'Utilization') return;
    const measured = containers.filter(
      ({ name }) => containerResource === undefined || name === containerResource.container,
    );
    const lacking = measured.filter(({ resources }) => {
      return resources?.requests?.[metric.name] === undefined && resources?.limits?.[metric.name] === undefined;
    });
    if (lacking.length === 0) return;
    const names = lacking.map(({ name }) => name).join(', ');
    const message = `scales on a percentage of the ${metric.name} request, which ${names} of ${pod.owner.kind} ${pod.owner.metadata.name ?? ''} does not have`;
    report('autoscaler-needs-request', metrics === defaultMetrics ? 'spec' : `spec.metrics[${index}]`, message);
  });
}
