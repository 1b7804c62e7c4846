/**
 * Objects that a cluster creates automatically, or from objects of the bundle. A reference to one of these is not
 * missing.
 *
 * They have three sources: Kubernetes at startup and for each namespace, its controllers for workloads, and operators
 * for custom resources. No table can list every operator, so a custom resource is assumed to create the names that it
 * mentions and those that begin with its own name: a Certificate names its Secret, and a database cluster `shop`
 * creates `shop-app`.
 */
import type { V1StatefulSet } from '../gen/apps/v1.ts';
import type { KubeObject } from '../kinds/kind.ts';
import { groupOf } from '../syntax/api-group.ts';

/** ConfigMaps that each namespace gets. */
const configMapsOfNamespace = new Set(['kube-root-ca.crt', 'openshift-service-ca.crt']);

/** Cluster roles that every cluster has, besides those that start with `system:`. */
const clusterRoles = new Set(['cluster-admin', 'admin', 'edit', 'view']);

/** Namespaces that the control plane populates; references into them are not checked. */
const systemNamespaces = new Set(['kube-system', 'kube-public', 'kube-node-lease']);

/** True if every cluster has that object. */
export function isBuiltIn(kind: string, namespace: string | undefined, name: string): boolean {
  if (systemNamespaces.has(namespace ?? '')) return true;
  switch (kind) {
    case 'Namespace':
      return name === 'default' || systemNamespaces.has(name);
    case 'ClusterRole':
      return clusterRoles.has(name) || name.startsWith('system:');
    case 'ConfigMap':
      return configMapsOfNamespace.has(name);
    case 'ServiceAccount':
      return name === 'default';
    case 'Service':
      return name === 'kubernetes' && (namespace ?? 'default') === 'default';
    default:
      return false;
  }
}

/** Groups that Kubernetes serves itself: `apps`, `storage.k8s.io`; `gateway.networking.k8s.io` is none of them. */
const builtInGroup = /^([a-z]*|([a-z]+|rbac\.authorization|flowcontrol\.apiserver|internal\.apiserver)\.k8s\.io)$/;

/** Whether some operator acts on the object. The group decides, because a misspelt or removed built-in kind has no operator either. */
export function hasOperator({ apiVersion }: KubeObject): boolean {
  return !builtInGroup.test(groupOf(apiVersion));
}

/** Patterns for the names that `creator` creates in its namespace. `shop-*` stands for any suffix, and `data-store-#` for any ordinal. */
export function createdNamesOf(creator: KubeObject): readonly string[] {
  const { name } = creator.metadata;
  const templates = creator.kind === 'StatefulSet' ? (creator as V1StatefulSet).spec?.volumeClaimTemplates : undefined;
  const claims = Array.isArray(templates) ? templates.map((one) => `${one?.metadata?.name ?? ''}-${name ?? ''}-#`) : [];
  if (!hasOperator(creator)) return claims;
  return [...claims, ...(name === undefined ? [] : [name, `${name}-*`]), ...mentionsOf(creator)];
}

/** The patterns of `createdNamesOf` that match this name. */
export function creatorKeysOf(kind: string, name: string): readonly string[] {
  const prefixes = [...name.matchAll(/-/g)].map(({ index }) => `${name.slice(0, index)}-*`);
  return [name, ...prefixes, ...(kind === 'PersistentVolumeClaim' ? [name.replace(/-\d+$/, '-#')] : [])];
}

/** Fields that name objects that must already exist: references, and pod templates. */
const consuming = /Refs?$|^template$|^metadata$/;

/** The strings anywhere in `value`, other than those that name a dependency of the object. */
export function mentionsOf(value: object): readonly string[] {
  return Object.entries(value).flatMap(([key, field]: [string, unknown]) => {
    if (consuming.test(key)) return [];
    if (typeof field === 'string') return [field];
    return typeof field === 'object' && field !== null ? mentionsOf(field) : [];
  });
}
