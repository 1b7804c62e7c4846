/** Probes: one action, and numbers in range. */
import type { Report } from '../builder-error.ts';
import type { V1Container, V1Probe } from '../gen/core/v1.ts';
import { join } from './join.ts';
import { checkPort } from './ports.ts';

const minimums = {
  initialDelaySeconds: 0,
  periodSeconds: 1,
  timeoutSeconds: 1,
  successThreshold: 1,
  failureThreshold: 1,
  terminationGracePeriodSeconds: 1,
} as const;

/** Reports what the API rejects in a probe of any role. */
export function checkProbe(probe: V1Probe, path: string, report: Report): void {
  const actions = [probe.httpGet, probe.tcpSocket, probe.exec, probe.grpc].filter((action) => action !== undefined);
  if (actions.length !== 1) {
    report('PROBE', path, `a probe has exactly one of httpGet, tcpSocket, exec and grpc, not ${actions.length}`);
  }
  for (const [field, minimum] of Object.entries(minimums)) {
    const value = probe[field as keyof typeof minimums];
    if (value !== undefined && !(Number.isInteger(value) && value >= minimum)) {
      report('PROBE', join(path, field), `${value} must be a whole number of at least ${minimum}`);
    }
  }
  if (probe.exec && (probe.exec.command ?? []).length === 0)
    report('PROBE', join(path, 'exec.command'), 'name a command');
  for (const [index, { name }] of (probe.httpGet?.httpHeaders ?? []).entries()) {
    if (/^[-A-Za-z0-9]+$/.test(name ?? '')) continue;
    report('PROBE', `${join(path, 'httpGet.httpHeaders')}[${index}].name`, `"${name}" is not the name of a header`);
  }
  if (probe.httpGet) checkPort(probe.httpGet.port, join(path, 'httpGet.port'), report);
  if (probe.tcpSocket) checkPort(probe.tcpSocket.port, join(path, 'tcpSocket.port'), report);
  if (probe.grpc) checkPort(probe.grpc.port, join(path, 'grpc.port'), report);
}

/** Liveness and startup probes restart on failure: a success threshold above 1 makes no sense and is rejected. */
export function checkSingleSuccess(probe: V1Probe | undefined, path: string, report: Report): void {
  const { successThreshold = 1 } = probe ?? {};
  if (successThreshold !== 1) {
    report('PROBE', join(path, 'successThreshold'), `${successThreshold} must be 1 for liveness and startup probes`);
  }
}

/** Probes of port names that the container does not declare: the API server accepts them, but they never succeed. */
export function undeclaredPorts(container: V1Container): readonly { readonly path: string; readonly name: string }[] {
  const undeclared: { path: string; name: string }[] = [];
  for (const role of ['livenessProbe', 'readinessProbe', 'startupProbe'] as const) {
    for (const action of ['httpGet', 'tcpSocket'] as const) {
      const name = container[role]?.[action]?.port;
      if (typeof name !== 'string' || /^\d+$/.test(name)) continue;
      if (!container.ports?.some((port) => port.name === name))
        undeclared.push({ path: `${role}.${action}.port`, name });
    }
  }
  return undeclared;
}
