/** `k8sop deploy`: build, plan, apply and wait, with one line of output for each. */
import { type Command, type Output, untilInterrupted } from '../../command.ts';
import { remindersOf } from '../../manifest-options.ts';
import { assertServerVersion, oldestKubernetes } from '../../server-version.ts';
import type { Cluster } from '../cluster.ts';
import { connect } from '../connect.ts';
import { type DeployArguments, deployUsage, readDeployArguments } from './deploy-arguments.ts';
import { reviewRollout } from './deploy-plan.ts';
import { deployRelease } from './deploy-release.ts';
import { faultyVersionAdvice } from './faulty-versions.ts';
import { platformOfNodes } from './image-platform.ts';
import { buildAndPush } from './image.ts';
import { isConfiguration, nameOf, readInstallation, type Release, releaseOf } from '../installation.ts';
import { loadManifests } from '../load-release.ts';
import { missingSourcesAdvice } from '../missing-sources.ts';
import { withMissingPermissions } from '../permissions.ts';
import { assertNamespaces } from '../preflight.ts';
import { assertDeployable } from '../refusals.ts';

export const deployCommand: Command = {
  usage: deployUsage,
  async run(args, output) {
    const options = await readDeployArguments(args);
    const interrupted = 'k8sop deploy: interrupted; run the same command to continue';
    return await untilInterrupted(output, interrupted, async (signal) => {
      await deploy(options, output, signal);
      return 0;
    });
  },
};

async function deploy(args: DeployArguments, output: Output, signal: AbortSignal): Promise<void> {
  await using connection = await connect('deploy', args, output, signal);
  const { cluster } = connection;
  const { kinds, checkRole, manifestsFor } = await loadManifests(args.file, args.manifests, cluster, args.allowRead);
  const warnings = await checkRole();
  const bundle = await manifestsFor(args.manifests.image);
  const unbuilt = releaseOf(bundle);
  connection.announce(nameOf(unbuilt.workload));
  for (const line of [...args.warnings, ...warnings]) cluster.session.warn(line);
  for (const line of remindersOf(bundle, args.manifests)) output.err(`k8sop deploy: ${line}\n`);

  const version = await cluster.request((options) => cluster.client.serverVersion(options));
  const subject = bundle.objects.some(isConfiguration) ? 'an operator with webhooks' : 'the operator';
  assertServerVersion(version, oldestKubernetes(bundle.objects), subject);
  const upgrade = faultyVersionAdvice(version);
  if (upgrade !== undefined) cluster.session.warn(upgrade);
  await assertNamespaces(unbuilt, cluster);
  // Only a warning, because a controller may fill each new namespace.
  const advice = await missingSourcesAdvice(args.manifests, nameOf(unbuilt.workload).namespace, cluster);
  if (advice !== undefined) cluster.session.warn(advice);

  // Going back removes what this release has added. Without flags, it cannot remove a setting that the user forgets to repeat.
  const accept = args.isConfigured ? ['--accept', 'lost-settings'] : [];
  try {
    const release = releaseOf(await manifestsFor(await imageFor(unbuilt, args, cluster)));
    await deployRelease(release, cluster, {
      force: args.force,
      review: (rollout) => reviewRollout(rollout, kinds, args, cluster, output),
      // The values of `--env` may be secret, so the command has only the options that select the installation.
      commandFor: (image) =>
        cluster.k8sop(['deploy', args.file, '--image', image, '--no-build', ...accept], args.manifests),
    });
  } catch (error) {
    throw await withMissingPermissions(error, unbuilt, cluster);
  }
}

/** Builds and pushes the image, unless it exists already. */
async function imageFor(release: Release, args: DeployArguments, cluster: Cluster): Promise<string> {
  const { file, containerfile, build, manifests } = args;
  const { session, signal } = cluster;
  if (build === undefined) {
    session.print('image', manifests.image);
    return manifests.image;
  }
  await assertDeployable(release, await readInstallation(release, cluster), cluster, args.force); // a build takes minutes
  const { engine, platform = await platformOfNodes(cluster, release.workload.spec.template.spec) } = build;
  const report = { onProgress: session.progress, onBuild: (line: string) => session.print('build', line) };
  const options = {
    file,
    containerfile,
    image: manifests.image,
    engine,
    platform,
    env: process.env,
    signal,
    onWarning: session.warn,
    ...report,
  };
  const built = await buildAndPush(options);
  session.print('image', `built with ${built.engine} and pushed: ${built.image}`);
  session.print('', `also tagged ${built.tag}`);
  return built.image;
}
