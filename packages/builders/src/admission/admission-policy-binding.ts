/** The common fields of admission policy bindings: the policy, the resources that it applies to, and its parameters. */
import type { Report } from '../builder-error.ts';
import { checkSelector } from '../check/label-syntax.ts';
import { checkName, subdomain } from '../check/names.ts';
import type { V1MatchResources, V1ParamRef } from '../gen/admissionregistration.k8s.io/v1.ts';
import { type GuardedCalls, optionsOf } from '../guard-calls.ts';
import type { KubeObject } from '../kinds/kind.ts';
import { ClusterManifest, nameOf, type Named } from '../manifest.ts';
import { type SelectorLike, selectorOf } from '../meta/selector.ts';
import { selectorLimits } from '../limits/selector-limits.ts';

/** A validating or mutating binding. */
export interface PolicyBindingObject extends KubeObject {
  spec?: { matchResources?: V1MatchResources; paramRef?: V1ParamRef; policyName?: string };
}

/** Base of builders of bindings. */
export abstract class AdmissionPolicyBinding<T extends PolicyBindingObject> extends ClusterManifest<T> {
  protected static override readonly guardedCalls: GuardedCalls = { namespaceSelector: 0 };

  protected constructor(name: string, policy: Named | undefined) {
    super(name, policy === undefined ? {} : { spec: { policyName: nameOf(policy) } });
  }

  /** Applies the policy only in namespaces with these labels. */
  namespaceSelector(selector: SelectorLike | undefined): this {
    const namespaceSelector = selectorOf(selector);
    const call = { name: '.namespaceSelector()', none: 'To match nothing, omit the binding' };
    const next = selector === undefined ? this : this.withSpec({ matchResources: { namespaceSelector } } as never);
    return next.withLimitChecks(
      selectorLimits(call, selector, namespaceSelector, ({ spec }) => spec?.matchResources?.namespaceSelector),
    );
  }

  /** Passes an object as `params`; while that object is absent, requests are denied unless `missing` is `'Allow'`. */
  params(
    name: Named | undefined,
    options: { readonly namespace?: string; readonly missing?: 'Allow' | 'Deny' } = {},
  ): this {
    if (name === undefined) return this;
    const { namespace, missing = 'Deny' } = optionsOf(options);
    const paramRef = {
      name: nameOf(name),
      parameterNotFoundAction: missing,
      ...(namespace !== undefined && { namespace }),
    };
    return this.withSpec({ paramRef } as never);
  }

  protected override check(object: T, report: Report): void {
    super.check(object, report);
    const { policyName, matchResources } = object.spec ?? {};
    if (!policyName)
      report('MISSING_CALL', 'spec.policyName', 'the policy name is required; pass it as the second argument');
    else checkName(policyName, subdomain, 'spec.policyName', report);
    checkSelector(matchResources?.namespaceSelector, 'spec.matchResources.namespaceSelector', report);
    checkSelector(matchResources?.objectSelector, 'spec.matchResources.objectSelector', report);
  }
}
