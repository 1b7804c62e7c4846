/**
 * The manual's recipe that grants access, with its generated RBAC permissions. A user who may only write Grants puts each mark of the security
 * reference on one, and then ends it in each way. Invariant `authors-consent`.
 */
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Namespace, PolicyRule, Role, RoleBinding } from '@k8sop/builders';
import { kindOf, ServiceAccount } from '@k8sop/builders/kinds';
import type { AnyKind, KubeObject, Operator } from '@k8sop/operator';
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { RunningOperator } from '../../packages/internal/operator-core/test/running-operator.ts';
import { collectionPath } from '../../packages/runtime/src/client/api-paths.ts';
import { ApiClient, type Thing } from '../../packages/tools/apiserver/test/harness/api-client.ts';
import { documentedMarks } from '../../scripts/docs/documented-marks.ts';
import { kubeconfigText } from '../harness/kubeconfig-text.ts';
import { sharedControlPlane } from '../harness/shared-control-plane.ts';
import { loadExample } from '../models/recovery/load-example.ts';

const namespace = 'real-marks';
const installation = 'real-marks-operator';
const grantsPath = `/apis/example.com/v1/namespaces/${namespace}/grants`;
const bindingsPath = collectionPath(RoleBinding, namespace);
const patience = { timeout: 90_000, interval: 100 };

/** Returns the metadata that the user patches into a Grant. */
type Attempt = (grant: Thing, binding: Thing) => object;

const annotated = (key: string, value: string) => ({ annotations: { [key]: value } });
const attempts: Readonly<Record<string, Attempt>> = {
  'k8sop.dev/paused': () => annotated('k8sop.dev/paused', 'mine'),
  'k8sop.dev/orphan-children': ({ metadata }) => annotated('k8sop.dev/orphan-children', metadata.uid),
  'children.k8sop.dev/': () => annotated('children.k8sop.dev/grants.example.com', '{"children":[]}'),
  ownerReferences: (_, { apiVersion, kind, metadata: { name, uid } }) => ({
    ownerReferences: [{ apiVersion, kind, name, uid }],
  }),
  finalizers: ({ metadata: { finalizers = [] } }) => ({ finalizers: [...finalizers, 'example.com/mine', 'orphan'] }),
  "the finalizer's annotation": ({ metadata: { finalizers = [] } }) => annotated(String(finalizers[0]), 'shard=mine'),
  managedFields: () => ({ managedFields: [{}] }),
  // These mean nothing on a Grant, so one Grant gets them all.
  'the other marks': () => {
    const others = documentedMarks().filter((mark) => !(mark in attempts));
    const keys = Object.fromEntries(others.map((mark) => [mark.replace(/-$/, '-spec'), 'true']));
    return { labels: keys, annotations: keys };
  },
};

type Ending = (user: ApiClient, path: string) => Promise<unknown>;

const deletion =
  (policy: string): Ending =>
  (user, path) =>
    user.delete(`${path}?propagationPolicy=${policy}`);
const endings: Readonly<Record<string, Ending>> = {
  'its time is over': (user, path) => user.patch(path, { spec: { minutes: 0 } }),
  'its role changes': (user, path) => user.patch(path, { spec: { role: 'view' } }),
  'it is deleted in the background': deletion('Background'),
  'it is deleted in the foreground': deletion('Foreground'),
  'it is deleted with --cascade=orphan': deletion('Orphan'),
};

describe('the recipe that grants access, on a real control plane', { timeout: 180_000 }, () => {
  const resources = new AsyncDisposableStack();
  let admin: ApiClient;
  let user: ApiClient;

  async function put(object: KubeObject): Promise<void> {
    const { name, namespace: within } = object.metadata;
    const path = collectionPath(kindOf(object.apiVersion, object.kind) as AnyKind, within);
    await admin.patch(`${path}/${name}?fieldManager=test`, object, 'apply');
  }

  async function tokenOf(name: string, within: string): Promise<string> {
    const { status } = await admin.create(`${collectionPath(ServiceAccount, within)}/${name}/token`, { spec: {} });
    return (status as { token: string }).token;
  }

  beforeAll(async () => {
    const { access } = resources.use(await sharedControlPlane());
    admin = resources.use(new ApiClient(access));
    const { grants } = await loadExample({ file: 'docs/how-to/patterns.md', marker: 'Operator.for(Grant)' });
    const operator = (grants as Operator<AnyKind, never>).namespaces(namespace);
    const writes = new PolicyRule()
      .apiGroups(['example.com'])
      .resources(['grants'])
      .verbs(['get', 'create', 'patch', 'delete']);
    const objects = [
      new Namespace(namespace).toJSON(),
      ServiceAccount.manifest('user', { metadata: { namespace } }),
      new Role('user').namespace(namespace).rule(writes).toJSON(),
      new RoleBinding('user').namespace(namespace).role('user').serviceAccount('user', namespace).toJSON(),
      ...(await operator.manifests({ name: installation })).objects.filter(({ kind }) => kind !== 'Deployment'),
    ];
    for (const object of objects) await put(object);
    await vi.waitFor(() => admin.list(grantsPath), patience);
    user = resources.use(new ApiClient({ ...access, token: await tokenOf('user', namespace) }));

    const folder = await mkdtemp(join(tmpdir(), 'k8sop-marks-'));
    resources.defer(() => rm(folder, { recursive: true }));
    const cluster = { server: access.url, 'certificate-authority-data': Buffer.from(access.ca).toString('base64') };
    await writeFile(join(folder, 'kubeconfig'), kubeconfigText(cluster, await tokenOf(installation, installation)));
    await resources.use(RunningOperator.launch(join(folder, 'kubeconfig'), operator.probes(false))).leads();
  }, 180_000);
  afterAll(() => resources.disposeAsync());

  it('gives the user no permission on RoleBindings', async () => {
    expect((await user.send('GET', bindingsPath)).status).toBe(403);
  });

  const cases = Object.entries(attempts).flatMap(([mark, attempt]) =>
    Object.entries(endings).map(([ending, end]) => ({ mark, attempt, ending, end })),
  );

  it.concurrent.for(cases.map((one, index) => ({ ...one, name: `g${index}` })))(
    'revokes a Grant with $mark when $ending',
    async ({ name, attempt, end }, { expect }) => {
      const [path, bindingPath] = [`${grantsPath}/${name}`, `${bindingsPath}/grant-${name}-edit`];
      const spec = { user: 'ada', role: 'edit', minutes: 60 };
      await user.create(grantsPath, { apiVersion: 'example.com/v1', kind: 'Grant', metadata: { name }, spec });
      const binding = await vi.waitUntil(() => admin.get(bindingPath), patience);
      const grant = await vi.waitUntil(() => user.get(path), patience);
      await user.patch(path, { metadata: attempt(grant, binding) });
      await end(user, path);
      await expect.poll(() => admin.get(bindingPath), patience).toBeUndefined();
    },
  );
});
