/**
 * Keeps a Secret with certificates valid, this replica's certificate current, and each `caBundle` in step with the Secret. Every replica
 * runs this, without an election: each write has a `resourceVersion` precondition, and the loser of a race reads again.
 */
import { X509Certificate } from 'node:crypto';
import { Secret } from '@k8sop/builders/kinds';
import {
  type Clock,
  isStatusError,
  type KubeClient,
  type KubeObject,
  type Logger,
  type Metrics,
  SharedInformers,
  sleep,
} from '@k8sop/runtime';
import { redactedMessageOf } from '@k8sop/runtime/internal';
import type { BundleTarget } from './ca-bundle.ts';
import { type Injection, injectCaBundle, webhookFieldManager } from './ca-bundle.ts';
import type { KeyPair, Purpose } from './issue-certificate.ts';
import {
  type Certificates,
  expiryOf,
  isComplete,
  isFor,
  parseCertificates,
  parseKeyPair,
  renew,
  type SecretData,
  secretDataOf,
} from './renewal.ts';

export interface KeeperOptions extends Pick<Injection, 'isOurs'> {
  /** @default 'webhook' */
  readonly purpose?: Purpose;
  readonly secret: { readonly namespace: string; readonly name: string };
  readonly hosts: readonly string[];
  readonly targets: readonly BundleTarget[];
  /** Another program, such as cert-manager, writes the Secret and each `caBundle`. */
  readonly isExternal: boolean;
  /** Called with each new certificate or list of trusted CAs, which is in PEM. */
  readonly present: (leaf: KeyPair, trusted: string) => void;
}

export interface KeeperPorts {
  readonly client: KubeClient;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly metrics: Metrics;
}

/** Marks a Secret that k8sop created. Users create a Secret of the same name if they provide the certificates. */
const managedAnnotation = 'k8sop.dev/managed-certificates';
const afterDeletion = 'a deletion discards its keys, and k8sop issues certificates from a new CA';
const checkEveryMs = 60_000;
const retryMs = 2_000;
/** The time between two steps of a CA rotation. */
const settleMs = 5 * 60_000;

export class CertificateKeeper implements AsyncDisposable {
  readonly #options: Required<KeeperOptions>;
  readonly #ports: KeeperPorts;
  readonly #informers: SharedInformers;
  readonly #stop = new AbortController();
  #changed = new AbortController();
  #running: Promise<void> = Promise.resolve();
  #certificates: Certificates | undefined;
  /** The certificate and the CAs that were presented last. */
  #presented: string | undefined;
  /** Since when this replica has seen no change of the Secret, and every `caBundle` current. */
  #settledSinceMs: number | undefined;
  #problem = 'the Secret was not read yet';

  constructor(options: KeeperOptions, ports: KeeperPorts) {
    this.#options = { purpose: 'webhook', ...options };
    this.#ports = ports;
    this.#informers = new SharedInformers({ client: ports.client, logger: ports.logger });
  }

  /** Why this replica has no certificate; undefined once it has one. */
  get waitsFor(): string | undefined {
    return this.#presented === undefined ? this.#problem : undefined;
  }

  start(): void {
    const { secret, targets, isExternal } = this.#options;
    const watched = [
      { kind: Secret, name: secret.name, namespaces: [secret.namespace] },
      ...(isExternal ? [] : targets),
    ];
    for (const { name, ...scope } of watched as readonly BundleTarget[]) {
      const { informer } = this.#informers.acquire({
        ...scope,
        fieldSelector: `metadata.name=${name}`,
        metadataOnly: true,
      });
      informer.addHandler(() => this.#changed.abort());
    }
    this.#running = this.#loop();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#stop.abort(new Error('the process stops'));
    this.#changed.abort();
    await this.#running;
    await this.#informers[Symbol.asyncDispose]();
  }

  get #title(): string {
    const { namespace, name } = this.#options.secret;
    return `Secret ${namespace}/${name}`;
  }

  async #loop(): Promise<void> {
    while (!this.#stop.signal.aborted) {
      this.#changed = new AbortController();
      const { signal } = this.#changed;
      const waitMs = await this.#sync().then(
        () => {
          this.#problem = '';
          return checkEveryMs;
        },
        (error: unknown) => {
          this.#report(error);
          return retryMs;
        },
      );
      await sleep(this.#ports.clock, waitMs, { signal }).catch(() => {}); // woken by a change
    }
  }

  #report(error: unknown): void {
    this.#settledSinceMs = undefined;
    if (this.#stop.signal.aborted || isStatusError(error, 409)) return; // another replica was faster
    const problem = redactedMessageOf(error);
    if (problem !== this.#problem)
      this.#ports.logger.error(`cannot update the ${this.#options.purpose} certificates`, { problem });
    this.#problem = problem;
  }

  async #sync(): Promise<void> {
    const { client, clock, logger } = this.#ports;
    const { purpose, secret, hosts, isExternal } = this.#options;
    const { signal } = this.#stop;
    const found = await client.get(Secret, secret, { signal });
    const stored = parseCertificates(found?.data);
    if (isExternal || (found !== undefined && isForeign(found, stored, purpose))) return this.#read(found?.data);
    if (stored !== undefined && isOfOtherIssuer(stored.leaf) && !isOfOtherIssuer(stored.ca)) {
      throw new Error(
        `${this.#title} has a tls.crt of another issuer beside the ca.crt of k8sop; put that issuer's CA into ca.crt, or delete the Secret (${afterDeletion})`,
      );
    }

    const isSame = stored !== undefined && JSON.stringify(stored) === JSON.stringify(this.#certificates);
    if (!isSame) this.#settledSinceMs = undefined;
    const isSettled = clock.nowMs() - (this.#settledSinceMs ?? Infinity) >= settleMs;
    const next = await renew(stored, this.#certificates, { purpose, hosts, nowMs: clock.wallMs(), isSettled });
    const data = secretDataOf(next);
    if (next !== stored) {
      // No object has version 1, so this apply only creates. Unlike a POST, RBAC can limit it to one name.
      const resourceVersion = found?.metadata.resourceVersion ?? '1';
      const metadata = { ...secret, annotations: { [managedAnnotation]: 'true' }, resourceVersion };
      const manifest = {
        apiVersion: 'v1',
        kind: 'Secret',
        metadata,
        type: found?.type ?? 'kubernetes.io/tls',
        data,
      } as const;
      const fieldManager = purpose === 'peer' ? 'k8sop-peers' : webhookFieldManager;
      await client.apply(Secret, manifest, { fieldManager, force: true, signal });
      logger.info(`wrote the ${purpose} certificates`, { secret: secret.name, trustedCas: next.retiring.length + 1 });
    }
    this.#certificates = next;

    const hasChanged = (await this.#serve(next.leaf, data)) || next !== stored;
    if (hasChanged || this.#settledSinceMs === undefined) this.#settledSinceMs = clock.nowMs();
  }

  /** Uses a Secret that another program writes. */
  async #read(data: SecretData = {}): Promise<void> {
    const { purpose, secret, hosts, isExternal } = this.#options;
    const title = this.#title;
    const leaf = parseKeyPair(data, 'tls');
    this.#certificates = undefined;
    if (!isExternal && !isComplete(data)) {
      throw new Error(
        `${title} was not created by k8sop, and has no valid tls.crt, tls.key and ca.crt; correct or delete it (${afterDeletion})`,
      );
    }
    if (leaf === undefined) throw new Error(`${title} has no valid tls.crt and tls.key; check its Certificate`);
    if (isExternal) return this.#present(leaf, data);
    if (purpose === 'webhook' && !hosts.some((host) => isFor(leaf, host))) {
      throw new Error(
        `${title} was not created by k8sop, and its tls.crt is not for ${hosts[0]}; correct or delete it (${afterDeletion})`,
      );
    }
    if (!this.#presented?.startsWith(leaf.certificate)) {
      this.#ports.logger.warn(
        `using ${purpose} certificates that k8sop did not issue; renew them yourself, or delete the Secret (${afterDeletion})`,
        { secret: secret.name },
      );
    }
    await this.#serve(leaf, data);
  }

  /** Sets each `caBundle`, and presents the certificate even if that fails. Resolves with whether a `caBundle` changed. */
  async #serve(leaf: KeyPair, data: SecretData): Promise<boolean> {
    const { targets, isOurs } = this.#options;
    const injection = { client: this.#ports.client, caBundle: data['ca.crt'] ?? '', isOurs, signal: this.#stop.signal };
    const results = await Promise.allSettled(targets.map((target) => injectCaBundle(target, injection)));
    this.#present(leaf, data);
    for (const result of results) if (result.status === 'rejected') throw result.reason;
    return results.some((result) => result.status === 'fulfilled' && result.value);
  }

  #present(leaf: KeyPair, data: SecretData): void {
    const trusted = Buffer.from(data['ca.crt'] ?? '', 'base64').toString();
    if (leaf.certificate + trusted === this.#presented) return;
    this.#options.present(leaf, trusted);
    this.#presented = leaf.certificate + trusted;
    if (this.#options.purpose === 'peer') return; // the Raft node exports the expiry of what it has loaded
    this.#ports.metrics
      .gauge({
        name: 'k8sop_webhook_certificate_expiry_timestamp_seconds',
        help: 'When the serving certificate of the webhooks expires, in Unix time.',
        labels: [],
      })
      .set(expiryOf(leaf.certificate) / 1000);
  }
}

/** Whether another program created the Secret, or has since filled it with certificates of a CA whose key is not in it. */
function isForeign(
  { metadata, data }: KubeObject & { readonly data?: SecretData },
  stored: Certificates | undefined,
  purpose: Purpose,
): boolean {
  // Reads stored data: a webhooks' Secret of k8sop 0.3.0 has no annotation, and a restore from a backup replaces its field manager.
  const isUnmarkedOwn = (): boolean =>
    stored === undefined
      ? metadata.managedFields?.some(({ manager }) => manager === webhookFieldManager) === true
      : new X509Certificate(stored.ca.certificate).subject.startsWith('CN=k8sop webhook CA ');
  const isOurs = metadata.annotations?.[managedAnnotation] !== undefined || (purpose === 'webhook' && isUnmarkedOwn());
  return !isOurs || (stored === undefined && (isComplete(data) || isOfOtherIssuer(parseKeyPair(data, 'tls'))));
}

function isOfOtherIssuer(pair: KeyPair | undefined): boolean {
  return pair !== undefined && !new X509Certificate(pair.certificate).issuer.startsWith('CN=k8sop ');
}
