/** The manual's scheduled backup, and its way back from volumes that were copied under writes, with the commands of their page. */
import assert from 'node:assert/strict';
import { mkdtemp } from 'node:fs/promises';
import { join } from 'node:path';
import { manifestsOf, procedure } from '../../harness/procedure.ts';
import { counter, firstCounter } from '../counter.ts';
import { installDatabase } from '../database.ts';
import type { Install } from '../install.ts';
import { deployRaft, membership, votersRecorded } from '../raft.ts';
import type { Scenario } from '../scenario.ts';
import { Traffic } from '../traffic.ts';

const page = 'how-to/back-up-and-recover.md';
const ordinals = [0, 1, 2];
/** Higher than the counter of an empty map gets in a short time. */
const savedCount = 50;

const claimsOf = ({ name }: Install): readonly string[] => ordinals.map((ordinal) => `data-${name}-${ordinal}`);

async function counterExceeds(install: Install, count: number): Promise<void> {
  await install.until(`the counter exceeds ${count}`, async () => (await counter(install)) > count);
}

async function underWrites(install: Install, backUp: () => Promise<void>): Promise<void> {
  await using traffic = await Traffic.start(install, ['v1']);
  await counterExceeds(install, savedCount);
  await backUp();
  await traffic.verify();
}

/** Deletes the Database and its ConfigMap, so that only the map has its counter. */
async function deleteDatabase({ cluster, name, objectNamespace }: Install): Promise<void> {
  await cluster.kubectl('delete', `databases.${name}.example.com`, 'v1', '-n', objectNamespace, '--cascade=foreground');
}

/** Deletes the membership ConfigMap, and the Database's ConfigMap with its counter. The Database stays. */
async function deleteConfigMaps(install: Install): Promise<void> {
  await install.kubectl('delete', 'configmap', `raft-${install.name}`);
  await install.cluster.kubectl('delete', 'configmap', 'v1', '-n', install.objectNamespace);
}

/** Copies the logs first, as a tool that sorts by name does, and the other files after further writes. */
async function copyFileByFile(install: Install, claims = claimsOf(install)): Promise<void> {
  const { cluster, name } = install;
  for (const claim of claims) await cluster.backUpFiles(name, claim, ['-path', '*/log/*']);
  await counterExceeds(install, (await counter(install)) + 5);
  for (const claim of claims) await cluster.backUpFiles(name, claim, ['!', '-path', '*/log/*']);
}

async function removeReplicas(install: Install): Promise<void> {
  await install.kubectl('delete', 'statefulset', install.name, '--cascade=foreground');
  await install.kubectl('delete', 'pvc', ...claimsOf(install));
}

async function startOnCopies(install: Install): Promise<void> {
  const claims = claimsOf(install).map((name) => ({ name, node: 'node1' }));
  await install.cluster.addLocalDisks(install.name, claims);
  await install.apply();
}

interface Advice {
  readonly remedy: string;
}

/** Waits until every pod has logged the message for all three quarantines, and asserts that none has led. Returns the advice of pod 0. */
async function adviceOfWaitingPods(install: Install, message: string): Promise<Advice> {
  const isAdvice = (line: string): boolean => line.includes(message) && line.includes('quarantined a state: 0, 1, 2');
  const logs = await install.until(`every pod logs "${message}"`, async () => {
    const found = await Promise.all(ordinals.map((ordinal) => install.log(`${install.name}-${ordinal}`)));
    return found.every((log) => log.split('\n').some(isAdvice)) && found;
  });
  assert.doesNotMatch(logs.join(''), /bootstrapping|controller leads/);
  return JSON.parse(logs.join('').split('\n').find(isAdvice) ?? '') as Advice;
}

/** A new folder in the project, where `npx` finds `k8sop-raft`. */
function backupFolder(install: Install): Promise<string> {
  return mkdtemp(join(install.build.project, 'backups-'));
}

/** Restores that file of the folder while a Database exists. Its first reconcile must find the map. */
async function restoreBesideDatabase(install: Install, folder: string, file: string): Promise<void> {
  const printed = await install.paste(
    procedure(page, '< my-operator-1.backup', { 'my-operator-1.backup': file }),
    folder,
  );
  assert.match(printed, /generation 2 has the state/);
  await votersRecorded(install, 3);
  await install.until('the Database is reconciled with the map', async () => (await counter(install)) > savedCount);
  const logs = await Promise.all(ordinals.map((ordinal) => install.log(`${install.name}-${ordinal}`)));
  assert.doesNotMatch(logs.join(''), /bootstrapping|the map has no counter/);
  await deployRaft(install);
}

async function assertRestored(install: Install): Promise<void> {
  await votersRecorded(install, 3);
  assert.ok((await firstCounter(install)) > savedCount, 'the first reconcile continues from the backup');
  await deployRaft(install);
}

export const scenarios: readonly Scenario[] = [
  {
    name: 'raft-torn-volumes',
    needsOwnVolumes: true,
    async run(install) {
      await installDatabase(install, 'raft');
      await underWrites(install, () => copyFileByFile(install));
      await deleteDatabase(install);
      await removeReplicas(install);
      await startOnCopies(install);
      await adviceOfWaitingPods(install, 'the majority is lost');
      assert.equal((await membership(install)).generation, 1);

      const folder = await backupFolder(install);
      const printed = await install.paste(`exec 2>&1\n${procedure(page, '"my-operator-$ordinal.backup"')}`, folder);
      assert.equal(printed.match(/and lacks the entries \d+ to \d+/g)?.length, 3, printed);
      assert.match(await install.paste(procedure(page, '< my-operator-1.backup'), folder), /generation 2 has the/);
      await assertRestored(install);
    },
  },
  {
    name: 'raft-torn-without-configmap',
    needsOwnVolumes: true,
    async run(install) {
      await installDatabase(install, 'raft');
      await underWrites(install, () => copyFileByFile(install));
      await removeReplicas(install);
      await deleteConfigMaps(install);
      await startOnCopies(install);
      const { remedy } = await adviceOfWaitingPods(install, 'an earlier cluster is quarantined');

      const cwd = await backupFolder(install);
      assert.match(remedy, / --container operator -- /);
      await install.paste(remedy.slice(remedy.indexOf('kubectl exec')), cwd);
      await restoreBesideDatabase(install, cwd, 'my-operator-0.backup');
    },
  },
  {
    name: 'raft-torn-beside-intact',
    needsOwnVolumes: true,
    async run(install) {
      const { cluster, name } = install;
      await installDatabase(install, 'raft');
      await underWrites(install, () => copyFileByFile(install, claimsOf(install).slice(0, 2)));
      await cluster.backUpFiles(name, `data-${name}-2`, []); // nothing writes any more
      await removeReplicas(install);
      await deleteConfigMaps(install);
      await startOnCopies(install);
      const { remedy } = await install.until('pod 0 names the intact replica', async () => {
        const line = (await install.log(`${name}-0`)).split('\n').find((one) => one.includes('is partly quarantined'));
        return line !== undefined && (JSON.parse(line) as Advice);
      });
      assert.match(remedy, /quarantined a state: 0, 1, and these have an intact volume, which can be newer: 2/);

      const cwd = await backupFolder(install);
      await install.paste(procedure(page, '/var/lib/k8sop/intact'), cwd);
      await restoreBesideDatabase(install, cwd, 'my-operator-2.backup');
    },
  },
  {
    name: 'raft-scheduled-backup',
    needsRegistry: true,
    async run(install) {
      const { cluster, name } = install;
      const image = (await cluster.options.node?.buildKubectlImage(cluster.options.signal)) ?? '';
      await installDatabase(install, 'raft');
      const manifests = manifestsOf(page, 'kind: CronJob').replaceAll('my-operator', name);
      const input = manifests.replace('KUBECTL_IMAGE', image).replace('0 * * * *', '* * * * *');
      await underWrites(install, async () => {
        await cluster.run(['kubectl', 'apply', '--namespace', name, '--filename', '-'], { input });
        await install.until('the CronJob has succeeded', () =>
          install.kubectl('get', 'cronjob', 'backup', '--output=jsonpath={.status.lastSuccessfulTime}'),
        );
      });
      await deleteDatabase(install);

      const folder = await backupFolder(install);
      await install.paste(procedure(page, 'backup-reader'), folder);
      await install.kubectl('delete', 'cronjob', 'backup', '--cascade=foreground');
      await removeReplicas(install);
      await cluster.addVolumes(`${name}-new`, 3);
      await install.apply();
      await install.until('the last pod waits for a person', async () =>
        (await install.log(`${name}-2`)).includes('the majority is lost'),
      );
      assert.match(await install.paste(procedure(page, '# in any pod'), folder), /generation 2 has the state/);
      await assertRestored(install);
    },
  },
];
