/** Rules about single containers and names: image tags, and the optional `require-…` rules. */
import { undeclaredPorts } from '../check/probe.ts';
import type { V1Container } from '../gen/core/v1.ts';
import type { KubeObject } from '../kinds/kind.ts';
import type { Inventory, PodSource } from './inventory.ts';
import type { ReportFinding } from './lint-rule.ts';
import { allContainers } from './pod-references.ts';

/** Longest name of a StatefulSet whose revision label still fits. */
export const maxStatefulSetName = 52;

/** Workloads with long-running pods. */
const longRunningKinds = new Set(['Deployment', 'StatefulSet', 'DaemonSet', 'ReplicaSet']);

/** Checks the containers of `object`. */
export function lintPods(object: KubeObject, inventory: Inventory, report: ReportFinding): void {
  const name = object.metadata.name ?? '';
  if (object.kind === 'StatefulSet' && name.length > maxStatefulSetName) {
    const message = `${name.length} characters; above ${maxStatefulSetName} the revision label of its pods overflows`;
    report('stateful-set-name', 'metadata.name', message);
  }
  for (const pod of inventory.podsOf(object)) {
    for (const { container, path } of allContainers(pod)) {
      lintImage(container, path, report);
      lintRequirements(container, path, pod, report);
      lintProbePorts(container, path, report);
    }
    if (longRunningKinds.has(object.kind)) lintProbes(pod, report);
  }
}

function lintImage({ image }: V1Container, path: string, report: ReportFinding): void {
  if (image === undefined) return;
  if (/\s/.test(image))
    return report('image-tag', `${path}.image`, `"${image}" contains whitespace, so no node can pull it`);
  if (image.includes('@')) return;
  const tag = /:([^/:]+)$/.exec(image)?.[1];
  if (tag !== undefined && tag !== 'latest') return;
  report('image-tag', `${path}.image`, `${image} is a mutable tag; use a version tag or a digest`);
}

function lintProbes({ spec, path }: PodSource, report: ReportFinding): void {
  spec.containers.forEach(({ name, readinessProbe }, index) => {
    if (readinessProbe !== undefined) return;
    report('require-probe', `${path}.containers[${index}]`, `${name} has no readiness probe; call .readinessProbe()`);
  });
}

function lintRequirements(container: V1Container, path: string, { spec }: PodSource, report: ReportFinding): void {
  const { requests, limits } = container.resources ?? {};
  const absent = [
    ...(requests?.['cpu'] === undefined ? ['cpu request'] : []),
    ...(requests?.['memory'] === undefined ? ['memory request'] : []),
    ...(limits?.['memory'] === undefined ? ['memory limit'] : []),
  ];
  if (absent.length > 0) report('require-resources', path, `${container.name} has no ${absent.join(', ')}`);
  const context = container.securityContext;
  const nonRoot = context?.runAsNonRoot ?? spec.securityContext?.runAsNonRoot;
  if (nonRoot !== true || context?.allowPrivilegeEscalation !== false) {
    const message = `${container.name} may run as root or gain privileges; call .restricted()`;
    report('require-security-context', path, message);
  }
  container.ports?.forEach(({ name, containerPort }, index) => {
    if (name === undefined) {
      report('require-port-name', `${path}.ports[${index}]`, `port ${containerPort} has no name; call .namedPort()`);
    }
  });
}

function lintProbePorts(container: V1Container, path: string, report: ReportFinding): void {
  for (const { path: at, name } of undeclaredPorts(container)) {
    report('probe-port', `${path}.${at}`, `${container.name} declares no port named "${name}"; call .namedPort()`);
  }
}
