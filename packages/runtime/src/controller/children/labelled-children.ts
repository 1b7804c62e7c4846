/**
 * Deletes the children that garbage collection does not know: those outside the scope of their owner, which carry its UID as a label.
 *
 * Once the owner is gone they are never looked for again. So the cache answers only while it is up to date; otherwise the server does,
 * and a refusal proves nothing: a kind may be forbidden, or served at another version, and its objects exist all the same.
 */
import type { Informer } from '../../cache/informer.ts';
import type { KubeClient } from '../../client/kube-client.ts';
import { listLive } from '../../client/live-list.ts';
import { isStatusError, type StatusError } from '../../client/status-error.ts';
import { RuntimeError } from '../../errors.ts';
import type { KubeObject } from '../../object/kube-object.ts';
import { keyOf } from '../../object/object-key.ts';
import { OWNER_UID_LABEL } from '../../object/owner-ref.ts';
import { type ResourceKind, resourceName } from '../../object/resource-kind.ts';
import type { ObjectWriter, WriteOptions } from '../../write/object-writer.ts';

export interface MarkedChildrenPorts {
  readonly client: KubeClient;
  readonly writer: Pick<ObjectWriter, 'delete'>;
}

/**
 * The children that still exist afterwards, because finalizers or their grace period keep them.
 * @throws RuntimeError `CHILDREN_UNREACHABLE` when it cannot be known whether some exist.
 */
export async function deleteLabelledChildren(
  { client, writer }: MarkedChildrenPorts,
  owned: readonly Informer<KubeObject>[],
  ownerUid: string,
  write: WriteOptions,
): Promise<readonly KubeObject[]> {
  const remaining: KubeObject[] = [];
  for (const informer of owned) {
    const { kind, children } = await markedChildren(client, informer, ownerUid, write.signal);
    for (const child of children) {
      const { uid, deletionTimestamp } = child.metadata;
      if (deletionTimestamp !== undefined) {
        remaining.push(child);
        continue;
      }
      const { outcome } = await writer.delete(kind, keyOf(child), { ...write, ...(uid === undefined ? {} : { uid }) });
      if (outcome === 'terminating') remaining.push(child);
    }
  }
  return remaining;
}

interface Found {
  /** At a version that the server serves. */
  readonly kind: ResourceKind;
  readonly children: readonly KubeObject[];
}

async function markedChildren(
  client: KubeClient,
  informer: Informer<KubeObject>,
  ownerUid: string,
  signal: AbortSignal,
): Promise<Found> {
  const { kind, state } = informer;
  const isMarked = ({ metadata }: KubeObject): boolean => metadata.labels?.[OWNER_UID_LABEL] === ownerUid;
  const remembered = informer.byIndex('owner', ownerUid).filter(isMarked);
  if (state.phase === 'synced' && state.lastError === undefined) return { kind, children: remembered };
  try {
    return await listMarked(client, informer, kind, ownerUid, signal);
  } catch (error) {
    if (isStatusError(error, 403)) throw unreachable(kind, 'grant list', error);
    if (!isStatusError(error, 404)) throw error;
    const [apiVersion] = (await client.servedVersions?.(kind, { signal })) ?? [];
    if (apiVersion !== undefined) return listMarked(client, informer, { ...kind, apiVersion }, ownerUid, signal);
    // A definition that is deleted takes its objects along, and the watch showed how they went.
    if (remembered.length === 0 || (await isDefinitionGone(client, kind, signal))) return { kind, children: [] };
    throw unreachable(kind, 'serve one of its versions', error);
  }
}

async function listMarked(
  client: KubeClient,
  informer: Informer<KubeObject>,
  kind: ResourceKind,
  ownerUid: string,
  signal: AbortSignal,
): Promise<Found> {
  const { namespaces = [undefined] } = informer;
  const labelSelector = `${OWNER_UID_LABEL}=${ownerUid}`;
  const found = namespaces.map((namespace) =>
    listLive(client, kind, { labelSelector, signal, ...(namespace === undefined ? {} : { namespace }) }),
  );
  return { kind, children: (await Promise.all(found)).flat() };
}

const DEFINITION_KIND: ResourceKind = {
  apiVersion: 'apiextensions.k8s.io/v1',
  kind: 'CustomResourceDefinition',
  plural: 'customresourcedefinitions',
  namespaced: false,
};

/** False also when the operator may not know. */
async function isDefinitionGone(client: KubeClient, kind: ResourceKind, signal: AbortSignal): Promise<boolean> {
  try {
    return (await client.get(DEFINITION_KIND, { name: resourceName(kind) }, { signal })) === undefined;
  } catch (error) {
    if (isStatusError(error)) return false;
    throw error;
  }
}

function unreachable(kind: ResourceKind, remedy: string, cause: StatusError): RuntimeError {
  return new RuntimeError(
    'CHILDREN_UNREACHABLE',
    `the object is kept: it may have children among ${resourceName(kind)}, which cannot be listed (${cause.message}); ${remedy}`,
    { cause },
  );
}
