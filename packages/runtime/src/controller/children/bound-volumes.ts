/** A PersistentVolume cannot finish terminating while a claim is bound to it. */
import { PersistentVolume, PersistentVolumeClaim } from '@k8sop/builders/kinds';
import type { KubeClient } from '../../client/kube-client.ts';
import { isStatusError } from '../../client/status-error.ts';
import type { KubeObject } from '../../object/kube-object.ts';
import { keyOf, keyTextOf } from '../../object/object-key.ts';
import { isSameKind, type KindName } from '../../object/resource-kind.ts';
import type { Parent } from './child-deletion.ts';
import { isChildOf } from './child-ownership.ts';

type Client = Pick<KubeClient, 'get'>;

interface ClaimReference {
  readonly namespace?: string;
  readonly name?: string;
  /** Absent while the volume is only reserved for the claim. */
  readonly uid?: string;
}

interface Volume extends KubeObject {
  readonly spec?: { readonly claimRef?: ClaimReference };
}

export function isVolume(kind: KindName): boolean {
  return isSameKind(kind, PersistentVolume);
}

export function isClaim(kind: KindName): boolean {
  return isSameKind(kind, PersistentVolumeClaim);
}

/** Reads `volume` if only its metadata is known. */
export async function isBoundTo(
  client: Client,
  volume: Volume,
  claim: KubeObject,
  signal: AbortSignal,
): Promise<boolean> {
  const whole = volume.spec === undefined ? await client.get(PersistentVolume, keyOf(volume), { signal }) : volume;
  return refersTo(whole?.spec?.claimRef, claim);
}

/** Whether `child` is a volume that is bound to a claim of the same owner. The garbage collector deletes that claim only after the owner. */
export async function waitsForOwner(
  client: Client,
  { owner, write: { signal } }: Parent,
  child: KubeObject,
): Promise<boolean> {
  if (!isVolume(child)) return false;
  try {
    const reference = (await client.get(PersistentVolume, keyOf(child), { signal }))?.spec?.claimRef;
    const { namespace, name } = reference ?? {};
    if (!namespace || !name) return false;
    const claim = await client.get(PersistentVolumeClaim, { namespace, name }, { signal });
    return claim !== undefined && refersTo(reference, claim) && isChildOf(claim, owner);
  } catch (error) {
    if (isStatusError(error, 403)) return false; // the operator may read the kinds that it owns
    throw error;
  }
}

function refersTo(reference: ClaimReference | undefined, claim: KubeObject): boolean {
  if (reference === undefined || `${reference.namespace}/${reference.name}` !== keyTextOf(claim)) return false;
  return reference.uid === undefined || reference.uid === claim.metadata.uid;
}
