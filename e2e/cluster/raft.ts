/** What scenarios need for an install with Raft. */
import assert from 'node:assert/strict';
import { mkdtemp } from 'node:fs/promises';
import { join } from 'node:path';
import { procedure } from '../harness/procedure.ts';
import type { Install } from './install.ts';

/** Creates the Secret with the peers' certificate, by the commands of `docs/how-to/run-raft.md`. Returns the files' folder. */
export async function createPeerCertificate(install: Install): Promise<string> {
  const cwd = await mkdtemp(join(install.cluster.scratch, 'tls-'));
  await install.paste(procedure('how-to/run-raft.md', '-keyout ca.key'), cwd);
  await createPeerSecret(install, cwd);
  return cwd;
}

/** Issues a new certificate with the CA in `folder`. */
export async function createPeerSecret(install: Install, folder: string): Promise<void> {
  await install.paste(procedure('how-to/run-raft.md', 'kubectl create secret'), folder);
}

export interface Membership {
  readonly clusterId: string;
  readonly generation: number;
  readonly voters: readonly { readonly id: number; readonly uuid: string }[];
  readonly pendingVoters: unknown;
}

async function storedRecord({ cluster, name }: Install): Promise<Membership & { readonly holdsState?: boolean }> {
  const path = `/api/v1/namespaces/${name}/configmaps/raft-${name}`;
  const { data } = await cluster.json<{ data: { 'record.json': string } }>('GET', path);
  return JSON.parse(data['record.json']) as Membership;
}

/** The content of the membership ConfigMap, without the note of a state, which a leader adds at any time. */
export async function membership(install: Install): Promise<Membership> {
  const { holdsState: _, ...rest } = await storedRecord(install);
  return rest;
}

export async function stateRecorded(install: Install): Promise<void> {
  await install.until('the leader has noted its state', async () => (await storedRecord(install)).holdsState);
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

/** Deletes the claims and the pods, and does not wait for their successors. */
export async function loseVolumes(install: Install, ...ordinals: readonly number[]): Promise<void> {
  const pods = ordinals.map((ordinal) => `${install.name}-${ordinal}`);
  await install.kubectl('delete', 'persistentvolumeclaims', '--wait=false', ...pods.map((pod) => `data-${pod}`));
  await install.kubectl('delete', 'pods', ...pods);
}

export async function replaceDisk(install: Install, ordinal: number): Promise<void> {
  const names = { 'my-operator-1': `my-operator-${ordinal}` };
  await install.paste(procedure('how-to/back-up-and-recover.md', 'kubectl delete pvc data-', names));
}

/** An ordinary deploy, which must work after every procedure. The resources are those of `install.apply()`. */
export async function deployRaft(install: Install): Promise<string> {
  install.settings['resources'] = { requests: { cpu: '10m', memory: '256Mi' }, limits: { memory: '512Mi' } };
  const output = await install.deploy();
  assert.match(output, /^ready +3 of 3 pods/m);
  return output;
}
