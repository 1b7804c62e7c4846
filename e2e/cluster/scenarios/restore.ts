/** The manual's procedures for volumes that come back, with the commands of their page. */
import assert from 'node:assert/strict';
import { procedure } from '../../harness/procedure.ts';
import { prepareDatabase } from '../database.ts';
import type { Install } from '../install.ts';
import { deployRaft, loseVolumes, membership, replaceDisk, votersRecorded } from '../raft.ts';
import type { Scenario } from '../scenario.ts';
import { Traffic } from '../traffic.ts';

const page = 'how-to/back-up-and-recover.md';
const ordinals = [0, 1, 2];

const claimOf = (install: Install, ordinal: number): string => `data-${install.name}-${ordinal}`;

/** The pod's next claim gets the volume with its backup. */
function restoreVolume(install: Install, ordinal: number): Promise<void> {
  return install.cluster.addLocalDisks(install.name, [{ name: claimOf(install, ordinal), node: 'node1' }]);
}

async function logged(install: Install, ordinal: number, excerpt: string): Promise<void> {
  const pod = `${install.name}-${ordinal}`;
  await install.until(`${pod} logs "${excerpt}"`, async () => (await install.log(pod)).includes(excerpt));
}

/** Pod 0 ends as the only voter of the earlier cluster. The ConfigMap names the later cluster of pods 1 and 2. Returns their ids. */
async function startTwoClusters(install: Install): Promise<{ earlier: string; later: string }> {
  await prepareDatabase(install, 'raft');
  install.flags = ['--replicas=1'];
  await install.apply();
  await install.rolledOut();
  const earlier = await votersRecorded(install, 1);
  await install.uninstall();
  await install.cluster.backUp(install.name, claimOf(install, 0));
  await install.paste(procedure('how-to/run-raft.md', 'kubectl delete pvc --selector'));

  install.flags = ['--replicas=3'];
  await deployRaft(install);
  const later = await votersRecorded(install, 3);
  await restoreVolume(install, 0);
  await loseVolumes(install, 0);
  await logged(install, 0, 'has stopped writing');
  return { earlier: earlier.clusterId, later: later.clusterId };
}

async function assertOnlyCluster(install: Install, clusterId: string): Promise<void> {
  await deployRaft(install);
  assert.equal((await votersRecorded(install, 3)).clusterId, clusterId);
  await using traffic = await Traffic.start(install);
  await traffic.verify();
}

async function annotateDatabases({ cluster, name, objectNamespace }: Install, change: string): Promise<void> {
  await cluster.kubectl('annotate', `databases.${name}.example.com`, '--all', '--namespace', objectNamespace, change);
}

export const scenarios: readonly Scenario[] = [
  {
    name: 'raft-restore-volumes',
    needsOwnVolumes: true,
    async run(install) {
      install.env['PAUSABLE'] = 'true';
      await prepareDatabase(install, 'raft');
      await deployRaft(install);
      const before = await votersRecorded(install, 3);
      await using traffic = await Traffic.start(install);
      await traffic.disrupted(async () => {
        // Nothing is replicated after the backup, so the oracle can demand every value.
        await annotateDatabases(install, 'k8sop.dev/paused=true');
        for (const ordinal of ordinals) await install.cluster.backUp(install.name, claimOf(install, ordinal));
        await loseVolumes(install, 1, 2);
        await logged(install, 1, 'the majority is lost');

        await install.paste(procedure(page, '--replicas 0'));
        await install.kubectl('delete', 'pvc', '--all');
        for (const ordinal of ordinals) await restoreVolume(install, ordinal);
        await install.paste(procedure(page, 'kubectl scale statefulset my-operator --replicas 3'));
        await install.settled(3);
      });
      await annotateDatabases(install, 'k8sop.dev/paused-');
      await deployRaft(install);
      assert.deepEqual(await membership(install), before);
      await traffic.verify();
    },
  },
  {
    name: 'raft-two-clusters-later',
    needsOwnVolumes: true,
    async run(install) {
      const { later } = await startTwoClusters(install);
      await replaceDisk(install, 0);
      await assertOnlyCluster(install, later);
    },
  },
  {
    name: 'raft-two-clusters-earlier',
    needsOwnVolumes: true,
    async run(install) {
      const { earlier } = await startTwoClusters(install);
      await install.paste(procedure(page, 'kubectl delete pod my-operator-1 my-operator-2'));
      await assertOnlyCluster(install, earlier);
    },
  },
];
