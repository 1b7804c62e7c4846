/** The pods behind a service, and their target ports. */
import type { V1ObjectReference, V1Pod, V1Service, V1ServicePort } from '@k8sop/builders/k8s/core/v1';
import type { KubeObject } from '../../store/kube-object.ts';
import type { Cluster } from '../cluster.ts';
import type { KeyMapper } from '../controller.ts';
import { hasEnded, podCondition } from '../pod-state.ts';

const triggerAnnotation = 'endpoints.kubernetes.io/last-change-trigger-time';

/** A service without a selector, or of type ExternalName, has endpoints that others write. */
export function hasOwnEndpoints({ spec }: V1Service): boolean {
  return Object.keys(spec?.selector ?? {}).length > 0 && spec?.type !== 'ExternalName';
}

function selectsPod({ spec }: V1Service, labels: Readonly<Record<string, string>>): boolean {
  return Object.entries(spec?.selector ?? {}).every(([key, value]) => labels[key] === value);
}

/** The services that select a pod. */
export const servicesOfPod: KeyMapper = ({ metadata }: KubeObject, cluster) =>
  cluster
    .list('services', metadata.namespace)
    .filter((service) => hasOwnEndpoints(service) && selectsPod(service, metadata.labels ?? {}))
    .map((service) => `${metadata.namespace}/${service.metadata.name}`);

/** Those that have an address and haven't terminated. */
export function podsOf(service: V1Service, cluster: Cluster): V1Pod[] {
  return cluster
    .list('pods', service.metadata.namespace)
    .filter((pod) => selectsPod(service, pod.metadata.labels ?? {}))
    .filter(({ status }) => status?.podIP !== undefined && !hasEnded(status.phase));
}

/** Each port of the service with its number in the pod; a named port that the pod doesn't have is left out. */
export function portsOf({ spec }: V1Service, pod: V1Pod): { readonly port: V1ServicePort; readonly number: number }[] {
  return (spec?.ports ?? []).flatMap((port) => {
    const number = portNumber(port, pod);
    return number === undefined ? [] : [{ port, number }];
  });
}

function portNumber({ targetPort, port, protocol = 'TCP' }: V1ServicePort, { spec }: V1Pod): number | undefined {
  if (typeof targetPort !== 'string') return targetPort ?? port;
  const sidecars = (spec?.initContainers ?? []).filter(({ restartPolicy }) => restartPolicy === 'Always');
  return [...(spec?.containers ?? []), ...sidecars]
    .flatMap(({ ports = [] }) => ports)
    .find((one) => one.name === targetPort && (one.protocol ?? 'TCP') === protocol)?.containerPort;
}

export function podReference({ metadata }: V1Pod): V1ObjectReference {
  const { name = '', namespace = '', uid = '' } = metadata;
  return { kind: 'Pod', namespace, name, uid };
}

/** The host name that a pod has within a headless service. */
export function hostnameIn(service: V1Service, { spec }: V1Pod): { hostname?: string } {
  const { hostname, subdomain } = spec ?? {};
  return hostname !== undefined && subdomain === service.metadata.name ? { hostname } : {};
}

/** The annotation with the time of the last change of a pod's readiness, which is used to measure latency. */
export function triggerTime(service: V1Service, pods: readonly V1Pod[]): { [name: string]: string } {
  const times = pods.map((pod) => podCondition(pod, 'Ready')?.lastTransitionTime ?? '');
  return { [triggerAnnotation]: times.toSorted().at(-1) || (service.metadata.creationTimestamp ?? '') };
}

/** The labels that endpoints inherit from their service. */
export function inheritedLabels({ metadata, spec }: V1Service, headless: string): { [name: string]: string } {
  return { ...metadata.labels, ...(spec?.clusterIP === 'None' && { [headless]: '' }) };
}
