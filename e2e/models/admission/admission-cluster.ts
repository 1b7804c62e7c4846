/** An API server on which histories run side by side. A label keeps the webhooks of one history from the objects of the others. */
import { randomUUID } from 'node:crypto';
import { setTimeout as delay } from 'node:timers/promises';
import type { KubeObject } from '@k8sop/builders';
import { issueCa, issueLeaf } from '../../../packages/internal/certificates/src/issue-certificate.ts';
import type { ReviewHandler } from '../../../packages/internal/webhooks/src/server/reviews.ts';
import { WebhookListener } from '../../../packages/internal/webhooks/src/server/webhook-listener.ts';
import type { Reply } from '../../../packages/internal/webhooks/src/webhook-route.ts';
import { type ApiAccess, ApiClient, type Thing } from '../../../packages/tools/apiserver/test/harness/api-client.ts';
import { type History, tiers } from './history.ts';
import { podSpecOf } from './reference.ts';

export interface AdmissionServer extends AsyncDisposable {
  readonly api: ApiClient;
  /** A real API server uses a configuration some time after it was written. */
  readonly lags: boolean;
  readonly url: string;
  readonly caBundle: string;
  /** By the first segment of the path. */
  readonly handlers: Map<string, ReviewHandler>;
}

export async function openAdmissionServer(access: ApiAccess, lags: boolean): Promise<AdmissionServer> {
  const handlers = new Map<string, ReviewHandler>();
  const listener = new WebhookListener(async (path, body) => {
    const [, id = '', ...rest] = path.split('/');
    return handlers.get(id)?.(`/${rest.join('/')}`, body) ?? { code: 404, body: 'no pod is running' };
  });
  const ca = await issueCa(Date.now());
  const leaf = await issueLeaf(ca, ['127.0.0.1'], Date.now());
  listener.present(leaf.certificate, leaf.key);
  const url = `https://127.0.0.1:${await listener.listen({ host: '127.0.0.1', port: 0 })}`;
  const api = new ApiClient(access);
  for (const [name, tier] of Object.entries(tiers)) {
    await api.send('POST', '/api/v1/namespaces', { metadata: { name, labels: { tier } } });
    await api.send('POST', `/api/v1/namespaces/${name}/serviceaccounts`, { metadata: { name: 'default' } });
  }
  const dispose = async (): Promise<void> => {
    await api[Symbol.asyncDispose]();
    await listener[Symbol.asyncDispose]();
  };
  return { api, lags, url, caBundle: btoa(ca.certificate), handlers, [Symbol.asyncDispose]: dispose };
}

export interface Webhook {
  readonly name: string;
  readonly clientConfig: { readonly url: string };
  readonly objectSelector?: object;
}

const kinds = ['MutatingWebhookConfiguration', 'ValidatingWebhookConfiguration'] as const;
const pathOf = (kind: string, name = ''): string =>
  `/apis/admissionregistration.k8s.io/v1/${kind.toLowerCase()}s/${name}`;
const creations = (...resources: string[]) => [
  { operations: ['CREATE'], apiGroups: ['', 'apps'], apiVersions: ['v1'], resources },
];

/** The webhook configurations of one history. */
export class AdmissionCluster implements AsyncDisposable {
  readonly id: string = `h${randomUUID().slice(0, 8)}`;
  readonly #server: AdmissionServer;
  readonly #written = new Set<string>();
  readonly #probed = new Set<string>();
  #generation = 0;

  constructor(server: AdmissionServer, pods: ReviewHandler) {
    this.#server = server;
    server.handlers.set(this.id, async (path, body) => {
      if (path === '/neighbour') return addRegion(body);
      if (!path.startsWith('/probe/')) return pods(path, body);
      this.#probed.add(path);
      return admitted(body, []);
    });
  }

  clientConfig(path: string): { readonly url: string; readonly caBundle: string } {
    return { url: `${this.#server.url}/${this.id}${path}`, caBundle: this.#server.caBundle };
  }

  /** Configurations are called in the order of their names. Call it before `configure`. */
  async addNeighbour(place: History['neighbour']): Promise<void> {
    if (place === 'none') return;
    const webhook = this.#webhook('/neighbour', creations('pods', 'deployments'));
    await this.#write(kinds[0], `${this.id}-${place === 'before' ? 'a' : 'z'}`, [webhook]);
  }

  /** Resolves once the API server uses the configurations. */
  async configure(configurations: readonly KubeObject[]): Promise<void> {
    const { api, lags } = this.#server;
    this.#generation += 1;
    const probeOf = (kind: string): string => `/probe/${kind.toLowerCase()}/${this.#generation}`;
    for (const kind of kinds) {
      const { webhooks = [] } = (configurations.find((one) => one.kind === kind) ?? {}) as { webhooks?: Webhook[] };
      const probes = lags ? [this.#webhook(probeOf(kind), creations('secrets'))] : [];
      await this.#write(kind, `${this.id}-m`, [...webhooks, ...probes]);
    }
    const secret = { metadata: { name: 'probe', labels: { history: this.id } } };
    for (let waitMs = 1; lags && !kinds.every((kind) => this.#probed.has(probeOf(kind))); waitMs *= 2) {
      if (waitMs > 60_000) throw new Error('the API server does not use the webhook configurations');
      await delay(waitMs);
      await api.create('/api/v1/namespaces/admission-dev/secrets?dryRun=All', secret);
    }
  }

  /** The configuration as the API server stores it. */
  async installed(kind: string): Promise<unknown> {
    return this.#server.api.get(pathOf(kind, `${this.id}-m`));
  }

  /** Deletes the configurations. The objects of the history remain. */
  async [Symbol.asyncDispose](): Promise<void> {
    for (const path of this.#written) await this.#server.api.delete(path);
    this.#server.handlers.delete(this.id);
  }

  #webhook(path: string, rules: object): Webhook {
    const rest = { rules, sideEffects: 'None', admissionReviewVersions: ['v1'], timeoutSeconds: 30 };
    return { name: 'other.example.com', clientConfig: this.clientConfig(path), ...rest };
  }

  async #write(kind: string, name: string, given: readonly Webhook[]): Promise<void> {
    const matchLabels = { history: this.id };
    const webhooks = given.map((webhook) => ({
      ...webhook,
      objectSelector: { ...webhook.objectSelector, matchLabels },
    }));
    const path = pathOf(kind, name);
    if (this.#written.has(path)) await this.#server.api.patch(path, { webhooks });
    else if (webhooks.length === 0) return;
    else await this.#server.api.create(pathOf(kind).slice(0, -1), { metadata: { name }, webhooks });
    this.#written.add(path);
  }
}

function addRegion(body: string): Reply {
  const { object } = (JSON.parse(body) as { request: { object: Thing } }).request;
  const base = object.kind === 'Pod' ? '/spec' : '/spec/template/spec';
  const patch = podSpecOf(object)?.containers.map(({ env = [] }, at) => ({
    op: 'add',
    path: `${base}/containers/${at}/env`,
    value: [...env, { name: 'REGION', value: 'north' }],
  }));
  return admitted(body, patch ?? []);
}

function admitted(body: string, patch: readonly object[]): Reply {
  const { uid } = (JSON.parse(body) as { request: { uid: string } }).request;
  const response = {
    uid,
    allowed: true,
    ...(patch[0] && { patchType: 'JSONPatch', patch: btoa(JSON.stringify(patch)) }),
  };
  return { code: 200, body: JSON.stringify({ apiVersion: 'admission.k8s.io/v1', kind: 'AdmissionReview', response }) };
}
