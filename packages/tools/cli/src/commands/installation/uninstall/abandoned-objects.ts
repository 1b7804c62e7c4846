/**
 * Finds the objects that depend on an installation, without its module. Its roles name the kinds and namespaces in which it may set a
 * finalizer, and its workload names the finalizers.
 */
import type { KubeObject } from '@k8sop/builders';
import type { V1Deployment } from '@k8sop/builders/k8s/apps/v1';
import * as kinds from '@k8sop/builders/kinds';
import {
  allowsFinalizers,
  finalizersAnnotation,
  type Grant,
  installedGrants,
  namespaceSelectorsAnnotation,
  pluralOf,
} from '@k8sop/operator/internal/plan';
import { isStatusError } from '@k8sop/runtime';
import { defaultFinalizer, parseLabelSelector } from '@k8sop/runtime/internal';
import { CommandError } from '../../command-error.ts';
import { type Cluster, ignoring, titleOf } from '../cluster.ts';
import { type Inventory, isOfK8sop, nameOf, readInventory, workloadKinds } from '../installation.ts';
import { identityAnnotation, type InstallationName, inventoryLabel, inventoryOf } from '../inventory.ts';
import { isUnverified } from '../previous-image.ts';
import { type Crd, storedKind } from '../refusals.ts';
import { namesText } from '../../plan/plan-rows.ts';
import { printable } from '../../terminal.ts';

interface Held {
  readonly object: KubeObject;
  readonly resource: string;
  readonly finalizer: string;
}

/** @throws CommandError `UNINSTALL_BLOCKED` */
export async function assertNothingAbandoned(
  inventory: Inventory,
  converted: readonly Crd[],
  cluster: Cluster,
  keepsFinalizers: boolean,
): Promise<void> {
  const blocked = (what: string, ways: readonly string[]): CommandError =>
    new CommandError(
      'UNINSTALL_BLOCKED',
      `${what}, so nothing was removed. Do one of these, and uninstall again:${ways.map((way) => `\n  ${way}`).join('')}`,
    );
  const { workloads, unlisted } = inventory;
  const hidden = unlisted.filter((kind) => kind.includes('Role'));
  if (!keepsFinalizers && hidden.length > 0 && allFinalizersOf(inventory)?.length !== 0) {
    const what = `cannot list ${hidden.map(pluralOf).join(', ')} in all namespaces (forbidden), which show where objects may have the operator's finalizer`;
    throw blocked(what, ['use a context with permission to list them']);
  }
  const deleteThem = 'delete these objects while the operator runs, which also deletes their children';
  for (const crd of converted) {
    const objects = await cluster.list(storedKind(crd), { metadataOnly: true }).catch((cause: unknown) => {
      if (!isStatusError(cause, 500)) throw cause;
      const what = `the objects of ${crd.metadata.name} need the operator's conversion, which fails (${printable(cause.message)})`;
      throw blocked(what, [
        'deploy a release that works, and then delete these objects, which also deletes their children',
      ]);
    });
    if (objects.length === 0) continue;
    const keepThem = `to keep them, deploy a release in which their kind has only one version; first run ${cluster.k8sop(['migrate'], {})}`;
    throw blocked(`the operator converts ${namesText(objects.map(titleOf), printable)}`, [deleteThem, keepThem]);
  }

  const abandoned = keepsFinalizers ? undefined : await abandonedFinalizers(inventory, cluster);
  if (abandoned === undefined) return;
  const stop = workloads.map((workload) => `; first run ${cluster.kubectl('scale', workload, '--replicas=0')}`);
  throw blocked(`nothing would remove ${abandoned}`, [
    deleteThem,
    'deploy the operator under its new name, or move their namespaces to another shard',
    'if another program removes that finalizer, as a predecessor that runs again does, pass --keep-finalizers',
    `to keep the objects without their cleanup, remove that finalizer from each with kubectl edit${stop.join('')}`,
  ]);
}

/** Such as `the finalizer example.com/dns from Site shop/web`, for the objects that no other installation serves. */
export async function abandonedFinalizers(inventory: Inventory, cluster: Cluster): Promise<string | undefined> {
  const held = await heldObjects(inventory, cluster);
  if (held.length === 0) return undefined;
  const others = await runningOthers(inventory.installation, cluster);
  const namespaces = await cluster.list(kinds.Namespace, { metadataOnly: true }).catch(ignoring(403));
  const labels = new Map(namespaces?.map(({ metadata }) => [metadata.name, metadata.labels ?? {}]));
  const selects = ({ workloads: [workload] }: Inventory, { object }: Held): boolean => {
    const selectors = workload?.metadata.annotations?.[namespaceSelectorsAnnotation]?.split(';');
    const own = labels.get(object.metadata.namespace);
    return own === undefined || (selectors?.some((selector) => parseLabelSelector(selector)(own)) ?? true);
  };
  const left = held.filter((one) => !others.some((other) => serves(other, one) && selects(other, one)));
  if (left.length === 0) return undefined;
  const finalizers = [...new Set(left.map(({ finalizer }) => printable(finalizer)))].join(', ');
  return `the finalizer ${finalizers} from ${namesText([...new Set(left.map(({ object }) => titleOf(object)))], printable)}`;
}

function grantsOf({ installation, applied }: Inventory): readonly Grant[] {
  return installedGrants(applied, installation).filter(allowsFinalizers);
}

function finalizersOf({ workloads }: Inventory): readonly string[] | undefined {
  return workloads[0]?.metadata.annotations?.[finalizersAnnotation]?.split(',');
}

/** Undefined if unknown: k8sop 0.3 recorded none, and after an unfinished rollout the workload lacks those of the old pods. */
function allFinalizersOf(inventory: Inventory): readonly string[] | undefined {
  const [workload] = inventory.workloads;
  const isRecorded = workload?.metadata.annotations?.[identityAnnotation] !== undefined && isRolledOut(workload);
  return isRecorded ? (finalizersOf(inventory) ?? []) : undefined;
}

function isRolledOut(workload: KubeObject): boolean {
  const { replicas = 0, updatedReplicas = 0 } = (workload as V1Deployment).status ?? {};
  return !isUnverified(workload) && updatedReplicas >= replicas;
}

async function heldObjects(inventory: Inventory, cluster: Cluster): Promise<Held[]> {
  const recorded = allFinalizersOf(inventory);
  const lists = grantsOf(inventory).map(async ({ resource, namespace, verbs }) => {
    const builtIn = Object.values(kinds).find(
      (kind): kind is typeof kind & kinds.Kind<KubeObject> => 'plural' in kind && resourceNameOf(kind) === resource,
    );
    const crd = builtIn
      ? undefined
      : await cluster.get({
          apiVersion: 'apiextensions.k8s.io/v1',
          kind: 'CustomResourceDefinition',
          metadata: { name: resource },
        } as Crd);
    const kind: kinds.Kind<KubeObject> | undefined = builtIn ?? (crd && storedKind(crd));
    if (kind === undefined) return [];
    // Without a record, any finalizer on its own kind may be the operator's, and on others the default names show it.
    const isOwnKind = !verbs.includes('create') && crd !== undefined && isOfK8sop(crd);
    const isOurs = (finalizer: string, { metadata: { managedFields = [] } }: KubeObject): boolean =>
      recorded?.includes(finalizer) ??
      (finalizersOf(inventory)?.includes(finalizer) ||
        finalizer.startsWith(defaultFinalizer(kind, '')) ||
        (isOwnKind && finalizer.includes('/')) ||
        managedFields.some(
          ({ manager = '', fieldsV1 }) =>
            manager.endsWith(resource) && JSON.stringify(fieldsV1).includes(`"v:\\"${finalizer}\\""`),
        ));
    const objects = await cluster.list(kind, { metadataOnly: true, ...(namespace === undefined ? {} : { namespace }) });
    return objects.flatMap((object) =>
      (object.metadata.finalizers ?? [])
        .filter((finalizer) => isOurs(finalizer, object))
        .map((finalizer) => ({ object, resource, finalizer })),
    );
  });
  return (await Promise.all(lists)).flat();
}

function resourceNameOf({ apiVersion, plural }: kinds.Kind<KubeObject>): string {
  return [plural, ...apiVersion.split('/').slice(0, -1)].join('.');
}

/** The other installations that have a ready pod. After an unfinished rollout, their roles do not show what their pods watch. */
async function runningOthers(installation: InstallationName, cluster: Cluster): Promise<Inventory[]> {
  const labelSelector = `${inventoryLabel},${inventoryLabel}!=${inventoryOf({ metadata: installation })}`;
  const lists = await Promise.all(
    workloadKinds.map((kind) => cluster.list(kind, { labelSelector }).catch(ignoring(403))),
  );
  const running = lists
    .flatMap((list = []) => list)
    .filter((one) => (one as V1Deployment).status?.readyReplicas && one.metadata.deletionTimestamp === undefined)
    .filter(isRolledOut);
  return await Promise.all(running.map((workload) => readInventory(nameOf(workload), cluster)));
}

function serves(other: Inventory, { object, resource, finalizer }: Held): boolean {
  const recorded = finalizersOf(other);
  return grantsOf(other).some(
    (grant) =>
      grant.resource === resource &&
      (grant.namespace ?? object.metadata.namespace) === object.metadata.namespace &&
      (recorded?.includes(finalizer) ?? !grant.verbs.includes('create')),
  );
}
