/** core/v1 VolumeMount and VolumeDevice: which volumes of the pod a container sees, and where. */
import type { JsonObject } from '../../../store/kube-object.ts';
import { objectsAt, textAt } from '../../../store/read-member.ts';
import { oneOf, type ObjectCheck, required } from '../../rules/checks.ts';
import type { Place } from '../../rules/place.ts';
import { descendingPath } from '../../rules/text-checks.ts';
import { isPrivileged, type PodFacts } from './pod-facts.ts';

export const volumeMounts: ObjectCheck<PodFacts> = (container, at) => {
  const list = at.field('volumeMounts');
  const devices = objectsAt(container, 'volumeDevices');
  const deviceNames = new Set(devices.map((device) => device['name']));
  const devicePaths = new Set(devices.map((device) => device['devicePath']));
  const paths = new Set<string>();
  for (const [index, mount] of objectsAt(container, 'volumeMounts').entries()) {
    const place = list.index(index);
    const [name, path] = [textAt(mount, 'name'), textAt(mount, 'mountPath')];
    const volume = at.about.volumes.get(name);
    required()(name, place.field('name'));
    if (volume === undefined) place.field('name').notFound(name);
    required()(path, place.field('mountPath'));
    if (paths.has(path)) place.field('mountPath').invalid(path, 'must be unique');
    paths.add(path);
    if (deviceNames.has(name)) {
      place.field('name').invalid(name, 'must not already exist in volumeDevices');
    }
    if (devicePaths.has(path)) {
      place.field('mountPath').invalid(path, 'must not already exist as a path in volumeDevices');
    }
    if (volume?.['image'] !== undefined) wholeImages(mount, place);
    mountOptions(mount, container, list, place);
  }
};

function wholeImages(mount: JsonObject, at: Place): void {
  for (const name of ['subPath', 'subPathExpr']) {
    const path = textAt(mount, name);
    if (path !== '') at.field(name).invalid(path, 'not allowed in image volume sources');
  }
}

const propagations = oneOf('Bidirectional', 'HostToContainer', 'None');
const recursions = oneOf('Disabled', 'Enabled', 'IfPossible');

/** Kubernetes reports most of these at the list. */
function mountOptions(mount: JsonObject, container: JsonObject, list: Place, at: Place): void {
  const [subPath, expression] = [textAt(mount, 'subPath'), textAt(mount, 'subPathExpr')];
  descendingPath(subPath, list.field('subPath'));
  if (subPath !== '' && expression !== '') {
    at.field('subPathExpr').invalid(expression, 'subPathExpr and subPath are mutually exclusive');
  }
  descendingPath(expression, list.field('subPathExpr'));
  const propagation = mount['mountPropagation'];
  propagations(propagation, list.field('mountPropagation'));
  if (propagation === 'Bidirectional' && !isPrivileged(container)) {
    const detail = 'Bidirectional mount propagation is available only to privileged containers';
    list.field('mountPropagation').forbidden(detail);
  }
  const recursive = mount['recursiveReadOnly'];
  const place = list.field('recursiveReadOnly');
  recursions(recursive, place);
  if (recursive !== 'Enabled' && recursive !== 'IfPossible') return;
  if (mount['readOnly'] !== true) place.forbidden('may only be specified when readOnly is true');
  if (propagation !== undefined && propagation !== 'None') {
    place.forbidden('may only be specified when mountPropagation is None or not specified');
  }
}

export const volumeDevices: ObjectCheck<PodFacts> = (container, at) => {
  const mounts = objectsAt(container, 'volumeMounts');
  const mountNames = new Set(mounts.map((mount) => mount['name']));
  const mountPaths = new Set(mounts.map((mount) => mount['mountPath']));
  const seen = { names: new Set<string>(), paths: new Set<string>() };
  for (const [index, device] of objectsAt(container, 'volumeDevices').entries()) {
    const place = at.field('volumeDevices').index(index);
    const [name, path] = [textAt(device, 'name'), textAt(device, 'devicePath')];
    const volume = at.about.volumes.get(name);
    required()(name, place.field('name'));
    if (name !== '' && seen.names.has(name)) place.field('name').invalid(name, 'must be unique');
    if (volume === undefined) place.field('name').notFound(name);
    else if (volume['persistentVolumeClaim'] === undefined && volume['ephemeral'] === undefined) {
      const detail = 'can only use volume source type of PersistentVolumeClaim or Ephemeral for block mode';
      place.field('name').invalid(name, detail);
    }
    required()(path, place.field('devicePath'));
    if (seen.paths.has(path)) place.field('devicePath').invalid(path, 'must be unique');
    if (path.split('/').includes('..')) place.field('devicePath').invalid(path, "can not contain backsteps ('..')");
    if (mountNames.has(name)) {
      place.field('name').invalid(name, 'must not already exist in volumeMounts');
    }
    if (mountPaths.has(path)) {
      place.field('devicePath').invalid(path, 'must not already exist as a path in volumeMounts');
    }
    seen.names.add(name);
    seen.paths.add(path);
  }
};
