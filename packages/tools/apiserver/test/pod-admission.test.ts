/** Pods and workloads as kube-apiserver admits them. `npm run lab -- fidelity` sends such requests to a real one, too. */
import { describe, expect, it } from 'vitest';
import type { ApiResponse } from './api-client.ts';
import { serveTests } from './serve-tests.ts';

const { client } = await serveTests();

const container = { name: 'app', image: 'app:1' };
const createPod = (spec: object, namespace = 'default'): Promise<ApiResponse> =>
  client.create(`/api/v1/namespaces/${namespace}/pods?dryRun=All`, {
    metadata: { name: 'p' },
    spec: { containers: [container], ...spec },
  });

describe('a RuntimeClass', async () => {
  const tolerations = [{ key: 'sandbox', operator: 'Exists' }];
  await client.create('/apis/node.k8s.io/v1/runtimeclasses', {
    metadata: { name: 'sandbox' },
    handler: 'sandbox',
    overhead: { podFixed: { cpu: '100m' } },
    scheduling: { nodeSelector: { sandbox: 'true' }, tolerations },
  });

  it('gives its pods its overhead, node selector and tolerations', async () => {
    const { body } = await createPod({ runtimeClassName: 'sandbox', tolerations: [{ key: 'sandbox', value: 'a' }] });
    expect(body.spec).toMatchObject({ overhead: { cpu: '100m' }, nodeSelector: { sandbox: 'true' } });
    expect(body.spec.tolerations.slice(2)).toEqual(tolerations);
  });

  it.each([
    [{ runtimeClassName: 'none' }, 'RuntimeClass "none" not found'],
    [{ runtimeClassName: 'sandbox', overhead: { cpu: '1' } }, "Pod's Overhead doesn't match"],
    [{ overhead: { cpu: '1' } }, 'without corresponding RuntimeClass'],
    [{ runtimeClassName: 'sandbox', nodeSelector: { sandbox: 'false' } }, 'conflict: runtimeClass.scheduling'],
  ])('forbids a pod with %j', async (spec, message) => {
    expect((await createPod(spec)).body).toMatchObject({ code: 403, message: expect.stringContaining(message) });
  });
});

it.each([
  ['localhost:5000/app', 'Always'],
  [`app:latest@sha256:${'a'.repeat(64)}`, 'Always'],
  [`app@sha256:${'a'.repeat(64)}`, 'IfNotPresent'],
  ['ko://example.com/app', 'IfNotPresent'],
  ['example.com/Team/App', 'IfNotPresent'],
])('the image %s has the pull policy %s', async (image, policy) => {
  const { body } = await createPod({ containers: [{ name: 'app', image }] });
  expect(body.spec.containers[0].imagePullPolicy).toBe(policy);
});

it('a quantity is trimmed, and an invalid suffix is reported', async () => {
  const limited = (memory: string): Promise<ApiResponse> =>
    createPod({ containers: [{ ...container, resources: { limits: { memory } } }] });
  expect((await limited('1Gi ')).body.spec.containers[0].resources.limits).toEqual({ memory: '1Gi' });
  expect((await limited('128mi')).body.message).toContain("unable to parse quantity's suffix");
});

it("the token volume has the token, the cluster's CA and the namespace, and nothing else", async () => {
  await client.create('/api/v1/namespaces/default/serviceaccounts', { metadata: { name: 'app' } });
  const { body } = await createPod({ serviceAccountName: 'app' });
  expect(body.spec.volumes[0].projected.sources.flatMap(Object.keys)).toEqual([
    'serviceAccountToken',
    'configMap',
    'downwardAPI',
  ]);
});

it('a restricted namespace admits image volumes and the TCP buffer sysctls', async () => {
  const labels = { 'pod-security.kubernetes.io/enforce': 'restricted' };
  await client.create('/api/v1/namespaces', { metadata: { name: 'strict', labels } });
  const sysctls = ['net.ipv4.tcp_rmem', 'net.ipv4.tcp_wmem'].map((name) => ({ name, value: '1' }));
  const spec = {
    securityContext: { runAsNonRoot: true, seccompProfile: { type: 'RuntimeDefault' }, sysctls },
    volumes: [{ name: 'data', image: { reference: 'data:1' } }],
    containers: [
      { ...container, securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: ['ALL'] } } },
    ],
  };
  expect((await createPod(spec, 'strict')).status).toBe(201);
});

it('an autoscaling/v1 autoscaler needs a positive CPU target', async () => {
  const scaleTargetRef = { apiVersion: 'apps/v1', kind: 'Deployment', name: 'web' };
  const { body } = await client.create('/apis/autoscaling/v1/namespaces/default/horizontalpodautoscalers', {
    metadata: { name: 'web' },
    spec: { scaleTargetRef, maxReplicas: 3, targetCPUUtilizationPercentage: 0 },
  });
  expect(body.message).toContain('averageUtilization: Invalid value: 0: must be greater than 0');
});

it.each(['PST', 'europe/berlin'])('the time zone %s of a CronJob is unknown', async (timeZone) => {
  const template = { spec: { restartPolicy: 'Never', containers: [container] } };
  const { body } = await client.create('/apis/batch/v1/namespaces/default/cronjobs', {
    metadata: { name: 'nightly' },
    spec: { schedule: '@daily', timeZone, jobTemplate: { spec: { template } } },
  });
  expect(body.message).toContain(`unknown time zone ${timeZone}`);
});
