/**
 * The order of a rollout, as a pure function of the release and the cluster. No state is kept elsewhere, so the steps that are computed
 * after an interruption continue the rollout.
 */
import { isDeepStrictEqual } from 'node:util';
import type { KubeObject } from '@k8sop/builders';
import { isCrd } from '@k8sop/builders/internal';
import type { V1CustomResourceDefinition as Crd } from '@k8sop/builders/k8s/apiextensions.k8s.io/v1';
import type { V1Deployment, V1StatefulSet } from '@k8sop/builders/k8s/apps/v1';
import { keepsElection, lockOf } from '@k8sop/operator/internal/plan';
import { isElectionRole, isWorkload } from '../workload.ts';
import { titleOf } from './cluster.ts';
import { type Installation, isConfiguration, type Release } from './installation.ts';
import {
  hasCaBundle,
  hasRules,
  interimOf,
  isConverted,
  webhooksOf,
  withInstalledStorage,
  withNewWebhooks,
  withoutFirstConversion,
} from './interim.ts';
import { isOrphan, isReady, type Pod, problemOf } from './pods.ts';
import { isUnverified } from './previous-image.ts';

export interface Step {
  readonly action:
    | 'apply'
    | 'disown-ca-bundle'
    | 'mark-verified'
    | 'delete'
    | 'await-no-pods'
    | 'await-ready'
    | 'await-ca-bundle';
  readonly object: KubeObject;
}

/** An object that the release changes, in its three forms. */
interface Change {
  readonly installed: KubeObject | undefined;
  readonly interim: KubeObject;
  readonly wanted: KubeObject;
}

export const step =
  (action: Step['action']) =>
  (object: KubeObject): Step => ({ action, object });
const [apply, remove] = [step('apply'), step('delete')];

/** `changed` has the titles of the release's objects that differ from the installed ones. The names are those of the deploying guide. */
export function rolloutSteps(release: Release, installation: Installation, changed: ReadonlySet<string>): Step[] {
  const { objects, workload } = release;
  const { current, dropped, workloads } = installation;
  const stopped = stoppedWorkloads(release, installation);
  const isFreshStart = stopped.length > 0 || (workloads.length === 0 && !adoptsPods(release, installation));
  const changes = objects
    .filter((object) => object !== workload && changed.has(titleOf(object)))
    .map((wanted): Change => {
      const installed = current.get(titleOf(wanted));
      const interim = interimOf(wanted, installed);
      const isHeld = !isFreshStart && servesConversion(release, wanted);
      return { installed, interim: isHeld ? withoutFirstConversion(interim, installed) : interim, wanted };
    });
  const configurations = changes.filter(({ wanted }) => isConfiguration(wanted));
  const others = changes.filter(({ wanted }) => !isConfiguration(wanted));
  const isChanged = changed.has(titleOf(workload));
  // A rule may have moved to the other configuration, and new pods admit the requests of a rule that they lack.
  const lateWebhooks = objects.some(isConfiguration) ? dropped.filter(hasRules) : [];
  const leftovers = dropped.filter(
    (one) => !isConfiguration(one) && !(isWorkload(one) && stopped.some(({ kind }) => kind === one.kind)),
  );

  const removeDroppedWebhooks = [
    ...dropped.filter((one) => isConfiguration(one) && !lateWebhooks.includes(one)).map(remove),
    ...configurations.flatMap(({ installed, interim }) =>
      installed === undefined ? [] : [webhooksOf(interim).length === 0 ? remove(installed) : apply(interim)],
    ),
  ];
  // An election is known by its Role. So the old Role goes right after the old pods, and the new Role comes only then.
  const stopOldElection = [
    ...stopped.map(remove),
    ...(stopped.length > 0 ? stopped : [workload]).map(step('await-no-pods')),
    ...leftovers.map(remove),
  ];
  const widenCrdsAndRbac = [
    ...others.flatMap(({ wanted, installed }) =>
      leavesCaBundle(wanted, installed) ? [step('disown-ca-bundle')(wanted)] : [],
    ),
    ...others.map(({ interim }) => apply(interim)),
  ];
  const replacePods = [
    ...(isFreshStart || isChanged ? [apply(workload)] : []),
    ...(isFreshStart ? [] : stuckPods(installation, isChanged).map(remove)),
    step('await-ready')(workload),
  ];
  const untrusted = others.flatMap(({ wanted, installed }) =>
    installed && servesConversion(release, wanted) && !(isConverted(installed) && hasCaBundle(installed))
      ? [withInstalledStorage(wanted as Crd, installed as Crd) as KubeObject]
      : [],
  );
  // The new pods could not reconcile a version that the CRD lacked, so they have yet to prove themselves.
  const wasHeldBack = others.some(({ interim, wanted }) => isConverted(wanted) && !isConverted(interim));
  const addConversions = [
    ...untrusted.map(apply),
    ...untrusted.map(step('await-ca-bundle')),
    ...(wasHeldBack ? [step('await-ready')(workload)] : []),
  ];
  const narrowCrdsAndRbac = others.flatMap(({ interim, wanted }) =>
    isDeepStrictEqual(interim, wanted) ? [] : [apply(wanted)],
  );
  const addWebhooks = configurations.flatMap(webhookSteps);
  const removeDroppedObjects = [...lateWebhooks, ...(isFreshStart ? [] : leftovers)].map(remove);

  return [
    ...removeDroppedWebhooks,
    ...(isFreshStart ? stopOldElection : []),
    ...widenCrdsAndRbac,
    ...replacePods,
    ...addConversions,
    ...narrowCrdsAndRbac,
    ...addWebhooks,
    ...removeDroppedObjects,
    ...(isUnverified(workload) ? [step('mark-verified')(workload)] : []),
  ];
}

/** The conversion of an imported CRD may be another program's, and then no pod of the release sets its caBundle. */
function servesConversion({ objects }: Release, crd: KubeObject): boolean {
  const { name, namespace } = (crd as Partial<Crd>).spec?.conversion?.webhook?.clientConfig?.service ?? {};
  return objects.some(
    ({ kind, metadata }) => kind === 'Service' && metadata.name === name && metadata.namespace === namespace,
  );
}

/** An apply removes a `caBundle` that an earlier `kubectl apply` set, so another program's conversion repeats the installed one. */
export function withAppliedCaBundle(release: Release, wanted: KubeObject, installed?: KubeObject): KubeObject {
  const isApplied = installed?.metadata.managedFields?.some((one) => one.manager === 'kubectl' && ownsCaBundle(one));
  if (!isApplied || !isConverted(wanted) || servesConversion(release, wanted)) return wanted;
  const copy = structuredClone(wanted);
  const [from, to] = [installed, copy].map((crd) => (crd as Crd).spec.conversion?.webhook?.clientConfig);
  if (from?.caBundle && to) to.caBundle = from.caBundle;
  return copy;
}

/** A new webhook must not fail requests before the pods have set its caBundle. */
function webhookSteps({ interim, wanted }: Change): Step[] {
  if (isDeepStrictEqual(interim, wanted)) return [];
  return [apply(withNewWebhooks(interim, wanted)), step('await-ca-bundle')(wanted), apply(wanted)];
}

/** Whether the release's StatefulSet continues with the pods of a deleted one. They must have its election and its DNS names. */
export function adoptsPods({ objects, workload }: Release, { current, pods }: Installation): boolean {
  if (workload.kind !== 'StatefulSet' || !pods.some(isOrphan)) return false;
  const role = objects.find((object) => isElectionRole(object, workload));
  const installedRole = role && current.get(titleOf(role));
  const { serviceName } = (workload as KubeObject as V1StatefulSet).spec ?? {};
  return lockOf(installedRole) === lockOf(role) && pods.every(({ spec }) => spec?.subdomain === serviceName);
}

/** The installed workloads whose pods would reconcile beside the new ones, and those that are being deleted. */
export function stoppedWorkloads(
  { objects, workload }: Release,
  { current, workloads, pods, leader }: Installation,
): KubeObject[] {
  const role = objects.find((object) => isElectionRole(object, workload));
  const installedRole = role && current.get(titleOf(role));
  const isRecreated = (object: KubeObject): boolean => (object as V1Deployment).spec?.strategy?.type === 'Recreate';
  // An installed `Recreate` may have no election, because `kubectl apply` leaves the Role of an earlier one behind; only a holder of the
  // Lease proves it.
  const isSafe = (installed: KubeObject): boolean =>
    keepsElection({ workload: installed, role: installedRole }, { workload, role }) &&
    (role === undefined || isRecreated(workload) || !isRecreated(installed) || leader !== undefined);
  // A Deployment with `Recreate` never gets past a change of `replicas` while two ReplicaSets have pods, as after a failed rollout.
  const hashes = pods.flatMap(({ metadata }) =>
    metadata.deletionTimestamp ? [] : metadata.labels?.['pod-template-hash'],
  );
  if (isRecreated(workload) && new Set(hashes).size > 1) return [...workloads];
  return workloads.filter((installed) => !isSafe(installed) || installed.metadata.deletionTimestamp !== undefined);
}

/**
 * The pods of a failed rollout. The kubelet may wait 5 minutes before it retries one, and a StatefulSet updates no pod while one is
 * unready. Raft members that only lack a leader are not among them.
 */
function stuckPods({ workloads: [installed], pods }: Installation, isChanged: boolean): readonly Pod[] {
  const { currentRevision, updateRevision, observedGeneration } =
    (installed as V1StatefulSet | undefined)?.status ?? {};
  const isObserved = observedGeneration === installed?.metadata.generation;
  return pods.filter((pod) => {
    const revision = pod.metadata.labels?.['controller-revision-hash'];
    const isOutdated = revision !== undefined && (isChanged || (isObserved && revision !== updateRevision));
    const isCurrent = revision === currentRevision || isOrphan(pod);
    const isMember = pod.status?.phase === 'Running' && isCurrent && pods.length > 1;
    return problemOf(pod) !== undefined || (isOutdated && !isReady(pod) && !isMember);
  });
}

/** Whether a CRD drops a conversion whose `caBundle` a field manager owns, such as cert-manager. The API server rejects that apply. */
export function leavesCaBundle(wanted: KubeObject, installed: KubeObject | undefined): boolean {
  const isOwned = installed?.metadata.managedFields?.some(ownsCaBundle) === true;
  return isOwned && isCrd(wanted) && !isConverted(wanted);
}

export function ownsCaBundle({ fieldsV1 = {} }: { readonly fieldsV1?: unknown }): boolean {
  return JSON.stringify(fieldsV1).includes('"f:caBundle"');
}
