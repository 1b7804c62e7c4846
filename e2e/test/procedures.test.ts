/** The manual's procedures that simulated pods can show, with the commands of their pages. `e2e/cluster` and `takeover.test.ts` run the others. */
import { readFile, symlink, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { startApiServer } from '@k8sop/apiserver';
import { describe, expect, it, vi } from 'vitest';
import { shopOperator } from '../../packages/tools/cli/test/fixtures/shop/shop-operator.ts';
import { RunningOperator } from '../../packages/internal/operator-core/test/running-operator.ts';
import { procedure } from '../harness/procedure.ts';
import { adviceOf, UserProject } from '../harness/user-project.ts';

vi.setConfig({ testTimeout: 1_200_000 }); // only ends a hang: the tests share the cores, so each can take as long as the whole file

const operator = join(import.meta.dirname, '../../packages/tools/cli/test/fixtures/shop/shop-operator.ts');
const takeover = join(import.meta.dirname, '../takeover');
const names = { 'my-operator': 'shop', webapp: 'shop', 'old-name': 'shop', uninstall: 'uninstall --yes' };
const deploying = (excerpt: string): string => procedure('guide/deploying.md', excerpt, names);
const operating = (excerpt: string): string => procedure('how-to/run-raft.md', excerpt, names);
const sharding = (excerpt: string): string => procedure('how-to/sharding.md', excerpt);
const shardOfDeployment = '{.metadata.namespace} {..env[?(@.name=="SHARD")].value}{"\\n"}';
const listShards = `kubectl get deployments --all-namespaces -o jsonpath='{range .items[*]}${shardOfDeployment}{end}'`;
const deploy = 'npx k8sop deploy --target staging';
const createShop = `echo '{"apiVersion":"shop.example.com/v1","kind":"Shop","metadata":{"name":"shop"},"spec":{}}' | kubectl create -f -`;

async function openProject() {
  const api = await startApiServer({ workloads: true });
  const project = await UserProject.create(api.kubeconfig());
  const configure = (settings: object) =>
    project.configure({ operator, targets: { staging: { context: 'k8sop' } }, ...settings });
  await configure({});
  return {
    api,
    configure,
    folder: project.folder,
    kubeconfig: join(project.folder, 'kubeconfig'),
    paste: (commands: string) => project.paste(commands),
    async [Symbol.asyncDispose]() {
      await project[Symbol.asyncDispose]();
      await api.stop();
    },
  };
}

/** A project of `k8sop new` whose election is replaced as in `sharding.md`. */
async function openShardedProject() {
  const t = await openProject();
  await t.paste('npx k8sop new sites; mv sites/src sites/k8sop.config.ts .; kubectl create namespace shop');
  await symlink(join(import.meta.dirname, '../../packages/tools/k8sop'), join(t.folder, 'node_modules/k8sop'));
  const module = join(t.folder, 'src/operator.ts');
  const sharded = '.namespaceSelector(`shard=${shard}`).withLeaderElection(new LeaseElection(`sites-${shard}`));';
  const source = (await readFile(module, 'utf8')).replace(/\.withLeaderElection\(.*/, sharded);
  await writeFile(module, `const shard = process.env['SHARD'] ?? 'a';\n${source}`);
  return t;
}

describe.concurrent('the commands of the manual', () => {
  it('remove a failed first release, and go back from a later one', async () => {
    await using t = await openProject();
    t.api.simulate({ image: 'shop:2' }, { pullFails: true });
    const failing = `${deploy} --image shop:2 --no-build`;
    expect(await t.paste(`${await adviceOf(t.paste(failing))} --yes`)).toMatch(/^removed/m);
    await t.paste(deploy);
    await t.paste(await adviceOf(t.paste(failing)));
    expect(await t.paste(deploy)).toMatch(/^apply +0 changed/m);
  });

  it('rename an operator, and uninstall it', async () => {
    await using t = await openProject();
    const workloads = 'kubectl get deployments --all-namespaces --output name';
    await t.paste(deploying('| kubectl apply'));
    await t.paste(createShop);
    await t.configure({ name: 'store' });
    await t.paste(procedure('how-to/rename.md', 'old-name', names));
    expect(await t.paste(workloads)).toBe('deployment.apps/store\n');
    await t.paste(deploying('kubectl delete webapps'));
    expect(await t.paste(workloads)).toBe('');
    await t.paste(deploy);
  });

  it('change the leader election with kubectl, unblock a rollout, and scale', async () => {
    await using t = await openProject();
    const apply = deploying('| kubectl apply');
    await t.paste(apply);
    await t.configure({ env: { ELECTION: 'raft' } });
    const stop = procedure('how-to/helm.md', '--cascade=foreground', names);
    expect(await adviceOf(t.paste('npx k8sop plan --target staging'))).toBe(`${stop.trim()} --context k8sop`);
    await t.paste(`${stop}${apply}`);

    await t.paste('kubectl config set-context --current --namespace shop; kubectl rollout status sts shop');
    t.api.simulate({ image: 'shop:2' }, { pullFails: true });
    await t.paste(apply.replace(/--image \S+/, '--image shop:2'));
    await t.paste(`${apply}${operating('kubectl delete pod my-operator-2')}kubectl rollout status sts shop`);

    await t.paste('kubectl scale statefulset shop --replicas 5');
    await t.configure({ env: { ELECTION: 'raft' }, replicas: 5 });
    expect(await t.paste(deploy)).toMatch(/^ready +5 of 5/m);
  });

  it('enlarge the volumes with Helm without replacing a pod, and then leave Helm', async () => {
    await using t = await openProject();
    await t.configure({ env: { ELECTION: 'raft' } });
    await t.paste('npx k8sop manifests --helm chart; kubectl config set-context --current --namespace shop');
    await t.paste(`kubectl patch storageclass standard --patch '{"allowVolumeExpansion":true}'`);
    await t.paste('helm install shop chart --create-namespace; kubectl rollout status sts shop');
    const pods = 'kubectl get pods -o jsonpath={.items[*].metadata.uid}';
    const before = await t.paste(pods);
    await t.paste(operating('kubectl patch pvc'));
    await t.paste('helm upgrade shop chart --set volumeSize=2Gi; kubectl rollout status sts shop');
    expect(await t.paste('kubectl get sts,pvc -o jsonpath={..requests.storage}')).toBe('2Gi 2Gi 2Gi 2Gi');
    expect(await t.paste(pods)).toBe(before);

    await t.configure({ env: { ELECTION: 'raft' }, volumeSize: '2Gi' });
    await t.paste(await adviceOf(t.paste(deploy)));
    expect(await t.paste(deploy)).toMatch(/^ready +3 of 3/m);
  });

  it('install a chart again in another namespace after helm uninstall has kept its CRD', async () => {
    await using t = await openProject();
    await t.paste('npx k8sop manifests --helm chart; helm install shop chart --namespace shop --create-namespace');
    await t.paste('helm uninstall shop --namespace shop');
    await t.paste(procedure('how-to/helm.md', '--take-ownership', names));
    expect(await t.paste('kubectl rollout status deployment shop --namespace rescue')).toContain('rolled out');
  });

  it('plan from the output of kubectl, with a warning for a rounded integer', async () => {
    await using t = await openProject();
    await t.paste('kubectl create deployment web --image web:1');
    const enlarge = `sed 's/"terminationGracePeriodSeconds": 30/&000000000000001/'`;
    await t.paste(`kubectl get deployments -o json --show-managed-fields | ${enlarge} >dump.json`);
    expect(await t.paste('npx k8sop plan --target staging --from dump.json')).toContain(
      'warning: Deployment default/web: spec.template.spec.terminationGracePeriodSeconds exceeds 2^53',
    );
  });

  it('find a failing object, pause it and resume it', async () => {
    await using t = await openProject();
    await t.paste(deploying('| kubectl apply'));
    await t.paste(createShop);
    // A simulated pod runs no code, and a local process starts only if no pod is ready.
    await t.paste('kubectl scale deployment shop --namespace shop --replicas 0');
    await t.paste('kubectl rollout status deployment shop --namespace shop');
    const failing = shopOperator({ FAILS: 'true' }) as Parameters<typeof RunningOperator.launch>[1];
    await using _running = RunningOperator.launch(t.kubeconfig, failing.pausable().probes(false));
    const events = procedure('how-to/alerts.md', 'kubectl get events');
    const shows = (command: string, text: string) =>
      vi.waitFor(async () => expect(await t.paste(command)).toContain(text), 60_000);
    await shows(events, 'out of stock');
    const [pause = '', resume = ''] = procedure('how-to/alerts.md', 'k8sop.dev/paused', names).split('\n');
    await t.paste(pause);
    await shows('kubectl get events', 'restoring a backup');
    await t.paste(resume);
    expect(await t.paste('kubectl get shop shop -o jsonpath={.metadata.annotations}')).not.toContain('paused');
  });

  it('install two shards of a project of k8sop new, and remove one', async () => {
    await using t = await openShardedProject();
    await t.paste(sharding('for shard in'));
    expect(await t.paste(listShards)).toBe('sites-a a\nsites-b b\n');
    await t.paste(`${sharding('npx k8sop uninstall').trim()} --yes`);
    expect(await t.paste(listShards)).toBe('sites-a a\n');
  });

  it('install two shards of a project of k8sop new with Helm', async () => {
    await using t = await openShardedProject();
    await t.paste(`image=sites:1\n${sharding('helm install')}`);
    expect(await t.paste(listShards)).toBe('sites-a a\nsites-b b\n');
    const mayRenew = 'kubectl auth can-i patch leases/sites-b -n sites-b --as system:serviceaccount:sites-b:sites';
    expect(await t.paste(mayRenew)).toBe('yes\n');
  });

  it("install a chart beside a predecessor's CRD, but only in the namespace of its Lease", async () => {
    await using t = await openProject();
    await t.configure({ operator: join(takeover, 'successor.ts') });
    await t.paste(`kubectl create namespace cache-system; kubectl apply -f '${takeover}/crd.yaml'`);
    await t.paste(procedure('how-to/from-go.md', 'crds=false', { memcached: 'cache' }));
    await t.paste('kubectl rollout status deployment cache-operator --namespace cache-system');
    await expect(t.paste('helm template ./chart')).rejects.toThrow('pass --namespace cache-system');
  });
});
