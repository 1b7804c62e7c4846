/** Two installations of the controller in docs/how-to/foreign-kinds.md, each with its generated RBAC, on a real control plane. */
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { kindOf } from '@k8sop/builders/kinds';
import type { AnyKind, KubeObject, Operator } from '@k8sop/operator';
import { afterAll, beforeAll, expect, it, vi } from 'vitest';
import { ApiClient, type Thing } from '../../packages/tools/apiserver/test/harness/api-client.ts';
import { type Line, RunningOperator } from '../../packages/internal/operator-core/test/running-operator.ts';
import { kubeconfigText } from '../harness/kubeconfig-text.ts';
import { type SharedControlPlane, sharedControlPlane } from '../harness/shared-control-plane.ts';
import { loadExample } from '../models/recovery/load-example.ts';

const namespace = 'foreign-kinds';
const group = 'gateway.networking.k8s.io';
const names = ['edge', 'mesh'];
const routeNames = Array.from({ length: 20 }, (_, n) => `route-${n}`);
const patience = { timeout: 90_000 };

/** As in the Gateway API, the lists have no keys, and a reference to a parent gets defaults. */
const string = { type: 'string' };
const objectOf = (properties: object) => ({ type: 'object', properties });
const listOf = (items: object) => ({ type: 'array', items });
const parentRef = objectOf({
  group: { ...string, default: group },
  kind: { ...string, default: 'Gateway' },
  name: string,
});
const condition = objectOf({
  type: string,
  status: string,
  reason: string,
  message: string,
  observedGeneration: { type: 'integer' },
  lastTransitionTime: { ...string, format: 'date-time' },
});
const schemas = {
  GatewayClass: { spec: objectOf({ controllerName: string }) },
  Gateway: { spec: objectOf({ gatewayClassName: string }) },
  HTTPRoute: {
    spec: objectOf({ parentRefs: listOf(parentRef) }),
    status: objectOf({
      parents: listOf(objectOf({ parentRef, controllerName: string, conditions: listOf(condition) })),
    }),
  },
};

type Manifest = KubeObject & { readonly spec?: object };

function crdOf({ kind, plural, namespaced }: AnyKind): Manifest {
  const schema = { openAPIV3Schema: objectOf(schemas[kind as keyof typeof schemas]) };
  const versions = [{ name: 'v1', served: true, storage: true, subresources: { status: {} }, schema }];
  const spec = { group, scope: namespaced ? 'Namespaced' : 'Cluster', names: { kind, plural }, versions };
  const metadata = { name: `${plural}.${group}`, annotations: { 'api-approved.kubernetes.io': 'unapproved, a test' } };
  return { apiVersion: 'apiextensions.k8s.io/v1', kind: 'CustomResourceDefinition', metadata, spec };
}

const resources = new AsyncDisposableStack();
const installations: RunningOperator[] = [];
let plane: SharedControlPlane;
let api: ApiClient;
let kinds: Readonly<Record<string, AnyKind>>;

function collectionOf({ apiVersion, kind }: Pick<AnyKind, 'apiVersion' | 'kind'>, inNamespace = namespace): string {
  const { plural, namespaced } = (kindOf(apiVersion, kind) ?? kinds[kind]) as AnyKind;
  return `/${apiVersion === 'v1' ? 'api' : 'apis'}/${apiVersion}${namespaced ? `/namespaces/${inNamespace}` : ''}/${plural}`;
}

function apply(object: Manifest): Promise<Thing> {
  const { name, namespace: own } = object.metadata;
  return api.patch(`${collectionOf(object, own)}/${name}?fieldManager=user`, object, 'apply');
}

const put = (kind: string, name: string, spec: object) =>
  apply({ apiVersion: `${group}/v1`, kind, metadata: { name }, spec });

/** Applies the manifests without their workload, and runs the operator here with their service account. */
async function install(operator: Operator<AnyKind, never>, folder: string): Promise<RunningOperator> {
  const objects = JSON.parse(JSON.stringify((await operator.manifests({ image: 'routes:1' })).objects)) as KubeObject[];
  for (const object of objects.filter(({ kind }) => kind !== 'Deployment')) await apply(object);
  const account = objects.find(({ kind }) => kind === 'ServiceAccount') as KubeObject;
  const { name = '', namespace: home } = account.metadata;
  const request = { apiVersion: 'authentication.k8s.io/v1', kind: 'TokenRequest', spec: {} };
  const { status } = await api.create(`${collectionOf(account, home)}/${name}/token`, request);
  const cluster = { server: plane.access.url, 'certificate-authority-data': btoa(plane.access.ca) };
  await writeFile(join(folder, name), kubeconfigText(cluster, Object(status).token));
  const running = resources.use(RunningOperator.launch(join(folder, name), operator.probes(false)));
  await running.leads();
  return running;
}

beforeAll(async () => {
  plane = resources.use(await sharedControlPlane());
  api = resources.use(new ApiClient(plane.access));
  const folder = await mkdtemp(join(tmpdir(), 'k8sop-foreign-kinds-'));
  resources.defer(() => rm(folder, { recursive: true }));
  const page = await loadExample({ file: 'docs/how-to/foreign-kinds.md', marker: 'Operator.for(HTTPRoute)' });
  kinds = page;
  await apply({ apiVersion: 'v1', kind: 'Namespace', metadata: { name: namespace } });
  for (const kind of Object.keys(schemas)) {
    await apply(crdOf(page[kind]));
    await vi.waitFor(() => api.list(collectionOf(page[kind])), patience);
  }
  for (const name of names) {
    await put('GatewayClass', name, { controllerName: `example.com/${name}` });
    await put('Gateway', name, { gatewayClassName: name });
    installations.push(await install(page['routeController'](name), folder));
  }
}, 240_000);
afterAll(() => resources.disposeAsync());

const routes = () => api.list(collectionOf(kinds['HTTPRoute'] as AnyKind));

/** For each route, the parents and their controllers, such as `edge by example.com/edge`. */
async function parents(): Promise<string[][]> {
  type Parent = { readonly parentRef: { readonly name: string }; readonly controllerName: string };
  const lists = (await routes()).map(({ status }): Parent[] => Object(status).parents ?? []);
  return lists.map((list) => list.map((one) => `${one.parentRef.name} by ${one.controllerName}`).toSorted());
}

/** Any error, or a warning about a route. */
const isComplaint = ({ level, key }: Line): boolean => level === 'error' || (level === 'warn' && key !== undefined);

const inEachRoute = (...entries: string[]) => routeNames.map(() => entries);

it('keeps the entries of both installations in 20 of 20 routes, through later changes', {
  timeout: 300_000,
}, async () => {
  const parentRefs = names.map((name) => ({ name }));
  await Promise.all(routeNames.map((name) => put('HTTPRoute', name, { parentRefs })));
  await expect.poll(parents, patience).toEqual(inEachRoute('edge by example.com/edge', 'mesh by example.com/mesh'));

  await put('Gateway', 'mesh', { gatewayClassName: 'edge' });
  await expect.poll(parents, patience).toEqual(inEachRoute('edge by example.com/edge', 'mesh by example.com/edge'));

  await put('Gateway', 'mesh', { gatewayClassName: 'mesh' });
  await api.delete(`${collectionOf(kinds['GatewayClass'] as AnyKind)}/edge`);
  await expect.poll(parents, patience).toEqual(inEachRoute('mesh by example.com/mesh'));

  const lines = installations.flatMap(({ log }) => log.lines);
  expect(lines.filter(isComplaint)).toEqual([]);
});
