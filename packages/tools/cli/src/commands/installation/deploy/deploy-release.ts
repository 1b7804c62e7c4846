/** Takes a cluster from whatever is installed to one release: lock, check, review, write and wait. */
import { CommandError } from '../../command-error.ts';
import { messageOf } from '../../command.ts';
import { printable } from '../../terminal.ts';
import { type Cluster, titleOf } from '../cluster.ts';
import { DeployLock } from '../deploy-lock.ts';
import { formerWebhooks, nameOf, type Release } from '../installation.ts';
import { checkedRollout, type Rollout } from '../preflight.ts';
import { imageOf, previousImageOf, workingImage } from '../previous-image.ts';
import { stoppedWorkloads } from '../rollout-steps.ts';
import { RolloutWatch } from '../rollout-watch.ts';
import { runSteps } from '../run-steps.ts';
import { differingClaims } from '../volume-claims.ts';

export interface ReleaseOptions {
  readonly force: boolean;
  /** Shows the rollout, and throws to stop it. Resolves with whether it took so long that the cluster must be read again. */
  readonly review: (rollout: Rollout) => Promise<boolean>;
  /** The command line that deploys another image. */
  readonly commandFor: (image: string) => string;
}

/** Resolves only if the release runs. @throws CommandError `DEPLOY_…`; `signal.reason` */
export async function deployRelease(release: Release, cluster: Cluster, options: ReleaseOptions): Promise<void> {
  const { force, review } = options;
  const check = (): Promise<Rollout> => checkedRollout(release, cluster, force);
  const reviewed = async (rollout: Rollout): Promise<Rollout> => ((await review(rollout)) ? await check() : rollout);

  await using lock = new DeployLock(nameOf(release.workload), 'k8sop deploy', cluster);
  const hasNamespace = await lock.acquire();
  const rollout = await reviewed(await check());
  if (hasNamespace) return await roll(rollout, lock, cluster, options);

  // The Lease needs the namespace, so another command may have installed the operator by the time that this one holds it.
  const namespaces = release.objects.filter(({ kind }) => kind === 'Namespace');
  for (const namespace of namespaces) await cluster.apply(namespace, { force });
  await lock.acquire();
  const next = await check();
  const isFirst = next.installation.workloads.length === 0;
  await roll(isFirst ? { ...next, changed: rollout.changed } : await reviewed(next), lock, cluster, options);
}

async function roll(rollout: Rollout, lock: DeployLock, cluster: Cluster, options: ReleaseOptions): Promise<void> {
  const { release, installation, steps } = rollout;
  const { clock, print, warn } = cluster.session;
  const image = imageOf(release.workload) ?? '';
  if (!image.includes('@') && installation.workloads.some((installed) => imageOf(installed) === image))
    warn(
      `${image} is installed already, and nodes do not pull the same tag again; for a new build, use a new tag or its digest`,
    );
  const claims = await differingClaims(release.workload, cluster);
  if (claims !== undefined) warn(claims);
  for (const old of stoppedWorkloads(release, installation))
    print('stop', `${titleOf(old)}, before the new pods start`);

  const startMs = clock.nowMs();
  const watch = new RolloutWatch(release, installation, cluster);
  await runSteps(steps, cluster, { force: options.force, lock, watch }).catch((error: unknown) => {
    throw withWayBack(error, rollout, cluster, options);
  });
  const { replicas } = release.workload.spec;
  const seconds = Math.round((clock.nowMs() - startMs) / 1_000);
  print('apply', countsOf(rollout));
  print('ready', `${replicas} of ${replicas} pods after ${seconds} s${watch.leader ? `; ${watch.leader} leads` : ''}`);
  const previous = previousImageOf(release.workload);
  if (previous !== undefined && previous !== image) print('previous', printable(previous));
  for (const { metadata, spec } of watch.lostPods)
    warn(`the pod ${metadata.name} is still terminating, because its node ${spec?.nodeName} is unreachable`);
  for (const { configuration, installation: former } of await formerWebhooks(release, cluster))
    warn(
      `${titleOf(configuration)} of another installation intercepts this operator's kinds; after a rename, run ${cluster.k8sop(['uninstall'], former)}`,
    );
}

function countsOf({ release, installation: { dropped }, changed }: Rollout): string {
  const names = dropped.map(({ kind, metadata }) => `${kind} ${metadata.name}`).join(', ');
  const removed = dropped.length === 0 ? '' : `, ${dropped.length} removed (${names})`;
  return `${changed.size} changed, ${release.objects.length - changed.size} unchanged${removed}`;
}

/** An outage or another deploy says nothing about the release, so the command does not advise going back from it. */
function withWayBack(
  cause: unknown,
  { release, installation }: Rollout,
  cluster: Cluster,
  { commandFor }: ReleaseOptions,
): unknown {
  const code = cause instanceof CommandError ? cause.code : 'DEPLOY_WRITE_FAILED';
  if (cluster.signal.aborted || code === 'DEPLOY_UNREACHABLE' || code === 'DEPLOY_OVERTAKEN') return cause;
  const working = workingImage(release, installation);
  const wayBack =
    working === undefined
      ? `No earlier release is known to have run; to remove this one, run:\n  ${cluster.k8sop(['uninstall'], nameOf(release.workload))}`
      : `To go back, run this with the sources and the settings of the previous release:\n  ${printable(commandFor(working))}`;
  return new CommandError(code, `${messageOf(cause)}\nCorrect the cause and deploy again. ${wayBack}`, { cause });
}
