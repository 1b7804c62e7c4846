/** What scenarios need for an install with Raft. */
import { mkdtemp } from 'node:fs/promises';
import { join } from 'node:path';
import type { Install } from './install.ts';

/** Creates the Secret with the peers' certificate, by the commands of `docs/how-to/certificates.md`. Returns the files' folder. */
export async function createPeerCertificate(install: Install): Promise<string> {
  const { cluster, name } = install;
  const cwd = await mkdtemp(join(cluster.scratch, 'tls-'));
  const key = '-newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes';
  const extensions = `-addext subjectAltName=DNS:*.${name}-peers.${name}.svc.cluster.local -addext extendedKeyUsage=serverAuth,clientAuth`;
  for (const args of [
    `req -x509 ${key} -days 3650 -subj /CN=peers -addext keyUsage=critical,keyCertSign,cRLSign -keyout ca.key -out ca.crt`,
    `req ${key} -subj /CN=${name} ${extensions} -keyout tls.key -out tls.csr`,
    'x509 -req -in tls.csr -CA ca.crt -CAkey ca.key -CAcreateserial -days 90 -copy_extensions copy -out tls.crt',
  ])
    await cluster.run(['openssl', ...args.split(' ')], { cwd });
  await createPeerSecret(install, cwd);
  return cwd;
}

export async function createPeerSecret(install: Install, folder: string): Promise<void> {
  const files = ['tls.crt', 'tls.key', 'ca.crt'].map((file) => `--from-file=${join(folder, file)}`);
  await install.kubectl('create', 'secret', 'generic', `${install.name}-tls`, '--type=kubernetes.io/tls', ...files);
}

export interface Membership {
  readonly clusterId: string;
  readonly generation: number;
  readonly voters: readonly { readonly id: number; readonly uuid: string }[];
  readonly pendingVoters: unknown;
}

/** The content of the membership ConfigMap. */
export async function membership({ cluster, name }: Install): Promise<Membership> {
  const path = `/api/v1/namespaces/${name}/configmaps/raft-${name}`;
  const { data } = await cluster.json<{ data: { 'record.json': string } }>('GET', path);
  return JSON.parse(data['record.json']) as Membership;
}

/** Waits until the ConfigMap names that many voters. */
export function votersRecorded(install: Install, count: number): Promise<Membership> {
  return install.until(`the cluster has ${count} voters`, async () => {
    const found = await membership(install);
    return found.voters.length === count && found.pendingVoters === null && found;
  });
}

/** How many voters the pod knows of now. The ConfigMap follows a moment later. */
export async function votersSeenBy({ cluster, name }: Install, ordinal: number): Promise<number> {
  const path = `/api/v1/namespaces/${name}/pods/${name}-${ordinal}:8081/proxy/raft`;
  const { members } = await cluster.json<{ members: readonly { role: string }[] }>('GET', path);
  return members.filter(({ role }) => role === 'voter').length;
}

/** Deletes the claims and the pods, as "Replace a disk" says. */
export async function loseVolumes(install: Install, ...ordinals: readonly number[]): Promise<void> {
  const pods = ordinals.map((ordinal) => `${install.name}-${ordinal}`);
  await install.kubectl('delete', 'persistentvolumeclaims', '--wait=false', ...pods.map((pod) => `data-${pod}`));
  await install.kubectl('delete', 'pods', ...pods);
}
