/**
 * Finds the rules that a call of the API server is for. During a rollout the configuration is that of another release, and each call of
 * one request may reach a pod of either release. So a call on a path that this release lacks is for every rule that selects the request.
 */
import { dirname } from 'node:path/posix';
import { groupOf } from '@k8sop/builders/internal';
import { sameJson } from '@k8sop/builders/internal/syntax';
import { type KubeObject, RuntimeError } from '@k8sop/runtime';
import { parseLabelSelector, redactedMessageOf } from '@k8sop/runtime/internal';
import { defaultingPath, rulePath, validationPath } from '../webhook-paths.ts';
import type { ReviewRequest } from './admission-review.ts';
import { hasNamespace } from './admission-rule.ts';
import { excludedNamespaces, type RuleWebhook } from './rule-configuration.ts';

export interface RouterPorts {
  /** The operator's namespace, which rules exclude by default. */
  readonly namespace?: string | undefined;
  /** Reads a namespace from the API server. Only calls under the configuration of another release need it. */
  readonly getNamespace?: (name: string) => Promise<KubeObject | undefined>;
}

/** With `doubt`, the rule may select the request but its handler cannot run, so its `failurePolicy` applies. */
export type Routed<Rule> = Rule & { readonly doubt?: Error };

/** Returns the rules of a call, in their order. */
export function ruleRouter<Rule extends RuleWebhook>(
  rules: readonly Rule[],
  { namespace, getNamespace }: RouterPorts,
): (path: string, review: ReviewRequest) => Promise<readonly Routed<Rule>[]> {
  const selectors = new Map(rules.map((rule) => [rule, selector(rule, namespace)]));
  return async (path, review) => {
    const known = rules.find((rule) => rule.path === path || rule.address === path);
    const possible = rules.filter(
      (rule) =>
        (known === undefined ? hasType(path, rule) : rule.family === known.family) && selectors.get(rule)?.(review),
    );
    // A numbered path may stand for another rule of the family in another release.
    if (known !== undefined && path.startsWith(rulePath)) return addressed(known, possible);

    const { apiVersion, metadata } = review.object;
    let read: Promise<KubeObject | undefined> | undefined;
    const route = async (rule: Rule): Promise<Routed<Rule> | undefined> => {
      if (rule.namespaceSelector !== undefined) {
        const name = review.namespace ?? metadata.namespace ?? 'default';
        const found = await (read ??= getNamespace?.(name));
        if (found === undefined) throw new Error(`namespace ${name} was not found`);
        if (!parseLabelSelector(rule.namespaceSelector)(found.metadata.labels ?? {})) return undefined;
      }
      if (rule.kind.apiVersion !== apiVersion) throw new Error(`it needs ${rule.kind.apiVersion}, not ${apiVersion}`);
      return rule;
    };
    const doubted = (rule: Rule, cause: unknown): Routed<Rule> => {
      const problem = `cannot run ${rule.name} under the webhook configuration of another release (${redactedMessageOf(cause)})`;
      const message = `${problem}; retry when the operator's rollout has finished`;
      return { ...rule, doubt: new RuntimeError('WEBHOOK_FAILED', message, { cause }) };
    };
    const routed = await Promise.all(possible.map((rule) => route(rule).catch((cause) => doubted(rule, cause))));
    return routed.filter((rule) => rule !== undefined);
  };
}

function hasType(path: string, { type }: RuleWebhook): boolean {
  return path.startsWith(rulePath + type) || path.startsWith(type === 'mutate' ? defaultingPath : validationPath);
}

/**
 * The first of several validators with equal options runs them all, so that their order does not matter in a rollout. The webhooks of
 * the others remain, because installed configurations hold their names.
 */
function addressed<Rule extends RuleWebhook>(rule: Rule, possible: readonly Rule[]): readonly Rule[] {
  const twins = possible.filter(({ address }) => dirname(address) === dirname(rule.address));
  if (rule.type === 'mutate') return twins.filter((twin) => twin === rule);
  return twins[0] === rule ? twins : [];
}

/** Whether the rule selects a request, apart from its `namespaceSelector` and its API version. */
function selector(rule: RuleWebhook, ownNamespace = ''): (review: ReviewRequest) => boolean {
  const { kind, on, subresources = [], namespaces, isForSpec } = rule;
  const hasLabels = parseLabelSelector(rule.labels ?? '');
  const excluded = excludedNamespaces(ownNamespace);
  const isWithin = ({ name, namespace }: KubeObject['metadata'], sent: string | undefined): boolean => {
    const wanted = (kind.namespaced ? (sent ?? namespace) : name) ?? 'default';
    return !hasNamespace(kind) || (namespaces?.includes(wanted) ?? !excluded.includes(wanted));
  };
  const contentOf = (object: KubeObject): object => ({ ...object, metadata: undefined, status: undefined });
  return ({ operation, subResource, namespace, object, oldObject }) =>
    object.kind === kind.kind &&
    groupOf(object.apiVersion) === groupOf(kind.apiVersion) &&
    on.some((wanted) => wanted === operation) &&
    (!subResource || subresources.some((wanted) => wanted === subResource)) &&
    [object, oldObject].some((state) => state && hasLabels(state.metadata.labels ?? {})) &&
    isWithin(object.metadata, namespace) &&
    !(isForSpec === true && oldObject && sameJson(contentOf(object), contentOf(oldObject)));
}
