/** The commands `k8sop deploy` and `k8sop uninstall`, as processes, against an embedded API server with simulated pods. */
import { type ChildProcess, execFile } from 'node:child_process';
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type ApiServerOptions, startApiServer } from '@k8sop/apiserver';
import { describe, expect, it, vi } from 'vitest';
import { k8sopArguments } from '../../../../e2e/harness/package-sources.ts';
import { Kubectl } from '../../apiserver/test/kubectl-binary.ts';

const k8sop = [process.execPath, ...k8sopArguments];
const module = join(import.meta.dirname, 'fixtures/shop/shop-operator.ts');
const shop = JSON.stringify({ apiVersion: 'shop.example.com/v1', kind: 'Shop', metadata: { name: 'main' }, spec: {} });
vi.setConfig({ testTimeout: 1_200_000 }); // only ends a hang: the tests share the cores, so each can take as long as the whole file

interface Result {
  readonly code: number | null;
  readonly out: string;
  readonly err: string;
}

const flags = (image: string, ...more: string[]): string[] => [
  module,
  '--image',
  image,
  '--env=ELECTION=lease',
  ...more,
];
const deploying = (image: string, ...more: string[]): string[] => [
  ...k8sop,
  'deploy',
  ...flags(image, '--no-build', ...more),
];

/** kubectl acts as the first user, and the commands as `user`. */
async function startCluster(options: ApiServerOptions = {}, user?: string) {
  const folder = await mkdtemp(join(tmpdir(), 'k8sop-deploy-'));
  const api = await startApiServer({ workloads: true, ...options });
  const kubectl = await Kubectl.open(api.kubeconfig());
  const env = { ...process.env, KUBECONFIG: join(folder, 'kubeconfig') };
  await writeFile(env.KUBECONFIG, api.kubeconfig(user));
  const start = ([program = '', ...args]: readonly string[]): { child: ChildProcess; ended: Promise<Result> } => {
    const ended = Promise.withResolvers<Result>();
    const child = execFile(program, args, { env }, (_, out, err) => ended.resolve({ code: child.exitCode, out, err }));
    return { child, ended: ended.promise };
  };
  return {
    api,
    kubectl,
    start,
    run: (...args: string[]): Promise<Result> => start([...k8sop, ...args]).ended,
    deploy: (image: string, ...more: string[]): Promise<Result> => start(deploying(image, ...more)).ended,
    async install(...args: string[]): Promise<string> {
      const { out } = await start([...k8sop, 'manifests', ...args]).ended;
      await kubectl.run(['apply', '--server-side', '-f', '-'], out);
      return out;
    },
    installedImage: async (): Promise<string> =>
      (await kubectl.run(['get', 'deployment/shop', '-n', 'shop', '-o', 'jsonpath={..image}'])).stdout,
    async [Symbol.asyncDispose]() {
      await kubectl[Symbol.asyncDispose]();
      await api.stop();
      await rm(folder, { recursive: true });
    },
  };
}

// Each successful deploy waits for 10 s.
describe.concurrent('k8sop deploy', () => {
  it('alternates with kubectl apply, asks about lost settings, and writes only its Lease in a run without changes', async () => {
    await using t = await startCluster();
    const manifests = await t.install(...flags('shop:1', '--env=SECRETS=hunter2'));
    await t.kubectl.run(['apply', '-f', '-'], shop);
    expect(await t.deploy('shop:2', '--replicas=1', '--accept=restarts')).toMatchObject({
      code: 1,
      err: expect.stringMatching(
        /loses a setting, so nothing was changed; .*k8sop.config.ts; .* --accept lost-settings or --yes \[DEPLOY_NEEDS_CONSENT\]\n$/,
      ),
    });
    const { out, ...rest } = await t.deploy('shop:2', '--replicas=1', '--accept=restarts,lost-settings');
    expect(rest).toEqual({ code: 0, err: '' });
    expect(out.split('\n')).toEqual([
      expect.stringMatching(/^cluster .*, namespace shop$/),
      'image    shop:2',
      'workload replicas: 2 → 1 (lost setting)',
      '         env SECRETS removed (lost setting)',
      '         image: shop:1 → shop:2',
      '         topologySpreadConstraints removed',
      'plan     creates 1 ConfigMap; nothing disruptive',
      expect.stringMatching(/^apply {4}\d+ changed, 0 unchanged, 1 removed \(PodDisruptionBudget shop\)$/),
      expect.stringMatching(/^ready {4}1 of 1 pods after \d+ s$/),
      'previous shop:1',
      '',
    ]);
    t.api.trace.clear();
    expect(await t.deploy('shop:2', '--replicas=1')).toMatchObject({
      code: 0,
      out: expect.stringContaining(' 0 changed'),
    });
    const writes = t.api.trace.requests().filter(({ method, query }) => !/^GET|dryRun=All/.test(`${method} ${query}`));
    expect(writes.filter(({ path }) => !/\/leases(\/k8sop-deploy-shop)?$/.test(path))).toEqual([]);
    expect(await t.kubectl.run(['apply', '--server-side', '-f', '-'], manifests)).toMatchObject({
      code: 0,
      stderr: '',
    });
  });

  it('warns who can use the permissions of kindsIn, and uninstalls their wildcard role', async () => {
    await using t = await startCluster();
    const bundles = join(import.meta.dirname, 'fixtures/bundle-operator.ts');
    expect(await t.run('deploy', bundles, '--no-build', '--image=bundle:1')).toMatchObject({
      code: 0,
      err: expect.stringMatching(/^k8sop deploy: warning: whoever can write a Bundle .* Secrets and pods\/exec/),
    });
    expect(await t.run('uninstall', bundles, '--yes')).toMatchObject({ code: 0 });
  });

  it('asks about ctx.replicated by name, but not in a release that only scales', async () => {
    await using t = await startCluster();
    const replicated = join(import.meta.dirname, 'fixtures/replicated-operator.ts');
    const deploy = (...more: string[]): Promise<Result> => t.run('deploy', replicated, '--no-build', ...more);
    await t.install(replicated, '--image=shop:1', '--replicas=7');
    await t.kubectl.run(['apply', '-f', '-'], shop);
    expect((await deploy('--image=shop:2', '--replicas=7')).err).toContain('pass --accept replicated or --yes');
    expect((await deploy('--image=shop:2', '--accept=unknown')).err).toContain('pass --accept lost-settings or --yes');
    expect((await deploy('--image=shop:1')).err).toContain('pass --accept lost-settings or --yes');
    expect(await deploy('--image=shop:1', '--replicas=5')).toMatchObject({ code: 0 });
  });

  it('stops at a disruptive plan unless the user agrees on a terminal or passes --yes', async () => {
    await using t = await startCluster();
    await t.install(...flags('shop:1'));
    await t.kubectl.run(['apply', '-f', '-'], shop);
    expect(await t.deploy('shop:2', '--env=FAILS=true')).toEqual({
      code: 1,
      out: expect.stringMatching(/fails +1 Shop +.*out of stock/) as string,
      err: 'k8sop deploy: the release is disruptive, so nothing was changed; to deploy anyway, pass --accept fails or --yes [DEPLOY_NEEDS_CONSENT]\n',
    });
    const answer = async (text: string): Promise<Result> => {
      const line = deploying('shop:2', '--env=FAILS=true').map((arg) => `'${arg}'`);
      const { child, ended } = t.start(['script', '--quiet', '--return', '--command', line.join(' '), '/dev/null']);
      child.stdin?.write(text);
      return await ended;
    };
    expect(await answer('\n')).toMatchObject({ code: 1, out: expect.stringContaining('nothing was changed') });
    expect(await t.installedImage()).toBe('shop:1');
    expect(await answer('y\n')).toMatchObject({ code: 0 });
    expect(await t.deploy('shop:3', '--env=FAILS=true', '--yes')).toMatchObject({ code: 0 });
    expect(await t.installedImage()).toBe('shop:3');
  });

  it('continues after Ctrl-C, and prints the way back from a failed rollout', async () => {
    await using t = await startCluster();
    const slow = t.api.simulate({ image: 'shop:1' }, { readyAfter: 'never' });
    const { child, ended } = t.start(deploying('shop:1'));
    await vi.waitFor(async () => expect(await t.installedImage()).toBe('shop:1'), { timeout: 120_000, interval: 500 });
    child.kill('SIGINT');
    expect(await ended).toMatchObject({
      code: 130,
      err: 'k8sop deploy: interrupted; run the same command to continue\n',
    });
    slow.remove();
    await t.kubectl.run(['delete', 'pods', '--all', '-n', 'shop']);
    expect(await t.deploy('shop:1')).toMatchObject({ code: 0, out: expect.not.stringContaining('wait') });

    t.api.simulate({ image: 'shop:2' }, { pullFails: true });
    const { code, out, err } = await t.deploy('shop:2', '--env=PASSWORD=hunter2', '--context=k8sop');
    expect({ code, err }).toEqual({
      code: 1,
      err: expect.stringMatching(/^k8sop deploy: the pod shop-\S+ cannot start: ImagePullBackOff/),
    });
    expect(err).toContain(`\n  npx k8sop deploy ${module} --image shop:1 --no-build --context k8sop\n`);
    expect(out + err).not.toContain('hunter2');
  });

  it("installs, updates and uninstalls with the permissions of the manual's CI job, and loads the module with a Secret", async () => {
    const tokens = { first: { name: 'admin', groups: ['system:masters'] }, second: { name: 'ci' } };
    await using t = await startCluster({ auth: 'rbac', tokens }, 'ci');
    const guide = await readFile(join(import.meta.dirname, '../../../../docs/how-to/deploy-from-ci.md'), 'utf8');
    const role = String(/^apiVersion: rbac[^`]*/m.exec(guide));
    const adapted = `${role.replace('[example.com]', '[shop.example.com]')}  - { apiGroups: [''], resources: [secrets], verbs: [get, list] }\n`;
    await t.kubectl.run(['apply', '-f', '-'], adapted);
    await t.kubectl.run(['create', 'clusterrolebinding', 'ci', '--clusterrole=k8sop-deploy', '--user=ci']);
    await t.kubectl.run(['create', 'namespace', 'shop']);
    await t.kubectl.run(['create', 'secret', 'generic', 'api', '-n', 'shop', '--from-literal=KEY=swordfish']);
    const needsKey = ['--env=NEEDS=KEY', '--env-from=secret/api'];
    expect(await t.deploy('shop:1', ...needsKey)).toMatchObject({
      code: 1,
      err: expect.stringMatching(/KEY is not set.*\n.*--env-from.*pass --name or --namespace/),
    });
    expect(await t.deploy('shop:1', ...needsKey, '--name=shop')).toMatchObject({ code: 0, err: '' });
    expect(await t.deploy('shop:2', ...needsKey, '--name=shop')).toMatchObject({ code: 0, err: '' });
    expect(await t.run('uninstall', '--name=shop')).toMatchObject({
      code: 1,
      out: expect.stringContaining('remove   Deployment shop/shop\n'),
      err: expect.stringContaining('nothing was removed; to uninstall without a question, pass --yes'),
    });
    expect(await t.run('uninstall', module, '--yes')).toMatchObject({ code: 0, err: '' });
    expect(await t.installedImage()).toBe('');
  });

  it('lists the missing permissions of a user who administers only one namespace', async () => {
    const tokens = { first: { name: 'admin', groups: ['system:masters'] }, second: { name: 'dev' } };
    await using t = await startCluster({ auth: 'rbac', tokens }, 'dev');
    await t.kubectl.run(['create', 'rolebinding', 'dev', '--clusterrole=cluster-admin', '--user=dev']);
    const { err } = await t.deploy('shop:1', '--namespace=default', '--env=WATCH=default');
    expect(err.match(/(?<=^ {2}).*/gm)).toEqual([
      'get, create, patch on customresourcedefinitions.apiextensions.k8s.io, through a ClusterRoleBinding',
    ]);
    await t.kubectl.run([
      'create',
      'clusterrole',
      'crds',
      '--verb=get,create,patch',
      '--resource=customresourcedefinitions',
    ]);
    await t.kubectl.run(['create', 'clusterrolebinding', 'crds', '--clusterrole=crds', '--user=dev']);
    expect(await t.deploy('shop:1', '--namespace=default', '--env=WATCH=default')).toMatchObject({ code: 0, err: '' });
  });

  it('plans the first install if a reconciled kind has objects', async () => {
    await using t = await startCluster();
    const { stdout: uid } = await t.kubectl.run(['create', 'configmap', 'main', '-o', 'jsonpath={.metadata.uid}']);
    const ownerReferences = [{ apiVersion: 'v1', kind: 'ConfigMap', name: 'main', uid, controller: true }];
    const secret = { apiVersion: 'v1', kind: 'Secret', metadata: { name: 'key', ownerReferences } };
    await t.kubectl.run(['create', '--field-manager=manager', '-f', '-'], JSON.stringify(secret));
    const pruner = join(import.meta.dirname, 'fixtures/pruning-operator.ts');
    expect(await t.run('deploy', pruner, '--image=pruner:1', '--no-build')).toMatchObject({
      code: 1,
      err: expect.stringContaining('pass --accept deletes or --yes'),
    });
  });

  it('reports what handlers skip under ctx.planning, and needs no consent', async () => {
    await using t = await startCluster();
    await t.kubectl.run(['create', 'configmap', 'main']);
    const skipper = join(import.meta.dirname, 'fixtures/skipping-operator.ts');
    expect(await t.run('deploy', skipper, '--image=skipper:1', '--no-build')).toMatchObject({
      code: 0,
      out: expect.stringMatching(/no changes seen\n +Not simulated: .* for 1 object\./),
      err: '',
    });
  });

  it("does not warn of a role without children if the pods' NODE_OPTIONS disable that warning", async () => {
    await using t = await startCluster();
    const skipper = join(import.meta.dirname, 'fixtures/skipping-operator.ts');
    const env = '--env=NODE_OPTIONS=--disable-warning=K8SOP_NO_CHILDREN';
    expect(await t.run('deploy', skipper, '--image=skipper:1', '--no-build', env)).toMatchObject({ code: 0, err: '' });
  });

  it('stops if a variable of the shell changes what the operator watches', async () => {
    await using t = await startCluster();
    expect(await t.start(['env', 'WATCH=default', ...deploying('shop:1')]).ended).toMatchObject({
      code: 1,
      err: expect.stringContaining('a variable of your shell changes the name, the kinds or the namespaces'),
    });
  });

  it('stops if only the pods have the variable that limits what the operator watches', async () => {
    await using t = await startCluster();
    await t.kubectl.run(['create', 'namespace', 'shop']);
    await t.kubectl.run(['create', 'configmap', 'scope', '--namespace=shop', '--from-literal=WATCH=default']);
    expect(await t.start([...deploying('shop:1'), '--env-from=configmap/scope']).ended).toMatchObject({
      code: 1,
      err: expect.stringContaining('so the RBAC of this release does not fit them'),
    });
    expect((await t.kubectl.run(['get', 'clusterrole', 'shop'])).stderr).toContain('NotFound');
  });

  it('names the server that it cannot reach', async () => {
    await using t = await startCluster();
    await t.api.stop();
    expect(await t.deploy('shop:1')).toMatchObject({
      code: 1,
      err: expect.stringMatching(/^k8sop deploy: .*127\.0\.0\.1.*\n$/),
    });
  });
});
