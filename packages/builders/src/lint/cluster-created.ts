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
import { isCustom } from '../kinds/kind-class.ts';
import type { KubeObject } from '../kinds/kind.ts';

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

/** True if `creator`, an object of the same namespace, creates the object of that kind and name. */
export function isCreatedBy(creator: KubeObject, kind: string, name: string): boolean {
  if (creator.kind === 'StatefulSet' && kind === 'PersistentVolumeClaim')
    return isClaimOf(creator as V1StatefulSet, name);
  if (!isCustom(creator)) return false;
  const own = creator.metadata.name;
  const isDerived = own !== undefined && (name === own || name.startsWith(`${own}-`));
  return isDerived || mentions(creator, name);
}

/** Such as `data-store-0`: template, set, ordinal. */
function isClaimOf({ metadata, spec }: V1StatefulSet, name: string): boolean {
  return (spec?.volumeClaimTemplates ?? []).some((template) => {
    const prefix = `${template.metadata?.name ?? ''}-${metadata?.name ?? ''}-`;
    return name.startsWith(prefix) && /^\d+$/.test(name.slice(prefix.length));
  });
}

/** Fields that name objects that must already exist: references, and pod templates. */
const consuming = /Refs?$|^template$|^metadata$/;

/** True if a string anywhere in `value` is `name`, other than where it names a dependency of the object. */
export function mentions(value: object, name: string): boolean {
  return Object.entries(value).some(([key, field]: [string, unknown]) => {
    if (consuming.test(key)) return false;
    return field === name || (typeof field === 'object' && field !== null && mentions(field, name));
  });
}
