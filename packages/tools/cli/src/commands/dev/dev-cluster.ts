/** The cluster of `k8sop dev`: an API server in this process, where the operator has only the RBAC permissions of its manifests. */
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { type ApiServer, startApiServer } from '@k8sop/apiserver';
import type { KubeObject } from '@k8sop/builders';
import * as builtIn from '@k8sop/builders/kinds';
import { declarationOf } from '@k8sop/operator/internal/plan';
import { type AnyKind, HttpKubeClient, isStatusError, openClusterAuth } from '@k8sop/runtime';
import { controllerName } from '@k8sop/runtime/internal';
import { CommandError } from '../command-error.ts';

const { CustomResourceDefinition, kindOf } = builtIn;
const callLimitMs = 10_000;
const removeLimitMs = 60_000;
const operatorUser = { kind: 'User', name: 'operator', apiGroup: 'rbac.authorization.k8s.io' };

interface Crd {
  readonly spec: {
    readonly group: string;
    readonly scope: string;
    readonly names: { readonly kind: string; readonly plural: string };
    readonly versions: readonly { readonly name: string; readonly storage: boolean }[];
  };
}

/** The kind in each version of a CRD. */
function kindsOf(crd: KubeObject): readonly (AnyKind & { readonly storage: boolean })[] {
  const { group, scope, names, versions } = (crd as unknown as Crd).spec;
  const namespaced = scope === 'Namespaced';
  return versions.map(({ name, storage }) => ({ apiVersion: `${group}/${name}`, ...names, namespaced, storage }));
}

function builtInKinds(): readonly AnyKind[] {
  const tokens = Object.entries(builtIn).filter(([name, value]) => 'plural' in value && value.kind === name);
  return tokens.map(([, token]) => token as AnyKind);
}

function identityOf({ apiVersion, kind, plural, namespaced }: AnyKind): string {
  return [apiVersion, kind, plural, namespaced].join();
}

export class DevCluster implements AsyncDisposable {
  /** For the user's own kubectl. */
  readonly kubeconfig: string;
  readonly operatorKubeconfig: string;
  readonly #api: ApiServer;
  readonly #client: HttpKubeClient;
  readonly #folder: string;
  readonly #kinds: Map<string, AnyKind> = new Map();
  /** By the name of the CRD: the kind in its storage version. */
  readonly #stored: Map<string, AnyKind> = new Map();
  readonly #applied: Set<string> = new Set();
  /** The names of the CRDs in the operator's last manifests. */
  #ownCrds: readonly string[] = [];
  #configurations: readonly KubeObject[] = [];

  private constructor(api: ApiServer, client: HttpKubeClient, folder: string) {
    this.#api = api;
    this.#client = client;
    this.#folder = folder;
    this.kubeconfig = join(folder, 'kubeconfig');
    this.operatorKubeconfig = join(folder, 'operator');
  }

  /** `onStored` receives each version of each object, before any client does. */
  static async start(onStored?: (object: KubeObject) => void): Promise<DevCluster> {
    const folder = await mkdtemp(join(tmpdir(), 'k8sop-dev-'));
    const api = await startApiServer({
      auth: 'rbac',
      workloads: true,
      serviceAccounts: true,
      onChange: ({ after }) => after && onStored?.(after as KubeObject),
      tokens: { developer: { name: 'developer', groups: ['system:masters'] }, operator: { name: 'operator' } },
    });
    await writeFile(join(folder, 'kubeconfig'), api.kubeconfig('developer'), { mode: 0o600 });
    await writeFile(join(folder, 'operator'), api.kubeconfig('operator'), { mode: 0o600 });
    const auth = await openClusterAuth({ kubeconfig: join(folder, 'kubeconfig') });
    return new DevCluster(api, new HttpKubeClient({ auth }), folder);
  }

  /** Applies the manifests that an operator outside the cluster needs: CRDs, RBAC, namespaces and webhook configurations. */
  async prepare(objects: readonly KubeObject[]): Promise<void> {
    for (const object of objects) {
      if (object.kind.endsWith('RoleBinding')) await this.apply({ ...object, subjects: [operatorUser] } as KubeObject);
      else if (/^CustomResourceDefinition$|Role$|^Namespace$|WebhookConfiguration$/.test(object.kind))
        await this.apply(object);
    }
    // A configuration from before the last save would call a webhook that no longer exists.
    const configurations = objects.filter(({ kind }) => kind.endsWith('WebhookConfiguration'));
    for (const earlier of this.#configurations) {
      const { name = '' } = earlier.metadata;
      if (configurations.some(({ kind, metadata }) => kind === earlier.kind && metadata.name === name)) continue;
      await this.#client.delete(this.#kindOf(earlier), { name }, { signal: AbortSignal.timeout(callLimitMs) });
    }
    this.#configurations = configurations;
  }

  /**
   * Deletes each CRD of the previous operator that `crds` cannot update, because its group, kind, scope or storage version is gone. Its
   * objects would otherwise keep owning the children that the renamed kind needs. Returns the deleted kinds.
   */
  async removeReplacedKinds(crds: readonly KubeObject[]): Promise<readonly AnyKind[]> {
    const kept = crds.flatMap(kindsOf).map(identityOf);
    const previous = this.#ownCrds.flatMap((name) => this.#stored.get(name) ?? []);
    const replaced = previous.filter((kind) => !kept.includes(identityOf(kind)));
    for (const kind of replaced) await this.#remove(kind);
    this.#ownCrds = crds.map(({ metadata }) => metadata.name ?? '');
    return replaced;
  }

  async #remove(kind: AnyKind): Promise<void> {
    const signal = AbortSignal.timeout(removeLimitMs);
    // No operator serves the kind's admission webhooks now. `prepare` applies the next operator's configurations.
    for (const token of [builtIn.MutatingWebhookConfiguration, builtIn.ValidatingWebhookConfiguration]) {
      for (const configuration of await this.#list([token])) {
        if (!JSON.stringify(configuration).includes(`"${kind.plural}"`)) continue;
        await this.#client.delete(token as AnyKind, { name: configuration.metadata.name ?? '' }, { signal });
      }
    }
    for (const { metadata } of await this.#list([kind])) {
      // No operator is left to finalize the object. Foreground deletion keeps it until its children are gone.
      const { namespace, name = '' } = metadata;
      const key = namespace === undefined ? { name } : { namespace, name };
      await this.#client.mergePatch(
        kind,
        key,
        { metadata: { finalizers: null } },
        { fieldManager: 'k8sop-dev', signal },
      );
      await this.#client.delete(kind, key, { propagationPolicy: 'Foreground', signal });
    }
    const name = controllerName(kind);
    await this.#client.delete(CustomResourceDefinition, { name }, { signal });
    while (await this.#client.get(CustomResourceDefinition, { name }, { signal }))
      await delay(10, undefined, { signal });
    this.#stored.delete(name);
    for (const [id, known] of this.#kinds) if (controllerName(known) === name) this.#kinds.delete(id);
  }

  /** Applies a sample, and records its resource. */
  async applySample(object: KubeObject): Promise<void> {
    await this.apply(object);
    this.#applied.add(this.resourceOf(object));
  }

  /** Such as `deployments.apps`. */
  resourceOf(object: KubeObject): string {
    return controllerName(this.#kindOf(object));
  }

  /** Such as `webapps.example.com`, for each kind of which a sample was applied. */
  get appliedResources(): readonly string[] {
    return [...this.#applied];
  }

  /** Server-side apply. For a CRD, resolves when its kind is served. */
  async apply(object: KubeObject): Promise<void> {
    const { kind: name, metadata } = object;
    const kind = this.#kindOf(object);
    const { namespace = 'default' } = metadata;
    if (kind.namespaced && namespace !== 'default') {
      await this.apply({ apiVersion: 'v1', kind: 'Namespace', metadata: { name: namespace } });
    }
    const placed = kind.namespaced ? { ...object, metadata: { ...metadata, namespace } } : object;
    const signal = AbortSignal.timeout(callLimitMs);
    await this.#client.apply(kind, placed as never, { fieldManager: 'k8sop-dev', force: true, signal });
    if (name === CustomResourceDefinition.kind) await this.#registerCrd(object);
  }

  /** Whether the object of a manifest exists. It does not if its kind is gone. */
  async has({ apiVersion, kind: kindName, metadata }: KubeObject): Promise<boolean> {
    const kind = this.#kinds.get(`${apiVersion} ${kindName}`) ?? kindOf(apiVersion, kindName);
    const { namespace = 'default', name } = metadata;
    const objects = kind === undefined ? [] : await this.#list([kind]);
    return objects.some((one) => one.metadata.name === name && (one.metadata.namespace ?? namespace) === namespace);
  }

  /** All objects of the kinds that CRDs define. */
  customResources(): Promise<readonly KubeObject[]> {
    return this.#list([...this.#stored.values()]);
  }

  /** All objects of built-in kinds, except events. */
  async builtInObjects(): Promise<readonly KubeObject[]> {
    return this.#list(builtInKinds().filter(({ kind }) => kind !== 'Event'));
  }

  /** Skips the kinds that cannot be listed, such as TokenReview or a CRD that the user deleted. */
  async #list(kinds: readonly AnyKind[]): Promise<readonly KubeObject[]> {
    const objects: KubeObject[] = [];
    for (const kind of kinds) {
      const { items } = await this.#client
        .listPage(kind, { signal: AbortSignal.timeout(callLimitMs) })
        .catch((error: unknown) => {
          if (isStatusError(error, 404) || isStatusError(error, 405)) return { items: [] };
          throw error;
        });
      for (const item of items) objects.push(item as KubeObject);
    }
    return objects;
  }

  #kindOf({ apiVersion, kind }: KubeObject): AnyKind {
    const found = this.#kinds.get(`${apiVersion} ${kind}`) ?? kindOf(apiVersion, kind);
    if (found !== undefined) return found;
    const defined = [...this.#kinds.keys()].join(', ');
    throw new CommandError(
      'DEV_FAILED',
      `no CRD defines ${apiVersion} ${kind}${defined === '' ? '' : ` (there are: ${defined})`}; correct the sample, add its CRD to the samples, or generate the kind with k8sop-manifests types --own`,
    );
  }

  /** The operator's writes in order, except events. Such as `patch deployments.apps default/shop`. */
  written(): readonly string[] {
    return this.#requests((code) => code < 400)
      .filter(({ method, resource }) => method !== 'GET' && !/^events\b/.test(resource))
      .map(({ verb, what, namespace, name }) => `${verb} ${what} ${[namespace, name].filter(Boolean).join('/')}`);
  }

  /** For each resource, the requests that RBAC denied to the operator, and the call that grants them. */
  missingPermissions(): readonly string[] {
    const kinds = [...this.#kinds.values(), ...builtInKinds()];
    const denied = Map.groupBy(
      this.#requests((code) => code === 403),
      ({ what }) => what,
    );
    return [...denied].map(([what, requests]) => {
      const [resource = '', subresource] = what.split('/');
      const kind = kinds.find((known) => controllerName(known) === resource)?.kind ?? resource;
      const verbs = [...new Set(requests.map(({ verb }) => verb))];
      // An apply is a patch that sets `fieldValidation`, and also needs `create` for a new object.
      const applies =
        !subresource && requests.some(({ verb, query }) => verb === 'patch' && query.includes('fieldValidation='));
      const needed = applies ? [...verbs, 'create'] : verbs;
      return `${verbs.join(', ')} ${what}: it needs ${declarationOf({ kind, subresource, verbs: needed })}`;
    });
  }

  #requests(wanted: (code: number) => boolean) {
    return this.#api.trace
      .requests({ user: 'operator' })
      .filter(({ code }) => wanted(code))
      .map((request) => ({ ...request, what: [request.resource, request.subresource].filter(Boolean).join('/') }));
  }

  async #registerCrd(crd: KubeObject): Promise<void> {
    for (const kind of kindsOf(crd)) {
      this.#kinds.set(`${kind.apiVersion} ${kind.kind}`, kind);
      if (kind.storage) this.#stored.set(controllerName(kind), kind);
    }
    const signal = AbortSignal.timeout(callLimitMs);
    const key = { name: crd.metadata.name ?? '' };
    for (;;) {
      const found = await this.#client.get(CustomResourceDefinition, key, { signal });
      if (found?.status?.conditions?.some(({ type, status }) => type === 'Established' && status === 'True')) return;
      await delay(10, undefined, { signal });
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#client[Symbol.asyncDispose]();
    await this.#api.stop();
    await rm(this.#folder, { recursive: true, force: true });
  }
}
