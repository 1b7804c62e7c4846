/** Asks the API server which of a deploy's permissions the user lacks. */
import type { KubeObject } from '@k8sop/builders';
import type { V1SelfSubjectAccessReview } from '@k8sop/builders/k8s/authorization.k8s.io/v1';
import { type Kind, Pod, ReplicaSet } from '@k8sop/builders/kinds';
import { groupOf } from '@k8sop/builders/internal';
import { isStatusError } from '@k8sop/runtime';
import { CommandError } from '../command-error.ts';
import { type Cluster, resourceOf } from './cluster.ts';
import { nameOf, type Release, workloadKinds } from './installation.ts';

type Need = readonly [verb: string, object: KubeObject];

const accessReview: Kind<V1SelfSubjectAccessReview & KubeObject> = {
  apiVersion: 'authorization.k8s.io/v1',
  kind: 'SelfSubjectAccessReview',
  plural: 'selfsubjectaccessreviews',
  namespaced: false,
};

export async function isAllowed(verb: string, object: KubeObject, cluster: Cluster): Promise<boolean> {
  const { name = '', namespace = '' } = object.metadata;
  const resourceAttributes = {
    verb,
    group: groupOf(object.apiVersion),
    resource: resourceOf(object).plural,
    namespace,
    name,
  };
  const review = {
    apiVersion: 'authorization.k8s.io/v1',
    kind: 'SelfSubjectAccessReview',
    metadata: {},
    spec: { resourceAttributes },
  } as const;
  const response = await cluster.request((options) => cluster.client.create(accessReview, review, options));
  return response.object.status?.allowed === true;
}

/** Turns a 403, which names one permission, into an error that lists all missing ones. Returns any other error unchanged. */
export async function withMissingPermissions(cause: unknown, release: Release, cluster: Cluster): Promise<unknown> {
  if (!isStatusError(cause, 403)) return cause;
  const missing = new Map<string, Set<string>>();
  for (const [verb, object] of needsOf(release)) {
    if (await isAllowed(verb, object, cluster)) continue;
    const verbs = missing.get(placeOf(object)) ?? new Set();
    missing.set(placeOf(object), verbs.add(verb));
  }
  if (missing.size === 0) return cause;
  const lines = [
    'you lack RBAC permissions that this release needs:',
    ...[...missing].map(([place, verbs]) => `  ${[...verbs].join(', ')} on ${place}`),
    'To write the roles, you also need their permissions, or escalate and bind. node_modules/@k8sop/operator/docs/how-to/deploy-from-ci.md has a complete ClusterRole.',
    `The API server responded: ${cause.message}`,
  ];
  return new CommandError('DEPLOY_WRITE_FAILED', lines.join('\n'), { cause });
}

function needsOf({ objects, workload }: Release): readonly Need[] {
  const { name, namespace } = nameOf(workload);
  const listed = workload.kind === 'Deployment' ? [Pod, ReplicaSet] : [Pod];
  return [
    ...objects.flatMap((object) => ['get', 'create', 'patch'].map((verb): Need => [verb, object])),
    ...workloadKinds.map(({ apiVersion, kind }): Need => ['get', { apiVersion, kind, metadata: { name, namespace } }]),
    ...listed.map(({ apiVersion, kind }): Need => ['list', { apiVersion, kind, metadata: { namespace } }]),
  ];
}

/** Such as `deployments.apps in the namespace shop`. */
function placeOf(object: KubeObject): string {
  const resource = [resourceOf(object).plural, groupOf(object.apiVersion)].filter(Boolean).join('.');
  const { namespace } = object.metadata;
  return namespace === undefined
    ? `${resource}, through a ClusterRoleBinding`
    : `${resource} in the namespace ${namespace}`;
}
