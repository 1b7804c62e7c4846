/** `k8sop deploy` and `k8sop migrate` alone take an operator through its life. On the own node, deploy builds, pushes and pulls. */
import assert from 'node:assert/strict';
import type { Install } from '../install.ts';
import type { Scenario } from '../scenario.ts';
import { Traffic } from '../traffic.ts';

/** Adds `changes` to the environment. Returns the command's output. */
function deploy(install: Install, changes: Readonly<Record<string, string>>, ...flags: string[]): Promise<string> {
  const env = Object.entries(Object.assign(install.env, changes)).map(([name, value]) => `--env=${name}=${value}`);
  const { cluster, build, name } = install;
  const { node } = cluster.options;
  if (node === undefined) return install.k8sop('deploy', '--image', build.image, '--no-build', ...env, ...flags);
  const command = ['node_modules/.bin/k8sop', 'deploy', `src/operators/${install.env['OPERATOR']}.ts`];
  const image = [`--image=localhost:5000/${name}`, '--engine=buildah'];
  return node.asRoot('env', '-C', build.project, ...command, ...image, ...env, ...flags);
}

/** The command gives up on an object that the client keeps changing, and asks to be run again. */
async function migrate(install: Install): Promise<void> {
  await install.until('k8sop migrate succeeds', () => install.k8sop('migrate'));
}

export const scenarios: readonly Scenario[] = [
  {
    name: 'deploy-releases',
    async run(install) {
      await install.cluster.addVolumes(install.name, 3);
      assert.match(await deploy(install, {}), /^ready +1 of 1 pods/m);
      await using traffic = await Traffic.start(install, ['v1']);
      assert.match(await deploy(install, {}), /^apply +0 changed/m);

      const withWebhook = await deploy(install, { VALIDATE: 'true' });
      assert.match(withWebhook, /^ready +2 of 2 pods/m);
      assert.doesNotMatch(withWebhook, /^stop /m, 'both releases use one Lease, so the pods can overlap');
      await deploy(install, { RELEASE: '1' });
      await traffic.use(['v1', 'v2']);
      await deploy(install, { RELEASE: '2' });
      await traffic.use(['v2']);
      await assert.rejects(deploy(install, { RELEASE: '4' }, '--yes'), /removes v1 .*\n +npx k8sop migrate /);
      await migrate(install);
      await deploy(install, { RELEASE: '3' }, '--yes'); // the plan cannot know who still uses v1
      await migrate(install);
      await deploy(install, { RELEASE: '4' });

      assert.match(
        await deploy(install, { VALIDATE: '', ELECTION: 'lease' }, '--accept=lost-settings'),
        /removed \(ValidatingWebhookConfiguration/,
      );
      // The plan cannot predict a reconcile that uses ctx.replicated.
      assert.match(await deploy(install, { ELECTION: 'raft' }, '--yes'), /^ready +3 of 3 pods/m);
      assert.equal(await install.workload(), `statefulset.apps/${install.name}`);
      await traffic.verify();
    },
  },
  {
    name: 'deploy-failures',
    async run(install) {
      const given = (image: string, changes = {}): Promise<string> =>
        deploy(install, changes, '--image', image, '--no-build', '--yes');
      const { image } = install.build;
      await given(image, { ELECTION: 'lease', VALIDATE: 'true' });
      await using traffic = await Traffic.start(install, ['v1']);
      const wayBack = `k8sop deploy src/operators/database.ts --image ${image} --no-build`;
      await assert.rejects(given('localhost:5000/missing:1', { RELEASE: '2' }), {
        message: new RegExp(`exited with 1:[^]*cannot start: ImagePullBackOff[^]*${wayBack}`),
      });
      await assert.rejects(
        given(image, { RELEASE: '0', CRASH: 'true' }),
        /(CrashLoopBackOff|has crashed and restarted)[^]*the variable CRASH is set/,
      );
      await given(image, { CRASH: '' });
      await traffic.verify();
    },
  },
];
