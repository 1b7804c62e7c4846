/** A cluster with a kubelet, as scenarios use it: kubectl, helm, and requests to its API server. */
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, rm } from 'node:fs/promises';
import { type IncomingMessage, request } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import type { OwnNode } from './own-node.ts';
import { run, type RunOptions, until } from './shell.ts';

/** A project that `project.ts` wrote, and its image. */
export interface Build {
  readonly project: string;
  readonly image: string;
}

export interface ClusterOptions {
  readonly kubeconfig: string;
  /** Undefined for an existing cluster, which must have a default StorageClass. */
  readonly node: OwnNode | undefined;
  readonly current: Build;
  readonly previous: Build | undefined;
  /** The working tree as the package `k8sop`. `current` has the `@k8sop/*` packages. */
  readonly allInOne: Build | undefined;
  readonly signal: AbortSignal;
}

interface Volume {
  readonly name: string;
  readonly nodes: object;
  readonly claimRef?: object;
  readonly storage?: string;
  readonly storageClassName?: string;
}

export class Cluster implements AsyncDisposable {
  readonly options: ClusterOptions;
  /** For temporary files. Only this user can read it. */
  readonly scratch: string;
  /** `kubectl proxy` on a Unix socket handles every kind of credentials, and is reachable from outside the network namespace. */
  readonly #proxy: ChildProcess;

  private constructor(options: ClusterOptions, scratch: string) {
    this.options = options;
    this.scratch = scratch;
    const [program = '', ...args] = this.#command(['kubectl', 'proxy', '--unix-socket', join(scratch, 'api')]);
    this.#proxy = spawn(program, args, { stdio: 'ignore', detached: true }); // outlives Ctrl-C, for the cleanup
  }

  static async open(options: ClusterOptions): Promise<Cluster> {
    const cluster = new Cluster(options, await mkdtemp(join(tmpdir(), 'k8sop-api-')));
    try {
      await cluster.kubectl('get', '--raw', '/readyz');
      await until('kubectl proxy listens', () => cluster.send('GET', '/readyz'), options.signal);
      return cluster;
    } catch (error) {
      await cluster[Symbol.asyncDispose]();
      throw error;
    }
  }

  /** Runs a program that can reach the cluster, with `KUBECONFIG` set. */
  run(command: readonly string[], options: RunOptions = {}): Promise<string> {
    const { cwd = this.scratch, ...rest } = options;
    const cache = `NODE_COMPILE_CACHE=${join(this.scratch, 'compile-cache')}`; // scenarios start k8sop again and again
    return run(this.#command(['env', '-C', cwd, cache, ...command]), { signal: this.options.signal, ...rest });
  }

  kubectl(...args: readonly string[]): Promise<string> {
    return this.run(['kubectl', ...args]);
  }

  /** Applies YAML, or objects, with server-side apply. */
  async apply(manifests: string | readonly object[]): Promise<void> {
    const input = typeof manifests === 'string' ? manifests : manifests.map((one) => JSON.stringify(one)).join('\n');
    await this.run(['kubectl', 'apply', '--server-side', '-f', '-'], { input });
  }

  /** Sends one request, and never retries it. A PATCH is an apply. @throws Error unless the status is 2xx */
  async send(method: string, path: string, body?: object, signal?: AbortSignal): Promise<IncomingMessage> {
    const type = method === 'PATCH' ? 'application/apply-patch+yaml' : 'application/json';
    const socketPath = join(this.scratch, 'api');
    const sent = request({ socketPath, method, path, signal, agent: false, headers: { 'content-type': type } });
    const [response] = (await once(sent.end(body && JSON.stringify(body)), 'response')) as [IncomingMessage];
    if ((response.statusCode ?? 0) < 300) return response;
    throw new Error(`${method} ${path}: ${response.statusCode} ${await text(response)}`);
  }

  async json<T>(method: string, path: string, body?: object): Promise<T> {
    return JSON.parse(await text(await this.send(method, path, body))) as T;
  }

  /** Adds PersistentVolumes that every node can mount. They stand in for a provisioner of network storage. */
  async addVolumes(prefix: string, count: number): Promise<void> {
    const names = Array.from({ length: count }, (_, index) => `${prefix}-${index}`);
    await this.#addVolumes(names.map((name) => ({ name, nodes: { operator: 'Exists' } })));
  }

  /** Adds a StorageClass whose claims can grow, and three volumes of 2Gi. No driver resizes them. */
  async addStorageClass(name: string): Promise<void> {
    const fields = { provisioner: 'kubernetes.io/no-provisioner', allowVolumeExpansion: true };
    await this.apply([{ apiVersion: 'storage.k8s.io/v1', kind: 'StorageClass', metadata: { name }, ...fields }]);
    const volume = { nodes: { operator: 'Exists' }, storage: '2Gi', storageClassName: name };
    await this.#addVolumes([0, 1, 2].map((index) => ({ ...volume, name: `${name}-${index}` })));
  }

  /** Reserves a PersistentVolume for each claim, which only that node can mount. */
  async addLocalDisks(namespace: string, claims: readonly { name: string; node: string }[]): Promise<void> {
    await this.#addVolumes(
      claims.map(({ name, node }) => ({
        name,
        nodes: { operator: 'In', values: [node] },
        claimRef: { namespace, name },
      })),
    );
  }

  /** Copies the files of a claim to where `addLocalDisks` will find them. */
  async backUp(namespace: string, claim: string): Promise<void> {
    await this.options.node?.asRoot('cp', '-a', await this.#folderOf(namespace, claim), `/var/lib/volumes/${claim}`);
  }

  /** As `backUp`, but one file after the other, and only those that match the `tests` of find(1). */
  async backUpFiles(namespace: string, claim: string, tests: readonly string[]): Promise<void> {
    const [folder, target] = [await this.#folderOf(namespace, claim), `/var/lib/volumes/${claim}`];
    const copy = ['-exec', 'cp', '-a', '--parents', '{}', target, ';'];
    await this.options.node?.asRoot('mkdir', '-p', target);
    await this.options.node?.asRoot('env', '-C', folder, 'find', '.', '-type', 'f', ...tests, ...copy);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#proxy.kill();
    await rm(this.scratch, { recursive: true, force: true });
  }

  async #folderOf(namespace: string, claim: string): Promise<string> {
    const volume = await this.kubectl('get', 'pvc', claim, '-n', namespace, '--output=jsonpath={.spec.volumeName}');
    return `/var/lib/volumes/${volume}`;
  }

  async #addVolumes(volumes: readonly Volume[]): Promise<void> {
    const { node } = this.options;
    if (node === undefined) return;
    await node.asRoot('mkdir', '-p', ...volumes.map(({ name }) => `/var/lib/volumes/${name}`));
    await this.apply(
      volumes.map(({ name, nodes, claimRef, storage = '1Gi', storageClassName }) => ({
        apiVersion: 'v1',
        kind: 'PersistentVolume',
        metadata: { name },
        spec: {
          capacity: { storage },
          storageClassName,
          accessModes: ['ReadWriteOnce'],
          local: { path: `/var/lib/volumes/${name}` },
          claimRef,
          nodeAffinity: {
            required: { nodeSelectorTerms: [{ matchExpressions: [{ key: 'kubernetes.io/hostname', ...nodes }] }] },
          },
        },
      })),
    );
  }

  #command(command: readonly string[]): readonly string[] {
    const { node, kubeconfig } = this.options;
    return node?.inNetwork(command) ?? ['env', `KUBECONFIG=${kubeconfig}`, ...command];
  }
}
