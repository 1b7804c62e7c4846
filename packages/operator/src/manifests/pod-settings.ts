/** Adds the user's pod settings to the generated pod template. The Helm chart applies its values by the same rules. */
import type { V1PodTemplateSpec } from '@k8sop/builders/k8s/core/v1';
import type { Deployment } from './deploy-options.ts';

/** Variables merge by name, volumes and mounts are appended, and every other setting replaces its field. */
export function applyPodSettings(settings: Deployment, template: V1PodTemplateSpec = {}): void {
  const { spec: pod } = template;
  const container = pod?.containers[0];
  if (pod === undefined || container === undefined) return;
  const { env, envFrom, resources, nodeSelector, tolerations, affinity, imagePullSecrets, podAnnotations } = settings;
  const generated = (container.env ?? []).filter(({ name }) => !env.some((variable) => variable.name === name));
  assign(container, {
    env: [...generated, ...env],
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
  assign((template.metadata ??= {}), { annotations: podAnnotations });
}

function assign<T extends object>(target: T, fields: { readonly [K in keyof T]?: Readonly<T[K]> | undefined }): void {
  Object.assign(target, Object.fromEntries(Object.entries(fields).filter(([, value]) => value !== undefined)));
}
