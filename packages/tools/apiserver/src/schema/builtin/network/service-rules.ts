/** core/v1 Service, apart from the allocation of cluster IPs and node ports. */
import { sameJson } from '@k8sop/builders/internal/syntax';
import type { JsonObject } from '../../../store/kube-object.ts';
import { objectAt, objectsAt, textAt, textsAt, textOf } from '../../../store/read-member.ts';
import { dns1123Label } from '../../name-rules.ts';
import { type Change, changes } from '../../rules/change-checks.ts';
import {
  all,
  between,
  type Check,
  each,
  fields,
  isEmpty,
  type ObjectCheck,
  oneOf,
  portNumber,
  repeated,
  required,
  unique,
  unlessEmpty,
  withSpec,
} from '../../rules/checks.ts';
import type { RulesByKind } from '../../rules/kind-rules.ts';
import type { Place } from '../../rules/place.ts';
import {
  address,
  addressRange,
  globalAddress,
  isAddress,
  label,
  labels,
  port,
  qualified,
  subdomain,
} from '../../rules/text-checks.ts';

export const protocol: Check = required(oneOf('SCTP', 'TCP', 'UDP'));

function isHeadless(spec: JsonObject): boolean {
  return sameJson(spec['clusterIPs'], ['None']);
}

// --- ports --------------------------------------------------------------------------------------------------------

/** core/v1 ServicePort list */
const servicePorts: Check = each(
  fields({
    port: (value, at) => portNumber(value ?? 0, at),
    protocol,
    targetPort: (value, at) => port(value ?? 0, at),
    appProtocol: qualified,
  }),
);

/** Several ports need unique names; numbers are unique for each protocol. */
const ports: ObjectCheck = (spec, at) => {
  const list = objectsAt(spec, 'ports');
  const place = at.field('ports');
  if (list.length === 0 && !isHeadless(spec) && spec['type'] !== 'ExternalName') place.required();
  servicePorts(list, place);
  const numberOf = (field: string) => (item: JsonObject) => `${textAt(item, 'protocol')}/${textOf(item[field])}`;
  const isRepeated = {
    name: repeated(list.map(({ name }) => name)),
    port: repeated(list.map(numberOf('port'))),
    nodePort: repeated(list.map(numberOf('nodePort'))),
  };
  for (const [index, { name, port: number = 0, protocol: kind = '', nodePort = 0 }] of list.entries()) {
    const item = place.index(index);
    (list.length > 1 ? required(label) : unlessEmpty(label))(name, item.field('name'));
    if (!isEmpty(name) && isRepeated.name[index]) item.field('name').duplicate(name);
    if (nodePort !== 0 && spec['type'] === 'ClusterIP') {
      item.field('nodePort').forbidden("may not be used when `type` is 'ClusterIP'");
    }
    if (nodePort !== 0 && isRepeated.nodePort[index]) item.field('nodePort').duplicate(nodePort);
    if (isRepeated.port[index]) item.duplicate({ port: number, protocol: kind });
  }
};

// --- addresses ----------------------------------------------------------------------------------------------------

const families = all(each(oneOf('IPv4', 'IPv6')), unique());
const addresses = each(address);

/** One cluster IP for each family, or only `None`. */
const clusterAddresses: ObjectCheck = (spec, at) => {
  if (spec['type'] === 'ExternalName') return;
  const [first, all] = [textAt(spec, 'clusterIP'), textsAt(spec, 'clusterIPs')];
  const place = at.field('clusterIPs');
  if (first === '' && all.length > 0) place.invalid(all, 'must be empty when `clusterIP` is not specified');
  else if (first !== '' && all.length === 0) place.required();
  else if (first !== '' && all[0] !== first) place.invalid(all, 'first value must match `clusterIP`');
  if (all[0] === 'None') {
    if (all.length > 1) place.invalid(all, "'None' must be the first and only value");
    return;
  }
  addresses(all, place);
  if (all.length > 2) place.invalid(all, 'may only hold up to 2 values');
  if (!all.every(isAddress)) return;
  const isV6 = all.map((ip) => ip.includes(':'));
  if (all.length > 1 && new Set(isV6).size === 1) {
    place.invalid(all, 'may specify no more than one IP for each IP family');
  }
  for (const [index, family] of textsAt(spec, 'ipFamilies').entries()) {
    const ip = all[index];
    if (ip === undefined || !['IPv4', 'IPv6'].includes(family) || isV6[index] === (family === 'IPv6')) continue;
    place.index(index).invalid(ip, `expected an ${family} value as indicated by \`ipFamilies[${index}]\``);
  }
};

const familyPolicies = oneOf('PreferDualStack', 'RequireDualStack', 'SingleStack');

const addressFamilies: ObjectCheck = (spec, at) => {
  const list = textsAt(spec, 'ipFamilies');
  familyPolicies(spec['ipFamilyPolicy'], at.field('ipFamilyPolicy'));
  families(list, at.field('ipFamilies'));
};

/** These checks also run before a cluster IP is allocated. */
export const serviceAddresses: ObjectCheck = (spec, at) => {
  clusterAddresses(spec, at);
  addressFamilies(spec, at);
};

// --- what the type allows -----------------------------------------------------------------------------------------

const byType: ObjectCheck = (spec, at) => {
  const type = textAt(spec, 'type');
  if ((type === 'LoadBalancer' || type === 'NodePort') && isHeadless(spec)) {
    at.field('clusterIPs').index(0).invalid('None', `may not be set to 'None' for ${type} services`);
  }
  if (type === 'ExternalName') checkExternalName(spec, at);
  const loadBalancerOnly = "may only be used when `type` is 'LoadBalancer'";
  if (type === 'LoadBalancer') qualified(spec['loadBalancerClass'], at.field('loadBalancerClass'));
  else {
    for (const name of ['loadBalancerClass', 'allocateLoadBalancerNodePorts']) {
      if (spec[name] !== undefined) at.field(name).forbidden(loadBalancerOnly);
    }
  }
  const ranges = textsAt(spec, 'loadBalancerSourceRanges').map((range) => range.trim());
  const place = at.field('LoadBalancerSourceRanges');
  if (ranges.length > 0 && type !== 'LoadBalancer') place.forbidden(loadBalancerOnly);
  if (ranges.length > 0) each(addressRange)(ranges, place);
};

function checkExternalName(spec: JsonObject, at: Place): void {
  for (const name of ['clusterIPs', 'ipFamilies', 'ipFamilyPolicy']) {
    if (!isEmpty(spec[name])) at.field(name).forbidden('may not be set for ExternalName services');
  }
  required(subdomain)(textAt(spec, 'externalName').replace(/\.$/, ''), at.field('externalName'));
}

const longestAffinitySeconds = 86_400;

const affinity: ObjectCheck = (spec, at) => {
  const config = spec['sessionAffinityConfig'];
  const place = at.field('sessionAffinityConfig');
  if (spec['sessionAffinity'] === 'None' && config !== undefined) {
    place.forbidden('must not be set when session affinity is None');
  }
  if (spec['sessionAffinity'] !== 'ClientIP') return;
  const timeout = objectAt(spec, 'sessionAffinityConfig', 'clientIP')['timeoutSeconds'];
  const detail = `must be greater than 0 and less than ${longestAffinitySeconds}`;
  between(1, longestAffinitySeconds, detail)(timeout, place.field('clientIP.timeoutSeconds'));
};

const traffic = oneOf('Cluster', 'Local');

/** `externalTrafficPolicy` applies only to externally accessible Services. */
const externalTraffic: ObjectCheck = (spec, at) => {
  const type = textAt(spec, 'type');
  const policy = textAt(spec, 'externalTrafficPolicy');
  const isReachable =
    type === 'LoadBalancer' || type === 'NodePort' || (type === 'ClusterIP' && !isEmpty(spec['externalIPs']));
  const place = at.field('externalTrafficPolicy');
  if (isReachable) required(traffic)(policy, place);
  else if (policy !== '') place.invalid(policy, 'may only be set for externally-accessible services');
  const port = spec['healthCheckNodePort'] ?? 0;
  if (type === 'LoadBalancer' && policy === 'Local') required(portNumber)(port, at.field('healthCheckNodePort'));
  else if (port !== 0) {
    const detail = "may only be set when `type` is 'LoadBalancer' and `externalTrafficPolicy` is 'Local'";
    at.field('healthCheckNodePort').invalid(port, detail);
  }
};

const serviceSpec: Check = fields(
  {
    selector: labels,
    sessionAffinity: required(oneOf('ClientIP', 'None')),
    externalIPs: each(globalAddress),
    type: required(oneOf('ClusterIP', 'ExternalName', 'LoadBalancer', 'NodePort')),
    internalTrafficPolicy: traffic,
    trafficDistribution: oneOf('PreferClose', 'PreferSameZone', 'PreferSameNode'),
  },
  ports,
  serviceAddresses,
  byType,
  affinity,
  externalTraffic,
);

// --- changes ------------------------------------------------------------------------------------------------------

/** The first address and family are immutable while the type needs them; a second one may be added and removed. */
const keptAddresses: Change = (now, before, at) => {
  const [spec, old] = [objectAt(now, 'spec'), objectAt(before, 'spec')];
  if (spec['type'] === 'ExternalName' || old['type'] === 'ExternalName') return;
  if (isHeadless(spec) && isHeadless(old)) return;
  const place = at.field('spec');
  const [ips, oldIps] = [textsAt(spec, 'clusterIPs'), textsAt(old, 'clusterIPs')];
  if (oldIps.length > 0 && ips.length === 0) {
    place.field('clusterIPs').index(0).invalid(null, 'primary clusterIP can not be unset');
  }
  for (const [index, ip] of oldIps.entries()) {
    const isKept = ips[index] === ip || ips.length === 0 || (index > 0 && ips.length < oldIps.length);
    if (!isKept) place.field('clusterIPs').index(index).invalid(ips, 'may not change once set');
  }
  if (ips.length === 1 && oldIps.length > 1 && spec['ipFamilyPolicy'] !== 'SingleStack') {
    const detail = "must be set to 'SingleStack' when releasing the secondary clusterIP";
    place.field('ipFamilyPolicy').invalid(spec['ipFamilyPolicy'], detail);
  }
  const [familyList, oldFamilies] = [textsAt(spec, 'ipFamilies'), textsAt(old, 'ipFamilies')];
  if (isHeadless(spec) !== isHeadless(old) || familyList.length === 0 || oldFamilies.length === 0) return;
  if (familyList[0] !== oldFamilies[0])
    place.field('ipFamilies').index(0).invalid(familyList, 'may not change once set');
};

const keptBalancer: Change = (now, before, at) => {
  const [spec, old] = [objectAt(now, 'spec'), objectAt(before, 'spec')];
  if (spec['type'] !== 'LoadBalancer' || old['type'] !== 'LoadBalancer') return;
  if (spec['loadBalancerClass'] !== old['loadBalancerClass']) {
    at.field('spec.loadBalancerClass').invalid(spec['loadBalancerClass'], 'may not change once set');
  }
  const isLocal = spec['externalTrafficPolicy'] === 'Local' && old['externalTrafficPolicy'] === 'Local';
  if (isLocal && spec['healthCheckNodePort'] !== old['healthCheckNodePort']) {
    at.field('spec.healthCheckNodePort').forbidden('field is immutable');
  }
};

/** Addresses that a load balancer reports, of Services and of Ingresses. */
export const balancerIngress: Check = fields({
  ip: unlessEmpty(address),
  hostname: unlessEmpty((value, at) => {
    subdomain(value, at);
    if (typeof value === 'string' && isAddress(value)) at.invalid(value, 'must be a DNS name, not an IP address');
  }),
});

const status: Change = (now, _before, at) => {
  const balancer = objectAt(now, 'status', 'loadBalancer');
  const place = at.field('status.loadBalancer.ingress');
  const list = objectsAt(balancer, 'ingress');
  if (list.length > 0 && objectAt(now, 'spec')['type'] !== 'LoadBalancer') {
    place.forbidden("may only be used when `spec.type` is 'LoadBalancer'");
    return;
  }
  each(balancerIngress)(list, place);
  for (const [index, { ip, ipMode }] of list.entries()) {
    const mode = place.index(index).field('ipMode');
    if (ipMode === undefined && !isEmpty(ip)) mode.required('must be specified when `ip` is set');
    else if (ipMode !== undefined && isEmpty(ip)) mode.forbidden('may not be specified when `ip` is not set');
    else oneOf('Proxy', 'VIP')(ipMode, mode);
  }
};

export const serviceRules: RulesByKind = {
  Service: {
    name: dns1123Label,
    object: withSpec(serviceSpec),
    update: changes(keptAddresses, keptBalancer),
    status,
  },
};
