/** Rules and bindings of role-based access control. */
import type { Report } from '../builder-error.ts';
import type { RbacV1Subject, V1PolicyRule, V1RoleRef } from '../gen/rbac.authorization.k8s.io/v1.ts';
import { join } from './join.ts';
import { checkName, pathSegment, subdomain } from './names.ts';

/** Reports a rule that allows nothing, or that the API cannot read. */
export function checkRule(rule: V1PolicyRule, path: string, report: Report): void {
  const { apiGroups = [], resources = [], nonResourceURLs = [] } = rule;
  const verbs: readonly string[] = rule.verbs ?? [];
  const empty = (field: string, advice: string): void => report('RULE_EMPTY', join(path, field), advice);
  if (verbs.length === 0) empty('verbs', 'the rule allows no verb; call .verbs()');
  if (resources.length === 0 && nonResourceURLs.length === 0)
    empty('resources', 'the rule names no resource; call .resources()');
  if (resources.length > 0 && apiGroups.length === 0)
    empty('apiGroups', 'resources need a group; call .apiGroups() or .coreApi()');
  if (resources.length + apiGroups.length > 0 && nonResourceURLs.length > 0) {
    empty('nonResourceURLs', 'a rule has either resources and API groups or non-resource URLs; split it into two');
  }
}

/** Reports URLs in a role of one namespace. */
export function checkNamespacedRule({ nonResourceURLs = [] }: V1PolicyRule, path: string, report: Report): void {
  if (nonResourceURLs.length > 0)
    report('RULE_EMPTY', `${path}.nonResourceURLs`, 'non-resource URLs are allowed only in a ClusterRole');
}

/** A RoleBinding or ClusterRoleBinding. */
interface Binding {
  readonly kind: string;
  readonly roleRef?: V1RoleRef;
  readonly subjects?: readonly RbacV1Subject[];
}

/** Reports a binding without role, and subjects that the API rejects. */
export function checkBinding({ kind: bindingKind, roleRef, subjects }: Binding, report: Report): void {
  const isNamespaced = bindingKind === 'RoleBinding';
  const call = isNamespaced ? '.role() or .clusterRole()' : '.clusterRole()';
  if (roleRef === undefined) report('MISSING_CALL', 'roleRef', `call ${call}`);
  else checkName(roleRef.name, pathSegment, 'roleRef.name', report);
  const roles = isNamespaced ? ['Role', 'ClusterRole'] : ['ClusterRole'];
  if (roleRef && !roles.includes(roleRef.kind)) {
    report('VALUE', 'roleRef.kind', `"${roleRef.kind}" is not one of ${roles.join(', ')}`);
  }
  for (const [index, { kind, name, namespace, apiGroup }] of (subjects ?? []).entries()) {
    const path = `subjects[${index}]`;
    const group = kind === 'ServiceAccount' ? '' : 'rbac.authorization.k8s.io';
    if (apiGroup && apiGroup !== group) report('VALUE', `${path}.apiGroup`, `"${apiGroup}" must be "${group}"`);
    if (kind !== 'ServiceAccount') {
      if (name === '') report('NAME', `${path}.name`, 'a name is required');
      continue;
    }
    checkName(name, subdomain, `${path}.name`, report);
    if (namespace === undefined && !isNamespaced) {
      report('MISSING_CALL', `${path}.namespace`, 'the namespace is required: .serviceAccount(name, namespace)');
    }
  }
}
