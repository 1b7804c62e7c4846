/** Test certificates: CAs, and the node certificates that they sign, as the files of a mounted Secret. */
import 'reflect-metadata';
import type { webcrypto } from 'node:crypto';
import { mkdir, mkdtemp, readFile, readlink, rename, rm, symlink, writeFile } from 'node:fs/promises';
import { basename, join } from 'node:path';
import {
  BasicConstraintsExtension,
  ExtendedKeyUsage,
  ExtendedKeyUsageExtension,
  SubjectAlternativeNameExtension,
  type X509Certificate,
  X509CertificateGenerator,
} from '@peculiar/x509';
import type { TlsFiles } from '../src/tls-config.ts';

const algorithm = { name: 'ECDSA', namedCurve: 'P-256', hash: 'SHA-256' };
const dayMs = 86_400_000;

function newKeys(): Promise<webcrypto.CryptoKeyPair> {
  return crypto.subtle.generateKey(algorithm, true, ['sign', 'verify']) as Promise<webcrypto.CryptoKeyPair>;
}

export class Authority {
  readonly certificate: X509Certificate;
  readonly #keys: webcrypto.CryptoKeyPair;

  private constructor(certificate: X509Certificate, keys: webcrypto.CryptoKeyPair) {
    this.certificate = certificate;
    this.#keys = keys;
  }

  static async create(name: string, validForMs: number = dayMs): Promise<Authority> {
    const keys = await newKeys();
    const certificate = await X509CertificateGenerator.createSelfSigned({
      name: `CN=${name}`,
      keys,
      signingAlgorithm: algorithm,
      notBefore: new Date(Date.now() - 3 * dayMs),
      notAfter: new Date(Date.now() + validForMs),
      extensions: [new BasicConstraintsExtension(true, 1, true)],
    });
    return new Authority(certificate, keys);
  }

  /** Issues a certificate with a new key for all `names`. A negative `validForMs` gives an expired certificate. */
  async issue(
    names: readonly string[],
    validForMs: number = dayMs,
    isServerOnly = false,
  ): Promise<{ certificate: string; key: string }> {
    const keys = await newKeys();
    const certificate = await X509CertificateGenerator.create({
      subject: `CN=${names[0]}`,
      issuer: this.certificate.subject,
      publicKey: keys.publicKey,
      signingKey: this.#keys.privateKey,
      signingAlgorithm: algorithm,
      notBefore: new Date(Date.now() - 3 * dayMs),
      notAfter: new Date(Date.now() + validForMs),
      extensions: [
        new SubjectAlternativeNameExtension(names.map((value) => ({ type: 'dns', value }))),
        ...(isServerOnly ? [new ExtendedKeyUsageExtension([ExtendedKeyUsage.serverAuth])] : []),
      ],
    });
    const key = Buffer.from(await crypto.subtle.exportKey('pkcs8', keys.privateKey)).toString('base64');
    return {
      certificate: certificate.toString('pem'),
      key: `-----BEGIN PRIVATE KEY-----\n${key}\n-----END PRIVATE KEY-----\n`,
    };
  }
}

export interface SecretContent {
  readonly signer: Authority;
  readonly trusts: readonly Authority[];
  readonly names: readonly string[];
  readonly validForMs?: number;
  /** A peer rejects the certificate from a client. */
  readonly isServerOnly?: boolean;
}

/** Writes `tls.crt`, `tls.key` and `ca.crt` atomically; returns the directory. */
export async function writeSecret(directory: string, content: SecretContent): Promise<string> {
  const { signer, trusts, names, validForMs, isServerOnly } = content;
  const { certificate, key } = await signer.issue(names, validForMs, isServerOnly);
  await mount(directory, { 'tls.crt': certificate, 'tls.key': key, 'ca.crt': bundle(trusts) });
  return directory;
}

/** As `writeSecret`, for one name; returns the paths of the files. */
export async function writeNode(
  directory: string,
  { dnsName, ...rest }: Omit<SecretContent, 'names'> & { readonly dnsName: string },
): Promise<TlsFiles> {
  await writeSecret(directory, { ...rest, names: [dnsName] });
  return {
    certFile: join(directory, 'tls.crt'),
    keyFile: join(directory, 'tls.key'),
    caFile: join(directory, 'ca.crt'),
  };
}

/** Replaces the CAs that a node trusts, and keeps its certificate and key. */
export async function writeTrust(directory: string, trusts: readonly Authority[]): Promise<void> {
  const [certificate, key] = await Promise.all(
    ['tls.crt', 'tls.key'].map((name) => readFile(join(directory, name), 'utf8')),
  );
  await mount(directory, { 'tls.crt': certificate as string, 'tls.key': key as string, 'ca.crt': bundle(trusts) });
}

function bundle(authorities: readonly Authority[]): string {
  return authorities.map(({ certificate }) => certificate.toString('pem')).join('\n');
}

/**
 * Mounts a Secret as the kubelet does. Each file is a symlink through `..data`, which points to the directory of the
 * newest content and is replaced atomically. The previous directory is removed afterwards.
 */
async function mount(directory: string, files: Readonly<Record<string, string>>): Promise<void> {
  await mkdir(directory, { recursive: true });
  const data = join(directory, '..data');
  const before = await readlink(data).catch(() => undefined);
  const newest = await mkdtemp(`${directory}/..`);
  for (const [name, text] of Object.entries(files)) await writeFile(join(newest, name), text, { mode: 0o600 });
  await symlink(basename(newest), `${data}_tmp`);
  await rename(`${data}_tmp`, data);
  if (before !== undefined) return await rm(join(directory, before), { recursive: true });
  for (const name of Object.keys(files)) await symlink(join('..data', name), join(directory, name));
}
