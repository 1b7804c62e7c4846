/** The rules of all built-in kinds, and how they apply to a write. Kinds without an entry have none beyond metadata. */
import type { JsonObject } from '../../store/kube-object.ts';
import { validateCrd } from '../crd-validation.ts';
import type { FieldError } from '../field-error.ts';
import type { NameRule } from '../name-rules.ts';
import type { ValidationContext } from '../resource-schema.ts';
import type { RulesByKind } from '../rules/kind-rules.ts';
import { Place } from '../rules/place.ts';
import { admissionPolicyRules } from './access/admission-policy-rules.ts';
import { certificateRules } from './access/certificate-rules.ts';
import { roleRules } from './access/role-rules.ts';
import { tokenRules } from './access/token-rules.ts';
import { webhookRules } from './access/webhook-rules.ts';
import { deviceRules } from './cluster/device-rules.ts';
import { flowControlRules } from './cluster/flow-control-rules.ts';
import { nodeRules } from './cluster/node-rules.ts';
import { quotaRules } from './cluster/quota-rules.ts';
import { configRules } from './config/config-rules.ts';
import { endpointRules } from './network/endpoint-rules.ts';
import { ingressRules } from './network/ingress-rules.ts';
import { networkPolicyRules } from './network/network-policy-rules.ts';
import { serviceRules } from './network/service-rules.ts';
import { podRules } from './pod/pod-rules.ts';
import { storageRules } from './storage/storage-rules.ts';
import { autoscalerRules } from './workload/autoscaler-rules.ts';
import { disruptionBudgetRules } from './workload/disruption-budget-rules.ts';
import { jobRules } from './workload/job-rules.ts';
import { workloadRules } from './workload/workload-rules.ts';

const rules: RulesByKind = {
  ...configRules,
  ...podRules,
  ...workloadRules,
  ...jobRules,
  ...autoscalerRules,
  ...disruptionBudgetRules,
  ...serviceRules,
  ...endpointRules,
  ...ingressRules,
  ...networkPolicyRules,
  ...storageRules,
  ...nodeRules,
  ...quotaRules,
  ...flowControlRules,
  ...deviceRules,
  ...roleRules,
  ...certificateRules,
  ...tokenRules,
  ...webhookRules,
  ...admissionPolicyRules,
};

function rulesOf(group: string, kind: string): RulesByKind[string] | undefined {
  return rules[group === '' ? kind : `${group}/${kind}`];
}

/** The name rule of a kind whose names aren't DNS subdomains. */
export function nameRuleOf(group: string, kind: string): NameRule | undefined {
  return rulesOf(group, kind)?.name;
}

/** The rules of writes to a subresource. */
const changeOf: Readonly<Record<string, 'debug' | 'resize'>> = { ephemeralcontainers: 'debug', resize: 'resize' };

/** The problems of an object about to be stored, apart from its metadata. */
export function kindErrors(
  object: JsonObject,
  group: string,
  kind: string,
  { old, subresource }: ValidationContext = {},
): FieldError[] {
  if (kind === 'CustomResourceDefinition') return subresource === 'status' ? [] : validateCrd(object, old);
  const found: FieldError[] = [];
  const own = rulesOf(group, kind);
  const at = Place.root(found);
  if (own === undefined) return found;
  if (subresource === 'status') {
    own.status?.(object, old ?? {}, at);
    return found;
  }
  own.object?.(object, at);
  if (old === undefined) own.create?.(object, at);
  else own[changeOf[subresource ?? ''] ?? 'update']?.(object, old, at);
  return found;
}
