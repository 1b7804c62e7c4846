/** The steps of docs/how-to/from-go.md, and their reverse. A plan reads the whole cluster, so they have a control plane of their own. */
import { execFile } from 'node:child_process';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { Deployment } from '@k8sop/builders';
import { testOperator } from '@k8sop/operator/testing';
import { expect, it, vi } from 'vitest';
import { serveWebhooks } from '../../packages/apiserver/test/webhook-server.ts';
import { ApiClient, type Thing } from '../../packages/operator/test/api-client.ts';
import { RunningOperator } from '../../packages/operator/test/running-operator.ts';
import { ControlPlane } from '../harness/control-plane.ts';
import { kubeconfigText } from '../harness/kubeconfig-text.ts';
import { Cache } from '../takeover/gen/kinds.ts';
import { caches, deployments, leaseName, leases, startPredecessor } from '../takeover/predecessor.ts';
import { operator } from '../takeover/successor.ts';

const node = `'${process.execPath}' --conditions=@k8sop/source`;
const k8sop = `${node} ../../packages/k8sop/src/bin/k8sop.ts`;
const system = '/api/v1/namespaces/cache-system';
const crdPath = '/apis/apiextensions.k8s.io/v1/customresourcedefinitions/caches.takeover.example.com';
const configurations = '/apis/admissionregistration.k8s.io/v1/validatingwebhookconfigurations';
const spec = {
  image: 'cache:1',
  resources: { limits: { cpu: 1 } },
  tolerations: [{ key: 'pool', operator: 'Exists' }],
};

let isServing = true;
const server = await serveWebhooks({
  '/validate': (_, response) => (isServing ? { allowed: true } : void response.destroy()),
});
const validation = {
  metadata: { name: 'cache-validation' },
  webhooks: [
    {
      name: 'vcache.example.com',
      admissionReviewVersions: ['v1'],
      sideEffects: 'None',
      clientConfig: { url: `${server.url}/validate`, caBundle: server.caBundle },
      rules: [
        {
          apiGroups: ['takeover.example.com'],
          apiVersions: ['v1'],
          operations: ['CREATE', 'UPDATE'],
          resources: ['caches'],
        },
      ],
    },
  ],
};

function shell(
  line: string,
  kubeconfig = '/dev/null',
): Promise<{ readonly code: number | null; readonly output: string }> {
  const options = { cwd: join(import.meta.dirname, '../takeover'), env: { ...process.env, KUBECONFIG: kubeconfig } };
  return new Promise((resolve) => {
    const child = execFile('sh', ['-c', line], options, (_, out, err) =>
      resolve({ code: child.exitCode, output: out + err }),
    );
  });
}

const conditionsOf = (cache: Thing | undefined): string | undefined =>
  (cache as Cache | undefined)?.status?.conditions?.map(({ type }) => type).join();

it("imports the predecessor's CRD, and tests the successor without the predecessor's conversion webhook", async () => {
  const { output } = await shell(`${node} ../../packages/builders/src/bin/k8sop-manifests.ts types --own crd.yaml`);
  await expect(output).toMatchFileSnapshot('../takeover/gen/kinds.ts');
  await using t = await testOperator(operator, { rights: 'manifests', within: '30s' });
  await t.apply({ ...Cache.manifest('main', { spec }), apiVersion: 'takeover.example.com/v1alpha1' });
  await t.until(Deployment, 'main');
  await t.until(Cache, 'main', ({ status }) => status?.conditions);
});

it('replaces an operator and gives way to it again, with no pod template changed and no object stuck', {
  timeout: 280_000,
}, async () => {
  await using plane = await ControlPlane.start(AbortSignal.timeout(170_000));
  await using api = new ApiClient(plane.access);
  const run = (line: string) => shell(line, plane.kubeconfig);
  const succeeds = { code: 0, output: expect.any(String) as string };
  /** In place of a kubelet. */
  const markPodsReady = async (): Promise<void> => {
    const status = { phase: 'Running', conditions: [{ type: 'Ready', status: 'True' }] };
    for (const { metadata } of await api.list(`${system}/pods`))
      await api.patch(`${system}/pods/${metadata.name}/status`, { status });
  };
  const childOf = async (name: string): Promise<object> => {
    const child = await api.get(`${deployments}/${name}`);
    const replicaSets = (await api.list('/apis/apps/v1/namespaces/default/replicasets')).filter(({ metadata }) =>
      metadata.name.startsWith(name),
    );
    return {
      uid: child?.metadata.uid,
      spec: child?.['spec'],
      replicaSets: replicaSets.map(({ metadata }) => metadata.uid),
    };
  };

  const install = [
    'kubectl create namespace cache-system',
    'kubectl apply -f crd.yaml',
    'kubectl wait --for condition=Established -f crd.yaml',
    'kubectl create deployment cache-manager --namespace cache-system --image manager:1',
  ];
  expect(await run(install.join(' && '))).toEqual(succeeds);
  await api.create(configurations, validation);
  const [pod = ''] = (await api.until(`${system}/pods`, ({ size }) => size === 1)).keys();
  await using predecessor = startPredecessor(api, pod);
  const names = ['first', 'second', 'third'];
  for (const name of names) await api.create(caches, Cache.manifest(name, { spec }));
  await api.until(caches, (all) => names.every((name) => conditionsOf(all.get(name)) === 'Available'));
  await api.until('/apis/apps/v1/namespaces/default/replicasets', ({ size }) => size === names.length);
  const before = { child: await childOf('third'), crd: (await api.get(crdPath))?.['spec'] };

  // The first deploy makes a plan, and asks.
  expect(await run('kubectl apply --server-side -f crd.yaml')).toEqual(succeeds);
  const deploy = `${k8sop} deploy successor.ts --image cache-operator:1 --no-build`;
  const asked = await run(deploy);
  expect(asked).toEqual({ code: 1, output: expect.stringContaining('pass --accept unknown or --yes') as string });
  const removals = [...asked.output.matchAll(/kubectl (delete|patch) .*/g)].map(([command]) => command);
  expect(removals).toEqual([
    expect.stringContaining('patch crd caches.'),
    'kubectl delete validatingwebhookconfiguration cache-validation',
  ]);

  // The successor becomes a standby.
  let deployed: unknown;
  void run(`${deploy} --accept unknown`).then((ended) => (deployed = ended));
  await vi.waitUntil(() => markPodsReady().then(() => deployed), { timeout: 150_000, interval: 500 });
  expect(deployed).toEqual({ code: 0, output: expect.stringContaining(`; ${pod} leads`) as string });
  expect((await api.get(crdPath))?.['spec']).toEqual(before.crd);
  const { status } = await api.create(`${system}/serviceaccounts/cache-operator/token`, { spec: {} });
  const cluster = { server: plane.access.url, 'certificate-authority-data': btoa(plane.access.ca) };
  await writeFile(`${plane.kubeconfig}-operator`, kubeconfigText(cluster, (status as { token: string }).token));
  await using successor = RunningOperator.launch(`${plane.kubeconfig}-operator`, operator.probes(false));
  await successor.log.logged(({ msg }) => msg === 'lease: another replica holds it');

  // The old webhooks go, and then the predecessor stops.
  expect(await run([`${k8sop} migrate successor.ts`, ...removals].join(' && '))).toEqual(succeeds);
  isServing = false;
  await predecessor[Symbol.asyncDispose]();
  await api.until(caches, (all) => names.every((name) => conditionsOf(all.get(name)) === 'Ready'));
  expect(await childOf('third')).toEqual(before.child);
  await api.delete(`${caches}/first`);
  await api.until(caches, (all) => !all.has('first'));

  // The way back: the predecessor becomes the standby, gets its webhook, and leads after the uninstall.
  await using _again = startPredecessor(api, pod);
  isServing = true;
  await api.create(configurations, validation);
  const uninstall = `${k8sop} uninstall --name cache-operator --namespace cache-system --yes`;
  expect(await run(uninstall)).toEqual({
    code: 1,
    output: expect.stringContaining('pass --keep-finalizers') as string,
  });
  await successor.stop();
  expect(await run(`${uninstall} --keep-finalizers`)).toEqual(succeeds);
  await api.delete(`${caches}/second`);
  await api.until(caches, (all) => !all.has('second'));
  await api.until(caches, (all) => conditionsOf(all.get('third')) === 'Ready,Available');
  expect(await childOf('third')).toEqual(before.child);
  expect(
    (await api.list('/apis/apps/v1/namespaces/cache-system/deployments')).map(({ metadata }) => metadata.name),
  ).toEqual(['cache-manager']);
  expect(await api.get(`${leases}/${leaseName}`)).toMatchObject({ spec: { holderIdentity: `${pod}_1` } });
});
