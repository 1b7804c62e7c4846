import type { V1Pod, V1Service } from '@k8sop/builders/k8s/core/v1';
import { expect, it } from 'vitest';
import { endpointsOf } from './endpoints.ts';

const pods = (count: number, ready: string): V1Pod[] =>
  Array.from({ length: count }, (_, index) => ({
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name: `p-${index}` },
    status: { podIP: `10.244.0.${index}`, conditions: [{ type: 'Ready', status: ready }] },
  }));

it('Endpoints are truncated to 1,000 addresses, ready pods first', () => {
  const service: V1Service = { apiVersion: 'v1', kind: 'Service', metadata: {}, spec: { ports: [{ port: 80 }] } };
  const { metadata, subsets } = endpointsOf(service, [...pods(3, 'False'), ...pods(999, 'True')]);
  expect(subsets).toHaveLength(1);
  expect(subsets?.[0]?.addresses).toHaveLength(999);
  expect(subsets?.[0]?.notReadyAddresses).toHaveLength(1);
  expect(metadata.annotations).toMatchObject({ 'endpoints.kubernetes.io/over-capacity': 'truncated' });
});
