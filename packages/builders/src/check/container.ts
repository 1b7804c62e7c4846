/** One container, as far as it can be checked without its pod. */
import type { Report } from '../builder-error.ts';
import type { V1Container, V1ContainerPort } from '../gen/core/v1.ts';
import { checkDuplicates } from './duplicates.ts';
import { checkEnvironment } from './environment.ts';
import { join } from './join.ts';
import { checkName, dnsLabel, portName } from './names.ts';
import { checkOneOf } from './one-of.ts';
import { checkPort, checkPortNumber } from './ports.ts';
import { checkProbe, checkSingleSuccess } from './probe.ts';
import { checkResources } from './resources.ts';
import { checkSecurityContext } from './security-context.ts';

const probes = ['livenessProbe', 'readinessProbe', 'startupProbe'] as const;

/** Reports what the API rejects in any container; mounts are checked with the pod's volumes. */
export function checkContainer(container: V1Container, path: string, report: Report): void {
  checkName(container.name, dnsLabel, join(path, 'name'), report);
  if (!container.image?.trim()) report('MISSING_CALL', join(path, 'image'), 'call .image()');
  checkPorts(container, path, report);
  checkHostPorts(container, path, report);
  checkEnvironment(container, path, report);
  checkResources(container.resources, join(path, 'resources'), report);
  checkLifecycle(container, path, report);
  if (container.securityContext) checkSecurityContext(container.securityContext, join(path, 'securityContext'), report);
  for (const role of probes) {
    const probe = container[role];
    if (probe) checkProbe(probe, join(path, role), report);
    if (role !== 'readinessProbe') checkSingleSuccess(probe, join(path, role), report);
    else if (probe?.terminationGracePeriodSeconds !== undefined) {
      const at = join(path, 'readinessProbe.terminationGracePeriodSeconds');
      report('PROBE', at, 'a readiness probe never terminates a container; remove this field');
    }
  }
  checkDuplicates(container.volumeMounts, (mount) => mount.mountPath, 'mount path', join(path, 'volumeMounts'), report);
  for (const [index, mount] of (container.volumeMounts ?? []).entries()) {
    if (!mount.mountPath)
      report('REFERENCE', `${join(path, 'volumeMounts')}[${index}].mountPath`, 'a mount path is required');
  }
}

/** A port may appear under several names, but not twice without a name or twice with the same name. */
function portKey({ containerPort, protocol = 'TCP', name }: V1ContainerPort): string {
  return `${containerPort}/${protocol}${name === undefined ? '' : ` ${name}`}`;
}

function checkPorts({ ports }: V1Container, path: string, report: Report): void {
  const at = join(path, 'ports');
  for (const [index, port] of (ports ?? []).entries()) {
    checkPortNumber(port.containerPort, `${at}[${index}].containerPort`, report);
    if (port.hostPort !== undefined) checkPortNumber(port.hostPort, `${at}[${index}].hostPort`, report);
    if (port.name !== undefined) checkName(port.name, portName, `${at}[${index}].name`, report, 'PORT');
  }
  checkDuplicates(ports, (port) => port.name, 'port name', at, report);
  checkDuplicates(ports, portKey, 'port', at, report);
}

/** A host port can be used once. */
function checkHostPorts({ ports }: V1Container, path: string, report: Report): void {
  const keyOf = ({ hostPort, hostIP = '', protocol = 'TCP' }: V1ContainerPort): string | undefined =>
    hostPort ? `${hostIP}:${hostPort}/${protocol}` : undefined;
  checkDuplicates(ports, keyOf, 'host port', join(path, 'ports'), report);
}

function checkLifecycle({ lifecycle }: V1Container, path: string, report: Report): void {
  for (const hook of ['postStart', 'preStop'] as const) {
    const handler = lifecycle?.[hook];
    if (handler === undefined) continue;
    const at = join(path, `lifecycle.${hook}`);
    checkOneOf(handler, ['exec', 'httpGet', 'sleep', 'tcpSocket'], at, report);
    if (handler.exec && !handler.exec.command?.length) report('REQUIRED', `${at}.exec.command`, 'name a command');
    if (handler.httpGet) checkPort(handler.httpGet.port, `${at}.httpGet.port`, report);
    if (handler.tcpSocket) checkPort(handler.tcpSocket.port, `${at}.tcpSocket.port`, report);
  }
}
