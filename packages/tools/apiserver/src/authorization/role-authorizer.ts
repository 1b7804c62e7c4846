/**
 * Role-based access control: a request is allowed when a rule of a role bound to its user matches. Nodes have their
 * permissions without a binding.
 *
 * @see https://kubernetes.io/docs/reference/access-authn-authz/rbac/
 */
import type { UserInfo } from '../rest/auth/user-info.ts';
import type { JsonObject, KubeObject } from '../store/kube-object.ts';
import { objectAt, textAt } from '../store/read-member.ts';
import type { ObjectStore } from '../store/object-store.ts';
import type { AccessDecision } from './access-decision.ts';
import { type AccessRequest, type PolicyRule, ruleAllows } from './policy-rule.ts';
import { NodeAuthorizer } from './node-authorizer.ts';
import { type BoundSubject, RoleBindings, roleOf } from './role-bindings.ts';

/** The rules that apply to a user in a namespace, from the roles that exist. */
export interface HeldRules {
  readonly rules: readonly PolicyRule[];
  /** One for each role that is missing. */
  readonly errors: readonly string[];
}

export class RoleAuthorizer {
  readonly #bindings: RoleBindings;
  readonly #nodes: NodeAuthorizer;

  constructor(store: ObjectStore) {
    this.#bindings = new RoleBindings(store);
    this.#nodes = new NodeAuthorizer(store);
  }

  resync(): void {
    this.#bindings.resync();
  }

  decide(user: UserInfo, request: AccessRequest): AccessDecision {
    const asNode = this.#nodes.decide(user, request);
    if (asNode?.allowed === true) return asNode;
    let allowing: BoundSubject | undefined;
    const missing = new Set<string>();
    this.#bindings.some(user, request.namespace, (bound) => {
      const rules = this.#rulesOf(bound.binding);
      if (rules === undefined) missing.add(missingRole(roleOf(bound.binding)));
      else if (rules.some((rule) => ruleAllows(rule, request))) allowing = bound;
      return allowing !== undefined;
    });
    if (allowing !== undefined) return { allowed: true, reason: () => reasonOf(allowing as BoundSubject) };
    if (missing.size > 0) return { allowed: false, reason: () => `RBAC: ${joined([...missing])}` };
    return asNode ?? { allowed: false };
  }

  heldRules(user: UserInfo, namespace: string | undefined): HeldRules {
    const rules: PolicyRule[] = [];
    const errors = new Set<string>();
    this.#bindings.some(user, namespace, ({ binding }) => {
      const given = this.#rulesOf(binding);
      if (given === undefined) errors.add(missingRole(roleOf(binding)));
      else rules.push(...given);
      return false;
    });
    return { rules, errors: [...errors] };
  }

  /** The rules that a binding in the namespace would grant; `undefined` when the role doesn't exist. */
  rulesOfRole(role: JsonObject, namespace: string | undefined): readonly PolicyRule[] | undefined {
    return this.#bindings.rules(role, namespace);
  }

  #rulesOf(binding: KubeObject): readonly PolicyRule[] | undefined {
    return this.#bindings.rules(roleOf(binding), binding.metadata.namespace);
  }
}

function missingRole(role: JsonObject): string {
  return `${textAt(role, 'kind').toLowerCase()}.rbac.authorization.k8s.io "${textAt(role, 'name')}" not found`;
}

/** Several errors as Go prints them. */
export function joined(errors: readonly string[]): string {
  return errors.length === 1 ? (errors[0] ?? '') : `[${errors.join(', ')}]`;
}

function reasonOf({ binding, subject }: BoundSubject): string {
  const { name = '', namespace } = binding.metadata;
  const place = namespace === undefined ? name : `${name}/${namespace}`;
  const role = objectAt(binding, 'roleRef');
  const given = `${textAt(role, 'kind')} "${textAt(role, 'name')}"`;
  return `RBAC: allowed by ${binding.kind} "${place}" of ${given} to ${describe(subject, namespace ?? '')}`;
}

function describe(subject: JsonObject, namespace: string): string {
  const [kind, name] = [textAt(subject, 'kind'), textAt(subject, 'name')];
  return kind === 'ServiceAccount'
    ? `${kind} "${name}/${textAt(subject, 'namespace') || namespace}"`
    : `${kind} "${name}"`;
}
