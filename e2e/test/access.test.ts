/**
 * The RBAC permissions that the manifests grant, compared with the requests of a real run: none is missing, and none is
 * unused.
 */
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { type ApiServer, startApiServer } from '@k8sop/apiserver';
import { operatorName } from '@k8sop/app-ha-webapp-operator/src/names.ts';
import { WebApp } from '@k8sop/app-ha-webapp-operator/src/web-app.ts';
import { Container, Deployment, Service } from '@k8sop/builders';
import { expect, it } from 'vitest';
import { ApiClient } from '../../packages/tools/apiserver/test/harness/api-client.ts';
import { freePorts } from '../../packages/raft-grpc/test/free-ports.ts';
import { nodeArguments } from '../harness/package-sources.ts';
import { Replica } from '../harness/replica.ts';
import { webappsPath } from '../harness/steady-load.ts';
import { operator } from '../harness/webapp-operator.ts';

const stack = await operator.manifests({ certificates: 'secret' });
const program = fileURLToPath(new URL('../harness/webapp-replica.ts', import.meta.url));
const deployments = '/apis/apps/v1/namespaces/default/deployments';
const services = '/api/v1/namespaces/default/services';

interface Role {
  readonly kind: string;
  readonly rules: readonly {
    readonly apiGroups: readonly string[];
    readonly resources: readonly string[];
    readonly resourceNames?: readonly string[];
    readonly verbs: readonly string[];
  }[];
}

/** `deployments.apps`, `webapps.example.com/status`. */
function qualified(group: string, resource: string): string {
  return group === '' ? resource : resource.replace(/(?=\/|$)/, `.${group}`);
}

/** Such as `Role: get configmaps raft-webapp-operator`. */
function granted(): ReadonlySet<string> {
  const roles = stack.objects.filter(({ kind }) => kind.endsWith('Role')) as unknown as readonly Role[];
  const rights = roles.flatMap(({ kind, rules }) =>
    rules.flatMap(({ apiGroups, resources, resourceNames = [''], verbs }) =>
      apiGroups.flatMap((group) =>
        resources.flatMap((resource) =>
          resourceNames.flatMap((name) =>
            verbs.map((verb) => `${kind}: ${verb} ${qualified(group, resource)} ${name}`.trim()),
          ),
        ),
      ),
    ),
  );
  return new Set(rights);
}

/** What the requests needed: the Role in the operator's own namespace, the ClusterRole elsewhere. */
function used({ trace }: ApiServer): ReadonlySet<string> {
  const requests = trace.requests({ user: 'operator' }).filter(({ resource }) => resource !== ''); // others are open to all
  const rights = requests.flatMap(({ verb, namespace, name = '', code, ...request }) => {
    const { subresource } = request;
    const resource = subresource === undefined ? request.resource : `${request.resource}/${subresource}`;
    const verbs = verb === 'patch' && code === 201 ? ['patch', 'create'] : [verb]; // an apply that creates needs both
    return verbs.map((each) =>
      namespace === operatorName ? `Role: ${each} ${resource} ${name}`.trim() : `ClusterRole: ${each} ${resource}`,
    );
  });
  return new Set(rights);
}

async function startReplicas(opened: AsyncDisposableStack, server: ApiServer): Promise<void> {
  const directory = await mkdtemp(join(tmpdir(), 'k8sop-access-'));
  opened.defer(() => rm(directory, { recursive: true }));
  await writeFile(join(directory, 'kubeconfig'), server.kubeconfig('operator'));
  const ports = await freePorts(3);
  const replicas = ports.map((_, ordinal) => {
    const env = {
      KUBECONFIG: join(directory, 'kubeconfig'),
      TMPDIR: join(directory, 'missing'), // the pods have no /tmp that could be written
      K8SOP_PROBE_PORT: '0',
      POD_NAME: `${operatorName}-${ordinal}`,
      POD_NAMESPACE: operatorName,
      KUBERNETES_SERVICE_HOST: '127.0.0.1', // as in a pod; KUBECONFIG takes precedence
      K8SOP_RAFT_PEERS: ports.map((port, peer) => `${peer}=127.0.0.1:${port}`).join(','),
      K8SOP_RAFT_DATA_DIR: join(directory, `data-${ordinal}`),
    };
    return opened.use(new Replica({ ordinal, command: [...nodeArguments, program], env }));
  });
  for (const replica of replicas) replica.start();
  await Promise.all(replicas.map((replica) => replica.ready(AbortSignal.timeout(40_000))));
}

/** An object of another owner has the name of a child, and the caches have not seen it yet: the operator looks it up. */
async function meetStranger(server: ApiServer, api: ApiClient, path: string, stranger: Deployment | Service) {
  const { name = '' } = stranger.toJSON().metadata;
  const resource = path === services ? 'services' : 'deployments.apps';
  const blind = server.inject({ verb: 'watch', resource }, { status: 503 });
  server.closeWatches({ resource });
  await api.create(path, stranger);
  await api.create(webappsPath, WebApp.manifest(name, { spec: { image: 'nginx:1', replicas: 1 } }));
  const lookups = (): number => server.trace.requests({ verb: 'get', resource, name }).length;
  await expect.poll(lookups, { timeout: 30_000 }).toBeGreaterThan(1); // a repeated event patches its series
  blind.remove();
}

it('the manifests grant exactly what the operator uses', async () => {
  const server = await startApiServer({
    tokens: { user: { name: 'user', groups: ['system:masters'] }, operator: { name: 'operator' } },
  });
  const api = new ApiClient({ url: server.url, ca: server.ca, token: 'user' }, AbortSignal.timeout(55_000));
  await api.create('/apis/apiextensions.k8s.io/v1/customresourcedefinitions', WebApp.crd());
  await api.create('/api/v1/namespaces', { metadata: { name: operatorName } });
  const set = stack.objects.find(({ kind }) => kind === 'StatefulSet');
  await api.create(`/apis/apps/v1/namespaces/${operatorName}/statefulsets`, set);
  {
    await using opened = new AsyncDisposableStack();
    await startReplicas(opened, server);
    await api.create(webappsPath, WebApp.manifest('shop', { spec: { image: 'nginx:1', replicas: 1 } }));
    await api.until(services, (byName) => byName.has('shop'));
    const foreign = new Deployment('deployed').replicas(7).container(new Container('app').image('other:1'));
    await meetStranger(server, api, deployments, foreign);
    await meetStranger(server, api, services, new Service('served').port(80, 81));
    // Event counts are written every 10 s. The write at shutdown has only a second, which a busy machine can miss.
    await expect.poll(() => used(server), { timeout: 30_000 }).toContain('ClusterRole: patch events.events.k8s.io');
  } // the last requests are those of the shutdown

  // Children set `blockOwnerDeletion`, which some clusters allow only with the permission to update the owner's
  // finalizers.
  const service = await api.get(`${services}/shop`);
  expect(service?.metadata.ownerReferences).toMatchObject([{ kind: 'WebApp', blockOwnerDeletion: true }]);
  // WebApps have a status, which this operator could write. The removal of a content patch's entry patches the WebApp itself.
  const status = [
    'ClusterRole: get webapps.example.com',
    'ClusterRole: patch webapps.example.com',
    'ClusterRole: patch webapps.example.com/status',
  ];
  const needed = new Set([...used(server), ...status, 'ClusterRole: update webapps.example.com/finalizers']);
  expect([...granted()].sort()).toEqual([...needed].sort());
  await api[Symbol.asyncDispose]();
  await server.stop();
});
