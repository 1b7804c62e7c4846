/** Webhook configurations, admission policies and their bindings as builder calls. */
import type {
  V1MutatingAdmissionPolicySpec,
  V1MutatingWebhook,
  V1MutatingWebhookConfiguration,
  V1RuleWithOperations,
  V1ValidatingAdmissionPolicyBinding,
  V1ValidatingAdmissionPolicySpec,
} from '../gen/admissionregistration.k8s.io/v1.ts';
import type { KubeObject } from '../kinds/kind.ts';
import { duration, filled } from './container-code.ts';
import { exact } from './exact.ts';
import { type Argument, Expression } from './expression.ts';
import { type Complete, objectCode, selectorCode } from './metadata-code.ts';

export function webhooksCode(object: KubeObject & Pick<V1MutatingWebhookConfiguration, 'webhooks'>): Expression {
  return objectCode(object.kind, object).callEach(object.webhooks, 'webhook', (webhook) => [webhookCode(webhook)]);
}

function webhookCode(webhook: V1MutatingWebhook): Expression {
  const { clientConfig, namespaceSelector, objectSelector } = webhook;
  const { name, namespace, ...options } = clientConfig.service ?? {};
  const code = new Expression('Webhook', [webhook.name])
    .call('service', name, namespace, filled(options))
    .call('url', clientConfig.url)
    .call('caBundle', clientConfig.caBundle && Buffer.from(clientConfig.caBundle, 'base64').toString())
    .callEach(webhook.rules, 'rule', ruleArguments)
    .call('failurePolicy', webhook.failurePolicy)
    .call('timeout', duration(webhook.timeoutSeconds))
    .call('namespaceSelector', namespaceSelector && selectorCode(namespaceSelector))
    .call('objectSelector', objectSelector && selectorCode(objectSelector))
    .callEach(webhook.matchConditions, 'matchCondition', (condition) => [condition.name, condition.expression])
    .call('sideEffects', webhook.sideEffects === 'None' ? undefined : webhook.sideEffects)
    .call('reinvocationPolicy', webhook.reinvocationPolicy);
  return exact(code, webhook);
}

function ruleArguments({ operations, apiGroups, resources, apiVersions, scope }: V1RuleWithOperations): Argument[] {
  const options = { apiVersions: apiVersions?.join() === '*' ? undefined : apiVersions, scope };
  return [operations, apiGroups?.[0], resources, filled(options)];
}

/** A validating or mutating policy. */
interface Policy extends KubeObject {
  readonly spec: V1ValidatingAdmissionPolicySpec & V1MutatingAdmissionPolicySpec;
}

export function policyCode(object: Policy): Expression {
  const { spec } = object;
  const { resourceRules, namespaceSelector } = spec.matchConstraints ?? {};
  const code = objectCode(object.kind, object)
    .callEach(resourceRules, 'rule', ruleArguments)
    .call('namespaceSelector', namespaceSelector && selectorCode(namespaceSelector))
    .callEach(spec.matchConditions, 'matchCondition', ({ name, expression }) => [name, expression])
    .callEach(spec.variables, 'variable', ({ name, expression }) => [name, expression])
    .callEach(spec.validations, 'validation', ({ expression, ...options }) => [expression, filled(options)])
    .call('failurePolicy', spec.failurePolicy)
    .call('reinvocationPolicy', spec.reinvocationPolicy === 'Never' ? undefined : spec.reinvocationPolicy);
  return (spec.mutations ?? []).reduce((before, { applyConfiguration, jsonPatch }) => {
    return before.call('apply', applyConfiguration?.expression).call('jsonPatch', jsonPatch?.expression);
  }, code);
}

export function policyBindingCode(object: Complete<V1ValidatingAdmissionPolicyBinding>): Expression {
  const { policyName, matchResources, paramRef, validationActions } = object.spec;
  const { name, namespace, parameterNotFoundAction: missing } = paramRef ?? {};
  return objectCode(object.kind, object, [policyName])
    .callWith('actions', validationActions?.join() === 'Deny' ? [] : validationActions)
    .call('namespaceSelector', matchResources?.namespaceSelector && selectorCode(matchResources.namespaceSelector))
    .call('params', name, filled({ namespace, missing: missing === 'Deny' ? undefined : missing }));
}
