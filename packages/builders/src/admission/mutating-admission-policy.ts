/** MutatingAdmissionPolicy: changes that CEL expressions make to objects before they are stored. */
import type { Report } from '../builder-error.ts';
import type { V1MutatingAdmissionPolicy, V1Mutation } from '../gen/admissionregistration.k8s.io/v1.ts';
import type { Model } from '../kinds/model.ts';
import { type GuardedCalls } from '../guard-calls.ts';
import { appended } from '../overlay.ts';
import { AdmissionPolicy } from './admission-policy.ts';
import type { OpenEnumeration } from '../values/open-enumeration.ts';

/**
 * A MutatingAdmissionPolicy. It takes effect through a binding.
 *
 *     new MutatingAdmissionPolicy('team')
 *       .rule(['CREATE'], '', ['pods'])
 *       .apply('Object{metadata: Object.metadata{labels: {"team": "a"}}}')
 *
 * @see https://kubernetes.io/docs/reference/access-authn-authz/mutating-admission-policy/
 */
export class MutatingAdmissionPolicy extends AdmissionPolicy<V1MutatingAdmissionPolicy> {
  protected static override readonly guardedCalls: GuardedCalls = {};

  static readonly apiVersion = 'admissionregistration.k8s.io/v1';
  static readonly kind = 'MutatingAdmissionPolicy';
  static readonly plural = 'mutatingadmissionpolicies';
  static readonly namespaced = false;
  declare static readonly '~object'?: V1MutatingAdmissionPolicy;

  constructor(name: string) {
    super(name);
  }

  /** Wraps a manifest or a client-node model. Keeps unknown fields. */
  static from(object: Model<V1MutatingAdmissionPolicy>): MutatingAdmissionPolicy {
    return new MutatingAdmissionPolicy('').withModel(object);
  }

  /** Adds a CEL expression that returns an apply configuration, which is merged into the object. */
  apply(expression: string | undefined): this {
    return this.withMutation(expression && { patchType: 'ApplyConfiguration', applyConfiguration: { expression } });
  }

  /** Adds a CEL expression that returns a list of JSON patch operations. */
  jsonPatch(expression: string | undefined): this {
    return this.withMutation(expression && { patchType: 'JSONPatch', jsonPatch: { expression } });
  }

  /** `'IfNeeded'` runs the policy again when a later step has changed the object. @default 'Never' */
  reinvocationPolicy<S extends string = never>(policy: 'Never' | 'IfNeeded' | OpenEnumeration<S> | undefined): this {
    return this.withSpec({ reinvocationPolicy: policy });
  }

  protected override derive(draft: V1MutatingAdmissionPolicy): void {
    super.derive(draft);
    if (draft.spec !== undefined) draft.spec.reinvocationPolicy ??= 'Never';
  }

  protected override check(object: V1MutatingAdmissionPolicy, report: Report): void {
    super.check(object, report);
    if (!object.spec?.mutations?.length) report('MISSING_CALL', 'spec.mutations', 'call .apply() or .jsonPatch()');
  }

  private withMutation(mutation: V1Mutation | '' | undefined): this {
    return this.withSpec({ mutations: appended(this.specFields.mutations, mutation || undefined) });
  }
}
