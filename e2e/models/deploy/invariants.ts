/** What must hold in the deploy model, as functions of the stored objects. */
import { isDeepStrictEqual } from 'node:util';
import type { KubeObject } from '@k8sop/builders';
import type { V1ValidatingWebhookConfiguration } from '@k8sop/builders/k8s/admissionregistration.k8s.io/v1';
import type { V1CustomResourceDefinitionSpec } from '@k8sop/builders/k8s/apiextensions.k8s.io/v1';
import type { V1LeaseSpec } from '@k8sop/builders/k8s/coordination.k8s.io/v1';
import type { V1Pod, V1PodSpec } from '@k8sop/builders/k8s/core/v1';
import type { V1Role } from '@k8sop/builders/k8s/rbac.authorization.k8s.io/v1';
import { titleOf } from '../../../packages/tools/cli/src/commands/installation/cluster.ts';

/** The fields that the invariants read, of any kind. */
export type Stored = KubeObject &
  Pick<V1Pod, 'status'> &
  Pick<V1Role, 'rules'> &
  Pick<V1ValidatingWebhookConfiguration, 'webhooks'> & {
    spec: V1PodSpec & V1CustomResourceDefinitionSpec & V1LeaseSpec & { replicas?: number };
  };

export function variable(pod: Stored, name: string): string {
  return pod.spec.containers[0]?.env?.find((one) => one.name === name)?.value ?? '';
}

export function electionOf(pod: Stored): string {
  const defaultLease = variable(pod, 'K8SOP_LEASE') || variable(pod, 'K8SOP_WEBHOOK_NAME');
  return variable(pod, 'ELECTION') || (defaultLease ? 'lease' : 'none');
}

/** The pods of the installation `name`, without those of a copied Deployment, which lack the variable `ID`. */
export function podsIn(objects: readonly Stored[], name: string): Stored[] {
  return objects.filter((one) => one.kind === 'Pod' && one.metadata.namespace === name && variable(one, 'ID') !== '');
}

const webhooksOf = (objects: readonly Stored[], name: string) =>
  objects.flatMap(({ webhooks = [] }) => webhooks).filter((hook) => hook.clientConfig.service?.namespace === name);
const crdOf = (objects: readonly Stored[]) => objects.find(({ kind }) => kind === 'CustomResourceDefinition');
const versionsOf = (objects: readonly Stored[]) => crdOf(objects)?.spec.versions ?? [];

export function isConvertedBy(objects: readonly Stored[], name: string): boolean {
  return crdOf(objects)?.spec.conversion?.webhook?.clientConfig?.service?.namespace === name;
}

/** The webhooks that the API server would call on the pods of `name`. */
export function callersOf(objects: readonly Stored[], name: string): string[] {
  return [
    ...webhooksOf(objects, name).map((hook) => hook.name),
    ...(isConvertedBy(objects, name) ? ['conversion'] : []),
  ];
}

/** The invariant `safe-rollout` of the cli. `releases` has the manifests of each pod, by its variable `ID`. */
export function unmetNeeds(
  objects: readonly Stored[],
  name: string,
  releases: ReadonlyMap<string, readonly Stored[]>,
): string[] {
  const pods = podsIn(objects, name).filter(({ status }) => status?.phase === 'Running');
  const elections = [...new Set(pods.map(electionOf))];
  const blocking = webhooksOf(objects, name).filter(({ failurePolicy }) => failurePolicy === 'Fail');
  const stored = versionsOf(objects).find(({ storage }) => storage)?.name;
  const rulesOf = (role: Stored) => objects.find((one) => titleOf(one) === titleOf(role))?.rules ?? [];
  const needs = [...new Map(pods.map((pod) => [variable(pod, 'ID'), variable(pod, 'FIELD')]))].flatMap(
    ([id, field]) => {
      const own = releases.get(id) ?? [];
      return [
        ...blocking
          .filter((hook) => !webhooksOf(own, name).some((served) => served.name === hook.name))
          .map((hook) => `a pod does not serve the webhook ${hook.name}`),
        ...versionsOf(objects)
          .filter((version) => versionsOf(own).some((known) => known.name === version.name))
          .filter(({ schema }) => JSON.stringify(schema).split(`"${field}":`).length !== 3) // in the spec, and in its items
          .map(() => `the CRD lacks the field ${field} of a pod`),
        ...versionsOf(own)
          .filter(
            (known) =>
              known.subresources?.status &&
              versionsOf(objects).some((one) => one.name === known.name && !one.subresources?.status),
          )
          .map(() => 'the CRD lacks the status subresource of a pod'),
        ...own
          .filter((role) => role.rules?.some((rule) => !rulesOf(role).some((one) => isDeepStrictEqual(one, rule))))
          .map((role) => `${titleOf(role)} lacks a permission of a pod`),
        ...own
          .filter((binding) => binding.kind.endsWith('RoleBinding'))
          .filter((binding) => !objects.some((one) => titleOf(one) === titleOf(binding)))
          .map((binding) => `${titleOf(binding)} of a pod is missing`),
        ...(isConvertedBy(objects, name) && !isConvertedBy(own, name) ? ['a pod does not serve the conversion'] : []),
        ...(versionsOf(own).some((version) => version.name === stored) ? [] : [`a pod does not know ${stored}`]),
      ];
    },
  );
  const writers = elections.length > 1 || (elections[0] === 'none' && pods.length > 1);
  const untrusted = blocking
    .filter((hook) => !hook.clientConfig.caBundle)
    .map((hook) => `${hook.name} has no caBundle`);
  return [...needs, ...untrusted, ...(writers ? [`two writers: ${elections.join(' and ')}`] : [])];
}
