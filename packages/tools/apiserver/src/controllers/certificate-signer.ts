/**
 * Signs approved CertificateSigningRequests for the built-in signers with this server's CA. The server authenticates
 * the resulting client certificates.
 *
 * @see https://kubernetes.io/docs/reference/access-authn-authz/certificate-signing-requests/#kubernetes-signers
 */
import type { ApiCore } from '../rest/api-core.ts';
import type { CertificateAuthority, SigningRequest } from '../rest/http/serving-certificates.ts';
import type { ServedResource } from '../rest/resource/served-resource.ts';
import { replaceObject } from '../rest/write/update-object.ts';
import { objectAt, objectsAt, textAt } from '../store/read-member.ts';
import type { StoreEntry } from '../store/store-entry.ts';

const signers: Readonly<Record<string, SigningRequest['usage']>> = {
  'kubernetes.io/kube-apiserver-client': 'client auth',
  'kubernetes.io/kube-apiserver-client-kubelet': 'client auth',
  'kubernetes.io/kubelet-serving': 'server auth',
};
const defaultSeconds = 365 * 24 * 3600;
const write = { manager: 'kube-controller-manager', dryRun: false, subresource: 'status' };

export class CertificateSigner {
  readonly #core: ApiCore;
  readonly #requests: ServedResource;
  readonly #report: (error: unknown) => void;
  readonly #authority: () => CertificateAuthority | undefined;

  constructor(core: ApiCore, report: (error: unknown) => void, authority: () => CertificateAuthority | undefined) {
    this.#core = core;
    this.#requests = core.registry.builtin('certificatesigningrequests.certificates.k8s.io');
    this.#report = report;
    this.#authority = authority;
  }

  start(): void {
    this.#requests.collection.subscribe(({ type, entry }) => {
      if (type !== 'DELETED') this.#sign(entry).catch(this.#report);
    });
  }

  async #sign({ key, object }: StoreEntry): Promise<void> {
    const [spec, status] = [objectAt(object, 'spec'), objectAt(object, 'status')];
    const usage = signers[textAt(spec, 'signerName')];
    const types = objectsAt(status, 'conditions').map((condition) => textAt(condition, 'type'));
    const authority = this.#authority();
    if (usage === undefined || authority?.signRequest === undefined || status['certificate'] !== undefined) return;
    if (!types.includes('Approved') || types.includes('Denied') || types.includes('Failed')) return;
    const request = Buffer.from(textAt(spec, 'request'), 'base64').toString();
    const notBeforeMs = this.#core.clock.nowMs();
    const notAfterMs = notBeforeMs + Number(spec['expirationSeconds'] ?? defaultSeconds) * 1000;
    const signed = await authority.signRequest({ request, usage, notBeforeMs, notAfterMs });
    await this.#core.steps.run(() => this.#store(key, object.metadata.uid, signed));
  }

  #store(key: string, uid: string | undefined, signed: string): void {
    const current = this.#requests.collection.get(key);
    if (current === undefined || current.object.metadata.uid !== uid) return;
    const certificate = Buffer.from(signed).toString('base64');
    const next = { ...current.object, status: { ...objectAt(current.object, 'status'), certificate } };
    replaceObject(this.#core, this.#requests, current, next, write, 'precondition');
  }
}
