/** Defaults of PVCs, PVs, storage classes and CSI drivers. */
import { isJsonObject, type JsonObject } from '../../../store/kube-object.ts';
import { objectAt, textAt } from '../../../store/read-member.ts';
import { changeObject, type DefaultsByKind, fill, onSpec } from '../fill.ts';
import { defaultDisk } from '../pod/pod-defaults.ts';
import { roundLists, roundResources } from '../resource-lists.ts';

/** The initial phase. */
export function withPhase(object: JsonObject): JsonObject {
  return { ...object, status: fill(objectAt(object, 'status'), { phase: 'Pending' }) };
}

/** The kinds that `dataSource` supports; any other needs `dataSourceRef`. */
function isClassicSource(source: JsonObject): boolean {
  const [group, kind] = [textAt(source, 'apiGroup'), textAt(source, 'kind')];
  if (group === '') return kind === 'PersistentVolumeClaim';
  return group === 'snapshot.storage.k8s.io' && kind === 'VolumeSnapshot';
}

/** Both fields name the same source. `dataSource` alone is dropped when it names a kind that it can't hold. */
function matchDataSources(spec: JsonObject): JsonObject {
  const { dataSource: source, dataSourceRef: reference, ...rest } = spec;
  if (isJsonObject(source) && reference === undefined) {
    return isClassicSource(source) ? { ...spec, dataSourceRef: source } : rest;
  }
  if (source !== undefined || !isJsonObject(reference) || textAt(reference, 'namespace') !== '') return spec;
  return { ...spec, dataSource: reference };
}

function defaultClaim(claim: JsonObject): JsonObject {
  const filled = changeObject(claim, 'spec', (spec) =>
    fill(roundResources(matchDataSources(spec)), { volumeMode: 'Filesystem' }),
  );
  return changeObject(withPhase(filled), 'status', (status) => roundLists(status, 'capacity', 'allocatedResources'));
}

function defaultVolumeSpec(spec: JsonObject): JsonObject {
  const rounded = roundLists(defaultDisk(spec), 'capacity');
  return fill(rounded, { persistentVolumeReclaimPolicy: 'Retain', volumeMode: 'Filesystem' });
}

export const storageDefaults: DefaultsByKind = {
  PersistentVolumeClaim: defaultClaim,
  PersistentVolume: (volume) => withPhase(changeObject(volume, 'spec', defaultVolumeSpec)),
  'storage.k8s.io/StorageClass': (object) => fill(object, { reclaimPolicy: 'Delete', volumeBindingMode: 'Immediate' }),
  'storage.k8s.io/CSIDriver': onSpec((spec) =>
    fill(spec, {
      attachRequired: true,
      podInfoOnMount: false,
      storageCapacity: false,
      fsGroupPolicy: 'ReadWriteOnceWithFSType',
      volumeLifecycleModes: ['Persistent'],
      requiresRepublish: false,
      seLinuxMount: false,
    }),
  ),
};
