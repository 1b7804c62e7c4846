/** Defaults of Services, endpoints, network policies and ingress classes. */
import type { JsonObject } from '../../../store/kube-object.ts';
import { objectAt, textAt } from '../../../store/read-member.ts';
import { changeAt, changeEach, changeObject, type DefaultsByKind, fill, onSpec } from '../fill.ts';

function defaultServiceSpec(spec: JsonObject): JsonObject {
  let out = fill(spec, { sessionAffinity: 'None', type: 'ClusterIP' });
  if (out['sessionAffinity'] === 'ClientIP') {
    const config = objectAt(out, 'sessionAffinityConfig');
    const clientIP = fill(objectAt(config, 'clientIP'), { timeoutSeconds: 10_800 });
    out = { ...out, sessionAffinityConfig: { ...config, clientIP } };
  }
  if (out['sessionAffinity'] === 'None' && out['sessionAffinityConfig'] !== undefined) {
    const { sessionAffinityConfig: _unused, ...rest } = out;
    out = rest;
  }
  const type = textAt(out, 'type');
  const external = type === 'NodePort' || type === 'LoadBalancer';
  if (external || (type === 'ClusterIP' && Array.isArray(out['externalIPs']))) {
    out = fill(out, { externalTrafficPolicy: 'Cluster' });
  }
  if (external || type === 'ClusterIP') out = fill(out, { internalTrafficPolicy: 'Cluster' });
  if (type === 'LoadBalancer') out = fill(out, { allocateLoadBalancerNodePorts: true });
  return changeEach(out, 'ports', (port) => {
    const filled = fill(port, { protocol: 'TCP' });
    const target = filled['targetPort'];
    return target === undefined || target === 0 || target === ''
      ? { ...filled, targetPort: port['port'] ?? 0 }
      : filled;
  });
}

/** The `ipMode` of a load balancer IP defaults to VIP. */
function defaultService(service: JsonObject): JsonObject {
  const filled = onSpec(defaultServiceSpec)(service);
  if (objectAt(filled, 'spec')['type'] !== 'LoadBalancer') return filled;
  return changeAt(filled, ['status', 'loadBalancer'], (balancer) =>
    changeEach(balancer, 'ingress', (item) => (textAt(item, 'ip') === '' ? item : fill(item, { ipMode: 'VIP' }))),
  );
}

function defaultNetworkPolicy(spec: JsonObject): JsonObject {
  const types = Array.isArray(spec['egress']) ? ['Ingress', 'Egress'] : ['Ingress'];
  const protocol = (rule: JsonObject): JsonObject =>
    changeEach(rule, 'ports', (port) => fill(port, { protocol: 'TCP' }));
  return changeEach(changeEach(fill(spec, { policyTypes: types }), 'ingress', protocol), 'egress', protocol);
}

export const networkDefaults: DefaultsByKind = {
  Service: defaultService,
  Endpoints: (object) =>
    changeEach(object, 'subsets', (subset) => changeEach(subset, 'ports', (port) => fill(port, { protocol: 'TCP' }))),
  'discovery.k8s.io/EndpointSlice': (object) =>
    changeEach(object, 'ports', (port) => ({ ...fill(port, { protocol: 'TCP' }), name: textAt(port, 'name') })),
  'networking.k8s.io/NetworkPolicy': onSpec(defaultNetworkPolicy),
  'networking.k8s.io/IngressClass': onSpec((spec) =>
    changeObject(spec, 'parameters', (parameters) => fill(parameters, { scope: 'Cluster' })),
  ),
};
