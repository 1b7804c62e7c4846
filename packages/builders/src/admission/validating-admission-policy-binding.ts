/** ValidatingAdmissionPolicyBinding: puts a policy into effect. */
import type { Report } from '../builder-error.ts';
import { checkDuplicates } from '../check/duplicates.ts';
import type { V1ValidatingAdmissionPolicyBinding } from '../gen/admissionregistration.k8s.io/v1.ts';
import type { Model } from '../kinds/model.ts';
import { type GuardedCalls } from '../guard-calls.ts';
import type { Named } from '../manifest.ts';
import { AdmissionPolicyBinding } from './admission-policy-binding.ts';
import { replacing } from '../overlay.ts';
import type { OpenEnumeration } from '../values/open-enumeration.ts';

/**
 * A ValidatingAdmissionPolicyBinding. It denies requests that violate the policy; `.actions()` changes that.
 *
 *     new ValidatingAdmissionPolicyBinding('replicas', 'replicas').namespaceSelector({ env: 'production' })
 *
 * @see https://kubernetes.io/docs/reference/access-authn-authz/validating-admission-policy/
 */
export class ValidatingAdmissionPolicyBinding extends AdmissionPolicyBinding<V1ValidatingAdmissionPolicyBinding> {
  protected static override readonly guardedCalls: GuardedCalls = {};

  static readonly apiVersion = 'admissionregistration.k8s.io/v1';
  static readonly kind = 'ValidatingAdmissionPolicyBinding';
  static readonly plural = 'validatingadmissionpolicybindings';
  static readonly namespaced = false;
  declare static readonly '~object'?: V1ValidatingAdmissionPolicyBinding;

  constructor(name: string, policy?: Named) {
    super(name, policy);
  }

  /** Wraps a manifest or a client-node model. Keeps unknown fields. */
  static from(object: Model<V1ValidatingAdmissionPolicyBinding>): ValidatingAdmissionPolicyBinding {
    return new ValidatingAdmissionPolicyBinding('').withModel(object);
  }

  /** The actions on a violation. Replaces the earlier value, also an edit's. `'Deny'` and `'Warn'` exclude each other. @default ['Deny'] */
  actions<S extends string = never>(...actions: readonly ('Deny' | 'Warn' | 'Audit' | OpenEnumeration<S>)[]): this {
    return this.withSpec({ validationActions: replacing(actions) });
  }

  protected override derive(draft: V1ValidatingAdmissionPolicyBinding): void {
    super.derive(draft);
    if (draft.spec !== undefined) draft.spec.validationActions ??= ['Deny'];
  }

  protected override check(object: V1ValidatingAdmissionPolicyBinding, report: Report): void {
    super.check(object, report);
    const actions = object.spec?.validationActions ?? [];
    if (actions.length === 0) report('MISSING_CALL', 'spec.validationActions', 'call .actions()');
    checkDuplicates(actions, (action) => action, 'action', 'spec.validationActions', report);
    if (actions.includes('Deny') && actions.includes('Warn')) {
      report('CONFLICT', 'spec.validationActions', 'Deny and Warn exclude each other');
    }
  }
}
