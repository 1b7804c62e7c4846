/**
 * Decides when a release runs: all pods are new, and have stayed ready without a restart for 10 s. Where the election's Lease is visible,
 * those seconds count from the start of the leader, because many faults show only in the first reconciles.
 */
import { isDeepStrictEqual } from 'node:util';
import type { KubeObject } from '@k8sop/builders';
import type { V1Deployment, V1StatefulSet } from '@k8sop/builders/k8s/apps/v1';
import { Pod as PodKind, ReplicaSet } from '@k8sop/builders/kinds';
import { isDnsSubdomain } from '@k8sop/builders/internal/syntax';
import { CommandError } from '../command-error.ts';
import { printable } from '../terminal.ts';
import { type Cluster, ignoring, titleOf } from './cluster.ts';
import { electionLease, type Installation, nameOf, type Release } from './installation.ts';
import {
  explainPod,
  isOnLostNode,
  isReady,
  lastWarning,
  logOf,
  type Pod,
  podsOf,
  problemOf,
  readinessOf,
  restartsOf,
  scopeOf,
} from './pods.ts';

type LiveWorkload = (V1Deployment | V1StatefulSet) & KubeObject;

/** What a step waits for. */
export interface Pending {
  readonly text: string;
  /** Further lines for a timeout. */
  readonly explain?: () => Promise<string>;
  /** Only time has to pass, so the timeout does not apply. */
  readonly isSettling?: boolean;
  /** Old pods that cannot start. A StatefulSet updates no pod until they are deleted. */
  readonly blockers?: readonly Pod[];
}

const stableMs = 10_000;

export class RolloutWatch {
  /** The pod that holds the election's Lease. */
  leader: string | undefined;
  /** The pods that terminate on an unreachable node. They stay until it returns or is deleted, so the rollout does not wait for them. */
  lostPods: readonly Pod[] = [];
  readonly #release: Release;
  readonly #cluster: Cluster;
  /** By uid, the restarts from before this command. */
  readonly #restarts: ReadonlyMap<string | undefined, number>;
  #expected: KubeObject | undefined;
  #stable = { state: '', outageCount: 0, sinceMs: 0 };

  constructor(release: Release, { pods, current }: Installation, cluster: Cluster) {
    this.#release = release;
    this.#cluster = cluster;
    this.#restarts = new Map(pods.map((pod) => [pod.metadata.uid, restartsOf(pod)]));
    this.#expected = current.get(titleOf(release.workload));
  }

  /** Sets the workload as the API server returned it from the apply. */
  expect(applied: KubeObject): void {
    this.#expected = applied;
  }

  /** Resolves with undefined once the release runs. @throws CommandError `DEPLOY_POD_FAILED`, `DEPLOY_OVERTAKEN` */
  async pending(): Promise<Pending | undefined> {
    const [observed, nowMs] = [await this.#observe(), this.#cluster.session.clock.nowMs()];
    const [state, { outageCount }] = [typeof observed === 'string' ? observed : '', this.#cluster];
    const isFlapping = state !== this.#stable.state && this.#stable.state !== '';
    if (state !== this.#stable.state || outageCount !== this.#stable.outageCount)
      this.#stable = { state, outageCount, sinceMs: nowMs };
    if (typeof observed !== 'string') return observed;
    if (nowMs - this.#stable.sinceMs >= stableMs) {
      this.#stable.state = ''; // a later wait counts again
      return undefined;
    }
    return {
      text: `the pods are ready, but have not stayed so under one leader for ${stableMs / 1000} s`,
      isSettling: !isFlapping,
    };
  }

  /** Resolves with a string that changes with each restart and each leader, once nothing else is pending. */
  async #observe(): Promise<Pending | string> {
    const cluster = this.#cluster;
    const workload = await this.#ownWorkload();
    const { kind, metadata, spec, status } = workload;
    if ((status?.observedGeneration ?? 0) < (metadata.generation ?? 0))
      return { text: `the ${kind} controller has not started the rollout` };
    const sets =
      kind === 'Deployment' ? await cluster.list(ReplicaSet, { ...scopeOf(workload), metadataOnly: true }) : [];
    const revision = revisionOf(workload, sets);
    const pods = await this.#reachablePods();
    const fresh = pods.filter(
      ({ metadata: { labels = {} } }) =>
        (labels['pod-template-hash'] ?? labels['controller-revision-hash']) === revision,
    );
    for (const pod of fresh) await this.#assertHealthy(pod);
    const ready = fresh.filter(isReady);
    if (![ready.length, pods.length, status?.availableReplicas].every((count) => count === spec?.replicas)) {
      const old = pods.length - fresh.length;
      const remain = old === 0 ? '' : `, and ${old} old ${old === 1 ? 'pod remains' : 'pods remain'}`;
      const awaited = [...fresh, ...this.lostPods, ...pods].find((pod) => !isReady(pod));
      const pause = pauseOf(workload, cluster);
      const isOrdered = kind === 'StatefulSet' && revision !== undefined && pause === undefined;
      return {
        blockers: isOrdered ? pods.filter((pod) => !fresh.includes(pod) && problemOf(pod) !== undefined) : [],
        text: pause ?? `${ready.length} of ${spec?.replicas} new pods are ready${remain}`,
        explain: () => (awaited ? explainPod(awaited, cluster) : lastWarning([workload, ...sets], cluster)),
      };
    }
    const term = await this.#term(ready);
    if (typeof term !== 'string') return term;
    return JSON.stringify([term, ready.map((pod) => [pod.metadata.uid, readinessOf(pod)?.lastTransitionTime])]);
  }

  /** `kubectl rollout restart` and `kubectl scale` leave the release as it is. */
  async #ownWorkload(): Promise<LiveWorkload> {
    const { workload } = this.#release;
    const found = await this.#cluster.get(workload as KubeObject as LiveWorkload);
    const contentOf = (one: KubeObject | undefined): unknown => [
      one?.metadata.uid,
      (one as LiveWorkload | undefined)?.spec?.template.spec,
    ];
    if (found !== undefined && isDeepStrictEqual(contentOf(found), contentOf(this.#expected))) return found;
    const message = `somebody else has ${found ? 'changed the pods of' : 'deleted'} ${titleOf(workload)} meanwhile; check which release should run, and deploy that`;
    throw new CommandError('DEPLOY_OVERTAKEN', message);
  }

  async #reachablePods(): Promise<readonly Pod[]> {
    const pods = await podsOf(this.#release.workload, this.#cluster);
    const terminating = pods.filter(({ metadata }) => metadata.deletionTimestamp !== undefined);
    const isLost = await Promise.all(terminating.map((pod) => isOnLostNode(pod, this.#cluster)));
    this.lostPods = terminating.filter((_, index) => isLost[index]);
    return pods.filter((pod) => !this.lostPods.includes(pod));
  }

  async #assertHealthy(pod: Pod): Promise<void> {
    const { name, uid, deletionTimestamp } = pod.metadata;
    const problem = problemOf(pod);
    const hasRestarted = deletionTimestamp === undefined && restartsOf(pod) > (this.#restarts.get(uid) ?? 0);
    if (problem === undefined && !hasRestarted) return;
    const what = problem === undefined ? 'has crashed and restarted' : `cannot start: ${printable(problem)}`;
    throw new CommandError('DEPLOY_POD_FAILED', `the pod ${name} ${what}${await logOf(pod, this.#cluster)}`);
  }

  /** Identifies the leader's term. A pod of another workload may lead, as after a rename that keeps the Lease. */
  async #term(ready: readonly Pod[]): Promise<Pending | string> {
    const lease = await electionLease(this.#release, this.#cluster);
    if (lease === undefined) return '';
    const { holderIdentity = '', acquireTime = '' } = lease.spec ?? {};
    const [name = ''] = holderIdentity.split('_');
    const other = PodKind.manifest(name, { metadata: { namespace: nameOf(lease).namespace } });
    const isPodName = isDnsSubdomain(name);
    const holder =
      ready.find(({ metadata }) => metadata.name === name) ??
      (isPodName ? await this.#cluster.get(other).catch(ignoring(403)) : undefined);
    // The same node stamps both times. An earlier one belongs to a process that has exited.
    const { startedAt = '' } =
      holder?.status?.containerStatuses?.find((one) => one.name === 'operator')?.state?.running ?? {};
    this.leader = holder && isReady(holder) && !(Date.parse(acquireTime) < Date.parse(startedAt)) ? name : undefined;
    if (this.leader !== undefined) return `${holderIdentity} ${acquireTime}`;
    return { text: `no new pod has acquired the ${titleOf(lease)}${name && `, which ${printable(name)} holds`}` };
  }
}

/** Why the workload's controller replaces no pods, and how to resume it. */
export function pauseOf(workload: KubeObject, cluster: Cluster): string | undefined {
  if ((workload as V1Deployment).spec?.paused === true)
    return `${titleOf(workload)} is paused; to resume it, run:\n  ${cluster.kubectl('rollout resume', workload)}`;
  const { type, rollingUpdate } = (workload as V1StatefulSet).spec?.updateStrategy ?? {};
  if (type !== 'OnDelete' && !rollingUpdate?.partition) return undefined;
  const resume = cluster.kubectl('patch', workload, '--patch', '{"spec":{"updateStrategy":null}}');
  return `${titleOf(workload)} is paused by its updateStrategy; to resume it, run:\n  ${resume}`;
}

/** The hash by which the pods of the newest template are labelled. */
function revisionOf(workload: LiveWorkload, sets: readonly KubeObject[]): string | undefined {
  if (workload.kind === 'StatefulSet') return (workload as V1StatefulSet).status?.updateRevision;
  // With `Recreate`, the Deployment names the old revision until the old pods are gone.
  if (!workload.status?.updatedReplicas) return undefined;
  const numberOf = ({ metadata }: KubeObject): unknown => metadata.annotations?.['deployment.kubernetes.io/revision'];
  const own = sets.filter(({ metadata }) => metadata.ownerReferences?.[0]?.uid === workload.metadata.uid);
  return own.find((set) => numberOf(set) === numberOf(workload))?.metadata.labels?.['pod-template-hash'];
}
