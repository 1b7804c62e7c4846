/** One container in its pod: what the pod's own settings and the container's place in it allow. */
import type { Report } from '../builder-error.ts';
import type { V1Container, V1PodSpec } from '../gen/core/v1.ts';

/** Fields that only long-running containers may have. */
const longRunningFields = ['lifecycle', 'livenessProbe', 'readinessProbe', 'startupProbe'] as const;

/** Reports what the API rejects in a container of `list` because of its pod. */
export function checkContainerInPod(
  container: V1Container,
  list: 'initContainers' | 'containers',
  pod: Partial<V1PodSpec>,
  path: string,
  report: Report,
): void {
  const runsToCompletion = list === 'initContainers' && container.restartPolicy !== 'Always';
  for (const field of longRunningFields) {
    if (!runsToCompletion || container[field] === undefined) continue;
    if (Object.keys(container[field]).join() === 'stopSignal') continue; // a server without that feature drops the field
    report(
      'CONFLICT',
      `${path}.${field}`,
      'an init container runs to completion; call .sidecar() for a container that keeps running',
    );
  }
  if (!pod.hostNetwork || list !== 'containers') return;
  for (const [index, { containerPort, hostPort }] of (container.ports ?? []).entries()) {
    if (!hostPort || hostPort === containerPort) continue;
    report('PORT', `${path}.ports[${index}].hostPort`, `${hostPort} must be ${containerPort} with hostNetwork`);
  }
}
