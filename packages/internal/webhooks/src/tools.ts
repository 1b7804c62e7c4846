/** Entry `@k8sop/webhooks/tools`: manifests, rules and conversions without a server, which a running operator does not need. */
export type { AdmissionReport } from './admission/admission-report.ts';
export { refreshRemainders } from './admission/conversion-guard.ts';
export { ruleWebhooks } from './admission/rule-configuration.ts';
export { Converter, type Version, type VersionedObject } from './conversion/converter.ts';
export { fieldSchema } from './conversion/remainder.ts';
export { sampleValue } from './conversion/sample-values.ts';
export { withRemainder } from './conversion/whole-object.ts';
export { memberOf, objectFrom, parseJson } from './json-object.ts';
export { webhookContributor } from './manifests/webhook-contributor.ts';
export { webhookServiceName } from './webhook-names.ts';
