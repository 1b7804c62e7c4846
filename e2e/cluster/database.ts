/** Installs `operators/database.ts` with both webhooks and three replicas. */
import assert from 'node:assert/strict';
import type { Install } from './install.ts';
import { createPeerCertificate, votersSeenBy } from './raft.ts';

export type Election = 'lease' | 'raft';

/** Prepares the environment and, for Raft, volumes and the peers' certificate. Returns the folder of that certificate. */
export async function prepareDatabase(install: Install, election: Election): Promise<string | undefined> {
  Object.assign(install.env, { ELECTION: election, RELEASE: '2', VALIDATE: 'true', ...install.env });
  install.flags = ['--replicas=3'];
  if (election === 'lease') return undefined;
  await install.cluster.addVolumes(install.name, 6);
  return await createPeerCertificate(install);
}

/** Waits for the first rollout, and asserts that a Raft cluster has three voters at that moment. */
export async function firstRollout(install: Install): Promise<void> {
  const beganMs = performance.now();
  await install.rolledOut();
  install.notes.push(`installed in ${Math.round((performance.now() - beganMs) / 1_000)} s`);
  if (install.env['ELECTION'] === 'raft') assert.equal(await votersSeenBy(install, 2), 3, 'voters after the rollout');
}

export async function installDatabase(
  install: Install,
  election: Election,
  tool: 'kubectl' | 'helm' = 'kubectl',
): Promise<void> {
  await prepareDatabase(install, election);
  if (tool === 'helm') await install.helm('install', await install.chart());
  else await install.apply();
  await firstRollout(install);
}
