/**
 * Whether a manifest with `{ owned: false }` is valid by itself. If a partial one took over all fields of an earlier manager, each apply would
 * try to remove the required ones and fail, and nothing would give them back.
 */
import { hash } from 'node:crypto';
import type { BoundedMap } from '../../bounded-map.ts';
import type { KubeClient } from '../../client/kube-client.ts';
import { isStatusError } from '../../client/status-error.ts';
import { isUnavailable } from '../../client/unavailable.ts';
import type { KubeObject } from '../../object/kube-object.ts';
import { objectId } from '../../object/object-key.ts';
import type { ResourceKind } from '../../object/resource-kind.ts';
import type { WriteOptions } from '../../write/object-writer.ts';
import { assertAcceptedAsNew } from '../child-deletion/successor-check.ts';

interface Ports {
  readonly client: Pick<KubeClient, 'create'>;
  /** By object, the hash of the manifest that a dry run has rejected, so that an operator at rest does not repeat it. */
  readonly partialManifests: BoundedMap<string>;
}

/** A denial by RBAC or by a webhook proves nothing, so it counts as a rejection. The apply then only sets its own fields. */
export async function isComplete(
  { client, partialManifests }: Ports,
  apply: { readonly kind: ResourceKind; readonly desired: KubeObject; readonly present: KubeObject },
  write: WriteOptions,
): Promise<boolean> {
  const [id, digest] = [objectId(apply.desired), hash('sha256', JSON.stringify(apply.desired))];
  if (partialManifests.get(id) === digest) return false;
  try {
    await assertAcceptedAsNew(client, apply, write);
    return true;
  } catch (error) {
    if (!isStatusError(error) || isUnavailable(error)) throw error;
    partialManifests.set(id, digest);
    return false;
  }
}
