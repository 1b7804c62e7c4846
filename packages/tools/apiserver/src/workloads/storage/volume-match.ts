/** Which volume fits a claim. Pure. */
import { compareQuantities } from '@k8sop/builders/internal/quantity';
import type { V1PersistentVolume, V1PersistentVolumeClaim } from '@k8sop/builders/k8s/core/v1';
import { quantityOf } from '../../schema/rules/quantity-checks.ts';
import { selects } from '../owners.ts';
import { classOf } from './class-of.ts';

export function isBoundTo({ spec }: V1PersistentVolume, { metadata }: V1PersistentVolumeClaim): boolean {
  const { namespace, name, uid } = spec?.claimRef ?? {};
  if (namespace !== metadata.namespace || name !== metadata.name) return false;
  return uid === undefined || uid === metadata.uid;
}

/** The volume that is reserved for the claim, or the smallest free one that satisfies its request. */
export function findVolume(
  claim: V1PersistentVolumeClaim,
  volumes: readonly V1PersistentVolume[],
): V1PersistentVolume | undefined {
  const wanted = claim.spec?.volumeName;
  if (wanted !== undefined)
    return volumes.find((volume) => volume.metadata.name === wanted && isFreeFor(volume, claim));
  const size = ({ spec }: V1PersistentVolume): ReturnType<typeof quantityOf> => quantityOf(spec?.capacity?.['storage']);
  return (
    volumes.find((volume) => isBoundTo(volume, claim)) ??
    volumes
      .filter((volume) => volume.spec?.claimRef === undefined && fits(volume, claim))
      .toSorted((a, b) => compareQuantities(size(a), size(b)))[0]
  );
}

function isFreeFor(volume: V1PersistentVolume, claim: V1PersistentVolumeClaim): boolean {
  return volume.spec?.claimRef === undefined || isBoundTo(volume, claim);
}

function fits(candidate: V1PersistentVolume, claim: V1PersistentVolumeClaim): boolean {
  const { spec: volume, metadata } = candidate;
  const { spec } = claim;
  const asked = quantityOf(spec?.resources?.requests?.['storage']);
  return (
    metadata.deletionTimestamp === undefined &&
    classOf(candidate) === classOf(claim) &&
    (volume?.volumeMode ?? 'Filesystem') === (spec?.volumeMode ?? 'Filesystem') &&
    (spec?.accessModes ?? []).every((mode) => volume?.accessModes?.includes(mode) === true) &&
    (spec?.selector === undefined || selects(spec.selector, metadata)) &&
    compareQuantities(quantityOf(volume?.capacity?.['storage']), asked) >= 0
  );
}
