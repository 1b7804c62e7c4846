/** admissionregistration/v1: configurations of webhooks, and the rules by which they and policies match requests. */
import { boolType } from '../../../cel/cel-type.ts';
import { compileForRequest } from '../../../cel/request-expression.ts';
import { isJsonObject, type JsonObject } from '../../../store/kube-object.ts';
import { objectAt, textAt } from '../../../store/read-member.ts';
import { dns1123Subdomain, qualifiedName } from '../../name-rules.ts';
import {
  all,
  atMostItems,
  between,
  type Check,
  each,
  fields,
  ofPresent,
  oneOf,
  required,
  unique,
} from '../../rules/checks.ts';
import type { RulesByKind } from '../../rules/kind-rules.ts';
import { named } from '../../rules/text-checks.ts';
import { labelSelector } from '../selector-rules.ts';
import { clientConfig, reviewVersions } from './webhook-client-rules.ts';

const texts = (value: JsonObject[string] | undefined): string[] => (Array.isArray(value) ? value.map(String) : []);

// --- request matching ---------------------------------------------------------------------------------------------

/** A list in which `*` must be the only item. */
function allOrSome(others: string, item?: Check): Check {
  return required((value, at) => {
    const list = texts(value);
    if (list.length > 1 && list.includes('*')) at.invalid(list, `if '*' is present, must not specify other ${others}`);
    if (item !== undefined) each(item)(list, at);
  });
}

// `pods`, `pods/status`, `*`, `*/*`: none that another one covers already
const resources: Check = required((value, at) => {
  const list = texts(value);
  const covered = new Set<string>();
  for (const [index, name] of list.entries()) {
    const place = at.index(index);
    if (name === '') place.required();
    const [resource, subresource] = name.split('/');
    if (subresource === undefined) continue;
    for (const wide of [`${resource}/*`, `*/${subresource}`]) {
      if (covered.has(wide)) place.invalid(name, `if '${wide}' is present, must not specify ${name}`);
    }
    if (resource === '*' || subresource === '*') covered.add(name);
  }
  if (list.length > 1 && list.includes('*/*')) {
    at.invalid(list, "if '*/*' is present, must not specify other resources");
  }
  if (list.includes('*') && list.some((name) => name !== '*' && !name.includes('/'))) {
    at.invalid(list, "if '*' is present, must not specify other resources without subresources");
  }
});

/** admissionregistration/v1 RuleWithOperations */
export const requestRule: Check = fields({
  operations: allOrSome('operations', oneOf('*', 'CONNECT', 'CREATE', 'DELETE', 'UPDATE')),
  apiGroups: allOrSome('API groups'),
  apiVersions: allOrSome('API versions', required()),
  resources,
  scope: oneOf('*', 'Cluster', 'Namespaced'),
});

const condition = fields({ name: required(named(qualifiedName)) });

/** admissionregistration/v1 MatchCondition list; those of policies may use `params`. */
export function matchConditions(params: boolean): Check {
  return ofPresent((value, at) => {
    atMostItems(64)(value, at);
    each((item, place) => {
      const source = isJsonObject(item) ? textAt(item, 'expression').trim() : '';
      const { compiled } = compileForRequest(source, [boolType], { params, authorizer: true });
      if (source === '') place.field('expression').required();
      else if (!compiled.ok) place.field('expression').invalid(source, compiled.problem);
      condition(item, place);
    })(value, at);
    unique('name')(value, at);
  });
}

export const failurePolicy: Check = oneOf('Fail', 'Ignore');
export const matchPolicy: Check = oneOf('Equivalent', 'Exact');

// --- webhooks -----------------------------------------------------------------------------------------------------

const hookName: Check = required((value, at) => {
  const text = typeof value === 'string' ? value : '';
  const problems = dns1123Subdomain(text);
  if (problems.length > 0) at.invalid(text, problems.join(','));
  else if (text.split('.').length < 3) {
    at.invalid(text, 'should be a domain with at least three segments separated by dots');
  }
});

const webhook: Check = fields(
  {
    name: hookName,
    admissionReviewVersions: reviewVersions(),
    rules: each(requestRule),
    failurePolicy,
    matchPolicy,
    sideEffects: required(oneOf('None', 'NoneOnDryRun'), 'must specify one of None, NoneOnDryRun'),
    timeoutSeconds: between(1, 30, 'the timeout value must be between 1 and 30 seconds'),
    namespaceSelector: labelSelector,
    objectSelector: labelSelector,
    reinvocationPolicy: oneOf('IfNeeded', 'Never'),
    matchConditions: matchConditions(false),
  },
  (hook, at) => clientConfig(objectAt(hook, 'clientConfig'), at.field('clientConfig')),
);

const configuration: Check = fields({ webhooks: all(each(webhook), unique('name')) });

export const webhookRules: RulesByKind = {
  'admissionregistration.k8s.io/MutatingWebhookConfiguration': { object: configuration },
  'admissionregistration.k8s.io/ValidatingWebhookConfiguration': { object: configuration },
};
