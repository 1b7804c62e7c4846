/** Installs, losses and updates that only an operator with Raft has. */
import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { procedure } from '../../harness/procedure.ts';
import { firstRollout, installDatabase, prepareDatabase } from '../database.ts';
import { type Install, isReady } from '../install.ts';
import { deployRaft, loseVolumes, membership, stateRecorded, votersRecorded } from '../raft.ts';
import type { Scenario } from '../scenario.ts';
import { Traffic } from '../traffic.ts';

/** The pods that were ready, and then unready, while `work` ran. */
async function flappingDuring(install: Install, work: Promise<void>): Promise<readonly string[]> {
  const wasReady = new Set<string>();
  const flapped = new Set<string>();
  const done = work.then(() => true);
  while (!(await Promise.race([done, sleep(500, false)]))) {
    for (const pod of await install.pods()) {
      if (isReady(pod)) wasReady.add(pod.metadata.name);
      else if (wasReady.has(pod.metadata.name)) flapped.add(pod.metadata.name);
    }
  }
  return [...flapped];
}

async function assertNoAdviceToRecover(install: Install): Promise<void> {
  for (const { metadata } of await install.pods())
    assert.doesNotMatch(await install.log(metadata.name), /k8sop-raft\S* (recover|discard)/);
}

export const scenarios: readonly Scenario[] = [
  {
    name: 'raft-all-in-one',
    usesAllInOne: true,
    async run(install) {
      install.build = install.cluster.options.allInOne ?? assert.fail('there is no image of the package k8sop');
      await installDatabase(install, 'raft');
      await votersRecorded(install, 3);
      await using traffic = await Traffic.start(install);
      await traffic.reconciled();
      await traffic.verify();
    },
  },
  {
    // The second pod takes longer than the 40 s for which the first waits, and DNS has cached that the last one does not exist.
    name: 'raft-slow-first-install',
    async run(install) {
      await prepareDatabase(install, 'raft');
      await install.apply({ SLOW_START: '1:38' });
      assert.deepEqual(await flappingDuring(install, firstRollout(install)), []);
      await assertNoAdviceToRecover(install);
    },
  },
  {
    name: 'raft-stop-after-install',
    async run(install) {
      await prepareDatabase(install, 'raft');
      await install.apply();
      assert.deepEqual(await flappingDuring(install, firstRollout(install)), []);
      await install.kubectl('scale', 'statefulset', install.name, '--replicas=0');
      await install.settled(0);
      assert.equal((await membership(install)).voters.length, 3);
    },
  },
  {
    // The leader removes pods 1 to 3 while pod 4 still terminates, and the StatefulSet deletes only ready pods out of turn.
    name: 'raft-five-to-one',
    async run(install) {
      await prepareDatabase(install, 'raft');
      install.flags = ['--replicas=5'];
      await install.apply({ SLOW_STOP: '15' });
      await install.rolledOut();
      await using traffic = await Traffic.start(install);
      await install.kubectl('scale', 'statefulset', install.name, '--replicas=1');
      await install.settled(1);
      await votersRecorded(install, 1);
      await traffic.verify();
    },
  },
  {
    name: 'raft-lost-majority',
    async run(install) {
      const [survivor, empty] = [`${install.name}-0`, `${install.name}-1`];
      await installDatabase(install, 'raft');
      await using traffic = await Traffic.start(install);
      await traffic.disrupted(async () => {
        await loseVolumes(install, 1, 2);
        await install.until('only the empty pod that has proven the loss is ready', async () => {
          const ready = (await install.pods()).filter(isReady).map(({ metadata }) => metadata.name);
          return ready.join() === empty && (await install.log(empty)).includes('the majority is lost');
        });
      });
      // Longer than a pod takes to turn unready. No request may fail meanwhile.
      const linesBefore = (await install.log(survivor)).split('\n').length;
      await sleep(20_000);
      const logged = (await install.log(survivor)).split('\n').slice(linesBefore - 1, -1);
      assert.ok(logged.length <= 5, `the member without a leader logged in 20 s:\n${logged.join('\n')}`);
      const [, advice = ''] = /"command":"([^"]+)"/.exec(await install.log(empty)) ?? [];
      await assert.rejects(install.cluster.run(['sh', '-c', advice]), /run it again with --accept-data-loss/);
      // The first call of the page only reports, and exits with 1.
      await install.paste(`set +e\n${procedure('how-to/back-up-and-recover.md', 'discard --accept-data-loss')}`);
      await install.settled(3);
      assert.equal((await votersRecorded(install, 3)).generation, 2);
      await deployRaft(install);
      await traffic.verify({ discardedReplicated: true });
    },
  },
  {
    name: 'raft-bad-release',
    async run(install) {
      await installDatabase(install, 'raft', 'deploy');
      await using traffic = await Traffic.start(install);
      const before = await votersRecorded(install, 3);
      const firstTwo = async () => (await install.pods()).slice(0, 2).map(({ metadata }) => metadata.uid);
      const untouched = await firstTwo();
      await assert.rejects(install.deploy('--env=CRASH=true'), (error: Error) => {
        assert.match(error.message, /-2 (has crashed|cannot start)[^]*the variable CRASH is set/);
        return error.message.includes(`--image ${install.build.image} --no-build`);
      });
      await traffic.reconciled();
      assert.deepEqual(await firstTwo(), untouched);
      assert.match(await install.deploy(), /^ready +3 of 3 pods/m);
      assert.deepEqual(await membership(install), before);
      await traffic.verify();
    },
  },
  {
    name: 'raft-uninstall',
    async run(install) {
      await installDatabase(install, 'raft', 'deploy');
      await using traffic = await Traffic.start(install);
      const before = await votersRecorded(install, 3);
      await assert.rejects(install.uninstall(), /UNINSTALL_BLOCKED/); // the objects need its conversion
      await traffic.verify();
      await traffic[Symbol.asyncDispose]();
      await install.cluster.kubectl('delete', `databases.${install.name}.example.com`, '--all', '--all-namespaces');
      await install.uninstall();
      const kinds = 'pods,statefulsets,services,poddisruptionbudgets,networkpolicies,roles,rolebindings';
      assert.equal(await install.kubectl('get', kinds, '--output=name'), '');
      // The volumes and the membership ConfigMap stay, so the next deploy continues with the same cluster.
      assert.deepEqual(await membership(install), before);
      assert.match(await install.deploy(), /^ready +3 of 3 pods/m);
      const { clusterId, voters } = await membership(install);
      assert.deepEqual([clusterId, voters], [before.clusterId, before.voters]);
      await using resumed = await Traffic.start(install);
      await resumed.verify();
    },
  },
  {
    name: 'raft-reinstall-empty',
    async run(install) {
      await installDatabase(install, 'raft', 'helm');
      await using traffic = await Traffic.start(install);
      await stateRecorded(install);
      await traffic.disrupted(async () => {
        await install.helm('uninstall');
        await install.kubectl('delete', 'persistentvolumeclaims', '--all');
        await install.settled(0);
        await install.helm('install', await install.chart());
        await install.until('the last pod waits for a person', async () =>
          (await install.log(`${install.name}-2`)).includes('the majority is lost'),
        );
        assert.equal((await membership(install)).generation, 1);
        // The first call of the page only reports, and exits with 1.
        await install.paste(`set +e\n${procedure('how-to/back-up-and-recover.md', 'discard --accept-data-loss')}`);
        await install.settled(3);
      });
      await traffic.verify({ discardedReplicated: true });
    },
  },
];
