/** Endpoints: the addresses behind each service, in the legacy API. */
import type { V1EndpointAddress, V1Endpoints, V1EndpointSubset, V1Pod, V1Service } from '@k8sop/builders/k8s/core/v1';
import { sameJson } from '@k8sop/builders/internal/syntax';
import type { Controller } from '../controller.ts';
import { isReady } from '../pod-state.ts';
import {
  hasOwnEndpoints,
  hostnameIn,
  inheritedLabels,
  podReference,
  podsOf,
  portsOf,
  servicesOfPod,
  triggerTime,
} from './service-pods.ts';

const managedBy = 'endpoints.kubernetes.io/managed-by';
const overCapacity = 'endpoints.kubernetes.io/over-capacity';

/** Addresses beyond this limit are only in EndpointSlices. */
const maxAddresses = 1000;

export const endpoints: Controller<'services'> = {
  name: 'endpoint-controller',
  kind: 'services',
  watches: { pods: servicesOfPod, endpoints: ({ metadata }) => [`${metadata.namespace}/${metadata.name}`] },
  async reconcile(service, cluster) {
    if (!hasOwnEndpoints(service)) return undefined;
    const { name = '', namespace = '' } = service.metadata;
    const current = cluster.get('endpoints', namespace, name);
    const next = endpointsOf(service, podsOf(service, cluster));
    if (current === undefined) await cluster.create('endpoints', next);
    else if (hasChanged(next, current)) {
      const { labels = {}, annotations = {} } = next.metadata;
      const { [overCapacity]: _before, ...kept } = current.metadata.annotations ?? {};
      const metadata = { ...current.metadata, labels, annotations: { ...kept, ...annotations } };
      await cluster.update('endpoints', { ...next, metadata });
    }
    return undefined;
  },
  async removed(key, cluster) {
    const [namespace, name = ''] = key.split('/');
    const left = cluster.get('endpoints', namespace, name);
    if (left?.metadata.labels?.[managedBy] !== undefined) await cluster.delete('endpoints', left);
  },
};

function hasChanged(next: V1Endpoints, current: V1Endpoints): boolean {
  return (
    !sameJson(next.subsets ?? [], current.subsets ?? []) || !sameJson(next.metadata.labels, current.metadata.labels)
  );
}

export function endpointsOf(service: V1Service, pods: readonly V1Pod[]): V1Endpoints {
  const { name = '', namespace = '' } = service.metadata;
  const wantsAll = service.spec?.publishNotReadyAddresses === true;
  const isShownReady = (pod: V1Pod): boolean => wantsAll || isReady(pod);
  const shown = pods.filter(({ metadata }) => wantsAll || metadata.deletionTimestamp === undefined);
  const readyFirst = [...shown.filter(isShownReady), ...shown.filter((pod) => !isShownReady(pod))];
  const subsets = new Map<string, V1EndpointSubset>();
  for (const pod of shown.length > maxAddresses ? readyFirst.slice(0, maxAddresses) : shown) {
    const ports = portsOf(service, pod).map(({ port, number }) => ({
      ...(port.name !== undefined && { name: port.name }),
      port: number,
      protocol: port.protocol ?? 'TCP',
      ...(port.appProtocol !== undefined && { appProtocol: port.appProtocol }),
    }));
    if (ports.length === 0 && service.spec?.clusterIP !== 'None') continue;
    const key = JSON.stringify(ports);
    const subset = subsets.get(key) ?? (ports.length === 0 ? {} : { ports });
    const list = isShownReady(pod) ? 'addresses' : 'notReadyAddresses';
    subsets.set(key, { ...subset, [list]: [...(subset[list] ?? []), addressOf(service, pod)] });
  }
  const labels = inheritedLabels(service, 'service.kubernetes.io/headless');
  return {
    apiVersion: 'v1',
    kind: 'Endpoints',
    metadata: {
      name,
      namespace,
      labels: { ...labels, [managedBy]: 'endpoint-controller' },
      annotations: {
        ...triggerTime(service, shown),
        ...(shown.length > maxAddresses && { [overCapacity]: 'truncated' }),
      },
    },
    ...(subsets.size > 0 && { subsets: [...subsets.values()] }),
  };
}

function addressOf(service: V1Service, pod: V1Pod): V1EndpointAddress {
  const nodeName = pod.spec?.nodeName;
  return {
    ip: pod.status?.podIP ?? '',
    ...hostnameIn(service, pod),
    ...(nodeName !== undefined && { nodeName }),
    targetRef: podReference(pod),
  };
}
