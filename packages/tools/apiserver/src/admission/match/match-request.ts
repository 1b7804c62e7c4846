/**
 * Whether a webhook, a policy or a binding matches a request: its selectors, its rules, and with `matchPolicy:
 * Equivalent` other versions of the same objects.
 *
 * Not here: conditions in CEL (`match-conditions.ts`), which are evaluated last.
 *
 * @see
 * https://kubernetes.io/docs/reference/access-authn-authz/extensible-admission-controllers/#matching-requests-rules
 */
import type { ServedResource } from '../../rest/resource/served-resource.ts';
import { isEmptySelector, selectorMatches } from '../../schema/builtin/selector-rules.ts';
import type { JsonValue } from '../../schema/schema-node.ts';
import type { JsonObject, KubeObject } from '../../store/kube-object.ts';
import { objectAt, objectsAt, textOf } from '../../store/read-member.ts';
import type { AdmissionRequest, Cluster } from './admission-request.ts';

export interface RequestCriteria {
  /** Rules of which one must match; `undefined` matches every resource. */
  readonly rules: readonly JsonObject[] | undefined;
  readonly excluded: readonly JsonObject[];
  readonly matchPolicy: JsonValue | undefined;
  readonly namespaceSelector: JsonValue | undefined;
  readonly objectSelector: JsonValue | undefined;
}

/** The criteria of one webhook. */
export function criteriaOfWebhook(hook: JsonObject): RequestCriteria {
  const { matchPolicy, namespaceSelector, objectSelector } = hook;
  return { rules: objectsAt(hook, 'rules'), excluded: [], matchPolicy, namespaceSelector, objectSelector };
}

/** The criteria of a policy's `matchConstraints` or a binding's `matchResources`: without rules they match everything. */
export function criteriaOfPolicy(matched: JsonObject): RequestCriteria {
  const { matchPolicy, namespaceSelector, objectSelector } = matched;
  const rules = objectsAt(matched, 'resourceRules');
  const excluded = objectsAt(matched, 'excludeResourceRules');
  return { rules: rules.length === 0 ? undefined : rules, excluded, matchPolicy, namespaceSelector, objectSelector };
}

/**
 * @returns The version in which the request matches, to which the objects are converted; `undefined` when it doesn't.
 */
export function matchRequest(
  core: Cluster,
  request: AdmissionRequest,
  criteria: RequestCriteria,
): ServedResource | undefined {
  if (!namespaceMatches(core, request, criteria.namespaceSelector)) return undefined;
  if (!objectMatches(request, criteria.objectSelector)) return undefined;
  const { rules, excluded, matchPolicy } = criteria;
  if (findVersion(core, request, excluded, matchPolicy) !== undefined) return undefined;
  return rules === undefined ? request.served : findVersion(core, request, rules, matchPolicy);
}

/** Cluster-scoped objects are never exempted by a namespace selector. */
function namespaceMatches(core: Cluster, request: AdmissionRequest, selector: JsonValue | undefined): boolean {
  const { served, subresource, namespace, object } = request;
  if (selector === undefined || isEmptySelector(selector) || namespace === '') return true;
  // a Namespace is matched by its new labels
  const isWritten = served.qualifiedName === 'namespaces' && subresource === undefined;
  const subject = isWritten && object !== undefined ? object : namespaceObject(core, namespace);
  return selectorMatches(selector, subject?.metadata.labels ?? {});
}

export function namespaceObject(core: Cluster, name: string): KubeObject | undefined {
  return core.store.collection('namespaces').get(name)?.object;
}

/** The old object counts too, so removing a label doesn't bypass a policy. */
function objectMatches({ object, old }: AdmissionRequest, selector: JsonValue | undefined): boolean {
  if (selector === undefined || isEmptySelector(selector)) return true;
  return [object, old].some((subject) => subject !== undefined && selectorMatches(selector, labelsOf(subject)));
}

function labelsOf(object: KubeObject): JsonObject {
  return objectAt(object, 'metadata', 'labels');
}

function findVersion(
  core: Cluster,
  request: AdmissionRequest,
  rules: readonly JsonObject[],
  matchPolicy: JsonValue | undefined,
): ServedResource | undefined {
  const { served } = request;
  if (rules.some((rule) => ruleMatches(rule, request, served))) return served;
  if (rules.length === 0 || matchPolicy === 'Exact') return undefined;
  const others = [...core.registry.all()].filter((other) => other !== served && other.collection === served.collection);
  for (const rule of rules) {
    const found = others.find((other) => ruleMatches(rule, request, other));
    if (found !== undefined) return found;
  }
  return undefined;
}

function ruleMatches(rule: JsonObject, request: AdmissionRequest, { info }: ServedResource): boolean {
  return (
    includes(rule['operations'], request.operation) &&
    includes(rule['apiGroups'], info.group) &&
    includes(rule['apiVersions'], info.version) &&
    scopeMatches(rule['scope'], request) &&
    resourceMatches(rule['resources'], info.plural, request.subresource ?? '') &&
    nameMatches(rule['resourceNames'], request.name)
  );
}

function includes(list: JsonValue | undefined, value: string): boolean {
  return Array.isArray(list) && (list.includes('*') || list.includes(value));
}

function scopeMatches(scope: JsonValue | undefined, { served, namespace }: AdmissionRequest): boolean {
  if (scope === undefined || scope === '*') return true;
  const isNamespaced = namespace !== '' && served.qualifiedName !== 'namespaces';
  return isNamespaced === (scope === 'Namespaced');
}

/** `pods`, `pods/status`, `pods/*`, `*` for all but subresources, `*` and a `*` after the slash for all. */
function resourceMatches(resources: JsonValue | undefined, plural: string, subresource: string): boolean {
  if (!Array.isArray(resources)) return false;
  return resources.some((entry) => {
    const [resource = '', part = ''] = textOf(entry).split('/', 2);
    return (resource === '*' || resource === plural) && (part === '*' || part === subresource);
  });
}

function nameMatches(names: JsonValue | undefined, name: string): boolean {
  return !Array.isArray(names) || names.length === 0 || names.includes(name);
}
