/** ValidatingAdmissionPolicy: CEL expressions that objects must satisfy, without a webhook. */
import type { Report } from '../builder-error.ts';
import type { V1ValidatingAdmissionPolicy, V1Validation } from '../gen/admissionregistration.k8s.io/v1.ts';
import type { Model } from '../kinds/model.ts';
import { type GuardedCalls, optionsOf } from '../guard-calls.ts';
import { appended } from '../overlay.ts';
import { AdmissionPolicy } from './admission-policy.ts';

const reasons: readonly string[] = ['Forbidden', 'Invalid', 'RequestEntityTooLarge'];

/**
 * A ValidatingAdmissionPolicy. It takes effect through a binding.
 *
 *     new ValidatingAdmissionPolicy('replicas')
 *       .rule(['CREATE', 'UPDATE'], 'apps', ['deployments'])
 *       .validation('object.spec.replicas <= 5', { message: 'at most 5 replicas' })
 *
 * @see https://kubernetes.io/docs/reference/access-authn-authz/validating-admission-policy/
 */
export class ValidatingAdmissionPolicy extends AdmissionPolicy<V1ValidatingAdmissionPolicy> {
  protected static override readonly guardedCalls: GuardedCalls = {};

  static readonly apiVersion = 'admissionregistration.k8s.io/v1';
  static readonly kind = 'ValidatingAdmissionPolicy';
  static readonly plural = 'validatingadmissionpolicies';
  static readonly namespaced = false;
  declare static readonly '~object'?: V1ValidatingAdmissionPolicy;

  constructor(name: string) {
    super(name);
  }

  /** Wraps a manifest or a client-node model. Keeps unknown fields. */
  static from(object: Model<V1ValidatingAdmissionPolicy>): ValidatingAdmissionPolicy {
    return new ValidatingAdmissionPolicy('').withModel(object);
  }

  /** Adds a CEL expression that must be true, with the message for a violation. */
  validation(expression: string | undefined, options: Omit<V1Validation, 'expression'> = {}): this {
    if (expression === undefined) return this;
    return this.withSpec({ validations: appended(this.specFields.validations, { expression, ...optionsOf(options) }) });
  }

  protected override check(object: V1ValidatingAdmissionPolicy, report: Report): void {
    super.check(object, report);
    const { validations = [], auditAnnotations = [] } = object.spec ?? {};
    if (validations.length + auditAnnotations.length === 0) {
      report('MISSING_CALL', 'spec.validations', 'call .validation()');
    }
    for (const [index, { message, reason }] of validations.entries()) {
      const path = `spec.validations[${index}]`;
      if (message?.includes('\n')) report('VALUE', `${path}.message`, 'the message must be one line');
      if (reason && !reasons.includes(reason)) {
        report('VALUE', `${path}.reason`, `"${reason}" is not one of ${reasons.join(', ')}`);
      }
    }
  }
}
