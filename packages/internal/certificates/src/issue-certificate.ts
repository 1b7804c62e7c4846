/** Issues a CA and its certificates, for the webhooks or for Raft's peers. */
import 'reflect-metadata'; // the library needs it first
import { createPrivateKey, KeyObject, randomUUID, type webcrypto, X509Certificate } from 'node:crypto';
import { isIP } from 'node:net';
import * as x509 from '@peculiar/x509';

/** Both in PEM. */
export interface KeyPair {
  readonly certificate: string;
  readonly key: string;
}

/** A peer is both server and client. */
export type Purpose = 'webhook' | 'peer';

const dayMs = 24 * 60 * 60 * 1000;
const algorithm = { name: 'ECDSA', namedCurve: 'P-256', hash: 'SHA-256' };

/** A CA that is valid for ten years, and from yesterday on, since the API server's clock may be behind. */
export async function issueCa(nowMs: number, purpose: Purpose = 'webhook'): Promise<KeyPair> {
  const keys = await generateKeys();
  const certificate = await x509.X509CertificateGenerator.createSelfSigned({
    name: `CN=k8sop ${purpose} CA ${randomUUID()}`,
    keys,
    signingAlgorithm: algorithm,
    notBefore: new Date(nowMs - dayMs),
    notAfter: new Date(nowMs + 3650 * dayMs),
    extensions: [
      new x509.BasicConstraintsExtension(true, 0, true),
      new x509.KeyUsagesExtension(x509.KeyUsageFlags.keyCertSign, true),
    ],
  });
  return pairOf(certificate, keys);
}

/** A certificate for `hosts` that expires in 90 days. */
export async function issueLeaf(
  ca: KeyPair,
  hosts: readonly string[],
  nowMs: number,
  purpose: Purpose = 'webhook',
): Promise<KeyPair> {
  const keys = await generateKeys();
  const issuer = new X509Certificate(ca.certificate);
  const { serverAuth, clientAuth } = x509.ExtendedKeyUsage;
  const caKey = createPrivateKey(ca.key).export({ type: 'pkcs8', format: 'der' });
  const certificate = await x509.X509CertificateGenerator.create({
    subject: `CN=k8sop ${purpose}s`,
    issuer: issuer.subject,
    publicKey: keys.publicKey,
    signingKey: await crypto.subtle.importKey('pkcs8', caKey, algorithm, false, ['sign']),
    signingAlgorithm: algorithm,
    notBefore: new Date(issuer.validFrom), // independent of this replica's clock
    notAfter: new Date(nowMs + 90 * dayMs),
    extensions: [
      new x509.KeyUsagesExtension(x509.KeyUsageFlags.digitalSignature, true),
      new x509.ExtendedKeyUsageExtension(purpose === 'peer' ? [serverAuth, clientAuth] : [serverAuth]),
      new x509.SubjectAlternativeNameExtension(hosts.map((value) => ({ type: isIP(value) ? 'ip' : 'dns', value }))),
    ],
  });
  return pairOf(certificate, keys);
}

function generateKeys(): Promise<webcrypto.CryptoKeyPair> {
  return crypto.subtle.generateKey(algorithm, true, ['sign', 'verify']) as Promise<webcrypto.CryptoKeyPair>;
}

function pairOf(certificate: x509.X509Certificate, { privateKey }: webcrypto.CryptoKeyPair): KeyPair {
  return {
    certificate: `${certificate.toString('pem')}\n`,
    key: KeyObject.from(privateKey).export({ type: 'pkcs8', format: 'pem' }).toString(),
  };
}
