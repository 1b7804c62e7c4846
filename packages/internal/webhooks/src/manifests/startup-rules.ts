/** Rejects the admission rules that could keep the operator from starting, and so block their kind permanently. */
import { groupOf } from '@k8sop/builders/internal';
import { RuntimeError } from '@k8sop/runtime';
import { type RuleWebhook, ruleWebhooks } from '../admission/rule-configuration.ts';
import { convertedKinds, type WebhookSpec } from '../admission/webhook-needs.ts';

interface Needs {
  readonly namespace: string;
  readonly hasVolumes: boolean;
}

const policy = 'use a ValidatingAdmissionPolicy, which needs no pod';

/** @throws RuntimeError `OPTION_INVALID` */
export function assertCanStart(specs: readonly WebhookSpec[], needs: Needs): void {
  for (const rule of specs.flatMap(ruleWebhooks)) {
    const problem = problemOf(rule, needs, convertedKinds(specs).length > 0);
    if (problem === undefined) continue;
    throw new RuntimeError('OPTION_INVALID', `manifests: .${rule.type}(${rule.kind.kind}): ${problem}`);
  }
}

function problemOf(rule: RuleWebhook, { namespace, hasVolumes }: Needs, converts: boolean): string | undefined {
  const { kind, namespaces = [], failurePolicy } = rule;
  const needed = `the operator needs ${kind.plural} in order to start`;
  const ifBlocking = (isNeeded: boolean): string | undefined =>
    isNeeded && failurePolicy === 'Fail' ? `${needed}; set failurePolicy: 'Ignore', or ${policy}` : undefined;
  switch (`${groupOf(kind.apiVersion)}/${kind.plural}`) {
    case '/nodes':
    case 'coordination.k8s.io/leases':
    case 'authentication.k8s.io/tokenreviews':
    case 'authorization.k8s.io/subjectaccessreviews':
      return `${needed}; ${policy}`;
    case '/secrets':
      return namespaces.includes(namespace)
        ? `the operator needs its Secret in ${namespace} in order to start; omit that namespace, or deploy the operator in another`
        : undefined;
    case 'apiextensions.k8s.io/customresourcedefinitions':
      return ifBlocking(converts);
    case '/persistentvolumes':
    case 'storage.k8s.io/volumeattachments':
      return ifBlocking(hasVolumes);
    default:
      return groupOf(kind.apiVersion) === 'admissionregistration.k8s.io'
        ? 'Kubernetes calls no webhook for this kind; restrict it with RBAC'
        : undefined;
  }
}
