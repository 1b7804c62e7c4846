/** The pods and claims of a StatefulSet: each has an ordinal, and keeps its name and its storage. */
import type { V1ControllerRevision, V1StatefulSet } from '@k8sop/builders/k8s/apps/v1';
import type { V1PersistentVolumeClaim, V1Pod } from '@k8sop/builders/k8s/core/v1';
import { templateOf } from '../controller-revisions.ts';
import { podFromTemplate } from '../pod-template.ts';

export const revisionLabel = 'controller-revision-hash';

/** The ordinal at the end of the name; -1 for a pod with another name. */
export function ordinalOf({ metadata: { name = '' } }: V1StatefulSet, pod: V1Pod): number {
  const given = pod.metadata.name ?? '';
  const number = given.slice(name.length + 1);
  return given.startsWith(`${name}-`) && /^\d+$/.test(number) ? Number(number) : -1;
}

export function statefulPod(set: V1StatefulSet, ordinal: number, revision: V1ControllerRevision): V1Pod {
  const pod = podFromTemplate(set, templateOf(revision));
  const name = `${set.metadata.name}-${ordinal}`;
  const volumes = claimsOf(set, ordinal).map(({ template, claim }) => {
    return { name: template, persistentVolumeClaim: { claimName: claim.metadata.name ?? '' } };
  });
  const others = (pod.spec?.volumes ?? []).filter((volume) => !volumes.some((own) => own.name === volume.name));
  const { serviceName } = set.spec ?? {};
  return {
    ...pod,
    metadata: {
      ...pod.metadata,
      name,
      labels: {
        ...pod.metadata.labels,
        'apps.kubernetes.io/pod-index': String(ordinal),
        [revisionLabel]: revision.metadata.name ?? '',
        'statefulset.kubernetes.io/pod-name': name,
      },
    },
    spec: {
      ...pod.spec,
      containers: pod.spec?.containers ?? [],
      hostname: name,
      ...(serviceName !== undefined && { subdomain: serviceName }),
      ...(volumes.length + others.length > 0 && { volumes: [...volumes, ...others] }),
    },
  };
}

/** The claims of one pod, each with the name of its template. */
export function claimsOf(
  set: V1StatefulSet,
  ordinal: number,
): { readonly template: string; readonly claim: V1PersistentVolumeClaim }[] {
  const { volumeClaimTemplates = [], selector } = set.spec ?? {};
  const { name = '', namespace = '' } = set.metadata;
  return volumeClaimTemplates.map(({ metadata, spec }) => ({
    template: metadata.name ?? '',
    claim: {
      apiVersion: 'v1',
      kind: 'PersistentVolumeClaim',
      metadata: {
        ...metadata,
        name: `${metadata.name}-${name}-${ordinal}`,
        namespace,
        labels: { ...metadata.labels, ...selector?.matchLabels },
      },
      ...(spec !== undefined && { spec }),
    },
  }));
}
