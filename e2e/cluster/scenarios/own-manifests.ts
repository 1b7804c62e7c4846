/** Raft runs on manifests that a user has written by hand. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { firstRollout } from '../database.ts';
import { type Install, withLowCpuRequest } from '../install.ts';
import { membership, votersRecorded } from '../raft.ts';
import type { Scenario } from '../scenario.ts';
import { Traffic } from '../traffic.ts';

/** `own-manifests.yaml`, with this install's names, kinds, image and variables. */
function ownManifests({ name, env, build }: Install): string {
  const code = readFileSync(new URL('own-manifests.yaml', import.meta.url), 'utf8');
  const variables = Object.entries(env).map(([key, value]) => `\n            - { name: ${key}, value: '${value}' }`);
  return withLowCpuRequest(code)
    .replaceAll('my-operator', name)
    .replaceAll('[example.com], resources: [webapps', `[${name}.example.com], resources: [databases`)
    .replace('[apps], resources: [deployments]', "[''], resources: [configmaps]")
    .replace(/(?<=image: ).+/, build.image)
    .replace(/ env:$/m, `$&${variables.join('')}`);
}

async function podUids(install: Install): Promise<readonly string[]> {
  return (await install.pods()).map(({ metadata }) => metadata.uid);
}

export const scenarios: readonly Scenario[] = [
  {
    name: 'raft-own-manifests',
    async run(install) {
      const { cluster, name } = install;
      install.env['ELECTION'] = 'raft';
      await cluster.addVolumes(name, 3);
      const printCrd = ['node_modules/.bin/k8sop-manifests', 'src/operators/database.ts', '--only', 'definitions'];
      await cluster.apply(await cluster.run(printCrd, { cwd: install.build.project, env: install.env }));
      const input = ownManifests(install);
      await cluster.run(['kubectl', 'apply', '--server-side', '--namespace', name, '-f', '-'], { input });
      await firstRollout(install);
      const before = await votersRecorded(install, 3);
      await using traffic = await Traffic.start(install, ['v1']);

      await install.crash(await traffic.reconciled());
      await install.settled(3);

      const oldPods = await podUids(install);
      await install.kubectl('rollout', 'restart', 'statefulset', name);
      await install.rolledOut();
      await install.settled(3);
      assert.deepEqual(
        (await podUids(install)).filter((uid) => oldPods.includes(uid)),
        [],
      );

      await traffic.verify();
      assert.deepEqual(await membership(install), before);
      for (const { metadata } of await install.pods())
        assert.doesNotMatch(await install.log(metadata.name), /plaintext|kept in memory|forbidden/i);
    },
  },
];
