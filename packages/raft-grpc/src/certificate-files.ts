/**
 * Certificate, key and CA from files, reloaded while they are in use. Files that become invalid are reported, and the
 * last good content stays in use. No part of a key appears in an error.
 *
 * The three files cannot be read atomically. A read between two writes, or while the kubelet swaps directories, may
 * find a key that belongs to another certificate. That resolves itself, so a problem is reported only if two
 * consecutive reads find it in the same content.
 *
 * A CA may be replaced in one step, as cert-manager does, and reaches the nodes at different times. So each node first
 * trusts both CAs, then presents its new certificate, and then stops trusting the old CA. It waits between the steps
 * for the slowest node.
 */
import { createHash, type X509Certificate } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import { createSecureContext } from 'node:tls';
import { RaftError } from '@k8sop/raft-core';
import { type CertificateExpiry, certificateExpiry, certificatesIn, isIssuedBy } from './certificate-expiry.ts';
import type { TlsFiles } from './tls-config.ts';

export interface Certificates {
  readonly cert: Buffer;
  readonly key: Buffer;
  readonly ca: Buffer;
}

/** The kubelet needs 30 to 90 seconds to sync a changed Secret into every pod. */
export const caRotationStepMs = 120_000;

export class CertificateFiles {
  readonly #files: TlsFiles;
  readonly #onProblem: (message: string) => void;
  readonly #isTrusted: () => boolean;
  readonly #onRotated = new Set<() => void>();
  #current: Certificates;
  /** The content of the last good read. */
  #found: Certificates;
  /** The timer of the next rotation step. */
  #step: NodeJS.Timeout | undefined;
  #timer: NodeJS.Timeout | undefined;
  #reloading: Promise<void> | undefined;
  /** The problem that the last read found, with a hash of the content. */
  #suspect: string | undefined;

  private constructor(
    files: TlsFiles,
    current: Certificates,
    onProblem: (message: string) => void,
    isTrusted: () => boolean,
  ) {
    this.#files = files;
    this.#current = current;
    this.#found = current;
    this.#onProblem = onProblem;
    this.#isTrusted = isTrusted;
  }

  /**
   * Invalid files are read a second time before this throws. `isTrusted`: whether any peer trusts the certificate in
   * use; if none does, the next certificate is used immediately.
   * @throws `RAFT_INVALID_OPTION` naming the file and what is wrong with it, an expired certificate included.
   */
  static async open(
    files: TlsFiles,
    reloadMs: number,
    onProblem: (message: string) => void,
    isTrusted: () => boolean = () => true,
  ): Promise<CertificateFiles> {
    const first = await readCertificates(files).catch(() => readCertificates(files));
    const opened = new CertificateFiles(files, first, onProblem, isTrusted);
    opened.#timer = setInterval(() => void opened.reload(), reloadMs).unref();
    return opened;
  }

  get current(): Certificates {
    return this.#current;
  }

  get expiry(): CertificateExpiry {
    return certificateExpiry(this.#current);
  }

  /** Calls back after each change of the certificates in use. Returns a function that stops it. */
  onRotated(callback: () => void): () => void {
    this.#onRotated.add(callback);
    return () => this.#onRotated.delete(callback);
  }

  /**
   * Reads the files, or joins the read in progress. Never rejects: the last good content stays, and a problem is
   * reported once two consecutive reads find it in the same content.
   */
  reload(): Promise<void> {
    this.#reloading ??= this.#readAgain().finally(() => {
      this.#reloading = undefined;
    });
    return this.#reloading;
  }

  async #readAgain(): Promise<void> {
    const found = await readFiles(this.#files);
    try {
      const next = checked(this.#files, found);
      this.#suspect = undefined;
      const { cert, key, ca } = this.#found;
      if (next.cert.equals(cert) && next.key.equals(key) && next.ca.equals(ca)) return;
      this.#found = next;
      this.#use(this.#isTrusted() ? stepsBetween(this.#current, next, ca) : [next]);
    } catch (error) {
      const { message } = error as Error;
      const suspect = `${message} ${fingerprint(found)}`;
      if (suspect === this.#suspect) this.#onProblem(message);
      this.#suspect = suspect;
    }
  }

  #use([first, ...later]: readonly Certificates[]): void {
    clearTimeout(this.#step);
    if (first === undefined) return;
    this.#current = first;
    if (later.length > 0) this.#step = setTimeout(() => this.#use(later), caRotationStepMs).unref();
    for (const callback of this.#onRotated) callback();
  }

  close(): void {
    clearInterval(this.#timer);
    clearTimeout(this.#step);
  }
}

/**
 * The rotation steps. One step suffices if the new CAs include the issuer of the certificate in use. If the previous CA file has held both
 * issuers, the peers already trust the new certificate, and may drop the old CA at any moment. So the new certificate is presented immediately.
 */
function stepsBetween(before: Certificates, next: Certificates, previousCaFile: Buffer): readonly Certificates[] {
  if (isIssuedBy(before.cert, next.ca)) return [next];
  const ca = Buffer.concat([next.ca, Buffer.from('\n'), before.ca]);
  const expiresSoon = certificateExpiry(before).certExpiresAtMs <= Date.now() + caRotationStepMs;
  const wereBothTrusted = [before, next].every(({ cert }) => isIssuedBy(cert, previousCaFile));
  return [...(expiresSoon || wereBothTrusted ? [] : [{ ...before, ca }]), { ...next, ca }, next];
}

/** The content of each file, or its read error. */
type Found = { readonly [K in keyof Certificates]: Buffer | NodeJS.ErrnoException };

async function readCertificates(files: TlsFiles): Promise<Certificates> {
  return checked(files, await readFiles(files));
}

async function readFiles({ certFile, keyFile, caFile }: TlsFiles): Promise<Found> {
  const read = (path: string): Promise<Buffer | NodeJS.ErrnoException> =>
    readFile(path).catch((error: NodeJS.ErrnoException) => error);
  const [cert, key, ca] = await Promise.all([read(certFile), read(keyFile), read(caFile)]);
  return { cert, key, ca };
}

function checked(files: TlsFiles, found: Found): Certificates {
  const content = {
    cert: readable('certFile', files.certFile, found.cert),
    key: readable('keyFile', files.keyFile, found.key),
    ca: readable('caFile', files.caFile, found.ca),
  };
  assertCertificate('certFile', files.certFile, content.cert);
  assertCertificate('caFile', files.caFile, content.ca);
  try {
    createSecureContext(content);
  } catch {
    throw invalid('keyFile', files.keyFile, `is not the private key of ${files.certFile}`);
  }
  return content;
}

function readable(field: string, path: string, found: Buffer | NodeJS.ErrnoException): Buffer {
  if (found instanceof Error)
    throw invalid(field, path, `cannot be read (${found.code}): mount the Secret there, or correct the path`);
  return found;
}

/** Identifies contents without keeping them. */
function fingerprint({ cert, key, ca }: Found): string {
  const hash = createHash('sha256');
  for (const part of [cert, key, ca]) {
    const bytes = part instanceof Error ? Buffer.from(`${part.code}`) : part;
    hash.update(`${bytes.byteLength} `).update(bytes);
  }
  return hash.digest('hex');
}

/**
 * A chain expires with its first certificate. A CA bundle needs only one valid CA, because a rotation may leave the old
 * one in it.
 */
function assertCertificate(field: 'certFile' | 'caFile', path: string, pem: Buffer): void {
  let found: readonly X509Certificate[];
  try {
    found = certificatesIn(pem);
  } catch {
    throw invalid(field, path, 'holds a PEM certificate that cannot be read');
  }
  const [first] = found;
  if (first === undefined) throw invalid(field, path, 'holds no PEM certificate');
  const counting = field === 'certFile' ? [first] : found;
  if (counting.every(({ validTo }) => new Date(validTo).getTime() <= Date.now())) {
    throw invalid(field, path, `expired on ${first.validTo}; renew it`);
  }
}

function invalid(field: string, path: string, what: string): RaftError {
  return new RaftError('RAFT_INVALID_OPTION', `tls ${field} ${path} ${what}`);
}
