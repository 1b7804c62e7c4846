/** A watched list with both selectors, for an operator that has only its generated RBAC permissions. */
import { writeFile } from 'node:fs/promises';
import { kindOf, Namespace, Secret, ServiceAccount } from '@k8sop/builders/kinds';
import { type AnyKind, type KubeObject, Operator } from '@k8sop/operator';
import { expect, it, vi } from 'vitest';
import { RunningOperator } from '../../packages/internal/operator-core/test/running-operator.ts';
import { collectionPath } from '../../packages/runtime/src/client/api-paths.ts';
import { ApiClient } from '../../packages/tools/apiserver/test/harness/api-client.ts';
import { kubeconfigText } from '../harness/kubeconfig-text.ts';
import { sharedControlPlane } from '../harness/shared-control-plane.ts';

const name = 'watched-list';
const away = `${name}-away`;
const labels = { [name]: 'yes' };
const patience = { timeout: 60_000, interval: 20 };

const operator = Operator.for(ServiceAccount)
  .selector(name)
  .uses(ServiceAccount, ['get', 'patch'])
  .uses(Secret, ['list', 'watch'])
  .uses(Namespace, ['list', 'watch'])
  .requeueAfter('1h')
  .reconcile(async (ctx) => {
    const selector = { matchLabels: labels };
    const found = await ctx.list(Secret, { selector, namespaceSelector: selector, watch: true });
    for (const secret of found) await ctx.warning('Rejected', 'it has no receiver', { on: secret });
    const values = `[${found.map(({ data }) => atob(data?.['value'] ?? '')).join()}]`;
    await ctx.patch(ctx.resource, { metadata: { annotations: { values } } });
  });

it('follows its objects and their namespaces, and records an event on a listed object', async () => {
  await using plane = await sharedControlPlane();
  await using api = new ApiClient(plane.access);
  const pathOf = ({ apiVersion, kind, metadata }: KubeObject): string =>
    `${collectionPath(kindOf(apiVersion, kind) as AnyKind, metadata.namespace)}/${metadata.name}`;
  const put = (object: KubeObject) => api.patch(`${pathOf(object)}?fieldManager=test`, object, 'apply');
  const { objects } = await operator.manifests({ name });
  for (const object of objects.filter(({ kind }) => kind !== 'Deployment')) await put(object);
  const { status } = await api.create(`/api/v1/namespaces/${name}/serviceaccounts/${name}/token`, { spec: {} });
  const { url: server, ca } = plane.access;
  const cluster = { server, 'certificate-authority-data': Buffer.from(ca).toString('base64') };
  const kubeconfig = `${plane.kubeconfig}-${name}`;
  await writeFile(kubeconfig, kubeconfigText(cluster, (status as { token: string }).token), { mode: 0o600 });

  const reader = ServiceAccount.manifest('reader', { metadata: { namespace: name, labels } });
  const secret = (value: string) =>
    Secret.manifest('route', { metadata: { namespace: away, labels }, data: { value: btoa(value) } });
  const shows = (values: string) =>
    vi.waitFor(async () => expect((await api.get(pathOf(reader)))?.metadata.annotations).toEqual({ values }), patience);
  await put(reader);
  await put(Namespace.manifest(away, {}));
  await using _running = RunningOperator.launch(kubeconfig, operator.probes(false));
  await shows('[]');

  const { metadata } = await put(secret('one'));
  await put(Namespace.manifest(away, { metadata: { labels } }));
  await shows('[one]');
  await put(secret('two'));
  await shows('[two]');
  await put(Namespace.manifest(away, {}));
  await shows('[]');
  const events = await api.get(`/api/v1/namespaces/${away}/events?fieldSelector=involvedObject.uid=${metadata.uid}`);
  expect(events).toMatchObject({ items: [{ reason: 'Rejected', involvedObject: { kind: 'Secret' } }] });
}, 240_000);
