/** What `k8sop deploy` refuses, removes and explains. The deploy model checks the order of a rollout. */
import type { ApiServerOptions, DenyRule } from '@k8sop/apiserver';
import { ConfigMap, type KubeObject, Namespace, PersistentVolumeClaim } from '@k8sop/builders';
import { isCrd } from '@k8sop/builders/internal';
import { ClusterRole, Deployment, Lease, Pod } from '@k8sop/builders/kinds';
import { describe, expect, it, vi } from 'vitest';
import { Cluster, resourceOf, titleOf } from '../src/commands/installation/cluster.ts';
import { isConfiguration, otherInstallations } from '../src/commands/installation/installation.ts';
import { inventoryLabel, inventoryOf } from '../src/commands/installation/inventory.ts';
import { missingSourcesAdvice } from '../src/commands/installation/missing-sources.ts';
import { assertNamespaces, checkedRollout } from '../src/commands/installation/preflight.ts';
import { assertServerVersion } from '../src/commands/server-version.ts';
import { uninstall } from '../src/commands/installation/uninstall/uninstall.ts';
import { applyAll, release, signal, simulatedCluster, stepsFor } from './deployer.ts';

const key = { namespace: 'shop', name: 'shop' };

function withDeveloper(deny: readonly DenyRule[]): ApiServerOptions {
  return { tokens: { first: { name: 'admin' }, second: { name: 'dev', deny } } };
}

function withoutInventory({ metadata, ...object }: KubeObject): KubeObject {
  const { [inventoryLabel]: _, ...labels } = metadata.labels ?? {};
  return { ...object, metadata: { ...metadata, labels } };
}

describe('refuses', () => {
  it.each([
    ['Helm', { annotations: { 'meta.helm.sh/release-name': 'shop' } }, 'helm'],
    ['Flux', { labels: { 'kustomize.toolkit.fluxcd.io/name': 'apps' } }, 'kustomize-controller'],
    ['Argo CD', { annotations: { 'argocd.argoproj.io/tracking-id': 'shop' } }, 'someone'],
    ['Argo CD', { labels: { team: 'shop' } }, 'argocd-controller'],
  ])('an installation that %s manages, known by %j', async (tool, metadata, fieldManager) => {
    await using t = await simulatedCluster();
    await t.deploy(await release({}));
    await t.cluster.client.mergePatch(Deployment, key, { metadata }, { fieldManager, signal });
    await expect(t.deploy(await release({ ELECTION: 'raft' }))).rejects.toThrow(`${tool} manages Deployment shop/shop`);
  });

  it('to take over the installation of the same name in another namespace', async () => {
    await using t = await simulatedCluster();
    await t.deploy(await release({}));
    await expect(t.deploy(await release({}, { namespace: 'default' }))).rejects.toThrow(
      'ClusterRole shop belongs to the installation shop.shop',
    );
  });

  it('an installation that was applied client-side', async () => {
    await using t = await simulatedCluster();
    const { objects } = await release({});
    for (const object of objects)
      await t.cluster.client.create(resourceOf(object), object, { fieldManager: 'kubectl-client-side-apply', signal });
    await expect(t.deploy(await release({}))).rejects.toThrow(
      'apply the installed release once, which overwrites later edits of its fields, with kubectl apply --server-side',
    );
  });

  it("to replace another program's Deployment of the operator's name", async () => {
    await using t = await simulatedCluster();
    const next = await release({});
    await applyAll([new Namespace('shop').toJSON() as KubeObject, { ...next.workload, metadata: key }], t.cluster);
    await expect(t.deploy(next)).rejects.toThrow('Deployment shop/shop belongs to another program');
  });

  it('to apply an object that is terminating', async () => {
    await using t = await simulatedCluster();
    await t.deploy(await release({}));
    const patch = { metadata: { finalizers: ['example.com/hold'] } };
    await t.cluster.client.mergePatch(ClusterRole, { name: 'shop' }, patch, { signal });
    await t.cluster.client.delete(ClusterRole, { name: 'shop' }, { signal });
    await expect(t.deploy(await release({}))).rejects.toThrow('ClusterRole shop is terminating');
  });

  it('to drop a kind that needs its conversion', async () => {
    await using t = await simulatedCluster();
    await t.deploy(await release({ STORED: 'v2' }));
    await expect(t.deploy(await release({ NAME: 'cart' }, { name: 'shop' }))).rejects.toThrow(
      'drops shops.shop.example.com, whose conversion the operator serves',
    );
  });

  it('to remove a version in which objects may be stored', async () => {
    await using t = await simulatedCluster();
    await t.deploy(await release({}));
    await t.deploy(await release({ STORED: 'v2' }));
    await expect(t.deploy(await release({ VERSION: 'v2' }))).rejects.toThrow(
      'removes v1 from shops.shop.example.com, but objects may still be stored in it; first deploy a release with served: false for v1, and run:\n  npx k8sop migrate',
    );
    const withFile = new Cluster(t.cluster.client, signal, { ...t.cluster.session, file: 'my shop.ts' });
    await expect(stepsFor(await release({ VERSION: 'v2' }), withFile)).rejects.toThrow("k8sop migrate 'my shop.ts'");
  });

  it('to remove a version that managedFields still name', async () => {
    await using t = await simulatedCluster();
    const crd = (await release({ STORED: 'v1' })).objects.find(isCrd) as KubeObject & { spec: object };
    await applyAll([{ ...crd, spec: { ...crd.spec, conversion: { strategy: 'None' } } } as KubeObject], t.cluster);
    const kind = { apiVersion: 'shop.example.com/v2', kind: 'Shop', plural: 'shops', namespaced: true };
    const shop = {
      apiVersion: kind.apiVersion,
      kind: 'Shop',
      metadata: { name: 'main', namespace: 'default' },
      spec: { note: 'a' },
    };
    await t.cluster.client.apply(kind, shop, { fieldManager: 'user', signal });
    await expect(t.deploy(await release({}))).rejects.toThrow('but the managedFields of Shop default/main name it');
  });

  it.each([
    [{ ELECTION: 'raft', VALIDATE: 'true' }, 'kubectl delete deployment shop --namespace shop --cascade=foreground'],
    [{ ELECTION: 'lease' }, 'kubectl delete validatingwebhookconfiguration shop'],
  ])('%j if an object without the inventory label is in its way', async (env, command) => {
    await using t = await simulatedCluster();
    await applyAll((await release({ VALIDATE: 'true' })).objects.map(withoutInventory), t.cluster);
    await expect(t.deploy(await release(env))).rejects.toThrow(
      `lacks this operator's label ${inventoryLabel}; deploy the installed release unchanged to label it, or, if it and its dependents may be lost, run ${command}`,
    );
  });

  it('to overwrite the replicas of kubectl scale, unless conflicts are forced', async () => {
    await using t = await simulatedCluster();
    const next = await release({ ELECTION: 'lease' });
    await t.deploy(next);
    await t.cluster.client.mergePatch(Deployment, key, { spec: { replicas: 4 } }, { fieldManager: 'scale', signal });
    await expect(t.deploy(next)).rejects.toThrow(/Deployment shop\/shop: .*\.spec\.replicas; .*--force-conflicts/);
    await t.deploy(next, true);
    expect(await t.cluster.list(Pod)).toHaveLength(2);
  });

  it("to overwrite another manager's versions of a CRD, without naming k8sop.config.ts", async () => {
    await using t = await simulatedCluster();
    const crd = (await release({})).objects.find(isCrd) as KubeObject;
    await t.cluster.client.apply(resourceOf(crd), crd, { fieldManager: 'old', signal });
    await expect(t.deploy(await release({ STORED: 'v1' }))).rejects.toThrow(/versions; .*CRD file.*--force-conflicts/);
  });

  it('a release with an unknown field, without mistaking the response for an outage', async () => {
    await using t = await simulatedCluster();
    const next = await release({}, { resources: { limit: {} } as object });
    await expect(t.deploy(next)).rejects.toMatchObject({
      code: 'DEPLOY_WRITE_FAILED',
      message: expect.stringContaining('resources.limit'),
    });
  });

  it('the installation of a target with a context, unless the command has that target', async () => {
    await using t = await simulatedCluster({ workloads: false });
    const withTarget = (target: string | undefined, boundTargets = ['production']): Cluster =>
      new Cluster(t.cluster.client, signal, { ...t.cluster.session, target, boundTargets });
    const next = await release({});
    await applyAll((await checkedRollout(next, withTarget('production'), false)).release.objects, t.cluster);
    await expect(stepsFor(next, withTarget(undefined))).rejects.toThrow('belongs to the target production');
    await expect(uninstall(key, withTarget('staging'), async () => {})).rejects.toMatchObject({
      code: 'CONTEXT_MISMATCH',
    });
    await expect(stepsFor(next, withTarget('production'))).resolves.toBeDefined();
    await expect(stepsFor(next, withTarget('renamed', ['renamed']))).resolves.toBeDefined();
  });

  it('to build for a namespace that does not exist and that the release does not create', async () => {
    await using t = await simulatedCluster();
    await assertNamespaces(await release({ WATCH: 'default' }), t.cluster);
    await expect(assertNamespaces(await release({ WATCH: 'cart' }, { namespace: 'gone' }), t.cluster)).rejects.toThrow(
      /run:\n {2}kubectl create namespace gone\n {2}kubectl create namespace cart$/,
    );
  });

  it('a release with a kind that the cluster does not serve, or a namespace that it lacks', async () => {
    await using t = await simulatedCluster();
    await expect(t.deploy(await release({}, { monitoring: true }))).rejects.toThrow(
      'PodMonitor shop/shop: the cluster does not serve this kind in monitoring.coreos.com/v1',
    );
    await expect(t.deploy(await release({}, { namespace: 'gone' }))).rejects.toThrow('namespaces "gone" not found');
    expect(await t.cluster.client.get(ClusterRole, { name: 'shop' }, { signal })).toBeUndefined();
  });

  it.each([
    ['create', 'deployments.apps', 'Deployment shop/shop: you lack the permission to create deployments'],
    ['patch', 'clusterroles.rbac.authorization.k8s.io', /ClusterRole shop: .*forbidden/],
  ])('a first install without the permission to %s %s', async (verb, resource, message) => {
    await using t = await simulatedCluster(withDeveloper([{ verbs: [verb], resources: [resource] }]));
    await expect(stepsFor(await release({}), t.connect('dev'))).rejects.toThrow(message);
  });

  it('an update without the permission to delete what it drops', async () => {
    const deny = [{ verbs: ['delete'], resources: ['services'] }];
    await using t = await simulatedCluster(withDeveloper(deny));
    await t.deploy(await release({ VALIDATE: 'true' }));
    await expect(stepsFor(await release({ ELECTION: 'lease' }), t.connect('dev'))).rejects.toThrow(
      /nothing was changed, because these writes would fail:\n {2}Service shop\/shop-webhooks: .*forbidden/,
    );
  });
});

it('removes what a release dropped, but no CRD, namespace, volume, unlabelled object or object of another installation', async () => {
  await using t = await simulatedCluster();
  const first = await release({ ELECTION: 'raft', VALIDATE: 'true' });
  await applyAll(first.objects, t.cluster);
  const inventory = inventoryOf(first.workload);
  const labelled = [
    new Namespace('old').label(inventoryLabel, inventory),
    new PersistentVolumeClaim('data', '1Gi').namespace('shop').label(inventoryLabel, inventory),
    new ConfigMap('own').namespace('shop').label('app.kubernetes.io/instance', 'shop'),
    new ConfigMap('other').namespace('shop').label(inventoryLabel, 'team.shop'),
  ].map((builder) => builder.toJSON() as KubeObject);
  const crd = (await release({ NAME: 'cart' })).objects.find(isCrd) as KubeObject;
  const kept = [...labelled, { ...crd, metadata: { ...crd.metadata, labels: { [inventoryLabel]: inventory } } }];
  await applyAll(kept, t.cluster);
  const next = await release({});
  await t.deploy(next);
  const existing = async (objects: readonly KubeObject[]): Promise<string[]> =>
    (await Promise.all(objects.map((object) => t.cluster.get(object)))).filter((one) => one !== undefined).map(titleOf);
  expect(await existing(kept)).toEqual(kept.map(titleOf));
  expect(await existing(first.objects)).toEqual(
    first.objects.map(titleOf).filter((title) => next.objects.map(titleOf).includes(title)),
  );
});

it('lets a new webhook fail requests only once it has a caBundle', async () => {
  const states: string[] = [];
  await using t = await simulatedCluster({
    onChange({ after = {} }) {
      const { webhooks = [] } = after as { webhooks?: { failurePolicy: string; clientConfig: object }[] };
      states.push(...webhooks.map((hook) => `${hook.failurePolicy} ${'caBundle' in hook.clientConfig}`));
    },
  });
  await t.deploy(await release({ VALIDATE: 'true' }));
  expect([...new Set(states)]).toEqual(['Ignore false', 'Ignore true', 'Fail true']);
});

it('leaves the webhook of a rule as it is until the new pods run', async () => {
  const events: string[] = [];
  await using t = await simulatedCluster({
    onChange: ({ after }) =>
      events.push(...Array.from(`${JSON.stringify(after)}`.matchAll(/(?<="key":")team-\w|"kind":"Pod"/g), String)),
  });
  await t.deploy(await release({ RULE: 'team-a' }));
  await t.deploy(await release({ RULE: 'team-b' }, { image: 'shop:2' }));
  expect(events.slice(events.indexOf('team-b'))).toEqual(['team-b']);
  expect(events).toContain('"kind":"Pod"');
});

it.each([
  ['v1.29.4', '1.30', 'an operator needs Kubernetes 1.30 or later, and the cluster runs v1.29.4'],
  ['v1.25.3-eks-1', '1.26', 'needs Kubernetes 1.26 or later, and the cluster runs v1.25.3-eks-1'],
])('names both versions if the server %s is older than %s', (version, oldest, message) => {
  expect(() => assertServerVersion(version, oldest, 'an operator')).toThrow(message);
  expect(() => assertServerVersion('v1.100.0', oldest, 'an operator')).not.toThrow();
  vi.stubEnv('K8SOP_SKIP_VERSION_CHECK', 'true');
  expect(() => assertServerVersion(version, oldest, 'an operator')).not.toThrow();
  vi.unstubAllEnvs();
});

it('adds a second replica without stopping a pod that holds the Lease', async () => {
  await using t = await simulatedCluster();
  await t.deploy(await release({ ELECTION: 'lease' }, { replicas: 1 }));
  const next = await release({ ELECTION: 'lease' });
  const actions = async (): Promise<string[]> => (await stepsFor(next, t.cluster)).map(({ action }) => action);
  expect(await actions()).toContain('delete');
  const [pod] = await t.cluster.list(Pod);
  const spec = { holderIdentity: `${pod?.metadata.name}_1` };
  await applyAll([Lease.manifest('shop', { metadata: { namespace: 'shop' }, spec })], t.cluster);
  expect(await actions()).not.toContain('delete');
});

it('keeps a pending pod that its StatefulSet has not reported yet', async () => {
  await using t = await simulatedCluster({ workloads: false });
  const next = await release({ ELECTION: 'raft' }, { namespace: 'default' });
  const labels = { app: 'shop', 'app.kubernetes.io/component': 'operator', 'controller-revision-hash': 'shop-1' };
  const spec = { containers: [{ name: 'operator', image: 'shop:1' }] };
  await applyAll(
    [...next.objects, Pod.manifest('shop-0', { metadata: { namespace: 'default', labels }, spec })],
    t.cluster,
  );
  expect((await stepsFor(next, t.cluster)).map(({ action }) => action)).toEqual(['await-ready']);
});

it('finds each other installation that uses a CRD, whichever has applied it last', async () => {
  await using t = await simulatedCluster({ workloads: false });
  const releases = [await release({}), await release({ NAME: 'cart' }), await release({ DEPLOY_AS: 'store' })];
  for (const { objects } of releases) await applyAll(objects, t.cluster);
  const { workload, objects } = await release({ DEPLOY_AS: 'store' });
  const others = await otherInstallations(workload, objects.filter(isCrd), t.cluster);
  expect(others.map(titleOf)).toEqual(['Deployment shop/shop']);
});

it('hashes an inventory that is too long for a label', () => {
  const of = (namespace: string): string => inventoryOf({ metadata: { namespace, name: 'a'.repeat(52) } });
  expect(of('team-number-1')).toMatch(/^[\da-f]{32}$/);
  expect(of('team-number-1')).not.toBe(of('team-number-2'));
});

describe('a failed rollout', () => {
  it('adds no webhook, and reports what it waits for at the timeout', async () => {
    await using t = await simulatedCluster();
    await t.deploy(await release({ ELECTION: 'lease' }));
    t.api.simulate({ image: 'shop:2' }, { readyAfter: 'never' });
    const next = await release({ VALIDATE: 'true' }, { image: 'shop:2' });
    await expect(t.deploy(next)).rejects.toThrow(
      'after 120 s (--timeout), 0 of 2 new pods are ready, and 2 old pods remain',
    );
    expect(await t.cluster.get(next.objects.find(isConfiguration) as KubeObject)).toBeUndefined();
  });

  it('of two replicas is followed by one of a single replica', async () => {
    await using t = await simulatedCluster();
    await t.deploy(await release({ ELECTION: 'lease' }));
    t.api.simulate({ image: 'shop:2' }, { pullFails: true });
    await expect(t.deploy(await release({ ELECTION: 'lease' }, { image: 'shop:2' }))).rejects.toThrow(
      'ImagePullBackOff',
    );
    await t.deploy(await release({ ELECTION: 'lease' }, { replicas: 1 }));
    expect(await t.cluster.list(Pod)).toHaveLength(1);
  });

  it('of a StatefulSet is followed by one that replaces the pod that cannot start', async () => {
    await using t = await simulatedCluster();
    const good = await release({ ELECTION: 'raft' });
    await t.deploy(good);
    t.api.simulate({ image: 'shop:2' }, { pullFails: true });
    await expect(t.deploy(await release({ ELECTION: 'raft' }, { image: 'shop:2' }))).rejects.toThrow(
      'the pod shop-2 cannot start: ImagePullBackOff',
    );
    await t.deploy(good);
    expect((await t.cluster.list(Pod)).map(({ spec }) => spec?.containers[0]?.image)).toEqual([
      'shop:1',
      'shop:1',
      'shop:1',
    ]);
  });
});

it('names the namespace to create before a first deploy whose pods need a Secret in it', async () => {
  await using t = await simulatedCluster();
  const envFrom = [{ secretRef: { name: 'keys' } }, { configMapRef: { name: 'extra', optional: true } }];
  const env = [{ name: 'URL', valueFrom: { configMapKeyRef: { name: 'urls', key: 'db' } } }];
  expect(await missingSourcesAdvice({ env, envFrom }, 'shop', t.cluster)).toMatch(
    /run kubectl create namespace shop, and create Secret keys, ConfigMap urls there$/,
  );
  expect(await missingSourcesAdvice({ env, envFrom }, 'default', t.cluster)).toBeUndefined();
  expect(await missingSourcesAdvice({ envFrom: envFrom.slice(1) }, 'shop', t.cluster)).toBeUndefined();
});
