/** core/v1 PersistentVolume */
import { sameJson } from '@k8sop/builders/internal/syntax';
import type { JsonObject } from '../../../store/kube-object.ts';
import { objectAt, textAt } from '../../../store/read-member.ts';
import { type Change, changes } from '../../rules/change-checks.ts';
import {
  type Check,
  fields,
  isEmpty,
  type ObjectCheck,
  oneMember,
  oneOf,
  required,
  unlessEmpty,
  withSpec,
} from '../../rules/checks.ts';
import type { KindRules } from '../../rules/kind-rules.ts';
import { positiveQuantity } from '../../rules/quantity-checks.ts';
import { label, pathWithoutBacksteps, subdomain } from '../../rules/text-checks.ts';
import { nodeSelector } from '../pod/scheduling-rules.ts';
import { diskSources, driverName, volumeWording } from '../pod/volume-rules.ts';
import { accessModes, volumeMode } from './claim-rules.ts';

const secretReference = fields({ name: required(subdomain), namespace: required(label) });

/** core/v1 CSIPersistentVolumeSource */
const csi: Check = fields({
  driver: driverName,
  volumeHandle: required(),
  controllerPublishSecretRef: secretReference,
  controllerExpandSecretRef: secretReference,
  nodeStageSecretRef: secretReference,
  nodePublishSecretRef: secretReference,
  nodeExpandSecretRef: secretReference,
});

const sources: Readonly<Record<string, Check>> = {
  ...diskSources,
  local: fields({ path: required(pathWithoutBacksteps) }),
  csi,
};

/** A volume has one size and nothing else. */
const capacity: Check = (value, at) => {
  const amounts = (value ?? {}) as JsonObject;
  if (isEmpty(value)) at.required();
  const names = Object.keys(amounts);
  if (names.length !== 1 || names[0] !== 'storage') at.notSupported(isEmpty(value) ? null : value, ['storage']);
  for (const [name, amount] of Object.entries(amounts)) {
    positiveQuantity('must be greater than zero')(amount, at.key(name));
  }
};

const recycledRoot: ObjectCheck = (spec, at) => {
  const path = textAt(objectAt(spec, 'hostPath'), 'path');
  if (spec['persistentVolumeReclaimPolicy'] !== 'Recycle' || !/^\/[./]*$/.test(path)) return;
  at.field('persistentVolumeReclaimPolicy').forbidden("may not be 'recycle' for a hostPath mount of '/'");
};

const localNodes: ObjectCheck = ({ local, nodeAffinity }, at) => {
  if (local !== undefined && nodeAffinity === undefined)
    at.field('nodeAffinity').required('Local volume requires node affinity');
};

const attributesClass: ObjectCheck = (spec, at) => {
  const name = spec['volumeAttributesClassName'];
  if (name === undefined) return;
  required(subdomain, 'an empty string is disallowed')(name, at.field('volumeAttributesClassName'));
  if (spec['csi'] === undefined) {
    at.field('csi').required('has to be specified when using volumeAttributesClassName');
  }
};

const volumeSpec: Check = fields(
  {
    accessModes: required(accessModes),
    capacity,
    persistentVolumeReclaimPolicy: unlessEmpty(oneOf('Delete', 'Recycle', 'Retain')),
    nodeAffinity: fields({}, (affinity, at) => {
      if (affinity['required'] === undefined) at.field('required').required('must specify required node constraints');
      else nodeSelector(affinity['required'], at.field('required'));
    }),
    storageClassName: unlessEmpty(subdomain),
    volumeMode,
  },
  oneMember(sources, volumeWording),
  localNodes,
  recycledRoot,
  attributesClass,
);

/** The volume source. A CSI `controllerExpandSecretRef` may still be added. */
function sourceOf(volume: JsonObject): JsonObject {
  const spec = objectAt(volume, 'spec');
  return Object.fromEntries(
    Object.keys(sources).flatMap((name) => (spec[name] === undefined ? [] : [[name, spec[name]]])),
  );
}

const sourceChange: Change = (now, before, at) => {
  const [source, old] = [sourceOf(now), sourceOf(before)];
  const driver = objectAt(source, 'csi');
  if (source['csi'] !== undefined && objectAt(old, 'csi')['controllerExpandSecretRef'] === undefined) {
    const { controllerExpandSecretRef: _added, ...rest } = driver;
    source['csi'] = rest;
  }
  if (sameJson(source, old)) return;
  at.field('spec.persistentvolumesource').forbidden('spec.persistentvolumesource is immutable after creation');
};

const modeAndPlaceChange: Change = (now, before, at) => {
  const [spec, old] = [objectAt(now, 'spec'), objectAt(before, 'spec')];
  if (spec['volumeMode'] !== old['volumeMode']) {
    at.field('volumeMode').invalid(spec['volumeMode'], 'field is immutable');
  }
  if (old['nodeAffinity'] !== undefined && !sameJson(spec['nodeAffinity'], old['nodeAffinity'])) {
    const detail = 'field is immutable, except for updating from beta label to GA';
    at.field('nodeAffinity').invalid(spec['nodeAffinity'], detail);
  }
  if (old['volumeAttributesClassName'] !== undefined && spec['volumeAttributesClassName'] === undefined) {
    const place = at.field('spec.volumeAttributesClassName');
    place.forbidden('update from non-nil value to nil is forbidden');
  }
};

export const persistentVolume: KindRules = {
  object: withSpec(volumeSpec),
  update: changes(sourceChange, modeAndPlaceChange),
};
