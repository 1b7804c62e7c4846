/** `k8sop deploy`: build, plan, apply and wait, with one line of output for each. */
import { Lease } from '@k8sop/builders/kinds';
import { readEnvironment } from '@k8sop/operator/plan';
import { HttpKubeClient, openClusterAuth, systemClock } from '@k8sop/runtime';
import { type Command, messageOf, type Output, untilInterrupted } from '../command.ts';
import { isElectionRole, lockOf } from '../helm/chart-guards.ts';
import { loadWithEnvironment, remindersOf } from '../manifest-options.ts';
import { printable, showProgress } from '../plan/plan-rows.ts';
import { Cluster, ignoring, titleOf } from './cluster.ts';
import { type DeployArguments, deployUsage, readDeployArguments } from './deploy-arguments.ts';
import { confirm, planDeploy, summaryOf } from './deploy-plan.ts';
import { buildAndPush, platformOfNodes } from './image.ts';
import { type Installation, isCrd, readInstallation, type Release, releaseOf } from './installation.ts';
import { isReady, podsOf } from './pods.ts';
import { assertDeployable, checkedRollout, type Rollout } from './preflight.ts';
import { stoppedWorkloads } from './rollout-steps.ts';
import { runSteps } from './run-steps.ts';

export const deployCommand: Command = {
  usage: deployUsage,
  async run(args, output) {
    const options = readDeployArguments(args);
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
  const { cluster: environment } = readEnvironment();
  const auth = await openClusterAuth({
    ...environment,
    context: args.context,
    kubeconfig: args.kubeconfig ?? environment.kubeconfig,
  });
  const operator = await loadWithEnvironment(args.file, args.manifests);
  const bundle = await operator.manifests(args.manifests);
  for (const name of Object.keys(args.manifests.env ?? {})) delete process.env[name];
  Object.assign(process.env, env);

  await using client = new HttpKubeClient({ auth, userAgent: 'k8sop-deploy' });
  const cluster = new Cluster(client, signal);
  let release = releaseOf(bundle);
  const { server } = await auth.credentials({ signal });
  print(
    'cluster',
    printable(`${auth.clusterName ?? 'of this pod'} (${server}), namespace ${release.workload.metadata.namespace}`),
  );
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
  const isInstalled = installation.workloads.length > 0 || [...installation.current.values()].some(isCrd);
  if (isInstalled && rollout.changed.size > 0) {
    const plan = await planDeploy(args, release, installation, cluster, output);
    print('plan', summaryOf(plan));
    if ((plan.disruptive || plan.unknown) && !args.yes) await confirm(plan, signal);
    // The plan and the question may have taken long.
    installation = await inspect();
    rollout = await checkedRollout(release, installation, cluster, args.force);
  }

  for (const old of stoppedWorkloads(release, installation))
    print('stop', `${titleOf(old)}, before the new leader election starts`);
  print('apply', changesOf(release, installation, rollout));
  const startMs = systemClock.nowMs();
  await runSteps(rollout.steps, cluster, { ...args, clock: systemClock, onProgress }).catch((error: unknown) => {
    throw new Error(`${messageOf(error)}\n${wayBack(args, image, release, installation)}`, { cause: error });
  });
  const seconds = Math.round((systemClock.nowMs() - startMs) / 1_000);
  const { length } = await podsOf(release.workload, cluster);
  const leader = await leaseHolder(release, cluster);
  print('ready', `${length} of ${length} pods after ${seconds} s${leader ? `; ${printable(leader)} leads` : ''}`);
}

function changesOf({ objects }: Release, { dropped }: Installation, { changed }: Rollout): string {
  const names = dropped.map(({ kind, metadata }) => `${kind} ${metadata.name}`).join(', ');
  const removed = dropped.length === 0 ? '' : `, ${dropped.length} removed (${names})`;
  return `${changed.size} changed, ${objects.length - changed.size} unchanged${removed}`;
}

/** The values of `--env` may be secret, so the command omits the options. */
function wayBack({ file }: DeployArguments, image: string, { workload }: Release, { pods }: Installation): string {
  const images = pods
    .filter(isReady)
    .map(({ spec }) => spec?.containers.find(({ name }) => name === 'operator')?.image);
  const previous = images.find((one) => one !== image) ?? images[0];
  const retry = 'Correct the cause and deploy again.';
  if (previous !== undefined) {
    return `${retry} To go back, run this with the sources and options of the previous release:\n  k8sop deploy ${file} --image ${printable(previous)} --no-build`;
  }
  const { name, namespace } = workload.metadata;
  return `${retry} No pod was ready before; to remove the new ones, run:\n  kubectl delete ${workload.kind.toLowerCase()} ${name} --namespace ${namespace}`;
}

/** Undefined with Raft, whose leader only the pods know. */
async function leaseHolder({ objects, workload }: Release, { client, signal }: Cluster): Promise<string | undefined> {
  const name = lockOf(objects.find((object) => isElectionRole(object, workload)));
  if (name === undefined || workload.kind !== 'Deployment') return undefined;
  const key = { name, namespace: workload.metadata.namespace ?? '' };
  return (await client.get(Lease, key, { signal }).catch(ignoring(403)))?.spec?.holderIdentity?.split('_')[0];
}
