/** The common fields of admission policies: match constraints, conditions, variables and parameters. */
import type { Report } from '../builder-error.ts';
import type {
  V1MatchCondition,
  V1MatchResources,
  V1ParamKind,
  V1Variable,
} from '../gen/admissionregistration.k8s.io/v1.ts';
import { type GuardedCalls } from '../guard-calls.ts';
import type { Kind, KubeObject } from '../kinds/kind.ts';
import { ClusterManifest } from '../manifest.ts';
import { checkSelector } from '../check/label-syntax.ts';
import { type SelectorLike, selectorOf } from '../meta/selector.ts';
import { appended } from '../overlay.ts';
import {
  admissionRule,
  type AdmissionOperation,
  type AdmissionRuleOptions,
  checkAdmissionRule,
} from './admission-rule.ts';
import { selectorLimits } from '../limits/selector-limits.ts';
import type { OpenEnumeration } from '../values/open-enumeration.ts';

/** A validating or mutating policy. */
export interface AdmissionPolicyObject extends KubeObject {
  spec?: {
    failurePolicy?: string;
    matchConditions?: V1MatchCondition[];
    matchConstraints?: V1MatchResources;
    paramKind?: V1ParamKind;
    variables?: V1Variable[];
  };
}

/** Base of builders of policies. CEL sees `object`, `oldObject`, `request`, `params`, `namespaceObject` and `variables`. */
export abstract class AdmissionPolicy<T extends AdmissionPolicyObject> extends ClusterManifest<T> {
  protected static override readonly guardedCalls: GuardedCalls = { namespaceSelector: 0 };

  /**
   * Matches these operations on resources of an API group; `''` is the core group, `'*'` all.
   *
   * Resources are lower-case plurals. A singular, or a resource of another group, matches nothing, and k8sop cannot detect that.
   */
  rule(
    operations: readonly AdmissionOperation[],
    apiGroup: string,
    resources: readonly string[],
    options?: AdmissionRuleOptions,
  ): this {
    const { matchConstraints } = this.policy;
    const added = admissionRule(operations, apiGroup, resources, options);
    return this.withPolicy({
      matchConstraints: this.overlay(matchConstraints ?? {}, {
        resourceRules: appended(matchConstraints?.resourceRules, added),
      }),
    });
  }

  /**
   * Matches only objects in namespaces with these labels. Replaces the earlier value, also an edit's.
   *
   * `undefined` does not compile. To match all, pass `selector ?? {}`; to match nothing, omit the policy.
   */
  namespaceSelector(selector: SelectorLike): this {
    const namespaceSelector = selectorOf(selector);
    const call = { name: '.namespaceSelector()', none: 'To match nothing, omit the policy' };
    const next =
      namespaceSelector === undefined
        ? this
        : this.withPolicy({
            matchConstraints: this.overlay(this.policy.matchConstraints ?? {}, { namespaceSelector }),
          });
    return next.withLimitChecks(
      selectorLimits(call, selector, namespaceSelector, ({ spec }) => spec?.matchConstraints?.namespaceSelector),
    );
  }

  /** Adds a CEL condition; all must hold for the policy to apply. */
  matchCondition(name: string, expression: string | undefined): this {
    if (expression === undefined) return this;
    return this.withPolicy({ matchConditions: appended(this.policy.matchConditions, { name, expression }) });
  }

  /** Adds a CEL expression that other expressions use as `variables.NAME`. */
  variable(name: string, expression: string | undefined): this {
    if (expression === undefined) return this;
    return this.withPolicy({ variables: appended(this.policy.variables, { name, expression }) });
  }

  /** `'Ignore'` admits the request when an expression cannot be evaluated. @default 'Fail' */
  failurePolicy<S extends string = never>(policy: 'Fail' | 'Ignore' | OpenEnumeration<S> | undefined): this {
    return policy === undefined ? this : this.withPolicy({ failurePolicy: policy });
  }

  /** Kind of the objects that bindings pass as `params`. */
  paramKind(kind: Kind<KubeObject> | undefined): this {
    return kind === undefined ? this : this.withPolicy({ paramKind: { apiVersion: kind.apiVersion, kind: kind.kind } });
  }

  protected override check(object: T, report: Report): void {
    super.check(object, report);
    const { resourceRules: rules = [], namespaceSelector, objectSelector } = object.spec?.matchConstraints ?? {};
    checkSelector(namespaceSelector, 'spec.matchConstraints.namespaceSelector', report);
    checkSelector(objectSelector, 'spec.matchConstraints.objectSelector', report);
    const path = 'spec.matchConstraints.resourceRules';
    if (rules.length === 0) report('MISSING_CALL', path, 'call .rule()');
    for (const [index, rule] of rules.entries()) checkAdmissionRule(rule, `${path}[${index}]`, report);
  }

  private get policy(): NonNullable<AdmissionPolicyObject['spec']> {
    return this.specFields as NonNullable<AdmissionPolicyObject['spec']>;
  }

  private withPolicy(change: AdmissionPolicyObject['spec']): this {
    return this.withSpec(change as never);
  }
}
