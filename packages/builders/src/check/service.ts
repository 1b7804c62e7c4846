/** Services: ports, and which fields which type allows. */
import type { Report } from '../builder-error.ts';
import type { V1ServicePort, V1ServiceSpec } from '../gen/core/v1.ts';
import { isAddress, isRange } from './cidr.ts';
import { checkDuplicates } from './duplicates.ts';
import { checkLabels, keyProblem } from './label-syntax.ts';
import { checkName, dnsLabel, subdomain } from './names.ts';
import { checkPort, checkPortNumber } from './ports.ts';

/** Reports what the API rejects in the spec of a service. */
export function checkService(spec: V1ServiceSpec, report: Report): void {
  const { type = 'ClusterIP', ports = [] } = spec;
  const portless = type === 'ExternalName' || spec.clusterIP === 'None';
  if (ports.length === 0 && !portless)
    report('MISSING_CALL', 'spec.ports', 'call .port(), .headless() or .externalName()');
  checkLabels(spec.selector, 'spec.selector', report);
  checkDuplicates(ports, (port) => port.name, 'port name', 'spec.ports', report);
  checkDuplicates(ports, (port) => `${port.port}/${port.protocol ?? 'TCP'}`, 'port', 'spec.ports', report);
  for (const [index, port] of ports.entries())
    checkServicePort(port, type, `spec.ports[${index}]`, ports.length, report);
  const nodePortOf = ({ nodePort, protocol = 'TCP' }: V1ServicePort): string | undefined =>
    nodePort ? `${nodePort}/${protocol}` : undefined;
  checkDuplicates(ports, nodePortOf, 'node port', 'spec.ports', report);
  checkType(spec, type, report);
  checkAddresses(spec, report);
}

function checkServicePort(port: V1ServicePort, type: string, path: string, count: number, report: Report): void {
  checkPortNumber(port.port, `${path}.port`, report);
  if (port.targetPort !== undefined) checkPort(port.targetPort, `${path}.targetPort`, report);
  if (port.name !== undefined) checkName(port.name, dnsLabel, `${path}.name`, report);
  else if (count > 1) report('MISSING_CALL', `${path}.name`, 'several ports need names; call .namedPort()');
  const protocol = port.appProtocol && keyProblem(port.appProtocol);
  if (protocol) report('NAME', `${path}.appProtocol`, protocol);
  if (!port.nodePort) return; // 0 lets the cluster choose
  checkPortNumber(port.nodePort, `${path}.nodePort`, report);
  if (type !== 'NodePort' && type !== 'LoadBalancer') {
    report('PORT', `${path}.nodePort`, `a ${type} service has no node ports; call .nodePort() or .loadBalancer() last`);
  }
}

function checkType(spec: V1ServiceSpec, type: string, report: Report): void {
  const external = type === 'NodePort' || type === 'LoadBalancer';
  const reject = (field: keyof V1ServiceSpec, advice: string): void =>
    report('SERVICE_TYPE', `spec.${field}`, `not possible for type ${type}; ${advice}`);
  const hasExternalIps = type === 'ClusterIP' && Boolean(spec.externalIPs?.length);
  if (spec.externalTrafficPolicy !== undefined && !external && !hasExternalIps) {
    reject('externalTrafficPolicy', 'call .nodePort() or .loadBalancer()');
  }
  if (spec.clusterIP === 'None' && type !== 'ClusterIP')
    reject('clusterIP', 'a headless service is a ClusterIP service');
  if (type === 'ExternalName') checkName(spec.externalName?.replace(/\.$/, ''), subdomain, 'spec.externalName', report);
  for (const field of ['loadBalancerClass', 'loadBalancerSourceRanges', 'allocateLoadBalancerNodePorts'] as const) {
    const value = spec[field];
    const isEmpty = value === undefined || (Array.isArray(value) && value.length === 0);
    if (!isEmpty && type !== 'LoadBalancer') reject(field, 'call .loadBalancer()');
  }
  const timeout = spec.sessionAffinityConfig?.clientIP?.timeoutSeconds;
  if (timeout !== undefined && spec.sessionAffinity === 'ClientIP' && (timeout < 1 || timeout > 86_400)) {
    report('RANGE', 'spec.sessionAffinityConfig.clientIP.timeoutSeconds', `${timeout} must be 1 to 86400 seconds`);
  }
}

function checkAddresses(spec: V1ServiceSpec, report: Report): void {
  const { clusterIP, clusterIPs = [], externalIPs = [], ipFamilies, loadBalancerSourceRanges = [] } = spec;
  for (const [path, address] of [
    ['spec.clusterIP', clusterIP],
    ...clusterIPs.map((each, index) => [`spec.clusterIPs[${index}]`, each]),
  ] as const) {
    if (address && address !== 'None' && !isAddress(address))
      report('CIDR', path ?? '', `"${address}" is not an IP address`);
  }
  if (clusterIP && clusterIPs.length > 0 && clusterIPs[0] !== clusterIP) {
    report('CONFLICT', 'spec.clusterIPs', `the first address must be clusterIP, ${clusterIP}`);
  }
  for (const [index, address] of externalIPs.entries()) {
    if (isAddress(address) && !/^(127\.|::1$|169\.254\.|0\.0\.0\.0$)/.test(address)) continue;
    report('CIDR', `spec.externalIPs[${index}]`, `"${address}" is not a routable IP address`);
  }
  for (const [index, range] of loadBalancerSourceRanges.entries()) {
    if (!isRange(range.trim()))
      report('CIDR', `spec.loadBalancerSourceRanges[${index}]`, `"${range}" is not a CIDR range`);
  }
  checkDuplicates(ipFamilies, (family) => family, 'family', 'spec.ipFamilies', report);
}
