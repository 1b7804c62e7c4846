/** Adds the contributed variables and the user's pod settings to the generated pod template. The Helm chart applies its values by the same rules. */
import type { V1EnvVar, V1PodTemplateSpec } from '@k8sop/builders/k8s/core/v1';
import type { Contribution } from '@k8sop/runtime/internal';
import { type Contributions, workloadNeeds } from './contributions.ts';
import type { Deployment } from './deploy-options.ts';

/** Variables merge by name, volumes and mounts are appended, and every other setting replaces its field. */
export function applyPodSettings(
  settings: Deployment,
  contributions: Contributions,
  template: V1PodTemplateSpec = {},
): void {
  const { spec: pod } = template;
  const container = pod?.containers[0];
  if (pod === undefined || container === undefined) return;
  const { env, envFrom, resources, nodeSelector, tolerations, affinity, imagePullSecrets, podAnnotations } = settings;
  const isKept = ({ name }: V1EnvVar): boolean => !env.some((variable) => variable.name === name);
  const before = [...(container.env ?? []), ...variablesOf(contributions.election)].filter(isKept);
  const after = contributions.others.flatMap(variablesOf).filter(isKept);
  assign(container, {
    env: [...before, ...env, ...after], // another order would replace every installed pod
    envFrom,
    resources,
    volumeMounts: settings.extraVolumeMounts && [...(container.volumeMounts ?? []), ...settings.extraVolumeMounts],
  });
  assign(pod, {
    nodeSelector,
    tolerations,
    affinity,
    imagePullSecrets,
    // Without the DNS policy, the pod would use its node's resolver, which knows no Service.
    ...(settings.hostNetwork ? { hostNetwork: true, dnsPolicy: 'ClusterFirstWithHostNet' } : {}),
    volumes: settings.extraVolumes && [...(pod.volumes ?? []), ...settings.extraVolumes],
  });
  const sysctls = Object.entries(workloadNeeds(contributions).sysctls ?? {}).map(([name, value]) => ({ name, value }));
  if (sysctls.length > 0) assign((pod.securityContext ??= {}), { sysctls });
  assign((template.metadata ??= {}), { annotations: podAnnotations });
}

function variablesOf(contribution: Contribution | undefined): V1EnvVar[] {
  return Object.entries(contribution?.env ?? {}).flatMap(([name, value]) =>
    value === undefined ? [] : [{ name, value }],
  );
}

function assign<T extends object>(target: T, fields: { readonly [K in keyof T]?: Readonly<T[K]> | undefined }): void {
  Object.assign(target, Object.fromEntries(Object.entries(fields).filter(([, value]) => value !== undefined)));
}
