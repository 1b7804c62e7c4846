/**
 * A cluster without nodes in which releases of an operator with webhooks are deployed. The manifests are applied as generated. Replicas
 * run in this process with the generated service account, and a TCP proxy on loopback stands in for the Service.
 */
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { startApiServer } from '@k8sop/apiserver';
import type { KubeObject } from '@k8sop/builders';
import { kindOf } from '@k8sop/builders/kinds';
import type { AnyKind, Operator } from '@k8sop/operator';
import { type ApiAccess, ApiClient } from '../../packages/tools/apiserver/test/harness/api-client.ts';
import { RunningOperator } from '../../packages/internal/operator-core/test/running-operator.ts';
import { TcpProxy } from '../../packages/runtime/test/tcp-proxy.ts';
import { ControlPlane } from './control-plane.ts';
import { kubeconfigText } from './kubeconfig-text.ts';

export const operatorName = 'database-operator';
const serviceName = `${operatorName}-webhooks`;

export class WebhookSite implements AsyncDisposable {
  /** The ports of the ready replicas. */
  readonly endpoints = new Set<number>();
  /** Set by `start`. */
  admin!: ApiClient;
  adminKubeconfig = '';
  #access!: ApiAccess;
  #server!: AsyncDisposable;
  #directory = '';
  #turn = 0;
  #proxy!: TcpProxy;
  readonly #replicas = new Map<RunningOperator, number | undefined>();

  static async start(server: 'embedded' | 'real'): Promise<WebhookSite> {
    const site = new WebhookSite();
    site.#proxy = await TcpProxy.forward(() => [...site.endpoints][site.#turn++ % site.endpoints.size]);
    site.#directory = await mkdtemp(join(tmpdir(), 'k8sop-webhooks-'));
    if (server === 'real') {
      const plane = await ControlPlane.start(AbortSignal.timeout(120_000));
      [site.#server, site.#access] = [plane, plane.access];
    } else {
      const services = { [`${operatorName}/${serviceName}`]: `https://127.0.0.1:${site.#proxy.port}` };
      const api = await startApiServer({ auth: 'rbac', services });
      site.#server = { [Symbol.asyncDispose]: () => api.stop() };
      site.#access = { url: api.url, ca: api.ca, token: api.token() };
    }
    site.admin = new ApiClient(site.#access);
    site.adminKubeconfig = await site.#kubeconfig('admin', site.#access.token);
    return site;
  }

  /** As `kubectl apply --server-side` does. The Service becomes an alias of this machine, after a dry run of the generated one. */
  async apply<K extends AnyKind>(operator: Operator<K, never>): Promise<void> {
    const withPort = (key: string, value: object): object =>
      key === 'service' ? { ...value, port: this.#proxy.port } : value;
    for (const object of JSON.parse(JSON.stringify((await operator.manifests()).objects, withPort)) as KubeObject[]) {
      const path = `${pathOf(object)}?fieldManager=kubectl`;
      if (object.kind !== 'Service') await this.admin.patch(path, object, 'apply');
      else {
        await this.admin.create(`${path.replace(`/${serviceName}?`, '?')}&dryRun=All`, {
          ...object,
          metadata: { name: 'dry-run' },
        });
        await this.admin.patch(path, { ...object, spec: { type: 'ExternalName', externalName: '127.0.0.1' } }, 'apply');
      }
    }
  }

  /** Applies the manifests, and replaces the replicas: the new ones are ready before the old ones stop. */
  async deploy<K extends AnyKind>(operator: Operator<K, never>, count = 1): Promise<readonly RunningOperator[]> {
    await this.apply(operator);
    const old = [...this.#replicas.keys()];
    const { kubeconfig } = await this.serviceAccount();
    const started = await Promise.all(Array.from({ length: count }, () => this.#startReplica(operator, kubeconfig)));
    await Promise.all(old.map((replica) => this.#stopReplica(replica)));
    return started;
  }

  async stopReplicas(): Promise<void> {
    await Promise.all([...this.#replicas.keys()].map((replica) => this.#stopReplica(replica)));
  }

  /** The credentials of the operator's pods. */
  async serviceAccount(): Promise<{ readonly kubeconfig: string; readonly access: ApiAccess }> {
    const path = `/api/v1/namespaces/${operatorName}/serviceaccounts/${operatorName}/token`;
    const { status } = await this.admin.create(path, {
      apiVersion: 'authentication.k8s.io/v1',
      kind: 'TokenRequest',
      spec: {},
    });
    const { token } = status as { token: string };
    return { kubeconfig: await this.#kubeconfig('operator', token), access: { ...this.#access, token } };
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.stopReplicas();
    await this.admin[Symbol.asyncDispose]();
    await this.#server[Symbol.asyncDispose]();
    await this.#proxy[Symbol.asyncDispose]();
    await rm(this.#directory, { recursive: true });
  }

  async #startReplica<K extends AnyKind>(operator: Operator<K, never>, kubeconfig: string): Promise<RunningOperator> {
    const replica = RunningOperator.launch(kubeconfig, operator.probes({ port: 0, host: '127.0.0.1' }));
    this.#replicas.set(replica, undefined);
    while ((await replica.probe('/readyz')).status !== 200) await delay(50);
    const port = replica.log.lines.find(({ msg }) => msg === 'serving webhooks')?.['port'] as number | undefined;
    this.#replicas.set(replica, port);
    if (port !== undefined) this.endpoints.add(port);
    return replica;
  }

  /** As in a cluster, the signal comes first, and the endpoint is removed a little later. */
  async #stopReplica(replica: RunningOperator): Promise<void> {
    const stopped = replica.stop();
    await Promise.race([stopped, replica.log.logged(({ msg }) => msg === 'manager has stopped')]);
    this.endpoints.delete(this.#replicas.get(replica) ?? 0);
    this.#replicas.delete(replica);
    await stopped;
  }

  async #kubeconfig(name: string, token: string): Promise<string> {
    const { url, ca } = this.#access;
    const file = join(this.#directory, name);
    const cluster = { server: url, 'certificate-authority-data': Buffer.from(ca).toString('base64') };
    await writeFile(file, kubeconfigText(cluster, token), { mode: 0o600 });
    return file;
  }
}

function pathOf({ apiVersion, kind, metadata: { namespace, name } }: KubeObject): string {
  const scope = namespace === undefined ? '' : `/namespaces/${namespace}`;
  return `/${apiVersion === 'v1' ? 'api' : 'apis'}/${apiVersion}${scope}/${kindOf(apiVersion, kind)?.plural}/${name}`;
}
