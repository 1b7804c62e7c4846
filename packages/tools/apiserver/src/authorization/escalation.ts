/**
 * Privilege escalation prevention: users can't grant permissions that they don't have, unless they have the `escalate`
 * or `bind` verb.
 *
 * @see https://kubernetes.io/docs/reference/access-authn-authz/rbac/#privilege-escalation-prevention-and-bootstrapping
 */
import { sameJson } from '@k8sop/builders/internal/syntax';
import { forbidden, notFound, type ResourceName } from '../rest/reply/status-error.ts';
import type { Authorizer } from '../rest/auth/authorizer.ts';
import type { UserInfo } from '../rest/auth/user-info.ts';
import { isJsonObject, type KubeObject } from '../store/kube-object.ts';
import { textAt } from '../store/read-member.ts';
import { type PolicyRule, resourceAccess, rulesOf } from './policy-rule.ts';
import type { RoleAuthorizer } from './role-authorizer.ts';
import { roleOf } from './role-bindings.ts';
import { describeRules, uncovered } from './rule-coverage.ts';

const group = 'rbac.authorization.k8s.io';

const everything: readonly PolicyRule[] = [
  { verbs: ['*'], apiGroups: ['*'], resources: ['*'], resourceNames: [], nonResourceURLs: [] },
  { verbs: ['*'], apiGroups: [], resources: [], resourceNames: [], nonResourceURLs: ['*'] },
];

/** A role or binding that is about to be written. */
export interface Grant {
  readonly resource: ResourceName;
  readonly object: KubeObject;
  readonly old: KubeObject | undefined;
  /** The requesting user; undefined for the server itself, which may grant anything. */
  readonly user: UserInfo | undefined;
}

/**
 * @throws StatusError 403 for permissions that the user doesn't have, 404 for a binding of a role that doesn't exist.
 */
export function checkGrant(authorizer: Authorizer, { resource, object, old, user }: Grant): void {
  const { roles } = authorizer;
  if (resource.group !== group || roles === undefined || user === undefined) return;
  if (user.groups.includes('system:masters') || (old !== undefined && changesOnlyOwnership(object, old))) return;
  const { name, namespace } = object.metadata;
  const deny = (detail: string): Error => forbidden(resource, name, detail);
  const isBinding = resource.plural.endsWith('bindings');
  const target = { namespace, name: old === undefined ? undefined : name };
  const mayGrant = isBinding
    ? mayBind(authorizer, user, object)
    : authorizer.allows(user, resourceAccess('escalate', group, resource.plural, target));
  if (mayGrant) return;
  const held = roles.heldRules(user, namespace).rules;
  const isAggregated = isJsonObject(object['aggregationRule']) || isJsonObject(old?.['aggregationRule']);
  if (isAggregated && uncovered(held, everything).length > 0) {
    throw deny('must have cluster-admin privileges to use the aggregationRule');
  }
  const missing = uncovered(held, isBinding ? boundRules(roles, object) : rulesOf(object));
  if (missing.length === 0) return;
  const groups = user.groups.map((one) => JSON.stringify(one)).join(' ');
  const who = `user ${JSON.stringify(user.name)} (groups=[${groups}])`;
  throw deny(`${who} is attempting to grant RBAC permissions not currently held:\n${describeRules(missing)}`);
}

function mayBind(authorizer: Authorizer, user: UserInfo, binding: KubeObject): boolean {
  const role = roleOf(binding);
  const resource = textAt(role, 'kind') === 'ClusterRole' ? 'clusterroles' : 'roles';
  const target = { name: textAt(role, 'name'), namespace: binding.metadata.namespace };
  return authorizer.allows(user, resourceAccess('bind', group, resource, target));
}

function boundRules(roles: RoleAuthorizer, binding: KubeObject): readonly PolicyRule[] {
  const role = roleOf(binding);
  const rules = roles.rulesOfRole(role, binding.metadata.namespace);
  if (rules === undefined) throw notFound({ group, plural: textAt(role, 'kind').toLowerCase() }, textAt(role, 'name'));
  return rules;
}

/** Garbage collection changes owners and finalizers, which grant no permissions. */
function changesOnlyOwnership(object: KubeObject, old: KubeObject): boolean {
  const rest = ({ metadata, ...content }: KubeObject): KubeObject => {
    const { ownerReferences: _, finalizers: __, managedFields: ___, resourceVersion: ____, ...kept } = metadata;
    return { ...content, metadata: kept } as KubeObject;
  };
  return sameJson(rest(object), rest(old));
}
