/** The defaults of each built-in kind, as kube-apiserver 1.36 applies them. */
import type { JsonObject } from '../../store/kube-object.ts';
import { defaultCrd } from '../crd-defaults.ts';
import { accessDefaults } from './access/access-defaults.ts';
import { clusterDefaults } from './cluster/cluster-defaults.ts';
import type { DefaultsByKind } from './fill.ts';
import { networkDefaults } from './network/network-defaults.ts';
import { podDefaults } from './pod/pod-defaults.ts';
import { storageDefaults } from './storage/storage-defaults.ts';
import { workloadDefaults } from './workload/workload-defaults.ts';

const defaults: DefaultsByKind = {
  ...podDefaults,
  ...workloadDefaults,
  ...networkDefaults,
  ...storageDefaults,
  ...clusterDefaults,
  ...accessDefaults,
  'apiextensions.k8s.io/CustomResourceDefinition': defaultCrd,
};

/** Fills in the defaults of a built-in kind; kinds without any are returned unchanged. */
export function defaultBuiltin(object: JsonObject, group: string, kind: string): JsonObject {
  return defaults[group === '' ? kind : `${group}/${kind}`]?.(object) ?? object;
}
