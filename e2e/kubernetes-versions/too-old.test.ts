/** Only `npm run test:release -- versions` runs this file, on the versions before 1.30. */
import { expect, it, vi } from 'vitest';
import { ApiClient } from '../../packages/tools/apiserver/test/harness/api-client.ts';
import { versionOf } from '../harness/kubernetes-version.ts';
import { sharedControlPlane } from '../harness/shared-control-plane.ts';
import { runK8sop } from './run-k8sop.ts';

it('k8sop deploy of webhooks names both versions, and writes nothing', { timeout: 180_000 }, async () => {
  vi.stubEnv('K8SOP_SKIP_VERSION_CHECK', undefined);
  await using plane = await sharedControlPlane();
  await using api = new ApiClient(plane.access);
  const flags = ['--image=stores:1', '--no-build', '--env=VALIDATE=true'];
  const { code, output } = await runK8sop(plane.kubeconfig, 'deploy', ...flags);
  const error = output.slice(output.indexOf('k8sop deploy:'));
  expect(error).toContain('1.30');
  expect(error).toContain(versionOf());
  expect(code).toBe(1);
  expect(await api.get('/api/v1/namespaces/stores')).toBeUndefined();
});
