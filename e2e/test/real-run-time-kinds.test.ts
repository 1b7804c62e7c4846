/**
 * Cases that other operators' users have reported, for an operator that has only its generated RBAC permissions. A broken aggregated API
 * would disturb other tests, so these have a control plane of their own. It checks changes of owner references as OpenShift does.
 */
import { randomBytes } from 'node:crypto';
import { writeFile } from 'node:fs/promises';
import { ConfigMap, kindOf, Namespace, PersistentVolume, PersistentVolumeClaim, Secret } from '@k8sop/builders/kinds';
import { type AnyKind, kindsIn, type KubeObject, Operator } from '@k8sop/operator';
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { ApiClient } from '../../packages/tools/apiserver/test/harness/api-client.ts';
import { TcpProxy } from '../../packages/runtime/test/tcp-proxy.ts';
import {
  Bundle,
  bundle,
  bundleBase,
  bundleOperator,
  claimOf,
  Gadget,
  inventoryName,
  manifestOf,
  specOf,
  unsorted,
  volumeOf,
} from '../../packages/operator/test/bundles.ts';
import { RunningOperator } from '../../packages/internal/operator-core/test/running-operator.ts';
import { collectionPath } from '../../packages/runtime/src/client/api-paths.ts';
import { ControlPlane } from '../harness/control-plane.ts';
import { kubeconfigText } from '../harness/kubeconfig-text.ts';

const allowed = kindsIn('', 'apiextensions.k8s.io', 'gadgets.example.com', 'late.example.com');
const operator = bundleOperator(allowed);
const away = { namespace: 'away' };
const patience = { timeout: 90_000, interval: 100 };

describe('kindsIn on a real control plane', { timeout: 180_000 }, () => {
  const resources = new AsyncDisposableStack();
  let api: ApiClient;
  let plane: ControlPlane;
  let kubeconfig: string;
  /** Sits between the operator and the API server, and counts the bytes. */
  let relay: TcpProxy;

  const pathOf = (kind: AnyKind, name: string, namespace = 'default') => `${collectionPath(kind, namespace)}/${name}`;
  const put = (kind: AnyKind, object: KubeObject) =>
    api.patch(
      `${pathOf(kind, object.metadata.name ?? '', object.metadata.namespace)}?fieldManager=test`,
      object,
      'apply',
    );
  const appears = (path: string, shape: object = {}) =>
    vi.waitFor(async () => expect(await api.get(path)).toMatchObject({ metadata: {}, ...shape }), patience);
  const disappears = (path: string) => vi.waitFor(async () => expect(await api.get(path)).toBeUndefined(), patience);
  const launch = () => RunningOperator.launch(kubeconfig, operator.probes(false));

  /** Applies the operator's manifests. Returns a kubeconfig of its service account. */
  async function install(installed: Operator<AnyKind, never>, name: string): Promise<string> {
    const { objects } = await installed.manifests({ name });
    for (const object of objects.filter(({ kind }) => kind !== 'Deployment'))
      await put(kindOf(object.apiVersion, object.kind) as AnyKind, object);
    const { status } = await api.create(`/api/v1/namespaces/${name}/serviceaccounts/${name}/token`, { spec: {} });
    const server = `https://127.0.0.1:${relay.port}`;
    const cluster = { server, 'certificate-authority-data': Buffer.from(plane.access.ca).toString('base64') };
    const file = `${plane.kubeconfig}-${name}`;
    await writeFile(file, kubeconfigText(cluster, (status as { token: string }).token), { mode: 0o600 });
    return file;
  }

  beforeAll(async () => {
    const admissionPlugins = ['OwnerReferencesPermissionEnforcement'];
    plane = resources.use(await ControlPlane.start(AbortSignal.timeout(170_000), { admissionPlugins }));
    api = resources.use(new ApiClient(plane.access));
    relay = resources.use(await TcpProxy.forward(() => Number(new URL(plane.access.url).port)));
    kubeconfig = await install(operator, 'bundle-operator');
    for (const object of [Gadget.crd().toJSON(), manifestOf(Namespace, 'away')])
      await put(kindOf(object.apiVersion, object.kind) as AnyKind, object);
    for (const kind of [Bundle, Gadget]) await vi.waitFor(() => api.list(collectionPath(kind)), patience);
  }, 180_000);
  afterAll(() => resources.disposeAsync(), 60_000);

  it('prunes the children of a kind that leaves the spec while the operator is down', async () => {
    await using first = launch();
    const kept = manifestOf(ConfigMap, 'kept');
    await put(Bundle, bundle('down', [manifestOf(Gadget, 'near'), manifestOf(Gadget, 'far', away), kept]));
    await appears(pathOf(ConfigMap, 'kept'));
    await first.stop();
    const before = await api.get(pathOf(ConfigMap, 'kept'));
    await put(Bundle, bundle('down', [kept]));
    await using _second = launch();
    await disappears(pathOf(Gadget, 'near'));
    await disappears(pathOf(Gadget, 'far', 'away'));
    await appears(pathOf(Bundle, 'down'), {
      metadata: { annotations: { [inventoryName]: expect.not.stringContaining('gadgets') } },
    });
    expect(await api.get(pathOf(ConfigMap, 'kept'))).toEqual(before);
  });

  it('applies a CRD and an object of it from one spec without a restart, and prunes only the object', async () => {
    await using _running = launch();
    const crd = JSON.parse(
      JSON.stringify(Gadget.crd()).replaceAll('gadgets.example.com', 'late.example.com'),
    ) as KubeObject;
    const late = { apiVersion: 'late.example.com/v1', kind: 'Gadget', plural: 'gadgets', namespaced: true };
    await put(Bundle, bundle('crd', [crd, manifestOf(late, 'one')]));
    await appears(pathOf(late, 'one'));
    await put(Bundle, bundle('crd', []));
    await disappears(pathOf(late, 'one'));
    const crdPath = '/apis/apiextensions.k8s.io/v1/customresourcedefinitions/gadgets.late.example.com';
    expect((await api.get(crdPath))?.metadata).not.toHaveProperty('deletionTimestamp');
    await api.delete(pathOf(Bundle, 'crd'));
    await disappears(crdPath);
  });

  it('updates a copy whenever the referenced object changes, long before the periodic requeue', async () => {
    await using _running = launch();
    await put(Bundle, bundle('copy', [], [{ apiVersion: Gadget.apiVersion, kind: 'Gadget', name: 'source', ...away }]));
    for (const value of ['1', '2', '3', '4', '5']) {
      await put(Gadget, manifestOf(Gadget, 'source', { ...away, labels: { value } }));
      await appears(pathOf(Gadget, 'source-copy'), { metadata: { labels: { value } } });
    }
    await api.delete(pathOf(Gadget, 'source', 'away'));
    await vi.waitFor(async () => expect(await api.get(pathOf(Gadget, 'source-copy'))).toBeUndefined(), patience);
  });

  it("receives none of 2,000 foreign objects of a child's kind", async () => {
    const createForeign = async (prefix: string): Promise<void> => {
      for (let batch = 0; batch < 50; batch++) {
        // Random, so that a compressed list is as large.
        const maps = Array.from({ length: 20 }, (_, index) =>
          manifestOf(ConfigMap, `${prefix}-${batch}-${index}`, {
            annotations: { padding: randomBytes(1_000).toString('base64') },
          }),
        );
        await Promise.all(maps.map((map) => api.create(collectionPath(ConfigMap, 'default'), map)));
      }
    };
    await createForeign('listed');
    const bytesBefore = relay.receivedBytes;
    await using _running = launch();
    await put(Bundle, bundle('crowded', [manifestOf(ConfigMap, 'mine')]));
    await appears(pathOf(ConfigMap, 'mine'));
    await createForeign('watched');
    await api.delete(pathOf(ConfigMap, 'mine'));
    await appears(pathOf(ConfigMap, 'mine'));
    expect(relay.receivedBytes - bytesBefore).toBeLessThan(300_000); // either half of the foreign objects has over 1 MB
  });

  it('deletes the first two children with an owner whose third manifest is invalid', async () => {
    await using running = launch();
    const objects = [
      manifestOf(Secret, 'first'),
      manifestOf(Gadget, 'second', away),
      manifestOf(ConfigMap, 'In Valid'),
    ];
    await put(Bundle, bundle('invalid', objects));
    await appears(pathOf(Gadget, 'second', 'away'));
    await running.log.logged(({ err }) => String(err).includes('In Valid'));
    await api.delete(pathOf(Bundle, 'invalid'));
    await disappears(pathOf(Bundle, 'invalid'));
    expect(await api.get(pathOf(Gadget, 'second', 'away'))).toBeUndefined();
    await disappears(pathOf(Secret, 'first'));
  });

  // Invariant `kept-child`.
  it('spares kept children and their Namespace from the garbage collector, and moves one to another owner', async () => {
    await using _running = launch();
    const annotations = { 'k8sop.dev/keep': 'true' };
    const stored = manifestOf(Gadget, 'stored', { namespace: 'store', annotations });
    const maps = ['by-hand', 'collected'].map((name) => manifestOf(ConfigMap, name));
    await put(Bundle, bundle('keeper', [manifestOf(Namespace, 'store'), stored, ...maps]));
    await appears(pathOf(ConfigMap, 'collected'));
    const before = await api.get(pathOf(Gadget, 'stored', 'store'));
    await api.patch(pathOf(ConfigMap, 'by-hand'), { metadata: { annotations } }, 'merge');
    await appears(pathOf(ConfigMap, 'by-hand'), { metadata: { labels: { 'k8sop.dev/child': expect.any(String) } } });
    await api.delete(`${pathOf(Bundle, 'keeper')}?propagationPolicy=Foreground`);
    await disappears(pathOf(Bundle, 'keeper'));
    await disappears(pathOf(ConfigMap, 'collected'));
    expect(await api.get(pathOf(ConfigMap, 'by-hand'))).toBeDefined();
    expect(await api.get('/api/v1/namespaces/store')).toMatchObject({ status: { phase: 'Active' } });
    const { metadata } = await put(Bundle, bundle('heir', [stored]));
    await appears(pathOf(Gadget, 'stored', 'store'), {
      metadata: { uid: before?.metadata.uid, labels: { 'k8sop.dev/owner-uid': metadata.uid } },
    });
  });

  it('deletes a volume after the claim that is bound to it, and spares the volume of a kept claim', async () => {
    await using _running = launch();
    const kept = claimOf('archive', { annotations: { 'k8sop.dev/keep': 'true' } });
    await put(Bundle, bundle('volumes', [volumeOf('media'), claimOf('media'), volumeOf('archive'), kept]));
    for (const name of ['media', 'archive'])
      await appears(pathOf(PersistentVolume, name), { status: { phase: 'Bound' } });
    await api.delete(pathOf(Bundle, 'volumes'));
    await disappears(pathOf(Bundle, 'volumes'));
    await disappears(pathOf(PersistentVolume, 'media'));
    expect(await api.get(pathOf(PersistentVolume, 'archive'))).not.toHaveProperty('metadata.deletionTimestamp');
    expect(await api.get(pathOf(PersistentVolumeClaim, 'archive'))).toMatchObject({ status: { phase: 'Bound' } });
  });

  it('returns the same JSON for an unchanged Secret or ConfigMap in each reconcile', async () => {
    const results: string[] = [];
    const hashing = bundleBase(allowed)
      .selector('hashed')
      .reconcile(async (ctx) => {
        results.push(JSON.stringify(await Promise.all(specOf(ctx).objects.map((object) => ctx.apply(object)))));
      });
    await using _running = RunningOperator.launch(kubeconfig, hashing.requeueAfter('1s').probes(false));
    await put(Bundle, { ...bundle('unsorted', unsorted), metadata: { name: 'unsorted', labels: { hashed: 'true' } } });
    await vi.waitFor(() => expect(results.length).toBeGreaterThan(3), patience);
    expect(new Set(results).size).toBe(1);
  });

  it('names deletable: true where a change of an owner reference is forbidden, and succeeds with it', async () => {
    const annotations = { 'k8sop.dev/keep': 'true' };
    const gadgets = (deletable: boolean) =>
      Operator.for<AnyKind>(Gadget)
        .namespaces('guarded')
        .owns({ kind: ConfigMap, deletable })
        .adoptExisting(true)
        .errorRequeue('1s')
        .reconcile(async (ctx) => void (await ctx.apply(manifestOf(ConfigMap, ctx.name))));
    const guarded = { namespace: 'guarded' };
    await put(Namespace, manifestOf(Namespace, 'guarded'));
    await put(ConfigMap, manifestOf(ConfigMap, 'adopted', guarded));
    const config = await install(gadgets(false), 'gadget-operator');
    await using running = RunningOperator.launch(config, gadgets(false).probes(false));
    for (const name of ['adopted', 'kept']) await put(Gadget, manifestOf(Gadget, name, guarded));
    await appears(pathOf(ConfigMap, 'kept', 'guarded'));
    await api.patch(pathOf(ConfigMap, 'kept', 'guarded'), { metadata: { annotations } }, 'merge');
    for (const problem of ['guarded/adopted cannot become a child', 'guarded/kept is not yet protected'])
      await running.log.logged(({ err }) => new RegExp(`${problem}.*deletable: true`).test(String(err)));
    await install(gadgets(true), 'gadget-operator');
    await appears(pathOf(ConfigMap, 'adopted', 'guarded'), { metadata: { ownerReferences: [{ name: 'adopted' }] } });
    await appears(pathOf(ConfigMap, 'kept', 'guarded'), {
      metadata: { labels: { 'k8sop.dev/child': expect.any(String) } },
    });
    expect(await api.get(pathOf(ConfigMap, 'kept', 'guarded'))).not.toHaveProperty('metadata.ownerReferences');
  });

  it('applies, prunes and finalizes while an unrelated aggregated API is broken', async () => {
    const services = '/apis/apiregistration.k8s.io/v1/apiservices';
    const service = { namespace: 'default', name: 'missing' };
    const spec = { group: 'broken.example.com', version: 'v1', groupPriorityMinimum: 1, versionPriority: 1, service };
    await api.create(services, { metadata: { name: 'v1.broken.example.com' }, spec });
    await appears(`${services}/v1.broken.example.com`, { status: { conditions: [{ status: 'False' }] } });
    await using running = launch();
    await put(Bundle, bundle('broken', [manifestOf(Gadget, 'old', away)]));
    await appears(pathOf(Gadget, 'old', 'away'));
    await put(Bundle, bundle('broken', [manifestOf(Gadget, 'new', away)]));
    await disappears(pathOf(Gadget, 'old', 'away'));
    await api.delete(pathOf(Bundle, 'broken'));
    await disappears(pathOf(Bundle, 'broken'));
    expect(await api.get(pathOf(Gadget, 'new', 'away'))).toBeUndefined();
    expect(running.log.lines.filter(({ level }) => level === 'error')).toEqual([]);
  });
});
