/** The states of a cluster in which `k8sop deploy` does not start. The checks need no image, so they run before the build. */
import type { KubeObject } from '@k8sop/builders';
import type { V1CustomResourceDefinition as Crd } from '@k8sop/builders/k8s/apiextensions.k8s.io/v1';
import { CustomResourceDefinition } from '@k8sop/builders/kinds';
import { isWorkload } from '../workload.ts';
import { type Cluster, ignoring, titleOf } from './cluster.ts';
import { type Installation, isCrd, type Release } from './installation.ts';
import { inventoryLabel, inventoryOf } from './inventory.ts';

/** The labels, annotations and field managers that other tools leave on their objects. Flux installs charts through Helm. */
const otherTools: readonly (readonly [tool: string, mark: RegExp])[] = [
  ['Flux', /^(kustomize|helm)\.toolkit\.fluxcd\.io\/name$/],
  ['Helm', /^meta\.helm\.sh\/release-name$/],
  ['Argo CD', /^argocd\.argoproj\.io\/(tracking-id|instance)$|^argocd-(application-)?controller$/],
];

/** @throws Error for the user */
export async function assertDeployable(release: Release, installation: Installation, cluster: Cluster): Promise<void> {
  const { current, dropped } = installation;
  for (const object of [...current.values(), ...dropped]) assertOurs(object, release.workload);
  const terminating = [...current.values()].find((one) => one.metadata.deletionTimestamp && !isWorkload(one));
  if (terminating !== undefined) throw new Error(`${titleOf(terminating)} is terminating; wait until it is gone`);
  for (const crd of release.objects.filter(isCrd)) {
    const installed = current.get(titleOf(crd));
    if (installed !== undefined) await assertMigrated(crd as Crd, installed as Crd, cluster);
  }
  await assertKeepsConversions(release, installation, cluster);
}

function assertOurs(object: KubeObject, workload: KubeObject): void {
  const { labels = {}, annotations, managedFields = [] } = object.metadata;
  const title = titleOf(object);
  const marks = [...Object.keys({ ...labels, ...annotations }), ...managedFields.map(({ manager = '' }) => manager)];
  for (const [tool, pattern] of otherTools) {
    const mark = marks.find((one) => pattern.test(one));
    if (mark === undefined) continue;
    throw new Error(
      `${tool} manages ${title}; deploy with ${tool}, or remove ${mark} from the object if it no longer does`,
    );
  }
  if (marks.includes('kubectl-client-side-apply') && object.kind !== 'Namespace') {
    const fix = 'apply the installed release once with kubectl apply --server-side';
    throw new Error(`${title} was applied client-side, so fields that a release drops would stay; ${fix}`);
  }
  const { [inventoryLabel]: inventory = inventoryOf(workload) } = labels;
  if (inventory === inventoryOf(workload)) return;
  throw new Error(
    `${title} belongs to the installation ${inventory}; pass its --namespace, uninstall it, or pass another --name`,
  );
}

/** A CRD that the release drops stays installed, but no pod would convert its objects. */
async function assertKeepsConversions(
  { workload }: Release,
  { current }: Installation,
  cluster: Cluster,
): Promise<void> {
  const { name, namespace } = workload.metadata;
  const query = { labelSelector: `app.kubernetes.io/instance=${name}` };
  for (const crd of (await cluster.list(CustomResourceDefinition, query).catch(ignoring(403))) ?? []) {
    const service = crd.spec.conversion?.webhook?.clientConfig?.service;
    if (current.has(titleOf(crd)) || service?.name !== `${name}-webhooks` || service.namespace !== namespace) continue;
    throw new Error(
      `this release drops ${crd.metadata.name}, whose conversion the operator serves; first remove its old versions, or delete it`,
    );
  }
}

async function assertMigrated(wanted: Crd, { metadata, spec, status }: Crd, cluster: Cluster): Promise<void> {
  const removed = spec.versions.filter(({ name }) => !wanted.spec.versions.some((one) => one.name === name));
  for (const { name, served } of removed) {
    const refuse = (why: string): Error =>
      new Error(
        `this release removes ${name} from ${metadata.name}, but ${why}; first ${served ? `deploy a release with served: false for ${name}, and ` : ''}run k8sop migrate`,
      );
    if (status?.storedVersions?.includes(name)) throw refuse('objects may still be stored in it');
    const read = spec.versions.find((one) => one.served && one.storage) ?? spec.versions.find((one) => one.served);
    const kind = { ...spec.names, apiVersion: `${spec.group}/${read?.name}`, namespaced: spec.scope === 'Namespaced' };
    const user = (await cluster.list(kind, { metadataOnly: true })).find((object) =>
      object.metadata.managedFields?.some(({ apiVersion }) => apiVersion === `${spec.group}/${name}`),
    );
    if (user !== undefined) throw refuse(`the managedFields of ${titleOf(user)} name it, so every apply would fail`);
  }
}
