/** core/v1 Node and Namespace, scheduling/v1 PriorityClass and node/v1 RuntimeClass. */
import { dns1123Label, labelValueRule } from '../../name-rules.ts';
import { isUnqualifiedFinalizer, unqualifiedFinalizer } from '../../object-meta-validation.ts';
import { type Change, changes, immutable, mayNotChange } from '../../rules/change-checks.ts';
import {
  type Check,
  each,
  fields,
  type ObjectCheck,
  repeated,
  required,
  unique,
  withSpec,
} from '../../rules/checks.ts';
import type { RulesByKind } from '../../rules/kind-rules.ts';
import { amounts } from '../../rules/quantity-checks.ts';
import { addressRange, label, labels, qualified } from '../../rules/text-checks.ts';
import { objectAt, objectsAt, textAt, textOf } from '../../../store/read-member.ts';
import { preemptionPolicy } from '../pod/pod-spec-rules.ts';
import { amountOf, overhead } from '../pod/resource-rules.ts';
import { taintEffect, tolerations } from '../pod/scheduling-rules.ts';

/** core/v1 Taint */
const taint: Check = fields(
  { key: (key, at) => qualified(key ?? '', at), effect: required(taintEffect) },
  (item, at) => {
    const value = textAt(item, 'value');
    const problems = labelValueRule(value);
    if (problems.length > 0) at.field('value').invalid(value, problems.join(';'));
  },
);

/** Kubernetes reports them below `metadata`. */
const taints: ObjectCheck = (node, at) => {
  const list = objectsAt(objectAt(node, 'spec'), 'taints');
  const place = at.field('metadata.taints');
  each(taint)(list, place);
  const isRepeated = repeated(list.map((item) => `${textAt(item, 'key')}:${textAt(item, 'effect')}`));
  for (const [index, item] of list.entries()) {
    if (isRepeated[index]) place.index(index).duplicate(item, 'taints must be unique by key and effect pair');
  }
};

const podRanges: Check = (list, at) => {
  if (!Array.isArray(list)) return;
  each(addressRange)(list, at);
  const families = new Set(list.map((range) => textOf(range).includes(':')));
  if (list.length > 1 && families.size < list.length) {
    at.invalid(list, 'may specify no more than one CIDR for each IP family');
  }
  unique()(list, at);
};

const nodeAmounts = amounts(() => undefined, amountOf);

const onceSet =
  (name: 'podCIDR' | 'providerID', list: string): Change =>
  (now, before, at) => {
    const old = objectAt(before, 'spec');
    if (old[list] === undefined) return;
    mayNotChange(`spec.${list}`, `node updates may not change ${name} except from "" to valid`)(now, before, at);
  };

/** core/v1 NodeAddress list: no address twice. */
const nodeAddresses: Change = (now, _before, at) => {
  const list = objectsAt(objectAt(now, 'status'), 'addresses');
  const isRepeated = repeated(list.map((address) => `${textAt(address, 'type')} ${textAt(address, 'address')}`));
  for (const [index, address] of list.entries()) {
    if (isRepeated[index]) at.field('status.addresses').index(index).duplicate(address);
  }
};

const highestUserPriority = 1_000_000_000;
export const systemPriorities: ReadonlyMap<string, number> = new Map([
  ['system-node-critical', 2_000_001_000],
  ['system-cluster-critical', 2_000_000_000],
]);

/** Names beginning with `system-` belong to Kubernetes. */
const priority: ObjectCheck = (object, at) => {
  const name = textAt(objectAt(object, 'metadata'), 'name');
  const { value = 0 } = object;
  if (name.startsWith('system-')) {
    const known = systemPriorities.get(name);
    const problem =
      known === undefined
        ? `${name} is not a known system priority class`
        : value === known
          ? undefined
          : `value of ${name} PriorityClass must be ${known}`;
    if (problem === undefined) return;
    const reserved = "priority class names with 'system-' prefix are reserved for system use only";
    at.field('metadata.name').forbidden(`${reserved}. error: ${problem}`);
  } else if (Number(value) > highestUserPriority) {
    at.field('value').forbidden(`maximum allowed value of a user defined priority is ${highestUserPriority}`);
  }
};

const finalizers: Check = (list, at) => {
  for (const name of Array.isArray(list) ? list : []) {
    qualified(name, at);
    if (typeof name === 'string' && isUnqualifiedFinalizer(name)) at.invalid(name, unqualifiedFinalizer);
  }
};

const phase: Change = (now, _before, at) => {
  const status = objectAt(now, 'status')['phase'];
  const isDeleted = objectAt(now, 'metadata')['deletionTimestamp'] !== undefined;
  const wanted = isDeleted ? 'Terminating' : 'Active';
  if (status === wanted) return;
  const detail = `may only be '${wanted}' if \`deletionTimestamp\` is ${isDeleted ? 'not ' : ''}empty`;
  at.field('status.Phase').invalid(status ?? '', detail);
};

export const nodeRules: RulesByKind = {
  Node: {
    object: fields(
      {
        spec: fields({ podCIDRs: podRanges }),
        status: fields({ capacity: nodeAmounts, allocatable: nodeAmounts }),
      },
      taints,
    ),
    update: changes(onceSet('podCIDR', 'podCIDRs'), onceSet('providerID', 'providerID')),
    status: nodeAddresses,
  },
  Namespace: { name: dns1123Label, object: withSpec(fields({ finalizers })), status: phase },
  'scheduling.k8s.io/PriorityClass': {
    object: fields({
      preemptionPolicy: (value, at) => (value === undefined ? undefined : preemptionPolicy(value, at)),
    }),
    create: fields({}, priority),
    update: changes(mayNotChange('value', 'may not be changed in an update.'), immutable('preemptionPolicy')),
  },
  'node.k8s.io/RuntimeClass': {
    object: fields({
      handler: required(label),
      overhead: fields({ podFixed: overhead }),
      scheduling: fields({ nodeSelector: labels, tolerations }),
    }),
    update: immutable('handler'),
  },
};
