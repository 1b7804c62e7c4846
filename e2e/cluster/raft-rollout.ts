/** Rolls a Raft cluster from one release to another, under traffic. */
import assert from 'node:assert/strict';
import type { Build } from './cluster.ts';
import { prepareWithOwnSecret } from './database.ts';
import type { Install } from './install.ts';
import { type Membership, membership, votersRecorded } from './raft.ts';
import type { Traffic } from './traffic.ts';

/** Installs three replicas of that build. Returns their membership, which no rollout may change. */
export async function installRelease(install: Install, build: Build): Promise<Membership> {
  install.build = build;
  await prepareWithOwnSecret(install);
  delete install.env['CERTIFICATES']; // each release's default must keep using that Secret
  await install.apply();
  const recorded = await votersRecorded(install, 3);
  await install.settled(3);
  return recorded;
}

/** Replaces the pods with those of that build. Asserts that they reconcile, and that the membership is still `before`. */
export async function rollOut(install: Install, build: Build, traffic: Traffic, before: Membership): Promise<void> {
  install.build = build;
  await install.apply();
  await install.rolledOut();
  await traffic.reconciled();
  assert.deepEqual(await membership(install), before);
}
