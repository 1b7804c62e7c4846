/** The manual's guarantees for one request. It shares no code with the operator. */
import { isDeepStrictEqual } from 'node:util';
import type { V1PodSpec } from '@k8sop/builders/k8s/core/v1';
import type { Thing } from '../api-client.ts';
import { containersOf, edits } from './edits.ts';
import type { Release, Request, Rule } from './history.ts';

export interface Observation {
  readonly request: Request;
  /** The label `tier` of the request's namespace, and whether the operator runs there. */
  readonly tier: string | undefined;
  readonly isOwnNamespace: boolean;
  /** The releases of the configuration and of the pods. */
  readonly releases: readonly Release[];
  readonly calls: readonly Rule[];
  readonly before: Thing | undefined;
  /** The mutators whose changes `before` has. */
  readonly applied: readonly Rule[];
  readonly after: Thing | undefined;
  readonly rejection: string | undefined;
}

export type Problem = readonly [invariant: string, detail: string];

const teamsOf: Readonly<Record<string, string>> = {
  'team=a': 'a',
  'team=b': 'b',
  'team in (a,b)': 'ab',
  'team!=a': 'bc',
};

function selects({ kind, options }: Rule, { request, before, tier, isOwnNamespace }: Observation): boolean {
  const { on, labels, namespaces, namespaceSelector = `tier=${tier}`, subresources = [] } = options;
  const operation = request.do === 'create' ? 'CREATE' : request.do === 'delete' ? 'DELETE' : 'UPDATE';
  const teams = [before?.metadata.labels?.['team'], isWrite(request) ? request.team : undefined];
  return (
    kind === request.kind &&
    on.includes(operation) &&
    (isWrite(request) || operation === 'DELETE' || subresources.some((name) => name === request.do)) &&
    (labels === undefined || teams.some((team) => team !== undefined && teamsOf[labels]?.includes(team))) &&
    (namespaces?.includes(request.namespace) ?? !isOwnNamespace) &&
    namespaceSelector === `tier=${tier}`
  );
}

export const isWrite = (request: Request): boolean => request.do === 'create' || request.do === 'label';
const policyOf = ({ type, options }: Rule) => options.failurePolicy ?? (type === 'mutate' ? 'Ignore' : 'Fail');

function optionsOf(rule: Rule): string {
  const {
    on,
    labels,
    namespaces,
    namespaceSelector,
    subresources,
    timeout,
    reinvocationPolicy = 'Never',
  } = rule.options;
  const lists = [on, namespaces, subresources].map((list) => list?.toSorted());
  return JSON.stringify([
    rule.type,
    rule.kind,
    lists,
    labels,
    namespaceSelector,
    policyOf(rule),
    timeout,
    reinvocationPolicy,
  ]);
}

/** Whether each release has the rule with the same options. Equally many mutators with equal options are told apart by their order. */
function isInAll(rule: Rule, releases: readonly Release[]): boolean {
  const twins = releases.map(({ rules }) => rules.filter((other) => optionsOf(other) === optionsOf(rule)));
  const places = twins.map((rules) => rules.findIndex(({ id }) => id === rule.id));
  if (places.includes(-1)) return false;
  return rule.type === 'validate' || new Set(places).size === 1 || twins[0]?.length !== twins.at(-1)?.length;
}

export function podSpecOf(object: Thing | undefined): V1PodSpec | undefined {
  const spec = object?.['spec'] as (V1PodSpec & { template?: { spec: V1PodSpec } }) | undefined;
  return spec?.template?.spec ?? spec;
}

export function problemOf(seen: Observation): Problem | undefined {
  return selectionProblem(seen) ?? (seen.rejection === undefined ? admissionProblem(seen) : rejectionProblem(seen));
}

function selectionProblem(seen: Observation): Problem | undefined {
  const stray = seen.calls.find((rule) => !selects(rule, seen));
  if (stray !== undefined) return ['a handler gets only the requests that its rule selects', stray.id];
  // kube-apiserver validates the deletion of a pod at each of its steps.
  if (seen.request.do === 'delete') return undefined;
  const limit = ({ options }: Rule): number => (options.reinvocationPolicy === 'IfNeeded' ? 2 : 1);
  const repeated = seen.calls.find((rule) => seen.calls.filter(({ id }) => id === rule.id).length > limit(rule));
  if (repeated === undefined || seen.releases.length > 1 || seen.releases[0]?.isNumbered) return undefined;
  return ['outside a rollout, only reinvocation calls a handler again', repeated.id];
}

function objects(rule: Rule, { deniedBy, failsIn }: Request): boolean {
  return rule.id === failsIn ? policyOf(rule) === 'Fail' : rule.id === deniedBy && rule.type === 'validate';
}

function newMutators({ calls, applied }: Observation): readonly Rule[] {
  return calls.filter(
    (rule) => rule.type === 'mutate' && applied.findLast(({ id }) => id === rule.id)?.tag !== rule.tag,
  );
}

function rejectionProblem(seen: Observation): Problem | undefined {
  const { request, calls, rejection = '' } = seen;
  if (rejection.includes('Duplicate value') || rejection.includes('must be unique'))
    return ['no name is duplicated', rejection];
  if (calls.some((rule) => objects(rule, request))) return undefined;
  // The spec of a pod is immutable, so a mutator that comes too late makes an update fail.
  const isLate =
    request.kind === 'Pod' && request.do === 'label' && (newMutators(seen).length > 0 || hasTwoTags(calls));
  if (isLate && /pod updates may not|existing toleration|only additions/.test(rejection)) return undefined;
  return ['a request that no handler objects to is admitted', rejection];
}

const hasTwoTags = (calls: readonly Rule[]): boolean => new Set(calls.map(({ tag }) => tag)).size > 1;

function admissionProblem(seen: Observation): Problem | undefined {
  const { request, releases, calls, before, after } = seen;
  const enforced = releases[0]?.rules.filter((rule) => isInAll(rule, releases) && selects(rule, seen)) ?? [];
  const skipped = enforced.find((rule) => calls.every(({ id }) => id !== rule.id));
  if (skipped !== undefined) return ['a rule that all running releases have is enforced', skipped.id];
  const ignored = calls.find((rule) => objects(rule, request));
  if (ignored !== undefined) return ['an objection denies the request', ignored.id];
  if (!isWrite(request)) return undefined;

  const spec = podSpecOf(after);
  for (const rule of calls.filter(({ type, id }) => type === 'mutate' && id !== request.failsIn)) {
    const tags = calls.filter(({ id }) => id === rule.id).map(({ tag }) => tag);
    const missing = rule.edits.find((name) => !tags.some((tag) => spec && edits[name]?.isIn(spec, tag, rule.id)));
    if (missing === undefined && after?.metadata.labels?.[rule.id] !== undefined) continue;
    return ['an item that differs is added', `${missing ?? 'label'} of ${rule.id}`];
  }
  const lists = spec && [spec.tolerations, ...containersOf(spec).flatMap(({ env, ports }) => [env, ports])];
  const twice = lists?.flatMap((list: readonly object[] = []) =>
    list.filter((item, at) => list.slice(0, at).some((other) => isDeepStrictEqual(item, other))),
  );
  if (before !== undefined && newMutators(seen).length === 0 && !isDeepStrictEqual(spec, podSpecOf(before))) {
    return ['an update changes nothing that a mutator has made', JSON.stringify(twice?.[0] ?? spec)];
  }
  return twice?.[0] && ['no item is added twice', JSON.stringify(twice[0])];
}
