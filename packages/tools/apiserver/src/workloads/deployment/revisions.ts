/** The revision annotations of ReplicaSets, which `kubectl rollout history` and `undo` read. */
import type { V1Deployment, V1ReplicaSet } from '@k8sop/builders/k8s/apps/v1';
import type { V1PodTemplateSpec } from '@k8sop/builders/k8s/core/v1';
import { sameJson } from '@k8sop/builders/internal/syntax';
import { ownerReference } from '../owners.ts';
import { templateHash } from '../pod-template.ts';
import { fencepostsOf, desiredReplicas } from './fenceposts.ts';

const hashLabel = 'pod-template-hash';
const prefix = 'deployment.kubernetes.io';
export const revisionAnnotation: string = `${prefix}/revision`;
const historyAnnotation = `${prefix}/revision-history`;
const desiredAnnotation = `${prefix}/desired-replicas`;
const maxAnnotation = `${prefix}/max-replicas`;

/** Annotations of a Deployment that its ReplicaSets don't inherit. */
const ownAnnotations = new Set([
  'kubectl.kubernetes.io/last-applied-configuration',
  'deprecated.deployment.rollback.to',
  revisionAnnotation,
  historyAnnotation,
  desiredAnnotation,
  maxAnnotation,
]);

export function revisionOf({ metadata }: V1ReplicaSet | V1Deployment): number {
  return Number(metadata.annotations?.[revisionAnnotation] ?? 0);
}

/** The ReplicaSet with the template of the Deployment; the oldest, should there be several. */
export function findNewSet({ spec }: V1Deployment, sets: readonly V1ReplicaSet[]): V1ReplicaSet | undefined {
  return sets
    .toSorted(oldestFirst)
    .find((set) => sameJson(withoutHash(set.spec?.template), withoutHash(spec?.template)));
}

export function oldestFirst(a: V1ReplicaSet, b: V1ReplicaSet): number {
  const [ageOfA, ageOfB] = [a, b].map(({ metadata }) => `${metadata.creationTimestamp}/${metadata.name}`);
  return (ageOfA ?? '') < (ageOfB ?? '') ? -1 : 1;
}

function withoutHash(template: V1PodTemplateSpec | undefined): unknown {
  const { [hashLabel]: _, ...labels } = template?.metadata?.labels ?? {};
  const { labels: _l, ...metadata } = template?.metadata ?? {};
  return { ...template, metadata: { ...metadata, labels } };
}

/** A ReplicaSet for the template of the Deployment, of revision `revision` and without pods. */
export function newSet(deployment: V1Deployment, revision: number, collisions: number): V1ReplicaSet {
  const { metadata, spec } = deployment;
  const { template, selector, minReadySeconds } = spec ?? {};
  const hash = templateHash(template, collisions);
  const labels = { ...template?.metadata?.labels, [hashLabel]: hash };
  const { name = '', namespace = '' } = metadata;
  const set: V1ReplicaSet = {
    apiVersion: 'apps/v1',
    kind: 'ReplicaSet',
    metadata: { name: `${name}-${hash}`, namespace, labels, ownerReferences: [ownerReference(deployment)] },
    spec: {
      replicas: 0,
      ...(minReadySeconds !== undefined && { minReadySeconds }),
      selector: { ...selector, matchLabels: { ...selector?.matchLabels, [hashLabel]: hash } },
      template: { ...template, metadata: { ...template?.metadata, labels } },
    },
  };
  return withReplicaAnnotations(withRevision(set, deployment, revision), deployment);
}

/**
 * The set with the annotations of its Deployment, as the newest revision. An older revision number moves to the
 * revision history annotation.
 */
export function withRevision(set: V1ReplicaSet, { metadata }: V1Deployment, revision: number): V1ReplicaSet {
  const inherited = Object.entries(metadata.annotations ?? {}).filter(([name]) => !ownAnnotations.has(name));
  const annotations = { ...set.metadata.annotations, ...Object.fromEntries(inherited) };
  const former = annotations[revisionAnnotation];
  if (Number(former ?? 0) < revision) {
    annotations[revisionAnnotation] = String(revision);
    const history = annotations[historyAnnotation];
    if (former !== undefined) annotations[historyAnnotation] = history === undefined ? former : `${history},${former}`;
  }
  return { ...set, metadata: { ...set.metadata, annotations } };
}

/** Records the Deployment's desired replicas on the set, so that a scaling event can be detected. */
export function withReplicaAnnotations(set: V1ReplicaSet, deployment: V1Deployment): V1ReplicaSet {
  const wanted = desiredReplicas(deployment);
  const annotations = {
    ...set.metadata.annotations,
    [desiredAnnotation]: String(wanted),
    [maxAnnotation]: String(wanted + fencepostsOf(deployment).surge),
  };
  return { ...set, metadata: { ...set.metadata, annotations } };
}

/** The desired replicas of the Deployment when the set was last scaled; `undefined` if unknown. */
export function desiredBefore({ metadata }: V1ReplicaSet): number | undefined {
  const text = metadata.annotations?.[desiredAnnotation];
  return text === undefined ? undefined : Number(text);
}

/** The maximum total of pods, surge included, when the set was last scaled. */
export function maxBefore({ metadata }: V1ReplicaSet): number {
  return Number(metadata.annotations?.[maxAnnotation] ?? 0);
}

/** Sets of old revisions that are no longer kept for `kubectl rollout undo`. */
export function outdatedSets(old: readonly V1ReplicaSet[], limit: number): V1ReplicaSet[] {
  const kept = old.filter(({ metadata }) => metadata.deletionTimestamp === undefined);
  return kept
    .toSorted((a, b) => revisionOf(a) - revisionOf(b))
    .slice(0, Math.max(kept.length - limit, 0))
    .filter(({ metadata, spec, status }) => {
      const isObserved = (metadata.generation ?? 0) <= (status?.observedGeneration ?? 0);
      return isObserved && spec?.replicas === 0 && status?.replicas === 0;
    });
}
