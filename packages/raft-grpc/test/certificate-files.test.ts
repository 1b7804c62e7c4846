/** Reloads of three files that are written one after the other: what is reported, what is used, and when. */
import { execFileSync } from 'node:child_process';
import { appendFileSync, mkdtempSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { open } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { caRotationStepMs, CertificateFiles } from '../src/certificate-files.ts';
import type { TlsFiles } from '../src/tls-config.ts';
import { Authority, writeNode } from './certificates.ts';
import { holdTimers } from './held-timers.ts';

const directory = mkdtempSync(join(tmpdir(), 'k8sop-certificate-files-'));
const neverMs = 2 ** 30;
let ours: Authority;

beforeAll(async () => {
  ours = await Authority.create('ours');
});
afterAll(() => rmSync(directory, { recursive: true, force: true }));

let count = 0;
function issued(change: { validForMs?: number } = {}): Promise<TlsFiles> {
  count += 1;
  const options = { signer: ours, trusts: [ours], dnsName: 'a.example', ...change };
  return writeNode(join(directory, `${count}`), options);
}

function copy(from: string, to: string): void {
  writeFileSync(to, readFileSync(from));
}

/** Opened files, and the problems reported for them. */
async function opened(): Promise<{
  files: TlsFiles;
  certificates: CertificateFiles;
  reported: string[];
  rotated: Buffer[];
}> {
  const files = await issued();
  const reported: string[] = [];
  const rotated: Buffer[] = [];
  const certificates = await CertificateFiles.open(files, neverMs, (message) => void reported.push(message));
  certificates.onRotated(() => void rotated.push(certificates.current.cert));
  return { files, certificates, reported, rotated };
}

describe('a reload between the writes of two files', () => {
  it('reports nothing and keeps the good content, and the next reload uses the new content', async () => {
    const { files, certificates, reported, rotated } = await opened();
    const before = certificates.current;
    const next = await issued();
    copy(next.certFile, files.certFile);
    await certificates.reload();
    expect([certificates.current, rotated]).toEqual([before, []]);
    copy(next.keyFile, files.keyFile);
    await certificates.reload();
    expect(certificates.current.key).toEqual(readFileSync(next.keyFile));
    expect(rotated).toEqual([readFileSync(next.certFile)]);
    expect(reported).toEqual([]);
  });

  it('reports nothing while the content differs each time', async () => {
    const { files, certificates, reported } = await opened();
    for (let i = 0; i < 5; i += 1) {
      copy((await issued()).certFile, files.certFile);
      await certificates.reload();
    }
    expect(reported).toEqual([]);
  });

  it('is forgotten once a reload succeeds', async () => {
    const { files, certificates, reported } = await opened();
    for (let i = 0; i < 3; i += 1) {
      renameSync(files.keyFile, `${files.keyFile}.away`);
      await certificates.reload();
      renameSync(`${files.keyFile}.away`, files.keyFile);
      await certificates.reload();
    }
    expect(reported).toEqual([]);
  });

  it('does not keep a node from starting', async () => {
    const files = await issued();
    const key = readFileSync(files.keyFile);
    const other = await issued();
    rmSync(files.keyFile);
    execFileSync('mkfifo', [files.keyFile]); // its reader gets what is written here, and not before
    const opening = CertificateFiles.open(files, neverMs, () => {});
    const pipe = await open(files.keyFile, 'w'); // there is a reader now
    writeFileSync(`${files.keyFile}.new`, key);
    renameSync(`${files.keyFile}.new`, files.keyFile);
    await pipe.writeFile(readFileSync(other.keyFile));
    await pipe.close();
    const certificates = await opening;
    expect(certificates.current.key).toEqual(key);
    certificates.close();
  });
});

describe('a persistent problem', () => {
  it.each([
    {
      problem: 'the key of another certificate',
      change: async (files: TlsFiles) => copy((await issued()).keyFile, files.keyFile),
      says: /keyFile \S+ is not the private key of \S+tls\.crt$/,
    },
    {
      problem: 'a file that is gone',
      change: async (files: TlsFiles) => rmSync(files.caFile),
      says: /caFile \S+ cannot be read \(ENOENT\): mount the Secret there, or correct the path$/,
    },
    {
      problem: 'a certificate that has expired',
      change: async (files: TlsFiles) => copy((await issued({ validForMs: -60_000 })).certFile, files.certFile),
      says: /certFile \S+ expired on .*; renew it$/,
    },
  ])('is reported when it is found again: $problem', async ({ change, says }) => {
    const { files, certificates, reported, rotated } = await opened();
    await change(files);
    await certificates.reload();
    expect(reported).toEqual([]);
    await certificates.reload();
    expect(reported).toEqual([expect.stringMatching(says)]);
    expect(rotated).toEqual([]);
  });
});

describe('a CA that is replaced in one step', () => {
  it('is trusted together with the old CA before its certificate is presented, and for as long afterwards', async () => {
    const timePasses = holdTimers(caRotationStepMs);
    const { files, certificates, rotated } = await opened();
    const before = certificates.current;
    const signer = await Authority.create('theirs');
    await writeNode(join(files.certFile, '..'), { signer, trusts: [signer], dnsName: 'a.example' });
    const [cert, ca] = [readFileSync(files.certFile), readFileSync(files.caFile)];
    const both = Buffer.concat([ca, Buffer.from('\n'), before.ca]);
    await certificates.reload();
    expect(certificates.current).toEqual({ ...before, ca: both });
    await certificates.reload(); // the same content again changes nothing
    timePasses();
    expect(certificates.current).toMatchObject({ cert, ca: both });
    timePasses();
    expect(certificates.current).toMatchObject({ cert, ca });
    expect(rotated).toEqual([before.cert, cert, cert]);
    vi.restoreAllMocks();
  });

  it('has its certificate presented immediately if the previous CA file held both CAs', async () => {
    const { files, certificates } = await opened();
    const signer = await Authority.create('theirs');
    const next = await issued();
    await writeNode(join(next.certFile, '..'), { signer, trusts: [signer], dnsName: 'a.example' });
    appendFileSync(files.caFile, `\n${readFileSync(next.caFile, 'utf8')}`);
    await certificates.reload();
    for (const file of ['certFile', 'keyFile', 'caFile'] as const) copy(next[file], files[file]);
    await certificates.reload();
    expect(certificates.current.cert).toEqual(readFileSync(next.certFile));
  });
});

describe('two concurrent reloads', () => {
  it('share one read, so that they do not confirm a transient problem', async () => {
    const { files, certificates, reported } = await opened();
    rmSync(files.keyFile);
    await Promise.all([certificates.reload(), certificates.reload(), certificates.reload()]);
    expect(reported).toEqual([]);
  });
});
