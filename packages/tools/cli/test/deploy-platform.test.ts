/** For which architectures `k8sop deploy` builds. */
import { afterAll, beforeAll, expect, it } from 'vitest';
import { platformOfNodes } from '../src/commands/installation/deploy/image-platform.ts';
import { applyAll, type SimulatedCluster, simulatedCluster } from './deployer.ts';

const nodes = [
  ['linux', 'amd64', { key: 'node.kubernetes.io/unschedulable', effect: 'NoSchedule' }],
  ['linux', 'arm64', { key: 'spot', effect: 'PreferNoSchedule' }],
  ['linux', 's390x', { key: 'team', value: 'bank', effect: 'NoSchedule' }],
  ['windows', '386', { key: 'spot', effect: 'PreferNoSchedule' }],
] as const;
let t: SimulatedCluster;

beforeAll(async () => {
  t = await simulatedCluster({ workloads: false });
  const objects = nodes.map(([os, arch, taint]) => {
    const labels = { 'kubernetes.io/os': os, 'kubernetes.io/arch': arch, pool: arch };
    return { apiVersion: 'v1', kind: 'Node', metadata: { name: `node-${arch}`, labels }, spec: { taints: [taint] } };
  });
  await applyAll(objects, t.cluster);
});
afterAll(() => t[Symbol.asyncDispose]());

const requiring = (...nodeSelectorTerms: object[]) => ({
  affinity: { nodeAffinity: { requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms } } },
});
const inPool = (pool: string) => ({ matchExpressions: [{ key: 'pool', operator: 'In', values: [pool] }] });
const onEmptyPool = (operator: string, ...values: string[]) => ({
  nodeSelector: { pool: 'scaled-to-zero' },
  ...requiring({ matchExpressions: [{ key: 'kubernetes.io/arch', operator, values }] }),
});

it.each<[string, Parameters<typeof platformOfNodes>[1]]>([
  ['amd64,arm64', {}],
  ['arm64', { nodeSelector: { pool: 'arm64' } }],
  ['riscv64', { nodeSelector: { 'kubernetes.io/arch': 'riscv64' } }],
  ['amd64', { nodeSelector: { pool: 'amd64' } }],
  ['amd64,arm64,s390x', { tolerations: [{ key: 'team', value: 'bank' }] }],
  ['amd64,arm64,s390x', { tolerations: [{ operator: 'Exists' }] }],
  ['amd64,arm64', { tolerations: [{ key: 'team', value: 'shop' }] }],
  ['amd64,arm64', { tolerations: [{ operator: 'Exists', effect: 'NoExecute' }] }],
  ['amd64', requiring(inPool('amd64'), inPool('s390x'))],
  ['arm64', requiring({ matchFields: [{ key: 'metadata.name', operator: 'In', values: ['node-arm64'] }] })],
  ['riscv64', onEmptyPool('In', 'riscv64')],
  ['amd64', onEmptyPool('In', 'amd64', 'riscv64')],
  ['arm64,s390x', onEmptyPool('NotIn', 'amd64')],
])('builds for %s if the pods have %j', async (architectures, pod) => {
  expect(await platformOfNodes(t.cluster, pod)).toBe(architectures.replaceAll(/\w+/g, 'linux/$&'));
});

it('asks for --platform if no node fits the pods, and no affinity names an architecture', async () => {
  const platform = platformOfNodes(t.cluster, { nodeSelector: { pool: 'scaled-to-zero' } });
  await expect(platform).rejects.toMatchObject({ code: 'PLATFORM_UNKNOWN' });
});

it('asks for --platform without nodes', async () => {
  await using empty = await simulatedCluster({ workloads: false });
  await expect(platformOfNodes(empty.cluster, {})).rejects.toThrow(
    'has no Linux node for the pods; pass it, as in --platform',
  );
});
