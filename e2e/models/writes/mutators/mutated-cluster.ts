/** The CRDs and the mutator that all histories share. Each namespace has its own policy. */
import { randomUUID } from 'node:crypto';
import { setTimeout as delay } from 'node:timers/promises';
import type { AnyKind, KubeObject } from '@k8sop/operator';
import { ApiClient } from '../../../../packages/tools/apiserver/test/harness/api-client.ts';
import { type AdmissionRequest, serveMutatingWebhook } from '../../mutating-webhook.ts';
import type { Cluster } from '../site.ts';
import { group, Knob, mutations, type Policy, Tenant } from './children.ts';

export function pathOf({ apiVersion, plural }: AnyKind, namespace: string): string {
  return `/${apiVersion === 'v1' ? 'api' : 'apis'}/${apiVersion}/namespaces/${namespace}/${plural}`;
}

export class MutatedCluster implements AsyncDisposable {
  readonly api: ApiClient;
  readonly kubeconfig: string;
  /** By namespace. */
  readonly policies = new Map<string, Policy>();
  readonly #id = randomUUID().slice(0, 8);
  readonly #resources = new AsyncDisposableStack();
  readonly #writes = new Map<string, number>();
  readonly #reached = new Set<string>();

  private constructor({ access, kubeconfig }: Cluster) {
    this.api = this.#resources.use(new ApiClient(access));
    this.kubeconfig = kubeconfig;
  }

  static async start(cluster: Cluster): Promise<MutatedCluster> {
    const mutated = new MutatedCluster(cluster);
    await mutated.#install();
    return mutated;
  }

  /** Returns its name once the API server calls the mutator for it. */
  async createNamespace(prefix: string): Promise<string> {
    const name = `${prefix}-${randomUUID().slice(0, 8)}`;
    await this.api.create('/api/v1/namespaces', { metadata: { name, labels: { mutator: this.#id } } });
    const signal = AbortSignal.timeout(60_000);
    while (!this.#reached.has(name)) {
      await this.api.send('POST', `${pathOf(Tenant, name)}?dryRun=All`, Tenant.manifest('probe', { spec: {} }));
      await delay(5, undefined, { signal });
    }
    return name;
  }

  /** How often the mutator has seen a write of this object, without dry runs. */
  writes(kind: string, namespace: string, name: string): number {
    return this.#writes.get(`${kind} ${namespace}/${name}`) ?? 0;
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.#resources.disposeAsync();
  }

  async #install(): Promise<void> {
    const scope = { name: `${this.#id}.${group}`, apiGroups: ['', group], namespaceLabels: { mutator: this.#id } };
    const { configuration } = this.#resources.use(
      await serveMutatingWebhook(scope, (request) => this.#mutate(request)),
    );
    const path = await this.#apply('mutatingwebhookconfigurations', configuration);
    this.#resources.defer(() => this.api.delete(path));
    for (const kind of [Tenant, Knob]) {
      await this.#apply('customresourcedefinitions', kind.crd().toJSON());
      await this.api.until(pathOf(kind, 'default'), () => true);
    }
  }

  /** Returns the path of the cluster-scoped object. */
  async #apply(plural: string, object: KubeObject): Promise<string> {
    const path = `/apis/${object.apiVersion}/${plural}/${object.metadata.name}`;
    await this.api.patch(`${path}?fieldManager=test`, object, 'apply');
    return path;
  }

  #mutate({ namespace, object, dryRun }: AdmissionRequest): readonly object[] {
    const { name = '' } = object.metadata;
    this.#reached.add(namespace);
    if (dryRun !== true)
      this.#writes.set(`${object.kind} ${namespace}/${name}`, this.writes(object.kind, namespace, name) + 1);
    // The controller manager adds a ConfigMap to each namespace.
    return name === 'kube-root-ca.crt' ? [] : mutations(this.policies.get(namespace) ?? 'none', object);
  }
}
