/** The states of a cluster in which `k8sop deploy` does not start. The checks need no image, so they run before the build. */
import type { KubeObject } from '@k8sop/builders';
import { isCrd } from '@k8sop/builders/internal';
import type { V1CustomResourceDefinition } from '@k8sop/builders/k8s/apiextensions.k8s.io/v1';
import { CustomResourceDefinition, type Kind } from '@k8sop/builders/kinds';
import { CommandError } from '../command-error.ts';
import { isWorkload } from '../workload.ts';
import { type Cluster, ignoring, titleOf } from './cluster.ts';
import { foreignCrdLoss } from './foreign-crd.ts';
import { immutableChange } from './immutable-fields.ts';
import { type Installation, isOfK8sop, nameOf, type Release } from './installation.ts';
import { type InstallationName, inventoryLabel, inventoryOf } from './inventory.ts';
import { isOfOwnChart, managingTool, unmarkCommands } from './other-tools.ts';
import { stoppedWorkloads } from './rollout-steps.ts';
import { pauseOf } from './rollout-watch.ts';
import { blockingClaims } from './volume-claims.ts';

export type Crd = V1CustomResourceDefinition & KubeObject;
type Verb = 'deploy' | 'uninstall';

export const targetAnnotation = 'k8sop.dev/target';

const rejection = (message: string): CommandError => new CommandError('DEPLOY_REJECTED', message);

/** @throws CommandError `DEPLOY_REJECTED` */
export async function assertDeployable(
  release: Release,
  installation: Installation,
  cluster: Cluster,
  force: boolean,
): Promise<void> {
  const { current, dropped } = installation;
  const name = nameOf(release.workload);
  const foreign = installation.workloads.find(
    (one) => !isOfK8sop(one) && !isOfOwnChart(one) && !one.metadata.labels?.[inventoryLabel],
  );
  if (foreign !== undefined) throw rejection(`${titleOf(foreign)} belongs to another program; pass another --name`);
  // This comes before each refusal whose advice would replace that CRD.
  const loss = force ? undefined : foreignCrdLoss(release, installation, cluster);
  if (loss !== undefined) throw rejection(`nothing was changed, because ${loss}`);
  assertOurs([...current.values(), ...dropped], name, 'deploy', cluster);
  assertTarget(installation.workloads, cluster);
  const terminating = [...current.values()].find((one) => one.metadata.deletionTimestamp && !isWorkload(one));
  if (terminating !== undefined) throw rejection(`${titleOf(terminating)} is terminating; wait until it is gone`);
  const installed = current.get(titleOf(release.workload));
  const pause = installed && pauseOf(installed, cluster);
  if (pause !== undefined) throw rejection(`nothing was changed, because ${pause}`);
  const isKept = installed && !stoppedWorkloads(release, installation).some(({ kind }) => kind === installed.kind);
  const change = isKept ? immutableChange(installed, release.workload, cluster) : undefined;
  if (change !== undefined) throw rejection(`nothing was changed, because ${change}`);
  const claims = await blockingClaims(release.workload, cluster);
  if (claims !== undefined) throw rejection(`nothing was changed, because ${claims}`);
  for (const crd of release.objects.filter(isCrd)) {
    const found = current.get(titleOf(crd));
    if (found !== undefined) await assertMigrated(crd as Crd, found as Crd, cluster);
  }
  // A CRD that the release drops stays installed, but no pod would convert its objects.
  const unserved = (await convertedCrds(name, cluster).catch(ignoring(403)))?.find((crd) => !current.has(titleOf(crd)));
  if (unserved === undefined) return;
  throw rejection(
    `this release drops ${unserved.metadata.name}, whose conversion the operator serves; first remove its old versions, or delete it, which deletes all its objects`,
  );
}

/** @throws CommandError `DEPLOY_REJECTED` */
export function assertOurs(
  objects: readonly KubeObject[],
  installation: InstallationName,
  verb: Verb,
  cluster: Cluster,
): void {
  for (const object of objects) {
    const tool = managingTool(object);
    if (tool === undefined) continue;
    const advice = `${verb} with ${tool}. If it no longer does, remove its labels, its annotations and its entries in managedFields:`;
    const commands = unmarkCommands(objects, cluster);
    const caution =
      tool === 'Helm' ? '\nDo not run helm uninstall afterwards, because it can still delete these objects.' : '';
    throw rejection([`${tool} manages ${titleOf(object)}; ${advice}`, ...commands].join('\n  ') + caution);
  }
  for (const object of objects) assertOfInstallation(object, installation, verb);
}

function assertOfInstallation(object: KubeObject, installation: InstallationName, verb: Verb): void {
  const { labels = {}, managedFields = [] } = object.metadata;
  const title = titleOf(object);
  if (managedFields.some(({ manager }) => manager === 'kubectl-client-side-apply') && object.kind !== 'Namespace') {
    const fix =
      'apply the installed release once, which overwrites later edits of its fields, with kubectl apply --server-side --force-conflicts';
    throw rejection(
      `${title} was applied client-side, so ${verb === 'deploy' ? 'fields that a release drops' : 'objects'} would stay; ${fix}`,
    );
  }
  const own = inventoryOf({ metadata: installation });
  const { [inventoryLabel]: inventory = own } = labels;
  if (inventory === own) return;
  throw rejection(
    `${title} belongs to the installation ${inventory}; pass its --namespace, remove it with k8sop uninstall, or pass another --name`,
  );
}

/** Settings and contexts can be written in many ways that lead to one installation, so its workload names its target. */
export function assertTarget(workloads: readonly KubeObject[], cluster: Cluster): void {
  const { target, boundTargets } = cluster.session;
  for (const workload of workloads) {
    const owner = workload.metadata.annotations?.[targetAnnotation];
    if (owner === undefined || owner === target || !boundTargets.includes(owner)) continue;
    const release = cluster.kubectl('annotate', workload, `${targetAnnotation}-`);
    const message = `${titleOf(workload)} belongs to the target ${owner}; pass --target ${owner}, or if it no longer does, run:\n  ${release}`;
    throw new CommandError('CONTEXT_MISMATCH', message);
  }
}

/** The CRDs whose conversion the installation serves. */
export async function convertedCrds({ name, namespace }: InstallationName, cluster: Cluster): Promise<Crd[]> {
  const query = { labelSelector: 'app.kubernetes.io/component=operator' };
  return (await cluster.list(CustomResourceDefinition, query)).filter(({ spec }) => {
    const service = spec.conversion?.webhook?.clientConfig?.service;
    return service?.name === `${name}-webhooks` && service.namespace === namespace;
  });
}

/** The version in which the objects of a CRD can most likely be read without a conversion. */
export function storedKind({ spec }: Crd): Kind<KubeObject> {
  const read = spec.versions.find((one) => one.served && one.storage) ?? spec.versions.find((one) => one.served);
  return { ...spec.names, apiVersion: `${spec.group}/${read?.name}`, namespaced: spec.scope === 'Namespaced' };
}

async function assertMigrated(wanted: Crd, installed: Crd, cluster: Cluster): Promise<void> {
  const { metadata, spec, status } = installed;
  const removed = spec.versions.filter(({ name }) => !wanted.spec.versions.some((one) => one.name === name));
  const { file } = cluster.session;
  const migrate = cluster.k8sop(file === undefined ? ['migrate'] : ['migrate', file], {});
  for (const { name, served } of removed) {
    const refuse = (why: string): Error =>
      rejection(
        `this release removes ${name} from ${metadata.name}, but ${why}; first ${served ? `deploy a release with served: false for ${name}, and ` : ''}run:\n  ${migrate}`,
      );
    if (status?.storedVersions?.includes(name)) throw refuse('objects may still be stored in it');
    const user = (await cluster.list(storedKind(installed), { metadataOnly: true })).find((object) =>
      object.metadata.managedFields?.some(({ apiVersion }) => apiVersion === `${spec.group}/${name}`),
    );
    if (user !== undefined) throw refuse(`the managedFields of ${titleOf(user)} name it, so every apply would fail`);
  }
}
