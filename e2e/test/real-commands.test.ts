/** `k8sop deploy` and `k8sop plan` as processes. A plan reads the whole cluster, so they have a control plane of their own. */
import { writeFile } from 'node:fs/promises';
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { ApiClient } from '../../packages/tools/apiserver/test/harness/api-client.ts';
import { RunningOperator } from '../../packages/internal/operator-core/test/running-operator.ts';
import { ControlPlane } from '../harness/control-plane.ts';
import { kubeconfigText } from '../harness/kubeconfig-text.ts';
import { isKubernetesBefore } from '../harness/kubernetes-version.ts';
import { runK8sop } from '../kubernetes-versions/run-k8sop.ts';
import { operator, Store } from '../kubernetes-versions/store-operator.ts';

const pods = '/api/v1/namespaces/stores/pods';
const stores = '/apis/example.com/v1/namespaces/default/stores';
/** Two replicas get a PodDisruptionBudget, with a field that the API has from 1.26. */
const replicas = isKubernetesBefore('1.26') ? 1 : 2;
const release = ['--image=stores:1', '--no-build', `--replicas=${replicas}`];

describe('the commands on a real control plane', { timeout: 180_000 }, () => {
  let plane: ControlPlane;
  let api: ApiClient;

  beforeAll(async () => {
    plane = await ControlPlane.start(AbortSignal.timeout(170_000));
    api = new ApiClient(plane.access);
  }, 180_000);
  afterAll(async () => {
    for (const open of [api, plane]) await open[Symbol.asyncDispose]();
  });

  /** In place of a kubelet. */
  async function markPodsReady(): Promise<void> {
    const status = { phase: 'Running', conditions: [{ type: 'Ready', status: 'True' }] };
    for (const { metadata } of await api.list(pods)) await api.patch(`${pods}/${metadata.name}/status`, { status });
  }

  async function serviceAccountKubeconfig(): Promise<string> {
    const { status } = await api.create('/api/v1/namespaces/stores/serviceaccounts/stores/token', { spec: {} });
    const cluster = { server: plane.access.url, 'certificate-authority-data': btoa(plane.access.ca) };
    const file = `${plane.kubeconfig}-operator`;
    await writeFile(file, kubeconfigText(cluster, (status as { token: string }).token), { mode: 0o600 });
    return file;
  }

  it('k8sop deploy installs an operator, which reconciles with the generated service account', async () => {
    let result: unknown;
    void runK8sop(plane.kubeconfig, 'deploy', ...release).then((ended) => (result = ended));
    await vi.waitUntil(() => markPodsReady().then(() => result), { timeout: 150_000, interval: 500 });
    expect(result).toEqual({ code: 0, output: expect.stringMatching(`ready +${replicas} of ${replicas} pods`) });

    vi.stubEnv('POD_NAMESPACE', 'stores').stubEnv('KUBERNETES_SERVICE_HOST', '127.0.0.1'); // as in a pod; the kubeconfig takes precedence
    await using _running = RunningOperator.launch(await serviceAccountKubeconfig(), operator.probes(false));
    await api.create(stores, Store.manifest('main', { spec: {} }));
    await api.until(stores, (byName) => JSON.stringify(byName.get('main')).includes('"Applied"'));
    vi.unstubAllEnvs();
  });

  it('k8sop plan finds nothing to do for the installed release', async () => {
    expect(await runK8sop(plane.kubeconfig, 'plan', '--server-dry-run')).toEqual({
      code: 0,
      output: expect.stringMatching(/^Read 1 Store, 6 children .*\n\nNo changes/),
    });
  });
});
