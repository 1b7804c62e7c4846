/**
 * Authorizes requests. Without RBAC every authenticated user may do everything. In both modes, each user can also have
 * deny rules.
 */
import type { AccessDecision } from '../../authorization/access-decision.ts';
import type { AccessRequest } from '../../authorization/policy-rule.ts';
import type { RoleAuthorizer } from '../../authorization/role-authorizer.ts';
import { forbidden, qualified, StatusError } from '../reply/status-error.ts';
import { isAuthenticated, type UserInfo } from './user-info.ts';

/** Matches requests; an absent part matches everything, `*` too. */
export interface DenyRule {
  readonly verbs?: readonly string[];
  /** `deployments.apps`, `webapps.example.com/status`. */
  readonly resources?: readonly string[];
  readonly namespaces?: readonly string[];
}

/** `allow`: each authenticated user may do everything. `rbac`: roles and their bindings decide. */
export type AuthorizationMode = 'allow' | 'rbac';

const anonymousPaths = new Set(['/healthz', '/livez', '/readyz', '/version']);
const allowed: AccessDecision = { allowed: true };
const noOpinion: AccessDecision = { allowed: false };
const denied: AccessDecision = { allowed: false, denied: true };

export class Authorizer {
  /** Undefined when RBAC is off. */
  readonly roles: RoleAuthorizer | undefined;
  readonly #denials = new Map<string, readonly DenyRule[]>();

  constructor(roles: RoleAuthorizer | undefined) {
    this.roles = roles;
  }

  /** Replaces the rules of a user; an empty list removes them. */
  setDenials(userName: string, rules: readonly DenyRule[]): void {
    if (rules.length === 0) this.#denials.delete(userName);
    else this.#denials.set(userName, rules);
  }

  hasDenials(user: UserInfo): boolean {
    return this.#denials.has(user.name);
  }

  /** @throws StatusError 403 in Kubernetes' wording. */
  authorize(user: UserInfo, request: AccessRequest): void {
    const decision = this.decide(user, request);
    if (!decision.allowed) throw forbiddenError(user, request, decision.reason?.());
  }

  allows(user: UserInfo, request: AccessRequest): boolean {
    return this.decide(user, request).allowed;
  }

  decide(user: UserInfo, request: AccessRequest): AccessDecision {
    const denials = this.#denials.get(user.name);
    if (denials?.some((rule) => denies(rule, request)) === true) return denied;
    if (user.groups.includes('system:masters')) return allowed;
    if (this.roles !== undefined) return this.roles.decide(user, request);
    if (isAuthenticated(user)) return allowed;
    return !request.isResource && anonymousPaths.has(request.path) ? allowed : noOpinion;
  }
}

function denies(rule: DenyRule, request: AccessRequest): boolean {
  if (!request.isResource) return false;
  const resource = qualified(request.group, request.resource);
  const full = request.subresource === undefined ? resource : `${resource}/${request.subresource}`;
  return (
    matches(rule.verbs, request.verb) &&
    matches(rule.resources, full) &&
    matches(rule.namespaces, request.namespace ?? '')
  );
}

function matches(accepted: readonly string[] | undefined, value: string): boolean {
  return accepted === undefined || accepted.includes('*') || accepted.includes(value);
}

/** The 403 for a request that isn't allowed. */
export function forbiddenError(user: UserInfo, request: AccessRequest, reason: string = ''): StatusError {
  const because = reason === '' ? '' : `: ${reason}`;
  if (!request.isResource) {
    const detail = `User "${user.name}" cannot ${request.verb} path "${request.path}"${because}`;
    return new StatusError(403, 'Forbidden', `forbidden: ${detail}`, {});
  }
  const { group, resource, subresource, namespace, verb, name } = request;
  const full = subresource === undefined ? resource : `${resource}/${subresource}`;
  const scope = namespace === undefined ? 'at the cluster scope' : `in the namespace "${namespace}"`;
  const detail = `User "${user.name}" cannot ${verb} resource "${full}" in API group "${group}" ${scope}${because}`;
  return forbidden({ group, plural: resource }, name, detail);
}
