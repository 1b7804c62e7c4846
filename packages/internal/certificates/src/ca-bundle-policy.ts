/**
 * A ValidatingAdmissionPolicy that lets the operator change only `caBundle`. RBAC cannot limit `patch` to a field, and whoever can patch a
 * webhook configuration can make the API server send it every object of the cluster. Needs Kubernetes 1.30.
 */
import type { KubeObject } from '@k8sop/builders';
import { groupOf } from '@k8sop/builders/internal';
import type { BundleTarget } from './ca-bundle.ts';

/** CEL: the maps `next` and `old` are equal but for the keys in `except`. */
function sameExcept(next: string, old: string, except: readonly string[]): string {
  const within = (a: string, b: string): string =>
    `${a}.all(k, k in [${except.map((key) => `'${key}'`).join(', ')}] || k in ${b} && ${a}[k] == ${b}[k])`;
  return `${within(next, old)} && ${within(old, next)}`;
}

/** CEL: `next` and `old` are equal but for the field at the end of `path`. */
function sameExceptPath(next: string, old: string, [field = '', ...rest]: readonly string[]): string {
  const here = sameExcept(next, old, [field]);
  return rest.length === 0 ? here : `${here} && ${sameExceptPath(`${next}.${field}`, `${old}.${field}`, rest)}`;
}

const [next, old] = ['variables.next', 'variables.old'];
const caBundle = ['clientConfig', 'caBundle'];

/** An expression that reads a missing field fails, which denies the request, too. */
const expressions = [
  sameExcept(`${next}.metadata`, `${old}.metadata`, ['generation', 'managedFields', 'resourceVersion']),
  `request.resource.group != 'apiextensions.k8s.io' || ${next}.spec == ${old}.spec || ` +
    sameExceptPath(`${next}.spec`, `${old}.spec`, ['conversion', 'webhook', ...caBundle]),
  `request.resource.group == 'apiextensions.k8s.io' || ${next}.webhooks.map(w, w.name) == ${old}.webhooks.map(w, w.name) && ` +
    `${next}.webhooks.all(w, ${old}.webhooks.exists(o, o.name == w.name && ${sameExceptPath('w', 'o', caBundle)}))`,
];

export function caBundlePolicy(
  name: string,
  username: string,
  targets: readonly BundleTarget[],
): readonly KubeObject[] {
  const object = (kind: string, spec: object): KubeObject =>
    ({ apiVersion: 'admissionregistration.k8s.io/v1', kind, metadata: { name }, spec }) as KubeObject;
  const resourceRules = targets.map((target) => ({
    operations: ['UPDATE'],
    apiGroups: [groupOf(target.kind.apiVersion)],
    apiVersions: ['*'],
    resources: [target.kind.plural],
    resourceNames: [target.name],
  }));
  return [
    object('ValidatingAdmissionPolicy', {
      failurePolicy: 'Fail',
      matchConstraints: { resourceRules },
      matchConditions: [{ name: 'operator', expression: `request.userInfo.username == '${username}'` }],
      variables: [
        { name: 'next', expression: 'dyn(object)' },
        { name: 'old', expression: 'dyn(oldObject)' },
      ],
      validations: expressions.map((expression) => ({ expression, message: 'the operator may change only caBundle' })),
    }),
    object('ValidatingAdmissionPolicyBinding', { policyName: name, validationActions: ['Deny'] }),
  ];
}
