/** `Condition.readyAs` reads the status that Kubernetes' own controllers write. */
import { Container, Deployment } from '@k8sop/builders';
import { Condition, type KubeObject } from '@k8sop/operator';
import { expect, it, vi } from 'vitest';
import { ApiClient } from '../../packages/tools/apiserver/test/harness/api-client.ts';
import { sharedControlPlane } from '../harness/shared-control-plane.ts';

const namespace = 'denied-pods';
const deployments = `/apis/apps/v1/namespaces/${namespace}/deployments`;

it('gives the reason for which admission denies the pods of a Deployment', async () => {
  await using plane = await sharedControlPlane();
  await using api = new ApiClient(plane.access);
  const labels = { 'pod-security.kubernetes.io/enforce': 'restricted' };
  await api.create('/api/v1/namespaces', { metadata: { name: namespace, labels } });
  await api.until(`/api/v1/namespaces/${namespace}/serviceaccounts`, (all) => all.has('default'));
  await api.create(deployments, new Deployment('web').container(new Container('app', 'app:1')).toJSON());
  const denied = await vi.waitFor(
    async () => {
      const stored = await api.get(`${deployments}/web`);
      expect(JSON.stringify(stored?.['status'])).toContain('ReplicaFailure');
      return { apiVersion: 'apps/v1', kind: 'Deployment', ...stored } as KubeObject;
    },
    { timeout: 60_000 },
  );
  expect(Condition.readyAs(denied)).toMatchObject({
    status: 'False',
    reason: 'FailedCreate',
    message: expect.stringContaining('violates PodSecurity'),
  });
}, 240_000);
