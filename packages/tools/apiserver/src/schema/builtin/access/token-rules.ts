/** authentication.k8s.io/v1 TokenRequest, and the limits on the lifetime of service account tokens. */
import { all, atLeast, atMost, type Check, fields, withSpec } from '../../rules/checks.ts';
import type { RulesByKind } from '../../rules/kind-rules.ts';

export const tokenLifetime: Check = all(
  atLeast(600, 'may not specify a duration less than 10 minutes'),
  atMost(2 ** 32, 'may not specify a duration larger than 2^32 seconds'),
);

export const tokenRules: RulesByKind = {
  'authentication.k8s.io/TokenRequest': { object: withSpec(fields({ expirationSeconds: tokenLifetime })) },
};
