/** admissionregistration/v1: admission policies and their bindings. */
import { type ExpressionRole, PolicyExpressions } from '../../../cel/policy-expressions.ts';
import { isJsonObject, type JsonObject } from '../../../store/kube-object.ts';
import { objectsAt, textAt } from '../../../store/read-member.ts';
import { dns1035Label } from '../../name-rules.ts';
import {
  all,
  type Check,
  each,
  fields,
  isEmpty,
  type ObjectCheck,
  ofPresent,
  oneOf,
  required,
  unique,
  withSpec,
} from '../../rules/checks.ts';
import type { RulesByKind } from '../../rules/kind-rules.ts';
import type { Place } from '../../rules/place.ts';
import { qualified, segment, subdomain } from '../../rules/text-checks.ts';
import type { JsonValue } from '../../schema-node.ts';
import { labelSelector } from '../selector-rules.ts';
import { failurePolicy, matchConditions, matchPolicy, requestRule } from './webhook-rules.ts';

// --- request matching ---------------------------------------------------------------------------------------------

/** admissionregistration/v1 NamedRuleWithOperations */
const namedRule: Check = ofPresent((rule, at) => {
  fields({
    resourceNames: ofPresent((names, place) => [each(segment), unique()].forEach((check) => check(names, place))),
  })(rule, at);
  requestRule(rule, at);
});

/** admissionregistration/v1 MatchResources */
const matched = {
  namespaceSelector: labelSelector,
  objectSelector: labelSelector,
  matchPolicy,
  resourceRules: each(namedRule),
  excludeResourceRules: each(namedRule),
};

const mutable = oneOf('*', 'CONNECT', 'CREATE', 'UPDATE');

/** Mutating policies can't match DELETE. */
function withoutDeletes(member: string): ObjectCheck {
  return (spec, at) => {
    const rules = objectsAt(isJsonObject(spec[member]) ? spec[member] : {}, 'resourceRules');
    const place = at.field(member).field('resourceRules').field('operations');
    for (const { operations } of rules) {
      if (Array.isArray(operations)) for (const operation of operations) mutable(operation, place);
    }
  };
}

// --- policies -----------------------------------------------------------------------------------------------------

const apiVersion: Check = required((value, at) => {
  const parts = typeof value === 'string' ? value.split('/') : [];
  if (parts.length > 2) {
    at.invalid(value, `unexpected GroupVersion string: ${parts.join('/')}`);
    return;
  }
  const [group, version] = parts.length === 2 ? parts : ['', parts[0]];
  if (!isEmpty(group)) subdomain(group, at);
  if (isEmpty(version)) at.invalid(value, 'version must be specified');
  else for (const problem of dns1035Label(version ?? '')) at.invalid(version, problem);
});

const kind: Check = required((value, at) => {
  const problems = typeof value === 'string' ? dns1035Label(value.toLowerCase()) : [];
  if (problems.length > 0) at.invalid(value, `may have mixed case, but should otherwise match: ${problems.join(',')}`);
});

const common: Readonly<Record<string, Check>> = {
  failurePolicy,
  paramKind: fields({ apiVersion, kind }),
  matchConstraints: (value, at) => {
    if (value === undefined) at.required();
    else fields({ ...matched, resourceRules: required(matched.resourceRules) })(value, at);
  },
};

const conditions: ObjectCheck = (spec, at) => {
  matchConditions(isJsonObject(spec['paramKind']))(spec['matchConditions'], at.field('matchConditions'));
};

const identifier = /^[_a-zA-Z][_a-zA-Z0-9]*$/;
const reserved = new Set(
  (
    'true false null in as break const continue else for function if import let loop package namespace return var void ' +
    'while'
  ).split(' '),
);

const variableName: Check = required((value, at) => {
  if (typeof value === 'string' && identifier.test(value) && !reserved.has(value)) return;
  at.invalid(value, 'must be a valid CEL identifier');
}, 'name is not specified');

const isBlank = (value: JsonValue | undefined): boolean => typeof value !== 'string' || value.trim() === '';

/** Validates the variables, and then the expressions that use them. */
function expressions(
  ...checks: readonly ((compiled: PolicyExpressions, spec: JsonObject, at: Place) => void)[]
): ObjectCheck {
  return (spec, at) => {
    const compiled = new PolicyExpressions(spec);
    for (const [index, { name, expression }] of compiled.variables.entries()) {
      const place = at.field('variables').index(index);
      variableName(name, place.field('name'));
      const { source, compiled: result } = expression;
      if (isBlank(source)) place.field('expression').required('expression is not specified');
      else if (!result.ok) place.field('expression').invalid(source, result.problem);
    }
    for (const check of checks) check(compiled, spec, at);
  };
}

/** A required expression, with the result type of its role. */
function expression(policy: PolicyExpressions, role: ExpressionRole, value: string, at: Place, missing?: string): void {
  if (isBlank(value)) {
    at.required(missing);
    return;
  }
  const { compiled } = policy.compile(value, role);
  if (!compiled.ok) at.invalid(value, compiled.problem);
}

// --- ValidatingAdmissionPolicy ------------------------------------------------------------------------------------

const message: Check = (value, at) => {
  if (typeof value !== 'string' || value === '') return;
  if (value.trim() === '') at.invalid(value, 'must be non-empty if specified');
  else if (/[\n\r]/.test(value.trim())) at.invalid(value, 'must not contain line breaks');
};

const validation: Check = fields({ message, reason: oneOf('Forbidden', 'Invalid', 'RequestEntityTooLarge') });

function validations(policy: PolicyExpressions, spec: JsonObject, at: Place): void {
  for (const [index, item] of objectsAt(spec, 'validations').entries()) {
    const place = at.field('validations').index(index);
    expression(
      policy,
      'validation',
      textAt(item, 'expression'),
      place.field('expression'),
      'expression is not specified',
    );
    const shown = textAt(item, 'messageExpression');
    const messagePlace = place.field('messageExpression');
    if (shown !== '' && isBlank(shown)) messagePlace.invalid(shown, 'must be non-empty if specified');
    else if (shown !== '') expression(policy, 'message', shown, messagePlace);
    validation(item, place);
  }
}

const maxAnnotations = 20;
const maxAnnotationBytes = 5 * 1024;

const auditAnnotations: ObjectCheck = (policy, at) => {
  const name = textAt(isJsonObject(policy['metadata']) ? policy['metadata'] : {}, 'name');
  const spec = isJsonObject(policy['spec']) ? policy['spec'] : {};
  const annotations = objectsAt(spec, 'auditAnnotations');
  if (annotations.length === 0) return;
  const place = at.field('spec').field('auditAnnotations');
  const compiled = new PolicyExpressions(spec);
  if (annotations.length > maxAnnotations) {
    place.invalid(spec['auditAnnotations'], `must not have more than ${maxAnnotations} auditAnnotations`);
  }
  for (const [index, annotation] of annotations.entries()) {
    qualified(`${name}/${textAt(annotation, 'key')}`, place.index(index).field('key'));
    const value = textAt(annotation, 'valueExpression').trim();
    const valuePlace = place.index(index).field('valueExpression');
    if (Buffer.byteLength(value) <= maxAnnotationBytes) {
      expression(compiled, 'auditAnnotation', value, valuePlace, 'valueExpression is not specified');
    } else valuePlace.required(`must not exceed ${maxAnnotationBytes} bytes in length`);
  }
  unique('key')(annotations, place);
};

const hasPurpose: ObjectCheck = (spec, at) => {
  if (!isEmpty(spec['validations']) || !isEmpty(spec['auditAnnotations'])) return;
  for (const name of ['validations', 'auditAnnotations']) {
    at.field(name).required('validations or auditAnnotations must contain at least one item');
  }
};

// --- MutatingAdmissionPolicy --------------------------------------------------------------------------------------

/** By patch type: the member that belongs to it, and the one that doesn't. */
const patchMembers = {
  ApplyConfiguration: ['applyConfiguration', 'jsonPatch'],
  JSONPatch: ['jsonPatch', 'applyConfiguration'],
} as const;
const patchType: Check = required(oneOf('ApplyConfiguration', 'JSONPatch'));

function mutations(policy: PolicyExpressions, spec: JsonObject, at: Place): void {
  const list = objectsAt(spec, 'mutations');
  if (list.length === 0) at.field('mutations').required('mutations must contain at least one item');
  for (const [index, mutation] of list.entries()) {
    const place = at.field('mutations').index(index);
    const type = textAt(mutation, 'patchType');
    patchType(type, place.field('patchType'));
    if (type !== 'ApplyConfiguration' && type !== 'JSONPatch') continue;
    const [own, other] = patchMembers[type];
    const patch = mutation[own];
    if (!isJsonObject(patch)) place.field(own).required(`must be specified when patchType is ${type}`);
    else expression(policy, own, textAt(patch, 'expression').trim(), place.field(own).field('expression'));
    if (isJsonObject(mutation[other])) {
      place.field(other).invalid(`{${other}}`, `must not be specified when patchType is ${type}`);
    }
  }
}

// --- bindings -----------------------------------------------------------------------------------------------------

const actions: Check = required((value, at) => {
  each(oneOf('Audit', 'Deny', 'Warn'))(value, at);
  unique()(value, at);
  const list = Array.isArray(value) ? value : [];
  if (list.includes('Deny') && list.includes('Warn')) {
    at.invalid(
      list,
      'must not contain both Deny and Warn (repeating the same validation failure information in the API response and headers serves no purpose)',
    );
  }
}, 'at least one validation action is required');

/** admissionregistration/v1 ParamRef */
const paramRef: Check = fields(
  { name: segment, selector: labelSelector, parameterNotFoundAction: required(oneOf('Deny', 'Allow')) },
  (reference, at) => {
    const hasName = !isEmpty(reference['name']);
    const hasSelector = isJsonObject(reference['selector']);
    if (!hasName && !hasSelector) at.required('one of name or selector must be specified');
    if (!hasName || !hasSelector) return;
    for (const member of ['name', 'selector']) at.field(member).forbidden('name and selector are mutually exclusive');
  },
);

const binding = { policyName: required(subdomain), paramRef, matchResources: fields(matched) };

export const admissionPolicyRules: RulesByKind = {
  'admissionregistration.k8s.io/ValidatingAdmissionPolicy': {
    object: all(
      withSpec(fields(common, conditions, expressions(validations), hasPurpose)),
      fields({}, auditAnnotations),
    ),
  },
  'admissionregistration.k8s.io/ValidatingAdmissionPolicyBinding': {
    object: withSpec(fields({ ...binding, validationActions: actions })),
  },
  'admissionregistration.k8s.io/MutatingAdmissionPolicy': {
    object: withSpec(
      fields(
        { ...common, reinvocationPolicy: required(oneOf('IfNeeded', 'Never')) },
        conditions,
        withoutDeletes('matchConstraints'),
        expressions(mutations),
      ),
    ),
  },
  'admissionregistration.k8s.io/MutatingAdmissionPolicyBinding': {
    object: withSpec(fields(binding, withoutDeletes('matchResources'))),
  },
};
