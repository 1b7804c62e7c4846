/** Role: permissions in one namespace. */
import { type GuardedCalls } from '../guard-calls.ts';
import { appended } from '../overlay.ts';
import type { Report } from '../builder-error.ts';
import { type NameRule, pathSegment } from '../check/names.ts';
import { checkNamespacedRule, checkRule } from '../check/rbac.ts';
import type { V1Role } from '../gen/rbac.authorization.k8s.io/v1.ts';
import type { Model } from '../kinds/model.ts';
import { NamespacedManifest } from '../manifest.ts';
import type { PolicyRule } from './policy-rule.ts';

/**
 * A Role. Rules add up; nothing is ever denied.
 *
 *     new Role('reader').rule(new PolicyRule().coreApi().resources(['pods']).readOnly())
 *
 * @see https://kubernetes.io/docs/reference/access-authn-authz/rbac/
 */
export class Role extends NamespacedManifest<V1Role> {
  protected static override readonly guardedCalls: GuardedCalls = {};

  static readonly apiVersion = 'rbac.authorization.k8s.io/v1';
  static readonly kind = 'Role';
  static readonly plural = 'roles';
  static readonly namespaced = true;
  declare static readonly '~object'?: V1Role;

  constructor(name: string) {
    super(name);
  }

  /** Wraps a manifest or a client-node model. Keeps unknown fields. */
  static from(object: Model<V1Role>): Role {
    return new Role('').withModel(object);
  }

  /** Adds a rule. */
  rule(rule: PolicyRule | undefined): this {
    if (rule === undefined) return this;
    const added = rule.unchecked();
    const next = this.with({ rules: appended(this.state.fields.rules, added) });
    return next.withLimitChecksOf(rule, added, ({ rules }) => rules);
  }

  protected override get nameRule(): NameRule {
    return pathSegment;
  }

  protected override check(object: V1Role, report: Report): void {
    super.check(object, report);
    for (const [index, rule] of (object.rules ?? []).entries()) {
      checkRule(rule, `rules[${index}]`, report);
      checkNamespacedRule(rule, `rules[${index}]`, report);
    }
  }
}
