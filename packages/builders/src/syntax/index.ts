/**
 * Entry `@k8sop/builders/internal/syntax`: parsers and comparisons for the small languages of the Kubernetes API. The builders, the
 * runtime and the embedded API server share them. Each decides for itself which field must satisfy which rule.
 */
export { type CronFields, parseCron } from './cron.ts';
export { type GoDuration, parseGoDuration } from './go-duration.ts';
export { type Cidr, containsCidr, type IpAddress, maskCidr, parseCidr, parseIp } from './ip-address.ts';
export {
  formatSelector,
  LabelSelectorError,
  matchesSelector,
  meetsRequirement,
  parseLabelRequirements,
  type Requirement,
} from './label-selector.ts';
export { isDns1035Label, isDnsLabel, isDnsSubdomain, isQualifiedName, namePatterns } from './names.ts';
export { sameJson } from './same-json.ts';
export { shellWord } from './shell-word.ts';
export { isTimeZone } from './time-zone.ts';
