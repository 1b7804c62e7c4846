/** Defaults of namespaces, nodes, quotas, limit ranges, priority classes and flow control. */
import type { JsonObject } from '../../../store/kube-object.ts';
import { objectAt, textAt } from '../../../store/read-member.ts';
import { changeEach, changeObject, type DefaultsByKind, fill, onSpec } from '../fill.ts';
import { roundLists } from '../resource-lists.ts';

function defaultNamespace(object: JsonObject): JsonObject {
  const metadata = objectAt(object, 'metadata');
  const name = textAt(metadata, 'name');
  const status = fill(objectAt(object, 'status'), { phase: 'Active' });
  const active = status === object['status'] ? object : { ...object, status };
  if (name === '') return active;
  const labels = fill(objectAt(metadata, 'labels'), { 'kubernetes.io/metadata.name': name });
  return labels === metadata['labels'] ? active : { ...active, metadata: { ...metadata, labels } };
}

/** Older clients know only `podCIDR`, so it wins if `podCIDRs` differs. */
function matchRanges(spec: JsonObject): JsonObject {
  const first = spec['podCIDR'];
  const all = Array.isArray(spec['podCIDRs']) ? spec['podCIDRs'] : [];
  if (first === undefined || first === '') return all[0] === undefined ? spec : { ...spec, podCIDR: all[0] };
  return all[0] === first ? spec : { ...spec, podCIDRs: [first] };
}

/** `allocatable` defaults to `capacity`. */
function defaultNode(node: JsonObject): JsonObject {
  return changeObject(onSpec(matchRanges)(node), 'status', (status) =>
    status['capacity'] === undefined ? status : fill(status, { allocatable: status['capacity'] }),
  );
}

function defaultQuota(quota: JsonObject): JsonObject {
  const rounded = changeObject(quota, 'spec', (spec) => roundLists(spec, 'hard'));
  return changeObject(rounded, 'status', (status) => roundLists(status, 'hard', 'used'));
}

/** A container's default limit defaults to `max`, and its default request to the default limit or `min`. */
function defaultLimit(given: JsonObject): JsonObject {
  const limit = roundLists(given, 'max', 'min', 'default', 'defaultRequest', 'maxLimitRequestRatio');
  if (limit['type'] !== 'Container') return limit;
  const limits = fill(objectAt(limit, 'default'), objectAt(limit, 'max'));
  const requests = fill(fill(objectAt(limit, 'defaultRequest'), limits), objectAt(limit, 'min'));
  const filled: JsonObject = {};
  if (Object.keys(limits).length > 0) filled['default'] = limits;
  if (Object.keys(requests).length > 0) filled['defaultRequest'] = requests;
  return { ...limit, ...filled };
}

/** Zero means an absent precedence. */
function defaultFlowSchema(spec: JsonObject): JsonObject {
  return (spec['matchingPrecedence'] ?? 0) === 0 ? { ...spec, matchingPrecedence: 1000 } : spec;
}

function defaultPriorityLevel(spec: JsonObject): JsonObject {
  const limited = changeObject(spec, 'limited', (level) =>
    changeObject(fill(level, { nominalConcurrencyShares: 30, lendablePercent: 0 }), 'limitResponse', (response) =>
      changeObject(response, 'queuing', (queuing) => fill(queuing, { queues: 64, handSize: 8, queueLengthLimit: 50 })),
    ),
  );
  if (spec['type'] !== 'Exempt') return limited;
  return { ...limited, exempt: fill(objectAt(spec, 'exempt'), { nominalConcurrencyShares: 0, lendablePercent: 0 }) };
}

export const clusterDefaults: DefaultsByKind = {
  Namespace: defaultNamespace,
  Node: defaultNode,
  Secret: (object) => fill(object, { type: 'Opaque' }),
  ResourceQuota: defaultQuota,
  LimitRange: onSpec((spec) => changeEach(spec, 'limits', defaultLimit)),
  'scheduling.k8s.io/PriorityClass': (object) => fill(object, { preemptionPolicy: 'PreemptLowerPriority' }),
  'flowcontrol.apiserver.k8s.io/FlowSchema': onSpec(defaultFlowSchema),
  'flowcontrol.apiserver.k8s.io/PriorityLevelConfiguration': onSpec(defaultPriorityLevel),
  'apiregistration.k8s.io/APIService': onSpec((spec) =>
    changeObject(spec, 'service', (service) => fill(service, { port: 443 })),
  ),
};
