/** Previous templates of StatefulSets and DaemonSets, which `kubectl rollout undo` restores. */
import type { V1ControllerRevision, V1DaemonSet, V1StatefulSet } from '@k8sop/builders/k8s/apps/v1';
import type { V1PodTemplateSpec } from '@k8sop/builders/k8s/core/v1';
import { sameJson } from '@k8sop/builders/internal/syntax';
import type { Cluster } from './cluster.ts';
import { claim, ownerReference } from './owners.ts';
import { templateHash } from './pod-template.ts';

const kind = 'controllerrevisions.apps';

export interface Revisions {
  /** The revision of the current template. */
  readonly latest: V1ControllerRevision;
  /** All revisions, oldest first. */
  readonly all: readonly V1ControllerRevision[];
}

type Owner = V1StatefulSet | V1DaemonSet;

/**
 * The revisions of a set. Stores one for a new template; a template that was there before gets its old revision, with a
 * new number.
 * @param hashLabel The label that holds the template hash on pods and revisions.
 */
export async function syncRevisions(owner: Owner, hashLabel: string, cluster: Cluster): Promise<Revisions> {
  const known = await claim(cluster, owner, owner.spec?.selector, kind);
  const all = known.toSorted((a, b) => a.revision - b.revision);
  const data = { spec: { template: { $patch: 'replace', ...owner.spec?.template } } };
  const same = all.find((revision) => sameJson(revision.data, data));
  const next = (all.at(-1)?.revision ?? 0) + 1;
  if (same !== undefined && same === all.at(-1)) return { latest: same, all };
  const others = all.filter((revision) => revision !== same);
  const latest =
    same === undefined
      ? await cluster.create(kind, revisionOf(owner, data, next, hashLabel))
      : await cluster.update(kind, { ...same, revision: next });
  return { latest, all: [...others, latest] };
}

function revisionOf(owner: Owner, data: unknown, revision: number, hashLabel: string): V1ControllerRevision {
  const { name = '', namespace = '', annotations } = owner.metadata;
  const hash = templateHash(data, owner.status?.collisionCount ?? 0);
  return {
    apiVersion: 'apps/v1',
    kind: 'ControllerRevision',
    metadata: {
      name: `${name}-${hash}`,
      namespace,
      labels: { ...owner.spec?.template.metadata?.labels, [hashLabel]: hash },
      ...(annotations !== undefined && { annotations }),
      ownerReferences: [ownerReference(owner)],
    },
    data,
    revision,
  };
}

/** The pod template stored in a revision. */
export function templateOf({ data }: V1ControllerRevision): V1PodTemplateSpec {
  const { template } = (data as { spec: { template: V1PodTemplateSpec & { $patch?: string } } }).spec;
  const { $patch: _, ...rest } = template;
  return rest;
}

/** Deletes the oldest revisions that no pod uses. */
export async function truncateHistory(
  { all, latest }: Revisions,
  isLive: (revision: V1ControllerRevision) => boolean,
  limit: number,
  cluster: Cluster,
): Promise<void> {
  const old = all.filter((revision) => revision !== latest && !isLive(revision));
  for (const revision of old.slice(0, Math.max(old.length - limit, 0))) await cluster.delete(kind, revision);
}
