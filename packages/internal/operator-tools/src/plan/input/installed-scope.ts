/** Where the installed release may have set finalizers. Its RBAC permissions show that, whichever tool has installed it. */
import type { V1Role, V1RoleBinding } from '@k8sop/builders/k8s/rbac.authorization.k8s.io/v1';
import { ClusterRole, ClusterRoleBinding, Role, RoleBinding } from '@k8sop/builders/kinds';
import type { KubeObject, ResourceKind } from '@k8sop/runtime';
import { groupKind } from '../identity.ts';
import type { OperatorNeeds } from './operator-needs.ts';

/** The kinds that `installedGrants` reads. Its objects have the name of the workload. */
export const grantKinds: readonly ResourceKind[] = [ClusterRole, ClusterRoleBinding, Role, RoleBinding];

/** The `kind` of the coverage that records a denied read of the grants, or of the objects that they cover. */
export const scopeCoverage = 'the scope of the installed release';

/** Verbs that the installed release has on one resource. Only for k8sop's own packages. */
export interface Grant {
  /** Such as `sites.example.com`. */
  readonly resource: string;
  /** Undefined: all namespaces. */
  readonly namespace: string | undefined;
  readonly verbs: readonly string[];
}

/** Leaves out roles of the same name that are bound to an installation in another namespace, and the wildcards of `kindsIn`. */
export function installedGrants(objects: readonly KubeObject[], workload: OperatorNeeds['workload']): readonly Grant[] {
  const named: readonly object[] = objects.filter(
    (one) => one.metadata.name === workload.name && grantKinds.some((kind) => groupKind(kind) === groupKind(one)),
  );
  const bindings = (named as readonly V1RoleBinding[]).filter(({ subjects }) =>
    subjects?.some(({ namespace = workload.namespace }) => namespace === workload.namespace),
  );
  return (named as readonly V1Role[])
    .filter(({ metadata }) => bindings.some((binding) => binding.metadata.namespace === metadata.namespace))
    .flatMap(({ rules = [], metadata: { namespace } }) =>
      rules
        .filter(({ resourceNames }) => resourceNames === undefined)
        .flatMap(({ apiGroups: [group] = [], resources = [], verbs }) =>
          resources
            .filter((plural) => !plural.startsWith('*'))
            .map((plural) => ({ resource: group ? `${plural}.${group}` : plural, namespace, verbs })),
        ),
    );
}

/** A controller with a finalizer lists and patches its kind. */
export function allowsFinalizers({ verbs }: Grant): boolean {
  return verbs.includes('list') && verbs.includes('patch');
}
