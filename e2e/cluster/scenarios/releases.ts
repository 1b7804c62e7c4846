/** The guide "Changing a kind" under traffic, and the ways out of an install. */
import { prepareDatabase } from '../database.ts';
import type { Install } from '../install.ts';
import type { Scenario } from '../scenario.ts';
import { limitSeconds } from '../shell.ts';
import { Traffic } from '../traffic.ts';

/** Returns once the pods of the release before are gone. */
async function deploy(install: Install, release: number): Promise<void> {
  await install.apply({ ELECTION: 'lease', RELEASE: `${release}` });
  await install.rolledOut();
  await install.settled(2);
}

/** The command gives up on an object that the client keeps changing, and asks to be run again. */
async function migrate(install: Install): Promise<void> {
  await install.until('k8sop migrate succeeds', async () => {
    await install.k8sop('migrate');
    return true;
  });
}

export const scenarios: readonly Scenario[] = [
  {
    name: 'four-releases',
    async run(install) {
      await deploy(install, 0);
      await using traffic = await Traffic.start(install, ['v1']);
      await deploy(install, 1);
      await traffic.use(['v1', 'v2']);
      await deploy(install, 2);
      await traffic.use(['v2']);
      await migrate(install);
      await deploy(install, 3);
      await migrate(install);
      await deploy(install, 4);
      await traffic.verify();
    },
  },
  {
    name: 'rollback-of-release-1',
    async run(install) {
      await deploy(install, 0);
      await using traffic = await Traffic.start(install, ['v1']);
      await deploy(install, 1);
      await traffic.use(['v1', 'v2']);
      await traffic.use(['v1']);
      await traffic.disrupted(async () => {
        await deploy(install, 0);
        await migrate(install);
      });
      await traffic.verify();
    },
  },
  {
    // An uninstall that also deletes the CRD and the namespace, and then the first install again.
    name: 'uninstall-with-kubectl',
    async run(install) {
      await prepareDatabase(install, 'lease');
      install.env['FINALIZE'] = 'true';
      for (let round = 0; round < 2; round++) {
        await install.apply();
        await install.rolledOut();
        {
          await using traffic = await Traffic.start(install);
          await traffic.verify();
        }
        const timeout = `--timeout=${limitSeconds}s`;
        await install.cluster.kubectl(
          'delete',
          `databases.${install.name}.example.com`,
          '--all',
          '--all-namespaces',
          timeout,
        );
        await install.cluster.run(['kubectl', 'delete', timeout, '-f', '-'], { input: await install.manifests() });
      }
    },
  },
  {
    // The way out that "Terminating namespaces" gives in the deletion guide.
    name: 'terminating-namespace',
    async run(install) {
      const { cluster, name } = install;
      const resource = `databases.${name}.example.com`;
      await prepareDatabase(install, 'lease');
      await install.apply({ FINALIZE: 'true' });
      await install.rolledOut();
      const metadata = { name: 'shop', namespace: name };
      const database = { apiVersion: `${name}.example.com/v1`, kind: 'Database', metadata, spec: { size: 1 } };
      await install.until('kube-proxy routes the conversion to the ready pods', async () => {
        await cluster.apply([database]);
        return true;
      });
      await install.kubectl(
        'wait',
        `${resource}/shop`,
        '--for=jsonpath={.status.size}=1',
        `--timeout=${limitSeconds}s`,
      );
      // As when the namespace controller deletes the pods before it reaches the objects.
      await install.kubectl('delete', 'deployment', name, '--cascade=foreground');
      await install.kubectl('delete', 'namespace', name, '--wait=false');
      await install.until('the namespace waits for the finalizer', async () =>
        (await install.kubectl('get', 'namespace', name, '--output=yaml')).includes('SomeFinalizersRemain'),
      );

      install.flags = ['--namespace', install.objectNamespace];
      await install.apply();
      await install.kubectl('wait', '--for=delete', `namespace/${name}`, `--timeout=${limitSeconds}s`);
    },
  },
];
