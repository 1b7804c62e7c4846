/** `k8sop deploy`: build, plan, apply and wait, with one line of output for each. */
import { HttpKubeClient, systemClock } from '@k8sop/runtime';
import { type Command, messageOf, type Output, untilInterrupted } from '../command.ts';
import { literalVariables, loadWithEnvironment, remindersOf } from '../manifest-options.ts';
import { printable, showProgress } from '../terminal.ts';
import { openCluster } from '../settings.ts';
import { Cluster, commandLine, titleOf } from './cluster.ts';
import { type DeployArguments, deployUsage, readDeployArguments } from './deploy-arguments.ts';
import { confirm, planDeploy, summaryOf } from './deploy-plan.ts';
import { buildAndPush, platformOfNodes } from './image.ts';
import {
  type Installation,
  isCrd,
  otherInstallations,
  readInstallation,
  type Release,
  releaseOf,
} from './installation.ts';
import { isReady } from './pods.ts';
import { checkedRollout, type Rollout } from './preflight.ts';
import { assertDeployable } from './refusals.ts';
import { stoppedWorkloads } from './rollout-steps.ts';
import { runSteps } from './run-steps.ts';

export const deployCommand: Command = {
  usage: deployUsage,
  async run(args, output) {
    const options = await readDeployArguments(args);
    const interrupted = 'k8sop deploy: interrupted; run the same command to continue';
    return await untilInterrupted(output, interrupted, async (signal) => {
      await deploy(options, output, signal).finally(() => showProgress('', output));
      return 0;
    });
  },
};

async function deploy(args: DeployArguments, output: Output, signal: AbortSignal): Promise<void> {
  const onProgress = (line: string): void => showProgress(line, output);
  const print = (step: string, text: string): void => {
    onProgress('');
    output.out(`${step.padEnd(9)}${text}\n`);
  };
  // `--env` is meant for the pods and the module. A proxy or a kubeconfig in it must not reach the engine or this client.
  const env = { ...process.env };
  const auth = await openCluster(args);
  const operator = await loadWithEnvironment(args.file, args.manifests);
  const bundle = await operator.manifests(args.manifests);
  for (const name of Object.keys(literalVariables(args.manifests.env))) delete process.env[name];
  Object.assign(process.env, env);

  await using client = new HttpKubeClient({ auth, userAgent: 'k8sop-deploy' });
  const cluster = new Cluster(client, signal, flagsOf({ kubeconfig: args.kubeconfig, context: args.context }));
  let release = releaseOf(bundle);
  const { server } = await auth.credentials({ signal });
  print(
    'cluster',
    printable(`${auth.clusterName ?? 'of this pod'} (${server}), namespace ${release.workload.metadata.namespace}`),
  );
  for (const line of args.warnings) output.err(`k8sop deploy: warning: ${line}\n`);
  for (const line of remindersOf(bundle, args.manifests)) output.err(`k8sop deploy: ${line}\n`);
  const inspect = async (): Promise<Installation> => {
    const found = await readInstallation(release, cluster);
    await assertDeployable(release, found, cluster);
    return found;
  };
  let installation = await inspect();

  let { image } = args.manifests;
  if (args.build === undefined) print('image', image);
  else {
    const { engine, platform = await platformOfNodes(cluster) } = args.build;
    const built = await buildAndPush({ file: args.file, image, engine, platform, env, onProgress, signal });
    image = built.image;
    print('image', `built with ${built.engine} and pushed: ${image}`);
    release = releaseOf(await operator.manifests({ ...args.manifests, image }));
    installation = await inspect();
  }

  let rollout = await checkedRollout(release, installation, cluster, args.force);
  const others = await otherInstallations(release, installation, cluster);
  const installed = [...installation.workloads, ...others, ...[...installation.current.values()].filter(isCrd)];
  if (installed.length > 0 && rollout.changed.size > 0) {
    const plan = await planDeploy(args, release, installation, others, cluster, output);
    print('plan', summaryOf(plan));
    if ((plan.disruptive || plan.unknown) && !args.yes) await confirm(plan, signal);
    // The plan and the question may have taken long.
    installation = await inspect();
    rollout = await checkedRollout(release, installation, cluster, args.force);
  }

  for (const old of stoppedWorkloads(release, installation))
    print('stop', `${titleOf(old)}, before the new pods start`);
  const startMs = systemClock.nowMs();
  await runSteps(rollout.steps, cluster, { ...args, clock: systemClock, onProgress }).catch((error: unknown) => {
    throw new Error(`${messageOf(error)}\n${wayBack(args, image, release, installation, cluster)}`, { cause: error });
  });
  const seconds = Math.round((systemClock.nowMs() - startMs) / 1_000);
  print('apply', changesOf(release, installation, rollout));
  const { pods, leader } = await readInstallation(release, cluster);
  print(
    'ready',
    `${pods.filter(isReady).length} of ${pods.length} pods after ${seconds} s${leader ? `; ${leader} leads` : ''}`,
  );
}

function changesOf({ objects }: Release, { dropped }: Installation, { changed }: Rollout): string {
  const names = dropped.map(({ kind, metadata }) => `${kind} ${metadata.name}`).join(', ');
  const removed = dropped.length === 0 ? '' : `, ${dropped.length} removed (${names})`;
  return `${changed.size} changed, ${objects.length - changed.size} unchanged${removed}`;
}

/** The values of `--env` may be secret, so the command has only the options that select the installation. */
function wayBack(
  args: DeployArguments,
  image: string,
  { workload }: Release,
  { pods }: Installation,
  cluster: Cluster,
): string {
  const images = pods
    .filter(isReady)
    .map(({ spec }) => spec?.containers.find(({ name }) => name === 'operator')?.image);
  const previous = images.find((one) => one !== image) ?? images[0];
  const retry = 'Correct the cause and deploy again.';
  if (previous === undefined)
    return `${retry} No pod was ready before; to remove the new ones, run:\n  ${cluster.deleteCommand(workload)}`;
  const { name, namespace } = args.manifests;
  const command = [
    'k8sop',
    'deploy',
    args.file,
    '--image',
    previous,
    '--no-build',
    ...flagsOf({ target: args.target, name, namespace }),
    ...cluster.flags,
  ];
  return `${retry} To go back, run this with the sources and other options of the previous release:\n  ${commandLine(command)}`;
}

function flagsOf(values: Readonly<Record<string, string | undefined>>): readonly string[] {
  return Object.entries(values).flatMap(([name, value]) => (value === undefined ? [] : [`--${name}`, value]));
}
