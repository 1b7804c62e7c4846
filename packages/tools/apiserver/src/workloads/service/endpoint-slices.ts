/** EndpointSlices: the addresses behind each service, at most 100 in each slice. */
import type { V1Pod, V1Service } from '@k8sop/builders/k8s/core/v1';
import type { DiscoveryV1EndpointPort, V1Endpoint, V1EndpointSlice } from '@k8sop/builders/k8s/discovery.k8s.io/v1';
import { sameJson } from '@k8sop/builders/internal/syntax';
import type { Cluster } from '../cluster.ts';
import type { Controller } from '../controller.ts';
import { controllerOf, ownerReference } from '../owners.ts';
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

const kind = 'endpointslices.discovery.k8s.io';
const serviceLabel = 'kubernetes.io/service-name';
const managedBy = 'endpointslice.kubernetes.io/managed-by';
const manager = 'endpointslice-controller.k8s.io';
const maxEndpoints = 100;

type Content = Pick<V1EndpointSlice, 'endpoints' | 'ports'>;

export const endpointSlices: Controller<'services'> = {
  name: 'endpointslice-controller',
  kind: 'services',
  watches: {
    pods: servicesOfPod,
    [kind]: ({ metadata }) => [`${metadata.namespace}/${metadata.labels?.[serviceLabel]}`],
  },
  async reconcile(service, cluster) {
    if (!hasOwnEndpoints(service)) return undefined;
    const pods = podsOf(service, cluster);
    const slices = cluster
      .list(kind, service.metadata.namespace)
      .filter(({ metadata }) => metadata.labels?.[managedBy] === manager)
      .filter(({ metadata }) => controllerOf(metadata)?.uid === service.metadata.uid);
    const contents = sliceContents(service, pods, (pod) => zoneOf(pod, cluster));
    for (const content of contents) {
      const index = slices.findIndex((slice) => sameJson(slice.ports ?? [], content.ports ?? []));
      const [slice = slices.shift()] = index === -1 ? [] : slices.splice(index, 1);
      const next = sliceOf(service, content, triggerTime(service, pods));
      if (slice === undefined) await cluster.create(kind, next);
      else if (!isSame(slice, next))
        await cluster.update(kind, { ...next, metadata: { ...slice.metadata, ...changed(next) } });
    }
    for (const spare of slices) await cluster.delete(kind, spare);
    return undefined;
  },
};

function changed({
  metadata: { labels = {}, annotations = {} },
}: V1EndpointSlice): Pick<V1EndpointSlice['metadata'], 'labels' | 'annotations'> {
  return { labels, annotations };
}

function isSame(a: V1EndpointSlice, b: V1EndpointSlice): boolean {
  return (
    sameJson(a.endpoints ?? [], b.endpoints ?? []) &&
    sameJson(a.ports ?? [], b.ports ?? []) &&
    sameJson(a.metadata.labels, b.metadata.labels)
  );
}

function zoneOf({ spec }: V1Pod, cluster: Cluster): string | undefined {
  return cluster.get('nodes', undefined, spec?.nodeName ?? '')?.metadata.labels?.['topology.kubernetes.io/zone'];
}

/**
 * One content per slice; pods whose named ports differ are in different ones. There is always one, even if it is empty.
 */
export function sliceContents(
  service: V1Service,
  pods: readonly V1Pod[],
  zone: (pod: V1Pod) => string | undefined,
): Content[] {
  const byPorts = new Map<string, { ports: DiscoveryV1EndpointPort[]; endpoints: V1Endpoint[] }>();
  for (const pod of pods) {
    const ports = portsOf(service, pod).map(({ port, number }) => ({
      name: port.name ?? '',
      protocol: port.protocol ?? 'TCP',
      port: number,
      ...(port.appProtocol !== undefined && { appProtocol: port.appProtocol }),
    }));
    const group = byPorts.get(JSON.stringify(ports)) ?? { ports, endpoints: [] };
    group.endpoints.push(endpointOf(service, pod, zone(pod)));
    byPorts.set(JSON.stringify(ports), group);
  }
  if (byPorts.size === 0) return [{ endpoints: [], ports: [] }];
  return [...byPorts.values()].flatMap(({ ports, endpoints }) => {
    const count = Math.ceil(endpoints.length / maxEndpoints);
    return Array.from({ length: count }, (_, index) => {
      return { ports, endpoints: endpoints.slice(index * maxEndpoints, (index + 1) * maxEndpoints) };
    });
  });
}

function endpointOf(service: V1Service, pod: V1Pod, zone: string | undefined): V1Endpoint {
  const serving = isReady(pod);
  const terminating = pod.metadata.deletionTimestamp !== undefined;
  const ready = service.spec?.publishNotReadyAddresses === true || (serving && !terminating);
  const nodeName = pod.spec?.nodeName;
  return {
    addresses: [pod.status?.podIP ?? ''],
    conditions: { ready, serving, terminating },
    ...hostnameIn(service, pod),
    targetRef: podReference(pod),
    ...(nodeName !== undefined && { nodeName }),
    ...(zone !== undefined && { zone }),
  };
}

function sliceOf(service: V1Service, content: Content, annotations: { [name: string]: string }): V1EndpointSlice {
  const { name = '', namespace = '' } = service.metadata;
  const labels = {
    ...inheritedLabels(service, 'service.kubernetes.io/headless'),
    [managedBy]: manager,
    [serviceLabel]: name,
  };
  const ownerReferences = [ownerReference(service)];
  return {
    apiVersion: 'discovery.k8s.io/v1',
    kind: 'EndpointSlice',
    metadata: { generateName: `${name}-`, namespace, labels, annotations, ownerReferences },
    addressType: service.spec?.ipFamilies?.[0] ?? 'IPv4',
    ...content,
  };
}
