/**
 * Whether the operator may delete children that garbage collection leaves to it. Without that right their owner stays for ever once it is
 * deleted, and only then would it show. Every user may ask the API server about their own rights.
 */
import type { KubeClient } from '../../client/kube-client.ts';
import type { KubeObject } from '../../object/kube-object.ts';
import { groupOf, type ResourceKind } from '../../object/resource-kind.ts';

interface AccessReview extends KubeObject {
  readonly spec: { readonly resourceAttributes: Readonly<Record<string, string>> };
  readonly status?: { readonly allowed: boolean };
}

const REVIEW_KIND: ResourceKind<AccessReview> = {
  apiVersion: 'authorization.k8s.io/v1',
  kind: 'SelfSubjectAccessReview',
  plural: 'selfsubjectaccessreviews',
  namespaced: false,
};

/** `namespace`: that of the child, undefined for one of the whole cluster. True also when the server does not tell. */
export async function mayDelete(
  client: Pick<KubeClient, 'create'>,
  { apiVersion, plural }: ResourceKind<never> | ResourceKind,
  namespace: string | undefined,
  signal: AbortSignal,
): Promise<boolean> {
  const resourceAttributes = {
    verb: 'delete',
    group: groupOf(apiVersion),
    resource: plural,
    ...(namespace === undefined ? {} : { namespace }),
  };
  const { kind } = REVIEW_KIND;
  const review = { apiVersion: REVIEW_KIND.apiVersion, kind, metadata: {}, spec: { resourceAttributes } };
  try {
    const { object } = await client.create(REVIEW_KIND, review, { signal });
    return object.status?.allowed !== false;
  } catch {
    return true;
  }
}
