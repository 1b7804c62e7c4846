/** flowcontrol.apiserver.k8s.io/v1: API Priority and Fairness. */
import {
  alwaysOneOf,
  atLeast,
  between,
  type Check,
  each,
  fields,
  nonNegative,
  type ObjectCheck,
  oneOf,
  required,
  withSpec,
} from '../../rules/checks.ts';
import type { RulesByKind } from '../../rules/kind-rules.ts';
import { label, subdomain } from '../../rules/text-checks.ts';
import { textAt } from '../../../store/read-member.ts';

const subjectMembers: Readonly<Record<string, Check>> = {
  user: fields({ name: required() }),
  group: fields({ name: required() }),
  serviceAccount: fields({ namespace: required(label), name: required() }),
};

/** flowcontrol/v1 Subject: a union with a discriminator. */
const subject: Check = fields({ kind: alwaysOneOf('Group', 'ServiceAccount', 'User') }, (given, at) => {
  const kind = textAt(given, 'kind');
  const expected = kind.charAt(0).toLowerCase() + kind.slice(1);
  for (const [name, check] of Object.entries(subjectMembers)) {
    if (name !== expected) {
      if (given[name] !== undefined)
        at.field(name).forbidden(`${name} is forbidden when subject kind is not '${name}'`);
    } else if (given[name] === undefined) at.field(name).required(`${name} is required when subject kind is '${kind}'`);
    else check(given[name], at.field(name));
  }
});

const policyRules: ObjectCheck = (given, at) => {
  const hasRules = ['resourceRules', 'nonResourceRules'].some((name) => given[name] !== undefined);
  if (!hasRules) at.required('at least one of resourceRules and nonResourceRules has to be non-empty');
};

const flowSchemaSpec: Check = fields({
  matchingPrecedence: between(1, 10_000, 'must be a value between 1 and 10000'),
  priorityLevelConfiguration: fields({ name: required(subdomain, 'must reference a priority level') }),
  distinguisherMethod: fields({ type: required(oneOf('ByNamespace', 'ByUser')) }),
  rules: each(fields({ subjects: required(each(subject), 'subjects must contain at least one value') }, policyRules)),
});

const queuing: Check = fields({
  queueLengthLimit: atLeast(1, 'must be positive'),
  queues: atLeast(1, 'must be positive'),
  handSize: atLeast(1, 'must be positive'),
});

const limited: Check = fields({
  nominalConcurrencyShares: atLeast(0, 'must be a non-negative integer'),
  lendablePercent: between(0, 100, 'must be between 0 and 100, inclusive'),
  borrowingLimitPercent: nonNegative,
  limitResponse: fields({ type: alwaysOneOf('Queue', 'Reject') }, ({ type, queuing: queues }, at) => {
    if (type === 'Queue' && queues === undefined)
      at.field('queuing').required('must not be empty if limited.limitResponse.type is Queue');
    else if (type === 'Reject' && queues !== undefined)
      at.field('queuing').forbidden('must be nil if limited.limitResponse.type is not Limited');
    else queuing(queues, at.field('queuing'));
  }),
});

const exempt: Check = fields({ nominalConcurrencyShares: nonNegative });

const priorityLevelSpec: Check = fields({ type: alwaysOneOf('Exempt', 'Limited') }, (spec, at) => {
  const type = textAt(spec, 'type');
  if (type !== 'Exempt' && type !== 'Limited') return;
  const [own, other] = type === 'Exempt' ? (['exempt', 'limited'] as const) : (['limited', 'exempt'] as const);
  if (type === 'Limited' && spec[own] === undefined) at.field(own).required('must not be empty when type is Limited');
  if (spec[other] !== undefined) at.field(other).forbidden(`must be nil if the type is ${type}`);
  (type === 'Limited' ? limited : exempt)(spec[own], at.field(own));
});

export const flowControlRules: RulesByKind = {
  'flowcontrol.apiserver.k8s.io/FlowSchema': { object: withSpec(flowSchemaSpec) },
  'flowcontrol.apiserver.k8s.io/PriorityLevelConfiguration': { object: withSpec(priorityLevelSpec) },
};
