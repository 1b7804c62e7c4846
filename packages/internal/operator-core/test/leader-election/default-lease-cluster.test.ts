/** The manifests grant the default Lease in the pod's own cluster, whichever cluster the operator reconciles. */
import fs from 'node:fs/promises';
import { syncBuiltinESMExports } from 'node:module';
import { expect, it, onTestFinished, vi } from 'vitest';
import { TestCluster } from '../../../../tools/apiserver/test/harness/test-cluster.ts';
import { RunningOperator } from '../running-operator.ts';
import { startWithWebApps, webApps } from '../web-apps.ts';

/** Provides the files of a service account, as the kubelet does. */
function mountServiceAccount(files: Readonly<Record<string, string>>): void {
  const folder = '/var/run/secrets/kubernetes.io/serviceaccount';
  const mounted = new Map<unknown, string>(Object.entries(files).map(([name, text]) => [`${folder}/${name}`, text]));
  const { readFile } = fs;
  const spy = vi.spyOn(fs, 'readFile');
  spy.mockImplementation(async (path, options) => mounted.get(path) ?? (await readFile(path, options)));
  syncBuiltinESMExports();
  onTestFinished(() => {
    spy.mockRestore();
    syncBuiltinESMExports();
  });
}

it("a pod with the kubeconfig of another cluster holds the default Lease in the pod's own cluster", async () => {
  await using home = await TestCluster.start();
  await using remote = await startWithWebApps();
  await home.create('/api/v1/namespaces', { metadata: { name: 'operators' } });
  mountServiceAccount({ token: home.api.token(), 'ca.crt': home.api.ca });
  const { hostname, port } = new URL(home.api.url);
  vi.stubEnv('KUBERNETES_SERVICE_HOST', hostname).stubEnv('KUBERNETES_SERVICE_PORT', port);
  vi.stubEnv('K8SOP_LEASE', 'webapp-operator').stubEnv('POD_NAMESPACE', 'operators').stubEnv('POD_NAME', 'pod');

  await using _running = await RunningOperator.start(
    remote,
    webApps(async () => {}),
  );
  expect(await home.get('/apis/coordination.k8s.io/v1/namespaces/operators/leases/webapp-operator')).toMatchObject({
    spec: { holderIdentity: expect.stringMatching(/^pod_/) },
  });
});
