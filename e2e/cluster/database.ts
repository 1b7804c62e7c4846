/** Installs `operators/database.ts` with both webhooks and three replicas. */
import assert from 'node:assert/strict';
import type { Install } from './install.ts';
import { createPeerCertificate, votersRecorded, votersSeenBy } from './raft.ts';
import { Traffic } from './traffic.ts';

export type Election = 'lease' | 'raft';
export type Tool = 'kubectl' | 'helm' | 'deploy';

/** Prepares the environment and, for Raft, volumes. The peers' certificates are managed, which is the default. */
export async function prepareDatabase(install: Install, election: Election): Promise<void> {
  Object.assign(install.env, { ELECTION: election, RELEASE: '2', VALIDATE: 'true', ...install.env });
  install.flags = ['--replicas=3'];
  if (election === 'lease') return;
  await install.cluster.addVolumes(install.name, 6);
}

/** Prepares Raft with a Secret that the user creates. Returns the folder of that certificate. */
export async function prepareWithOwnSecret(install: Install): Promise<string> {
  await prepareDatabase(install, 'raft');
  install.env['CERTIFICATES'] = 'secret';
  return await createPeerCertificate(install);
}

/** Waits for the first rollout, and asserts that a Raft cluster has three voters at that moment. */
export async function firstRollout(install: Install): Promise<void> {
  const [beganMs, beganAt] = [performance.now(), Date.now()];
  await install.rolledOut();
  const seconds = Math.round((performance.now() - beganMs) / 1_000);
  install.figures.installSeconds ??= seconds;
  const logs = await Promise.all(
    (await install.pods()).map(({ metadata }) => install.log(metadata.name).catch(() => '')),
  );
  const led = [...logs.join('').matchAll(/"time":"([^"]+)".*"controller leads"/g)].map(([, time = '']) =>
    Date.parse(time),
  );
  const ledMs = Math.min(...led) - beganAt; // negative after `k8sop deploy`, which has waited for the pods
  if (ledMs > 0 && Number.isFinite(ledMs)) install.figures.firstLeaderMs ??= ledMs;
  install.notes.push(`installed in ${seconds} s`);
  if (install.env['ELECTION'] === 'raft') assert.equal(await votersSeenBy(install, 2), 3, 'voters after the rollout');
}

export async function installDatabase(install: Install, election: Election, tool: Tool = 'kubectl'): Promise<void> {
  await prepareDatabase(install, election);
  if (tool === 'helm') await install.helm('install', await install.chart());
  else if (tool === 'deploy') await install.deploy();
  else await install.apply();
  await firstRollout(install);
}

type Event = (install: Install, traffic: Traffic, election: Election) => Promise<void>;

/** Installs the operator, lets `event` happen under traffic, and verifies the traffic. */
export function during(event: Event, tool: Tool = 'kubectl', env: Readonly<Record<string, string>> = {}) {
  return async (install: Install, election: Election): Promise<void> => {
    Object.assign(install.env, env);
    await installDatabase(install, election, tool);
    await using traffic = await Traffic.start(install);
    const before = election === 'raft' ? await votersRecorded(install, 3) : undefined;
    await event(install, traffic, election);
    await install.settled(3);
    await traffic.verify();
    if (before === undefined) return;
    const after = await votersRecorded(install, 3);
    assert.deepEqual([after.clusterId, after.generation], [before.clusterId, 1]);
  };
}
