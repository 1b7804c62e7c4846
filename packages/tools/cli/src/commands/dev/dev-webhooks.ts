/** Webhooks under `k8sop dev`. The operator manages its certificates as in a cluster; only the address differs. */
import type { KubeObject } from '@k8sop/builders';
import type { V1CustomResourceDefinition } from '@k8sop/builders/k8s/apiextensions.k8s.io/v1';
import { isWorkload } from '../workload.ts';

/** The variables with which an operator serves the webhooks of its manifests; undefined if it has none. */
export function webhookVariables(manifests: readonly KubeObject[]): Record<string, string> | undefined {
  const workload = manifests.find(isWorkload);
  const name = workload?.spec.template.spec.containers[0].env?.find(
    (variable) => variable.name === 'K8SOP_WEBHOOK_NAME',
  );
  if (name?.value === undefined) return undefined;
  return { K8SOP_WEBHOOK_NAME: name.value, POD_NAMESPACE: workload?.metadata.namespace ?? '' };
}

/** The manifests with `address` in place of the operator's Service, and without a conversion that needs another Service. */
export function withWebhookAddress(manifests: readonly KubeObject[], address: string): readonly KubeObject[] {
  const own = `${webhookVariables(manifests)?.['K8SOP_WEBHOOK_NAME']}-webhooks`;
  const redirect = (key: string, value: { readonly service?: { name?: string; path?: string } }): unknown =>
    key === 'clientConfig' && value?.service?.name === own ? { url: `https://${address}${value.service.path}` } : value;
  const local = manifests.map((object) => {
    const { conversion, ...spec } = (object as Partial<V1CustomResourceDefinition>).spec ?? {};
    const { name = own } = conversion?.webhook?.clientConfig?.service ?? {};
    return name === own ? object : { ...object, spec };
  });
  return JSON.parse(JSON.stringify(local, redirect)) as KubeObject[];
}
