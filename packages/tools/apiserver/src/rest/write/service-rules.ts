/**
 * The fields that the server sets on a Service: cluster IPs and node ports. It also drops fields after a change of
 * type.
 */
import { sameJson } from '@k8sop/builders/internal/syntax';
import { serviceAddresses } from '../../schema/builtin/network/service-rules.ts';
import type { FieldError } from '../../schema/field-error.ts';
import { isEmpty } from '../../schema/rules/checks.ts';
import { Place } from '../../schema/rules/place.ts';
import { isJsonObject, type JsonObject, type KubeObject } from '../../store/kube-object.ts';
import { objectAt, objectsAt } from '../../store/read-member.ts';
import { invalid } from '../reply/status-error.ts';
import { type ServiceAllocation, withAddress, withHealthPort, withNodePorts } from './service-allocation.ts';
import { withFamilies, withSameAddresses } from './service-families.ts';

/**
 * Completes the spec; keeps what the client or an earlier write has chosen.
 * @throws StatusError 422 for an address or port that the cluster can't allocate.
 */
export function completeService(
  object: KubeObject,
  old: KubeObject | undefined,
  allocation: ServiceAllocation,
): KubeObject {
  const given = objectAt(object, 'spec');
  if (old === undefined) return { ...object, spec: completeSpec(object, given, {}, allocation) };
  const before = objectAt(old, 'spec');
  const spec = withoutUnusedFields(given, before);
  return { ...withoutUnusedStatus(object, spec), spec: completeSpec(old, spec, before, allocation) };
}

/** The stages are those of Kubernetes: an error in one hides those of the next. */
function completeSpec(
  { metadata }: KubeObject,
  given: JsonObject,
  before: JsonObject,
  allocation: ServiceAllocation,
): JsonObject {
  const { clusterIP } = given;
  if (!hasAddress(given)) return isEmpty(clusterIP) ? given : { clusterIPs: [clusterIP ?? ''], ...given }; // validation then rejects it
  const found: FieldError[] = [];
  const at = Place.root(found).field('spec');
  const stages: readonly ((spec: JsonObject) => JsonObject)[] = [
    (spec) => {
      const same = withSameAddresses(spec, before);
      serviceAddresses(same, at);
      return same;
    },
    (spec) => withFamilies(spec, before, at),
    (spec) => (isNewlyAddressed(spec, before) ? withAddress(spec, at, allocation) : spec),
    (spec) => (hasNodePorts(spec) ? withNodePorts(spec, before, at, allocation) : spec),
    (spec) => (hasHealthPort(spec) ? withHealthPort(spec, before, allocation) : spec),
  ];
  let spec = given;
  for (const stage of stages) {
    spec = stage(spec);
    if (found.length > 0) throw invalid({ group: '', kind: 'Service' }, metadata.name ?? '', found);
  }
  return spec;
}

type Need = (spec: JsonObject) => boolean;

const hasAddress: Need = ({ type }) => type !== 'ExternalName';
const hasNodePorts: Need = ({ type }) => type === 'NodePort' || type === 'LoadBalancer';
const isBalanced: Need = ({ type }) => type === 'LoadBalancer';
const isReachable: Need = (spec) =>
  hasNodePorts(spec) || (spec['type'] === 'ClusterIP' && Array.isArray(spec['externalIPs']));
const hasHealthPort: Need = (spec) => isBalanced(spec) && spec['externalTrafficPolicy'] === 'Local';

function isNewlyAddressed({ clusterIP }: JsonObject, before: JsonObject): boolean {
  return clusterIP !== 'None' && before['clusterIP'] === undefined;
}

/** Which Services need each field. */
const needs: Readonly<Record<string, Need>> = {
  clusterIP: hasAddress,
  clusterIPs: hasAddress,
  ipFamilies: hasAddress,
  ipFamilyPolicy: hasAddress,
  internalTrafficPolicy: hasAddress,
  externalTrafficPolicy: isReachable,
  healthCheckNodePort: hasHealthPort,
  allocateLoadBalancerNodePorts: isBalanced,
  loadBalancerClass: isBalanced,
};

/**
 * A client that changes the type sends back the fields of the old type. They are dropped unless the client has changed
 * them.
 * @see https://github.com/kubernetes/kubernetes/blob/v1.36.2/pkg/registry/core/service/strategy.go
 * (dropTypeDependentFields)
 */
function withoutUnusedFields(spec: JsonObject, before: JsonObject): JsonObject {
  const kept = { ...spec };
  for (const [name, isNeeded] of Object.entries(needs)) {
    if (isNeeded(before) && !isNeeded(spec) && sameJson(spec[name], before[name])) delete kept[name];
  }
  const known = new Set(objectsAt(before, 'ports').map(({ nodePort }) => nodePort));
  const areSame = objectsAt(spec, 'ports').every(({ nodePort }) => nodePort === undefined || known.has(nodePort));
  if (hasNodePorts(before) && !hasNodePorts(spec) && areSame && spec['ports'] !== undefined) {
    kept['ports'] = objectsAt(spec, 'ports').map(({ nodePort: _nodePort, ...port }) => port);
  }
  return kept;
}

function withoutUnusedStatus(object: KubeObject, spec: JsonObject): KubeObject {
  const { status } = object;
  return isBalanced(spec) || !isJsonObject(status) ? object : { ...object, status: { ...status, loadBalancer: {} } };
}
