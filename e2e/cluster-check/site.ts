/**
 * The objects that the check creates in a cluster, and their cleanup. Its namespaces and its CRD carry a label, by
 * which a later run finds the leftovers of an earlier one; everything else is in these namespaces.
 */
import { randomBytes } from 'node:crypto';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { CustomResourceDefinition, Namespace, ServiceAccount } from '@k8sop/builders/kinds';
import type { Manager } from '@k8sop/operator';
import { type ClusterAuth, HttpKubeClient, type KubeObject, openClusterAuth, type ResourceKind } from '@k8sop/runtime';
import { OperatorLog } from '../../packages/internal/operator-tools/src/testing/operator-log.ts';
import { TestObjects } from '../../packages/internal/operator-tools/src/testing/test-objects.ts';
import { RunningOperator } from '../../packages/internal/operator-core/test/running-operator.ts';
import type { TcpProxy } from '../../packages/runtime/test/tcp-proxy.ts';
import { kubeconfigText } from '../harness/kubeconfig-text.ts';
import { openRelay } from './relay.ts';
import { Check, elected, name, type Places, subject } from './subject.ts';

export const label = 'k8sop.dev/cluster-check';

const callLimitMs = 30_000;
const removalLimitMs = 60_000;
/** The kinds of the operator's manifests that are needed here; its pods are local processes. */
const needed = /^(CustomResourceDefinition|ServiceAccount|Role|RoleBinding)$/;

/** An RBAC permission: one verb on one resource, such as `checks/status`. */
export interface Permission {
  readonly group: string;
  readonly resource: string;
  readonly verb: string;
}

/** Why the check cannot start, and what to do about it. */
export class CannotStart extends Error {}

interface Review extends KubeObject {
  readonly status?: { readonly allowed: boolean };
}

const reviews: ResourceKind<Review> = {
  apiVersion: 'authorization.k8s.io/v1',
  kind: 'SelfSubjectAccessReview',
  plural: 'selfsubjectaccessreviews',
  namespaced: false,
} as ResourceKind<Review>;

export class Site implements AsyncDisposable {
  readonly places: Places;
  /** As the user of the kubeconfig sees them. */
  readonly objects: TestObjects;
  readonly client: HttpKubeClient;
  readonly relay: TcpProxy;
  /** What `k8sop manifests` generates for the operator. */
  readonly manifests: readonly KubeObject[];
  /** The kubeconfig of the operator's ServiceAccount, through the relay. */
  readonly kubeconfig: string;
  readonly #account: HttpKubeClient;
  readonly #resources: AsyncDisposableStack;

  private constructor(
    parts: Pick<Site, 'places' | 'objects' | 'client' | 'relay' | 'manifests' | 'kubeconfig'>,
    account: HttpKubeClient,
    resources: AsyncDisposableStack,
  ) {
    this.places = parts.places;
    this.objects = parts.objects;
    this.client = parts.client;
    this.relay = parts.relay;
    this.manifests = parts.manifests;
    this.kubeconfig = parts.kubeconfig;
    this.#account = account;
    this.#resources = resources;
  }

  /** Removes what an earlier run has left, and creates everything but a running operator. */
  static async open(kubeconfig: string): Promise<Site> {
    await using opened = new AsyncDisposableStack();
    const { HTTPS_PROXY, https_proxy, NO_PROXY, no_proxy } = process.env;
    const proxies = { httpsProxy: HTTPS_PROXY || https_proxy, noProxy: NO_PROXY || no_proxy };
    const auth = await openClusterAuth({ kubeconfig, proxies });
    const client = opened.use(new HttpKubeClient({ auth, userAgent: name }));
    const credentials = await auth.credentials({ signal: AbortSignal.timeout(callLimitMs) });
    const relay = opened.use(await openRelay(proxyOf(credentials)));
    await removeAll(client);
    const objects = new TestObjects(client, auth, [Check], new OperatorLog());
    const definition = `${Check.plural}.${Check.apiVersion.split('/')[0]}`;
    if ((await objects.get(CustomResourceDefinition, definition)) !== undefined) {
      throw new CannotStart(
        `the CRD ${definition} exists and lacks the label ${label}; delete it first, which deletes all its objects`,
      );
    }

    opened.defer(() => removeAll(client));
    const run = randomBytes(3).toString('hex');
    const places = { tried: `${name}-${run}-tried`, calm: `${name}-${run}-calm` };
    for (const place of Object.values(places)) await objects.apply(labelled(Namespace.manifest(place)));
    const bundle = await subject(places).withLeaderElection(elected(places)).manifests({ namespace: places.calm });
    const manifests = bundle.objects.filter(({ kind }) => needed.test(kind)) as readonly KubeObject[];
    for (const object of manifests) await objects.apply(labelled(object));
    await objects.until(
      CustomResourceDefinition,
      definition,
      ({ status }) => status?.conditions?.some(({ type, status: is }) => type === 'Established' && is === 'True'),
      { withinMs: callLimitMs },
    );

    const directory = await mkdtemp(join(tmpdir(), `k8sop-${name}-`));
    opened.defer(() => rm(directory, { recursive: true, force: true }));
    const file = join(directory, 'kubeconfig');
    const token = await tokenOf(client, places.calm);
    await writeFile(file, kubeconfigOf(credentials, relay, token), { mode: 0o600 });
    const account = opened.use(new HttpKubeClient({ auth: await openClusterAuth({ kubeconfig: file }) }));
    return new Site({ places, objects, client, relay, manifests, kubeconfig: file }, account, opened.move());
  }

  /** Starts the operator in this process. It is stopped with the site at the latest. */
  run(operator: Manager): RunningOperator {
    return this.#resources.use(new RunningOperator(operator, this.kubeconfig));
  }

  /** Disposes of `resource` with the site at the latest. */
  use<T extends AsyncDisposable>(resource: T): T {
    return this.#resources.use(resource);
  }

  /** Changes a role, and waits until the server enforces it. @throws Error when it does not, as without RBAC. */
  async grant(role: KubeObject, { group, resource, verb }: Permission, allowed: boolean): Promise<void> {
    await this.objects.apply(labelled(role));
    const { namespace } = role.metadata;
    const [plural, subresource] = resource.split('/');
    const spec = { resourceAttributes: { namespace, verb, group, resource: plural, subresource } };
    const untilMs = performance.now() + callLimitMs;
    while (performance.now() < untilMs) {
      const review = { apiVersion: reviews.apiVersion, kind: reviews.kind, metadata: {}, spec };
      const { object } = await this.#account.create(reviews, review, { signal: AbortSignal.timeout(callLimitMs) });
      if (object.status?.allowed === allowed) return;
      await delay(50);
    }
    const verdict = allowed ? 'denies' : 'allows';
    throw new Error(
      `the server still ${verdict} "${verb} ${resource}" after the role was changed; does it enforce RBAC?`,
    );
  }

  /** Stops what is running, then removes what was created. */
  async [Symbol.asyncDispose](): Promise<void> {
    await this.#resources.disposeAsync();
  }
}

type Credentials = Awaited<ReturnType<ClusterAuth['credentials']>>;

function labelled<T extends KubeObject>(object: T): T {
  const { metadata } = object;
  return { ...object, metadata: { ...metadata, labels: { ...metadata.labels, [label]: 'true' } } };
}

function proxyOf({ server, tls: { proxyUrl } }: Credentials): URL | undefined {
  const proxy = proxyUrl === undefined ? undefined : new URL(proxyUrl);
  if (server.startsWith('https:') && (proxy === undefined || proxy.protocol === 'http:')) return proxy;
  throw new CannotStart(
    `the outage check needs an https: server, reached directly or through an http: proxy, and cannot use ${server}${proxy === undefined ? '' : ` through ${proxy.origin}`}`,
  );
}

async function tokenOf(client: HttpKubeClient, namespace: string): Promise<string> {
  const request = { apiVersion: 'authentication.k8s.io/v1', kind: 'TokenRequest', metadata: { name, namespace } };
  const options = { subresource: 'token', signal: AbortSignal.timeout(callLimitMs) };
  const { object } = await client.create(
    ServiceAccount as ResourceKind,
    { ...request, spec: {} } as KubeObject,
    options,
  );
  return (object as { readonly status?: { readonly token?: string } }).status?.token ?? '';
}

function kubeconfigOf({ server, tls }: Credentials, relay: TcpProxy, token: string): string {
  const cluster = {
    server,
    'proxy-url': relay.url,
    ...(tls.ca === undefined ? {} : { 'certificate-authority-data': Buffer.from(tls.ca).toString('base64') }),
    ...(tls.servername === undefined ? {} : { 'tls-server-name': tls.servername }),
    ...(tls.rejectUnauthorized === false ? { 'insecure-skip-tls-verify': true } : {}),
  };
  return kubeconfigText(cluster, token);
}

/**
 * Deletes everything with the label, and waits until it is gone. The operators have stopped, so nothing else removes
 * their finalizers.
 */
async function removeAll(client: HttpKubeClient): Promise<void> {
  const signal = AbortSignal.timeout(removalLimitMs);
  const { items: definitions } = await client.listPage(CustomResourceDefinition, { labelSelector: label, signal });
  const { items: namespaces } = await client.listPage(Namespace, { labelSelector: label, signal });
  for (const { metadata } of definitions.length === 0 ? [] : namespaces) {
    const { items: checks } = await client.listPage(Check, { namespace: metadata.name ?? '', signal });
    for (const { metadata: key } of checks) {
      await client.mergePatch(Check, key as { name: string }, { metadata: { finalizers: null } }, { signal });
    }
  }
  const marked = [
    ...definitions.map(({ metadata }) => ({ kind: CustomResourceDefinition as ResourceKind, metadata })),
    ...namespaces.map(({ metadata }) => ({ kind: Namespace as ResourceKind, metadata })),
  ].map(({ kind, metadata: { name: named = '' } }) => ({ kind, key: { name: named } }));
  for (const { kind, key } of marked) await client.delete(kind, key, { signal });
  for (const { kind, key } of marked) {
    while ((await client.get(kind, key, { signal })) !== undefined) await delay(50, undefined, { signal });
  }
}
