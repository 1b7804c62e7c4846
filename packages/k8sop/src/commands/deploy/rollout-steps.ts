/**
 * The order of a rollout, as a pure function of the release and the cluster. No state is kept elsewhere, so the steps that are computed
 * after an interruption continue the rollout.
 */
import { isDeepStrictEqual } from 'node:util';
import type { KubeObject } from '@k8sop/builders';
import type { V1ValidatingWebhookConfiguration as Configuration } from '@k8sop/builders/k8s/admissionregistration.k8s.io/v1';
import type { V1CustomResourceDefinition as Crd } from '@k8sop/builders/k8s/apiextensions.k8s.io/v1';
import type { V1Deployment, V1StatefulSet } from '@k8sop/builders/k8s/apps/v1';
import { isElectionRole, lockOf } from '../workload.ts';
import { titleOf } from './cluster.ts';
import { type Installation, isConfiguration, isCrd, type Release } from './installation.ts';
import { interimOf } from './interim.ts';
import { isReady, type Pod, problemOf } from './pods.ts';

export interface Step {
  readonly action: 'apply' | 'disown-ca-bundle' | 'delete' | 'await-no-pods' | 'await-ready' | 'await-ca-bundle';
  readonly object: KubeObject;
}

/** `changed` has the titles of the release's objects that differ from the installed ones. */
export function rolloutSteps(release: Release, installation: Installation, changed: ReadonlySet<string>): Step[] {
  const { workload } = release;
  const { current, dropped, workloads } = installation;
  const step = (action: Step['action']) => (object: KubeObject) => ({ action, object });
  const [apply, remove] = [step('apply'), step('delete')];
  const installed = (object: KubeObject): KubeObject | undefined => current.get(titleOf(object));
  const wanted = release.objects.filter((object) => object !== workload && changed.has(titleOf(object)));
  const configurations = wanted.filter(isConfiguration);
  const others = wanted.filter((object) => !isConfiguration(object));
  const stopped = stoppedWorkloads(release, installation);
  const startsAnew = stopped.length > 0 || workloads.length === 0;
  const leftovers = dropped.filter((one) => !isConfiguration(one) && !stopped.some(({ kind }) => kind === one.kind));

  const before = [
    ...dropped.filter(isConfiguration).map(remove),
    ...configurations.flatMap((configuration) => {
      const found = installed(configuration);
      const kept = withWebhooks(configuration, found, () => []);
      return found === undefined ? [] : [kept.webhooks?.length === 0 ? remove(found) : apply(kept as KubeObject)];
    }),
    // An election is known by its Role. So the old Role goes right after the old pods, and the new Role comes only then.
    ...stopped.map(remove),
    ...(startsAnew
      ? [...(stopped.length > 0 ? stopped : [workload]).map(step('await-no-pods')), ...leftovers.map(remove)]
      : []),
    ...others.filter((object) => leavesCaBundle(object, installed(object))).map(step('disown-ca-bundle')),
    ...others.map((object) => apply(interimOf(object, installed(object)))),
    ...(startsAnew || changed.has(titleOf(workload)) ? [apply(workload)] : []),
    ...(startsAnew ? [] : stuckPods(installation, changed.has(titleOf(workload))).map(remove)),
  ];
  const after = [
    ...others.filter((object) => !isDeepStrictEqual(object, interimOf(object, installed(object)))).map(apply),
    // A new webhook must not fail requests before the pods have set its caBundle.
    ...configurations.flatMap((configuration) => {
      if (
        isDeepStrictEqual(
          withWebhooks(configuration, installed(configuration), () => []),
          configuration,
        )
      )
        return [];
      const staged = withWebhooks(configuration, installed(configuration), (hook) => [
        { ...hook, failurePolicy: 'Ignore' },
      ]);
      return [apply(staged as KubeObject), step('await-ca-bundle')(configuration), apply(configuration)];
    }),
    ...(startsAnew ? [] : leftovers.map(remove)),
  ];
  return [...before, step('await-ready')(workload), ...after];
}

/** The installed workloads whose pods would reconcile beside the new ones, and those that are being deleted. */
export function stoppedWorkloads(
  { objects, workload }: Release,
  { current, workloads, pods, leader }: Installation,
): KubeObject[] {
  const role = objects.find((object) => isElectionRole(object, workload));
  const isRecreated = (object: KubeObject): boolean => (object as V1Deployment).spec?.strategy?.type === 'Recreate';
  const keepsLock = role !== undefined && lockOf(role) === lockOf(current.get(titleOf(role)));
  // A release without an election stops the old pods through the strategy `Recreate`. An installed `Recreate` may likewise have no
  // election, because `kubectl apply` leaves the Role of an earlier one behind; only a holder of the Lease proves it.
  const isSafe = (installed: KubeObject): boolean =>
    installed.kind === workload.kind &&
    (role === undefined || (keepsLock && (isRecreated(workload) || !isRecreated(installed) || leader !== undefined)));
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
    const isMember = pod.status?.phase === 'Running' && revision === currentRevision && pods.length > 1;
    return problemOf(pod) !== undefined || (isOutdated && !isReady(pod) && !isMember);
  });
}

/** Whether a CRD drops a conversion whose `caBundle` a field manager owns, such as cert-manager. The API server rejects that apply. */
export function leavesCaBundle(wanted: KubeObject, installed: KubeObject | undefined): boolean {
  const isOwned = installed?.metadata.managedFields?.some(ownsCaBundle) === true;
  return isOwned && isCrd(wanted) && (wanted as Crd).spec.conversion?.strategy !== 'Webhook';
}

export function ownsCaBundle({ fieldsV1 = {} }: { readonly fieldsV1?: unknown }): boolean {
  return JSON.stringify(fieldsV1).includes('"f:caBundle"');
}

type Webhook = NonNullable<Configuration['webhooks']>[number];

/** Replaces the webhooks that are not installed yet, or still wait for their `caBundle`. */
function withWebhooks(
  wanted: KubeObject,
  installed: KubeObject | undefined,
  ifNew: (hook: Webhook) => Webhook[],
): Configuration {
  const names = (installed as Configuration | undefined)?.webhooks
    ?.filter(({ clientConfig, failurePolicy }) => clientConfig.caBundle || failurePolicy === 'Fail')
    .map(({ name }) => name);
  const { webhooks = [] } = wanted as Configuration;
  return {
    ...(wanted as Configuration),
    webhooks: webhooks.flatMap((hook) => (names?.includes(hook.name) ? [hook] : ifNew(hook))),
  };
}
