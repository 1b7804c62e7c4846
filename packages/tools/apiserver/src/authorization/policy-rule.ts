/** rbac.authorization.k8s.io/v1 PolicyRule: what one rule of a role allows. */
import type { JsonObject, KubeObject } from '../store/kube-object.ts';
import { objectsAt, textsAt } from '../store/read-member.ts';

/** Absent lists are empty; `*` matches everything. */
export interface PolicyRule {
  readonly verbs: readonly string[];
  readonly apiGroups: readonly string[];
  readonly resources: readonly string[];
  readonly resourceNames: readonly string[];
  readonly nonResourceURLs: readonly string[];
}

/** The request attributes that a rule is matched against. */
export interface AccessRequest {
  readonly verb: string;
  readonly isResource: boolean;
  readonly group: string;
  readonly resource: string;
  readonly subresource: string | undefined;
  readonly name: string | undefined;
  readonly namespace: string | undefined;
  readonly path: string;
}

/** Attributes for a check that is not a request of its own, such as `escalate` or `impersonate`. */
export function resourceAccess(
  verb: string,
  group: string,
  resource: string,
  object: {
    readonly name?: string | undefined;
    readonly namespace?: string | undefined;
    readonly subresource?: string;
  },
): AccessRequest {
  const { name, namespace, subresource } = object;
  return { verb, isResource: true, group, resource, subresource, name, namespace, path: '' };
}

const rulesByRole = new WeakMap<KubeObject, readonly PolicyRule[]>();

/** The rules of a stored role, read once. */
export function rulesOf(role: KubeObject): readonly PolicyRule[] {
  let rules = rulesByRole.get(role);
  if (rules === undefined) {
    rules = objectsAt(role, 'rules').map(readRule);
    rulesByRole.set(role, rules);
  }
  return rules;
}

export function readRule(rule: JsonObject): PolicyRule {
  return {
    verbs: textsAt(rule, 'verbs'),
    apiGroups: textsAt(rule, 'apiGroups'),
    resources: textsAt(rule, 'resources'),
    resourceNames: textsAt(rule, 'resourceNames'),
    nonResourceURLs: textsAt(rule, 'nonResourceURLs'),
  };
}

export function ruleAllows(rule: PolicyRule, request: AccessRequest): boolean {
  if (!includes(rule.verbs, request.verb)) return false;
  if (!request.isResource) return rule.nonResourceURLs.some((url) => urlCovers(url, request.path));
  if (!includes(rule.apiGroups, request.group)) return false;
  if (!resourceAllowed(rule.resources, request.resource, request.subresource)) return false;
  return rule.resourceNames.length === 0 || rule.resourceNames.includes(request.name ?? '');
}

function includes(list: readonly string[], value: string): boolean {
  return list.includes(value) || list.includes('*');
}

/** `pods/log` names the subresource of one resource; with `*` before the slash, that of all. */
function resourceAllowed(allowed: readonly string[], resource: string, subresource: string | undefined): boolean {
  if (subresource === undefined) return includes(allowed, resource);
  return includes(allowed, `${resource}/${subresource}`) || allowed.includes(`*/${subresource}`);
}

/** A trailing `*` matches any suffix. */
export function urlCovers(pattern: string, path: string): boolean {
  return pattern === path || (pattern.endsWith('*') && path.startsWith(pattern.slice(0, -1)));
}
