/**
 * Peer certificates that the replicas issue and renew themselves. Each replica watches the Secret and copies it into the files that
 * its transport reloads. A mounted Secret would reach the first pod up to a minute late, and would hold the CA's key.
 */
import { existsSync, renameSync, writeFileSync } from 'node:fs';
import { CertificateKeeper } from '@k8sop/certificates';
import { RaftError } from '@k8sop/raft-core';
import type { TlsFiles } from '@k8sop/raft-grpc/internal/tls-config';
import { sleep } from '@k8sop/runtime';
import type { ElectionPorts, OpenElection } from '../../election.ts';
import type { RaftSettings } from '../settings/raft-settings.ts';
import { openRaftElection } from './raft-election.ts';

/** How long a start waits for the Secret. A restarted container still has its files, and must vote without the API server. */
const waitMs = { withoutFiles: 20_000, withFiles: 3_000 };

/** Opens the election once the files exist. @throws `RAFT_INVALID_OPTION` if the Secret `secretName` yields none in time. */
export async function openWithManagedCertificates(
  settings: RaftSettings,
  { secretName, files }: { readonly secretName: string; readonly files: TlsFiles },
  ports: ElectionPorts,
): Promise<OpenElection> {
  const { service, namespace, clusterDomain } = settings;
  const written = new AbortController();
  const keeper = new CertificateKeeper(
    {
      purpose: 'peer',
      secret: { namespace, name: secretName },
      hosts: [`*.${service}.${namespace}.svc.${clusterDomain}`],
      targets: [],
      isExternal: false,
      isOurs: () => false,
      present: ({ certificate, key }, trusted) => {
        replaceFile(files.caFile, trusted);
        replaceFile(files.keyFile, key);
        replaceFile(files.certFile, certificate);
        written.abort();
      },
    },
    ports,
  );
  keeper.start();
  try {
    const limitMs = existsSync(files.certFile) ? waitMs.withFiles : waitMs.withoutFiles;
    await sleep(ports.clock, limitMs, written).catch(() => {});
    if (!existsSync(files.certFile)) {
      const message = `raft: no peer certificate from Secret ${namespace}/${secretName} after ${limitMs / 1_000} s: ${keeper.waitsFor}`;
      throw new RaftError('RAFT_INVALID_OPTION', message);
    }
    const election = await openRaftElection(settings, ports);
    const close = election[Symbol.asyncDispose].bind(election);
    return Object.assign(election, {
      [Symbol.asyncDispose]: async () => void (await Promise.all([close(), keeper[Symbol.asyncDispose]()])),
    });
  } catch (error) {
    await keeper[Symbol.asyncDispose]();
    throw error;
  }
}

function replaceFile(path: string, content: string): void {
  writeFileSync(`${path}.new`, content, { mode: 0o600 });
  renameSync(`${path}.new`, path);
}
