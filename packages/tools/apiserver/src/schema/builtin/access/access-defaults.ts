/** Defaults of role bindings, webhooks, admission policies and token requests. */
import type { JsonObject } from '../../../store/kube-object.ts';
import { changeAt, changeEach, changeObject, type DefaultsByKind, fill, onSpec } from '../fill.ts';

const rbacGroup = 'rbac.authorization.k8s.io';

function defaultBinding(object: JsonObject): JsonObject {
  const bound = changeObject(object, 'roleRef', (reference) => fill(reference, { apiGroup: rbacGroup }));
  return changeEach(bound, 'subjects', (subject) =>
    subject['kind'] === 'User' || subject['kind'] === 'Group' ? fill(subject, { apiGroup: rbacGroup }) : subject,
  );
}

function defaultWebhook(hook: JsonObject): JsonObject {
  const filled = fill(hook, {
    failurePolicy: 'Fail',
    matchPolicy: 'Equivalent',
    namespaceSelector: {},
    objectSelector: {},
    timeoutSeconds: 10,
  });
  const scoped = changeEach(filled, 'rules', (rule) => fill(rule, { scope: '*' }));
  return changeAt(scoped, ['clientConfig', 'service'], (service) => fill(service, { port: 443 }));
}

function defaultMatch(match: JsonObject): JsonObject {
  const matched = fill(match, { matchPolicy: 'Equivalent', namespaceSelector: {}, objectSelector: {} });
  return ['resourceRules', 'excludeResourceRules'].reduce(
    (rules, name) => changeEach(rules, name, (rule) => fill(rule, { scope: '*' })),
    matched,
  );
}

const defaultPolicy = onSpec((spec) =>
  changeObject(fill(spec, { failurePolicy: 'Fail' }), 'matchConstraints', defaultMatch),
);
const defaultPolicyBinding = onSpec((spec) => changeObject(spec, 'matchResources', defaultMatch));

export const accessDefaults: DefaultsByKind = {
  'rbac.authorization.k8s.io/RoleBinding': defaultBinding,
  'rbac.authorization.k8s.io/ClusterRoleBinding': defaultBinding,
  'admissionregistration.k8s.io/MutatingWebhookConfiguration': (object) =>
    changeEach(object, 'webhooks', (hook) => fill(defaultWebhook(hook), { reinvocationPolicy: 'Never' })),
  'admissionregistration.k8s.io/ValidatingWebhookConfiguration': (object) =>
    changeEach(object, 'webhooks', defaultWebhook),
  'admissionregistration.k8s.io/ValidatingAdmissionPolicy': defaultPolicy,
  'admissionregistration.k8s.io/ValidatingAdmissionPolicyBinding': defaultPolicyBinding,
  'admissionregistration.k8s.io/MutatingAdmissionPolicy': defaultPolicy,
  'admissionregistration.k8s.io/MutatingAdmissionPolicyBinding': defaultPolicyBinding,
  'authentication.k8s.io/TokenRequest': onSpec((spec) => fill(spec, { expirationSeconds: 3600 })),
};
