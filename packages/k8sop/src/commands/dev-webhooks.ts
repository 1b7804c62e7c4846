/** Webhooks under `k8sop dev`. The operator manages its certificates as in a cluster; only the address differs. */
import type { KubeObject } from '@k8sop/builders';
import { isWorkload } from './workload.ts';

/** The variables with which an operator serves the webhooks of its manifests; undefined if it has none. */
export function webhookVariables(manifests: readonly KubeObject[]): Record<string, string> | undefined {
  const workload = manifests.find(isWorkload);
  const name = workload?.spec.template.spec.containers[0].env?.find(
    (variable) => variable.name === 'K8SOP_WEBHOOK_NAME',
  );
  if (name?.value === undefined) return undefined;
  return { K8SOP_WEBHOOK_NAME: name.value, POD_NAMESPACE: workload?.metadata.namespace ?? '' };
}

/** The manifests with `address` in place of the operator's Service. */
export function withWebhookAddress(manifests: readonly KubeObject[], address: string): readonly KubeObject[] {
  const own = `${webhookVariables(manifests)?.['K8SOP_WEBHOOK_NAME']}-webhooks`;
  const redirect = (key: string, value: { readonly service?: { name?: string; path?: string } }): unknown =>
    key === 'clientConfig' && value?.service?.name === own ? { url: `https://${address}${value.service.path}` } : value;
  return JSON.parse(JSON.stringify(manifests, redirect)) as KubeObject[];
}
