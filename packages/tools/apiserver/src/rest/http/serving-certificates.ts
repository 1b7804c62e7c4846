/** An ephemeral CA with a serving certificate, and client certificates on request. */
import { generateKeyPairSync, type KeyObject } from 'node:crypto';
import { networkInterfaces } from 'node:os';
import {
  alternativeNames,
  type CertificateContent,
  distinguishedName,
  keyExtensions,
  keyIdentifiers,
  signCertificate,
} from './certificate.ts';

const lifetimeMs = 10 * 365 * 24 * 3600 * 1000;
/** Clocks of clients may lag. */
const backdateMs = 3600 * 1000;

/** A certificate and its private key, in PEM. */
export interface KeyPair {
  /** PEM. */
  readonly certificate: string;
  /** PEM, PKCS #8. */
  readonly key: string;
}

/** Keeps its private key in memory; the same CA can serve a restarted server. */
export interface CertificateAuthority {
  /** PEM. */
  readonly certificate: string;
  /**
   * A certificate for a server that listens on `host`. It also names loopback, and for `0.0.0.0` and `::` all addresses of
   * this machine.
   */
  issueServing(host: string): Promise<KeyPair>;
  /** A certificate that authenticates as `name` in `groups`. */
  issueClient(name: string, groups: readonly string[]): Promise<KeyPair>;
  /** Issues the certificate for a CertificateSigningRequest; without it, the server signs none. */
  signRequest?(request: SigningRequest): Promise<string>;
}

/** A certificate signing request, with the usage and the validity that its certificate gets. */
export interface SigningRequest {
  /** PEM of a PKCS #10 request, whose subject, names and key the certificate gets. */
  readonly request: string;
  readonly usage: 'client auth' | 'server auth';
  readonly notBeforeMs: number;
  readonly notAfterMs: number;
}

export function createCertificateAuthority(nowMs: number): CertificateAuthority {
  const own = generateKeys();
  const issuer = distinguishedName([['CN', 'k8sop-ca']]);
  const validity = { notBefore: new Date(nowMs - backdateMs), notAfter: new Date(nowMs + lifetimeMs) };
  const sign = (content: Omit<CertificateContent, 'issuer'>): string => {
    const extensions = [...content.extensions, ...keyIdentifiers(content.publicKey, own.publicKey)];
    return signCertificate({ ...content, issuer, extensions }, own.privateKey);
  };
  const issue = (leaf: Pick<CertificateContent, 'subject' | 'extensions'>): Promise<KeyPair> => {
    const { publicKey, privateKey } = generateKeys();
    const key = privateKey.export({ type: 'pkcs8', format: 'pem' }).toString();
    return Promise.resolve({ certificate: sign({ ...leaf, ...validity, publicKey }), key });
  };
  const root = { subject: issuer, publicKey: own.publicKey, extensions: keyExtensions('authority') };
  return {
    certificate: sign({ ...root, ...validity }),
    issueServing: (host) =>
      issue({
        subject: distinguishedName([['CN', 'k8sop-apiserver']]),
        extensions: [...keyExtensions('server'), alternativeNames(servingNames(host))],
      }),
    issueClient: (name, groups) =>
      issue({
        subject: distinguishedName([...groups.map((group) => ['O', group] as const), ['CN', name]]),
        extensions: keyExtensions('client'),
      }),
    signRequest: async ({ request, usage, notBeforeMs, notAfterMs }) => {
      const { readSigningRequest } = await import('./read-signing-request.ts');
      const { subject, publicKey, names } = readSigningRequest(request);
      const extensions = [...keyExtensions(usage === 'client auth' ? 'client' : 'server'), ...names];
      const asked = { notBefore: new Date(notBeforeMs), notAfter: new Date(notAfterMs) };
      return sign({ subject, publicKey, extensions, ...asked });
    },
  };
}

function servingNames(host: string): readonly string[] {
  const service = ['kubernetes', 'kubernetes.default', 'kubernetes.default.svc'];
  return [...new Set([host, ...addressesBehind(host), 'localhost', '127.0.0.1', '::1', ...service])];
}

function addressesBehind(host: string): readonly string[] {
  if (host !== '0.0.0.0' && host !== '::') return [];
  return Object.values(networkInterfaces()).flatMap((of = []) => of.map(({ address }) => address));
}

function generateKeys(): { readonly publicKey: Uint8Array; readonly privateKey: KeyObject } {
  const { publicKey, privateKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' });
  return { publicKey: publicKey.export({ type: 'spki', format: 'der' }), privateKey };
}
