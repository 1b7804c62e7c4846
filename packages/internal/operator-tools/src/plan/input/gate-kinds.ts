/** The kinds whose objects can deny or change a write, so a plan copies them whatever the operator declares. */
import {
  LimitRange,
  MutatingAdmissionPolicy,
  MutatingWebhookConfiguration,
  ResourceQuota,
  ValidatingAdmissionPolicy,
  ValidatingWebhookConfiguration,
} from '@k8sop/builders/kinds';
import type { ResourceKind } from '@k8sop/runtime';

export const gateKinds: readonly ResourceKind[] = [
  MutatingWebhookConfiguration,
  ValidatingWebhookConfiguration,
  MutatingAdmissionPolicy,
  ValidatingAdmissionPolicy,
  ResourceQuota,
  LimitRange,
];
