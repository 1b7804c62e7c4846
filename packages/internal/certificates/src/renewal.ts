/**
 * Decides the next content of a Secret with certificates. A CA rotates in three steps, each after the previous one has settled: trust the new
 * CA, serve a certificate from it, stop trusting the old CA. The API server and the peers therefore trust every certificate that a replica serves.
 */
import { createPrivateKey, X509Certificate } from 'node:crypto';
import { isIP } from 'node:net';
import type { KeyPair, Purpose } from './issue-certificate.ts';

const dayMs = 24 * 60 * 60 * 1000;

// The certificate library loads on first use: most starts find a valid Secret.
const library = () => import('./issue-certificate.ts');

export interface Certificates {
  /** The newest CA, which issues the next leaf. */
  readonly ca: KeyPair;
  /** Earlier CAs that are still trusted, in PEM. */
  readonly retiring: readonly string[];
  readonly leaf: KeyPair;
}

export interface RenewalFacts {
  /** @default 'webhook' */
  readonly purpose?: Purpose;
  readonly hosts: readonly string[];
  readonly nowMs: number;
  /** The API server and all replicas have had time to load the present content. */
  readonly isSettled: boolean;
}

/** Returns `stored` itself if nothing is due. `served`: what this replica serves, for the case that the Secret is gone or corrupt. */
export async function renew(
  stored: Certificates | undefined,
  served: Certificates | undefined,
  { purpose = 'webhook', hosts, nowMs, isSettled }: RenewalFacts,
): Promise<Certificates> {
  const issueCa = async (): Promise<KeyPair> => (await library()).issueCa(nowMs, purpose);
  const issueLeaf = async (ca: KeyPair, names = hosts): Promise<KeyPair> =>
    (await library()).issueLeaf(ca, names, nowMs, purpose);
  const present = stored ?? served;
  const daysLeft = ({ certificate }: KeyPair): number => (expiryOf(certificate) - nowMs) / dayMs;
  if (present === undefined || daysLeft(present.ca) <= 0) {
    const ca = await issueCa();
    return { ca, retiring: [], leaf: await issueLeaf(ca) };
  }
  const { ca, retiring, leaf } = present;
  if (stored === undefined || daysLeft(ca) < 365) {
    return { ca: await issueCa(), retiring: [ca.certificate, ...retiring], leaf };
  }
  const certificate = new X509Certificate(leaf.certificate);
  const isFrom = (issuer: string): boolean => certificate.verify(new X509Certificate(issuer).publicKey);
  const isUsable = daysLeft(leaf) > 0 && [ca.certificate, ...retiring].some(isFrom);
  const isDue = isFrom(ca.certificate) ? daysLeft(leaf) < 30 : isSettled;
  if (!isUsable || isDue) return { ca, retiring, leaf: await issueLeaf(ca) };
  if (!hosts.every((host) => isFor(leaf, host))) {
    // The other replicas' names and addresses stay until the next renewal. Otherwise two replicas would overwrite each other in a loop.
    const others = certificate.subjectAltName?.match(/(?<=DNS:|IP Address:)[^,]+/g) ?? [];
    return { ca, retiring, leaf: await issueLeaf(ca, [...new Set([...hosts, ...others])]) };
  }
  return isSettled && retiring.length > 0 ? { ca, retiring: [], leaf } : stored;
}

export function isFor(leaf: KeyPair, host: string): boolean {
  const certificate = new X509Certificate(leaf.certificate);
  return (isIP(host) === 0 ? certificate.checkHost(host) : certificate.checkIP(host)) !== undefined;
}

export function expiryOf(certificate: string): number {
  return Date.parse(new X509Certificate(certificate).validTo);
}

export type SecretData = Readonly<Record<string, string>>;

/** `ca.crt` is the `caBundle`. */
export function secretDataOf({ ca, retiring, leaf }: Certificates): SecretData & { readonly 'ca.crt': string } {
  const encode = (text: string): string => Buffer.from(text).toString('base64');
  return {
    'ca.crt': encode([ca.certificate, ...retiring].join('')),
    'ca.key': encode(ca.key),
    'tls.crt': encode(leaf.certificate),
    'tls.key': encode(leaf.key),
  };
}

/** Undefined unless `data` is complete and the keys fit the certificates. */
export function parseCertificates(data: SecretData = {}): Certificates | undefined {
  const [ca, leaf] = [parseKeyPair(data, 'ca'), parseKeyPair(data, 'tls')];
  if (ca === undefined || leaf === undefined) return undefined;
  try {
    const [certificate = '', ...retiring] = ca.certificate
      .split(/(?=-----BEGIN)/)
      .map((text) => new X509Certificate(text).toString());
    return { ca: { ...ca, certificate }, retiring, leaf };
  } catch {
    return undefined;
  }
}

/** Whether a replica can use `data`: it has a key pair and a CA to trust. */
export function isComplete(data: SecretData = {}): boolean {
  try {
    return (
      expiryOf(Buffer.from(data['ca.crt'] ?? '', 'base64').toString()) > 0 && parseKeyPair(data, 'tls') !== undefined
    );
  } catch {
    return false;
  }
}

export function parseKeyPair(data: SecretData = {}, name: 'ca' | 'tls'): KeyPair | undefined {
  const decode = (suffix: string): string => Buffer.from(data[`${name}.${suffix}`] ?? '', 'base64').toString();
  const pair = { certificate: decode('crt'), key: decode('key') };
  try {
    return new X509Certificate(pair.certificate).checkPrivateKey(createPrivateKey(pair.key)) ? pair : undefined;
  } catch {
    return undefined;
  }
}
