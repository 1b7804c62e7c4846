/** Creates the default roles of a cluster and their bindings; leaves existing ones unchanged. */
import { controllerRoles } from '../authorization/controller-roles.ts';
import { defaultBindings, defaultRoles } from '../authorization/default-roles.ts';
import { namespaceRoles } from '../authorization/namespace-roles.ts';
import type { ApiCore } from '../rest/api-core.ts';
import type { JsonObject, KubeObject } from '../store/kube-object.ts';
import { ensure } from './bootstrap-objects.ts';

const group = 'rbac.authorization.k8s.io';
const apiVersion = `${group}/v1`;

export function bootstrapRoles(core: ApiCore): void {
  const clusterRole = (name: string, content: JsonObject, labels: Record<string, string> = {}): void =>
    ensure(core, `clusterroles.${group}`, withDefaults('ClusterRole', { name }, content, labels));
  const clusterBinding = (name: string, subjects: readonly string[]): void => {
    const content = { subjects: subjects.map(readSubject), roleRef: roleRef('ClusterRole', name) };
    ensure(core, `clusterrolebindings.${group}`, withDefaults('ClusterRoleBinding', { name }, content));
  };
  for (const [name, { rules, aggregates, partOf }] of Object.entries(defaultRoles)) {
    const content = aggregates === undefined ? { rules: [...(rules ?? [])] } : aggregating(aggregates);
    clusterRole(name, content, partOf === undefined ? {} : { [aggregationLabel(partOf)]: 'true' });
  }
  for (const [name, subjects] of Object.entries(defaultBindings)) clusterBinding(name, subjects);
  for (const [account, rules] of Object.entries(controllerRoles)) {
    const name = `system:controller:${account}`;
    clusterRole(name, { rules: [...rules] });
    clusterBinding(name, [`ServiceAccount/kube-system/${account}`]);
  }
  for (const [place, { rules, account, users = [], binding }] of Object.entries(namespaceRoles)) {
    const [namespace = '', name = ''] = place.split('/');
    ensure(core, `roles.${group}`, withDefaults('Role', { name, namespace }, { rules: [...rules] }));
    const accounts = account === undefined ? [] : [`ServiceAccount/kube-system/${account}`];
    const subjects = [...accounts, ...users.map((user) => `User/${user}`)].map(readSubject);
    const metadata = { name: binding ?? name, namespace };
    const content = { subjects, roleRef: roleRef('Role', name) };
    ensure(core, `rolebindings.${group}`, withDefaults('RoleBinding', metadata, content));
  }
}

function withDefaults(
  kind: string,
  metadata: { name: string; namespace?: string },
  content: JsonObject,
  labels: Record<string, string> = {},
): KubeObject {
  return {
    kind,
    apiVersion,
    metadata: {
      ...metadata,
      labels: { 'kubernetes.io/bootstrapping': 'rbac-defaults', ...labels },
      annotations: { 'rbac.authorization.kubernetes.io/autoupdate': 'true' },
    },
    ...content,
  };
}

function aggregationLabel(role: string): string {
  return `rbac.authorization.k8s.io/aggregate-to-${role}`;
}

function aggregating(role: string): JsonObject {
  const selector = { matchLabels: { [aggregationLabel(role)]: 'true' } };
  return { rules: null, aggregationRule: { clusterRoleSelectors: [selector] } };
}

function roleRef(kind: string, name: string): JsonObject {
  return { apiGroup: group, kind, name };
}

function readSubject(text: string): JsonObject {
  const [kind = '', ...parts] = text.split('/');
  if (kind !== 'ServiceAccount') return { kind, apiGroup: group, name: parts[0] ?? '' };
  return { kind, name: parts[1] ?? '', namespace: parts[0] ?? '' };
}
