/** Entry `@k8sop/webhooks`: the declarations of webhooks, which every operator loads. */
export type {
  AdmissionCache,
  AdmissionRequest,
  Defaulter,
  Defaults,
  Finding,
  Validator,
} from './admission/admission-handlers.ts';
export {
  admissionRule,
  type AdmissionRule,
  type Draft,
  type MutateOptions,
  type Mutator,
  type Operation,
  type RequestValidator,
  type Subresource,
  type WebhookOptions,
  type WebhookRequest,
} from './admission/admission-rule.ts';
export { conversionFailureOf, originalVersionOf, remainderAnnotation } from './conversion-annotations.ts';
export { readWebhookEnvironment, type WebhookEnvironment } from './env.ts';
export {
  type AdmissionHandlers,
  convertedKinds,
  hasOwnAdmission,
  hasWebhooks,
  type OperatorAccess,
  type RunningWebhooks,
} from './admission/webhook-needs.ts';
