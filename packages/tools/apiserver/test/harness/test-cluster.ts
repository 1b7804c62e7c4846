/** The embedded API server on loopback, with a plain client beside the operator under test. */
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type ApiServer, type ApiServerOptions, startApiServer } from '@k8sop/apiserver';
import { ApiClient } from './api-client.ts';

export type { Thing } from './api-client.ts';

export const paths = {
  crds: '/apis/apiextensions.k8s.io/v1/customresourcedefinitions',
  webapps: '/apis/example.com/v1/namespaces/default/webapps',
  deployments: '/apis/apps/v1/namespaces/default/deployments',
  statefulsets: '/apis/apps/v1/namespaces/default/statefulsets',
  services: '/api/v1/namespaces/default/services',
  configmaps: '/api/v1/namespaces/default/configmaps',
  events: '/apis/events.k8s.io/v1/namespaces/default/events',
} as const;

export class TestCluster extends ApiClient {
  readonly api: ApiServer;
  /** A kubeconfig of the first user. */
  readonly kubeconfig: string;
  readonly #directory: string;

  private constructor(api: ApiServer, directory: string) {
    super({ url: api.url, ca: api.ca, token: api.token() });
    this.api = api;
    this.#directory = directory;
    this.kubeconfig = join(directory, 'kubeconfig');
  }

  static async start(options: ApiServerOptions = {}): Promise<TestCluster> {
    const api = await startApiServer(options);
    const cluster = new TestCluster(api, await mkdtemp(join(tmpdir(), 'k8sop-test-')));
    await cluster.writeKubeconfig();
    return cluster;
  }

  /** Writes a kubeconfig of `user` and returns its path. */
  async writeKubeconfig(user?: string): Promise<string> {
    const file = user === undefined ? this.kubeconfig : join(this.#directory, `kubeconfig-${user}`);
    await writeFile(file, this.api.kubeconfig(user));
    return file;
  }

  /** Restarts the server on its port with its state; our own connections are reopened. */
  async restart(whileDown?: () => Promise<void>): Promise<void> {
    await this.disconnect();
    await this.api.restart(whileDown);
  }

  override async [Symbol.asyncDispose](): Promise<void> {
    await super[Symbol.asyncDispose]();
    await this.api.stop();
    await rm(this.#directory, { recursive: true, force: true });
  }
}
