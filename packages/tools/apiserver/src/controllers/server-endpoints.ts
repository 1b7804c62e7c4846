/** The endpoints of the service `default/kubernetes`: where this server listens. */
import { isIP } from 'node:net';
import { sameJson } from '@k8sop/builders/internal/syntax';
import type { ApiCore } from '../rest/api-core.ts';
import { storeKey } from '../rest/resource/served-resource.ts';
import { newMetadata } from '../rest/write/object-metadata.ts';
import type { KubeObject } from '../store/kube-object.ts';

const name = 'kubernetes';
const namespace = 'default';
const everywhere = new Set(['0.0.0.0', '::']);

/** Stores the endpoints, replacing those of a snapshot. Admission doesn't run. */
export function publishEndpoints(core: ApiCore, host: string, port: number): void {
  const ip = isIP(host) === 0 || everywhere.has(host) ? '127.0.0.1' : host;
  const ports = [{ name: 'https', port, protocol: 'TCP' }];
  publish(core, 'endpoints', {
    kind: 'Endpoints',
    apiVersion: 'v1',
    metadata: { name, namespace, labels: { 'endpointslice.kubernetes.io/skip-mirror': 'true' } },
    subsets: [{ addresses: [{ ip }], ports }],
  });
  publish(core, 'endpointslices.discovery.k8s.io', {
    kind: 'EndpointSlice',
    apiVersion: 'discovery.k8s.io/v1',
    metadata: { name, namespace, labels: { 'kubernetes.io/service-name': name } },
    addressType: isIP(ip) === 6 ? 'IPv6' : 'IPv4',
    endpoints: [{ addresses: [ip], conditions: { ready: true } }],
    ports,
  });
}

function publish(core: ApiCore, resource: string, object: KubeObject): void {
  const served = core.registry.builtin(resource);
  const current = served.collection.get(storeKey(namespace, name));
  const metadata = current?.object.metadata ?? newMetadata(core, served, object);
  const next: KubeObject = { ...object, metadata };
  if (current === undefined) served.collection.create(storeKey(namespace, name), next);
  else if (!sameJson(next, current.object)) served.collection.update(current, next);
}
