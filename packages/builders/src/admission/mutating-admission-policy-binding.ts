/** MutatingAdmissionPolicyBinding: puts a policy into effect. */
import type { V1MutatingAdmissionPolicyBinding } from '../gen/admissionregistration.k8s.io/v1.ts';
import type { Model } from '../kinds/model.ts';
import type { Named } from '../manifest.ts';
import { AdmissionPolicyBinding } from './admission-policy-binding.ts';

/**
 * A MutatingAdmissionPolicyBinding.
 *
 *     new MutatingAdmissionPolicyBinding('team', 'team')
 *
 * @see https://kubernetes.io/docs/reference/access-authn-authz/mutating-admission-policy/
 */
export class MutatingAdmissionPolicyBinding extends AdmissionPolicyBinding<V1MutatingAdmissionPolicyBinding> {
  static readonly apiVersion = 'admissionregistration.k8s.io/v1';
  static readonly kind = 'MutatingAdmissionPolicyBinding';
  static readonly plural = 'mutatingadmissionpolicybindings';
  static readonly namespaced = false;
  declare static readonly '~object'?: V1MutatingAdmissionPolicyBinding;

  constructor(name: string, policy?: Named) {
    super(name, policy);
  }

  /** Wraps a manifest or a client-node model. Keeps unknown fields. */
  static from(object: Model<V1MutatingAdmissionPolicyBinding>): MutatingAdmissionPolicyBinding {
    return new MutatingAdmissionPolicyBinding('').withModel(object);
  }
}
