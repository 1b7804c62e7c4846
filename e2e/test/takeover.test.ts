/** The steps of docs/how-to/from-go.md, and their reverse. A plan reads the whole cluster, so they have a control plane of their own. */
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { Deployment } from '@k8sop/builders';
import { testOperator } from '@k8sop/operator/testing';
import { expect, it, vi } from 'vitest';
import { serveWebhooks } from '../../packages/tools/apiserver/test/webhook-server.ts';
import { ApiClient, type Thing } from '../../packages/tools/apiserver/test/harness/api-client.ts';
import { RunningOperator } from '../../packages/internal/operator-core/test/running-operator.ts';
import { ControlPlane } from '../harness/control-plane.ts';
import { kubeconfigText } from '../harness/kubeconfig-text.ts';
import { procedure } from '../harness/procedure.ts';
import { adviceOf, UserProject } from '../harness/user-project.ts';
import { Cache } from '../takeover/gen/kinds.ts';
import { caches, deployments, leaseName, leases, startPredecessor } from '../takeover/predecessor.ts';
import { operator } from '../takeover/successor.ts';

const fixtures = join(import.meta.dirname, '../takeover');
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

/** The commands of the page, with the names of this predecessor. */
const step = (excerpt: string): string =>
  procedure('how-to/from-go.md', excerpt, {
    'memcacheds.cache': 'caches.takeover',
    'memcached-controller': 'cache',
    memcached: 'cache',
  });

const conditionsOf = (cache: Thing | undefined): string | undefined =>
  (cache as Cache | undefined)?.status?.conditions?.map(({ type }) => type).join();

it("imports the predecessor's CRD, and tests the successor without the predecessor's conversion webhook", async () => {
  await using project = await UserProject.create('');
  const output = await project.paste(`cp '${fixtures}/crd.yaml' .; npx k8sop-manifests types --own crd.yaml`);
  await expect(output).toMatchFileSnapshot('../takeover/gen/kinds.ts');
  await using t = await testOperator(operator, { rights: 'manifests', within: '30s' });
  await t.apply({ ...Cache.manifest('main', { spec }), apiVersion: 'takeover.example.com/v1alpha1' });
  await t.until(Deployment, 'main');
  await t.until(Cache, 'main', ({ status }) => status?.conditions);
});

it('replaces an operator and gives way to it again, with no pod template changed and no object stuck', {
  timeout: 600_000,
}, async () => {
  await using plane = await ControlPlane.start(AbortSignal.timeout(170_000));
  await using api = new ApiClient(plane.access);
  await using project = await UserProject.create(await readFile(plane.kubeconfig, 'utf8'));
  const run = (commands: string): Promise<string> => project.paste(commands);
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
    `kubectl apply -f '${fixtures}/crd.yaml'`,
    'kubectl label crd --all team=cache --field-manager=argocd-controller',
    'kubectl create deployment cache-manager --namespace cache-system --image manager:1',
  ];
  await run(install.join('\n'));
  // `kubectl wait` fails while the conditions of a new CRD are null.
  await vi.waitFor(() => run('kubectl get caches'), 60_000);
  await api.create(configurations, validation);
  const [pod = ''] = (await api.until(`${system}/pods`, ({ size }) => size === 1)).keys();
  await using predecessor = startPredecessor(api, pod);
  const names = ['first', 'second', 'third'];
  for (const name of names) await api.create(caches, Cache.manifest(name, { spec }));
  await api.until(caches, (all) => names.every((name) => conditionsOf(all.get(name)) === 'Available'));
  await api.until('/apis/apps/v1/namespaces/default/replicasets', ({ size }) => size === names.length);
  const before = { child: await childOf('third'), crd: (await api.get(crdPath))?.['spec'] };

  // The project, in place of that of `k8sop new`.
  const generate = step('types --own');
  await run(`mkdir src; sed s,gen/,, '${fixtures}/successor.ts' >src/operator.ts`);
  await run(step('> crd.yaml').replace(/npm run create.*/, generate));
  await project.configure({ operator: 'src/operator.ts' });
  const plan = await run(step('k8sop plan')).catch(String);
  const removals = [...plan.matchAll(/kubectl (delete|patch) .*/g)].map(([command]) => command);
  const [removeConversion = ''] = removals;
  expect(removals).toEqual([
    expect.stringContaining('patch crd caches.'),
    'kubectl delete validatingwebhookconfiguration cache-validation',
  ]);

  // The first deploy rejects the mark of Argo CD, makes a plan, and asks. Then the successor becomes a standby.
  const deploy = step('--accept unknown');
  await run(await adviceOf(run(deploy)));
  await expect(run('npx k8sop deploy')).rejects.toThrow('pass --accept unknown or --yes');
  let deployed: unknown;
  void run(deploy)
    .catch(String)
    .then((output) => (deployed = output));
  await vi.waitUntil(() => markPodsReady().then(() => deployed), { timeout: 150_000, interval: 500 });
  expect(deployed).toContain(`; ${pod} leads`);
  expect((await api.get(crdPath))?.['spec']).toEqual(before.crd);
  const { status } = await api.create(`${system}/serviceaccounts/cache-operator/token`, { spec: {} });
  const cluster = { server: plane.access.url, 'certificate-authority-data': btoa(plane.access.ca) };
  await writeFile(`${plane.kubeconfig}-operator`, kubeconfigText(cluster, (status as { token: string }).token));
  vi.stubEnv('KUBERNETES_SERVICE_HOST', '127.0.0.1'); // this process stands in for the deployed pod
  await using successor = RunningOperator.launch(`${plane.kubeconfig}-operator`, operator.probes(false));
  await successor.log.logged(({ msg }) => msg === 'lease: another replica holds it').finally(vi.unstubAllEnvs);

  // The old webhooks go, and then the predecessor stops.
  await run(step('> old-webhooks.yaml'));
  expect(await run(step('custom-columns'))).not.toContain('cache-validation');
  await run(`sed -i '0,/served: true/s//served: false/' crd.yaml\n${generate}npx k8sop deploy --accept unknown`);
  await run(`${step('k8sop migrate')}\n${removeConversion}`);
  await run(`sed -i '/^  conversion:/,/^  group:/{/^  group:/!d}' crd.yaml\n${generate}npx k8sop deploy`);
  await run(step('kubectl scale'));
  isServing = false;
  await predecessor[Symbol.asyncDispose]();
  await api.until(caches, (all) => names.every((name) => conditionsOf(all.get(name)) === 'Ready'));
  expect(await childOf('third')).toEqual(before.child);
  await api.delete(`${caches}/first`);
  await api.until(caches, (all) => !all.has('first'));

  // The way back: the predecessor becomes the standby, gets its webhook, and leads after the uninstall.
  await using _again = startPredecessor(api, pod);
  isServing = true;
  await run(step('kubectl create -f'));
  await run(step('ORIGINAL').replace('ORIGINAL', `'${fixtures}'/crd`));
  await expect(run('npx k8sop uninstall --yes')).rejects.toThrow('pass --keep-finalizers');
  await successor.stop();
  await run(`${step('--keep-finalizers')} --yes`);
  await api.delete(`${caches}/second`);
  await api.until(caches, (all) => !all.has('second'));
  await api.until(caches, (all) => conditionsOf(all.get('third')) === 'Ready,Available');
  expect(await childOf('third')).toEqual(before.child);
  expect(
    (await api.list('/apis/apps/v1/namespaces/cache-system/deployments')).map(({ metadata }) => metadata.name),
  ).toEqual(['cache-manager']);
  expect(await api.get(`${leases}/${leaseName}`)).toMatchObject({ spec: { holderIdentity: `${pod}_1` } });
});
