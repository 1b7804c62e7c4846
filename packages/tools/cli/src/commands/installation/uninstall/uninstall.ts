/** Removes an installation by its inventory: first whatever calls its pods, then the pods, then their permissions. */
import type { KubeObject } from '@k8sop/builders';
import { Deployment } from '@k8sop/builders/kinds';
import { pluralOf } from '@k8sop/operator/internal/plan';
import { CommandError } from '../../command-error.ts';
import { type Cluster, ignoring, titleOf } from '../cluster.ts';
import { DeployLock } from '../deploy-lock.ts';
import {
  type Inventory,
  isConfiguration,
  nameOf,
  readInventory,
  servesWebhooks,
  workloadKinds,
} from '../installation.ts';
import { caSourceAnnotation } from '../interim.ts';
import type { InstallationName } from '../inventory.ts';
import { assertDeletable, problemsOf } from '../preflight.ts';
import { assertOurs, assertTarget, type Crd, convertedCrds } from '../refusals.ts';
import { leavesCaBundle, type Step, step } from '../rollout-steps.ts';
import { runSteps } from '../run-steps.ts';
import { printable } from '../../terminal.ts';
import { isWorkload } from '../../workload.ts';
import { abandonedFinalizers, assertNothingAbandoned } from './abandoned-objects.ts';

/** `confirm` throws to stop the command. @throws CommandError `UNINSTALL_…`, `DEPLOY_…`; `signal.reason` */
export async function uninstall(
  installation: InstallationName,
  cluster: Cluster,
  confirm: () => Promise<void>,
  { keepsFinalizers = false }: { readonly keepsFinalizers?: boolean } = {},
): Promise<void> {
  const { print, warn } = cluster.session;
  await using lock = new DeployLock(installation, 'k8sop uninstall', cluster);
  await lock.acquire();
  const inventory = await readInventory(installation, cluster);
  const { applied, copies, workloads, unlisted } = inventory;
  const read = convertedCrds(installation, cluster);
  const crds = (await (servesWebhooks(workloads) ? read : read.catch(ignoring(403)))) ?? [];
  if (applied.length + crds.length === 0) throw await notFound(installation, cluster);
  assertOurs([...applied, ...crds], installation, 'uninstall', cluster);
  assertTarget(workloads, cluster);
  const steps = uninstallSteps(inventory, crds);
  await assertNothingAbandoned(inventory, crds, cluster, keepsFinalizers);
  const kept = keepsFinalizers ? await abandonedFinalizers(inventory, cluster) : undefined;
  const unconverted = crds.map(withoutConversion).filter((wanted, index) => !leavesCaBundle(wanted, crds[index]));
  const problems = await problemsOf(unconverted, (crd) => cluster.apply(crd, { force: true, dryRun: true }), cluster);
  await assertDeletable(steps, installation, cluster, problems);

  const list = (title: string, lines: readonly string[]): void => {
    for (const [index, line] of lines.entries()) print(index === 0 ? title : '', printable(line));
  };
  list('remove', [
    ...applied.map(titleOf),
    ...crds.map((crd) => `the conversion of ${titleOf(crd)}, which then serves only its storage version`),
  ]);
  list('keep', [
    'CRDs, custom resources, namespaces, volumes, Secrets, and the state of the leader election',
    ...(kept === undefined ? [] : [`a deletion hangs until another program removes ${kept}`]),
    ...copies.map((copy) => `${titleOf(copy)}, which no release applied`),
  ]);
  if (unlisted.length > 0)
    warn(`cannot list ${unlisted.map(pluralOf).join(', ')} in all namespaces (forbidden), so some may stay`);
  await confirm();

  await assertNothingAbandoned(inventory, crds, cluster, keepsFinalizers); // the question may have been open for long
  await runSteps(steps, cluster, { force: true, lock });
  print('removed', `${applied.length} objects`);
  const late = keepsFinalizers ? undefined : await abandonedFinalizers(inventory, cluster);
  if (late !== undefined)
    warn(
      `the operator has set a finalizer while it stopped; remove ${late} with kubectl edit, which skips that cleanup`,
    );
}

function uninstallSteps({ installation, applied }: Inventory, crds: readonly Crd[]): Step[] {
  const workloads = applied.filter(isWorkload);
  const rest = applied.filter((object) => !isWorkload(object) && !isConfiguration(object));
  return [
    ...applied.filter(isConfiguration).map(step('delete')),
    ...crds.flatMap((crd) => {
      const wanted = withoutConversion(crd);
      return [...(leavesCaBundle(wanted, crd) ? [step('disown-ca-bundle')(crd)] : []), step('apply')(wanted)];
    }),
    ...workloads.map(step('delete')),
    // The pods need their permissions until they have stopped, and an interrupted run may have deleted their workload.
    ...(workloads.length > 0 ? workloads : [Deployment.manifest(installation.name, { metadata: installation })]).map(
      step('await-no-pods'),
    ),
    ...rest.map(step('delete')),
  ];
}

/** Without a conversion, the API server would store an object of another version unconverted. The next deploy restores both. */
function withoutConversion({ apiVersion, kind, metadata: { name, labels, annotations }, spec }: Crd): KubeObject {
  const { [caSourceAnnotation]: _, ...kept } = annotations ?? {};
  const { conversion: __, versions, ...rest } = spec;
  const metadata = { name, labels, annotations: kept };
  return {
    apiVersion,
    kind,
    metadata,
    spec: { ...rest, versions: versions.map((one) => ({ ...one, served: one.served && one.storage })) },
  } as KubeObject;
}

async function notFound({ name, namespace }: InstallationName, cluster: Cluster): Promise<CommandError> {
  const query = {
    labelSelector: 'app.kubernetes.io/managed-by=k8sop,app.kubernetes.io/component=operator',
    metadataOnly: true,
  };
  const lists = await Promise.all(workloadKinds.map((kind) => cluster.list(kind, query).catch(ignoring(403))));
  const flags = lists
    .flatMap((list = []) => list.map(nameOf))
    .map((one) => `\n  --name ${one.name} --namespace ${one.namespace}`);
  const others = flags.length === 0 ? '' : `; the cluster has:${flags.join('')}`;
  return new CommandError(
    'UNINSTALL_NOT_FOUND',
    `found no installation ${name} in the namespace ${namespace}${others}`,
  );
}
