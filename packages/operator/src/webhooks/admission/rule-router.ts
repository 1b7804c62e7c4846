/**
 * Finds the rules that a call of the API server is for. During a rollout the configuration is that of another release, and each call of
 * one request may reach a pod of either release.
 *
 * Guarantees: no rule gets a request that it does not select, and a rule that both releases have gets all that it selects.
 */
import { MutatingWebhookConfiguration, ValidatingWebhookConfiguration } from '@k8sop/builders/kinds';
import { sameJson } from '@k8sop/builders/syntax';
import { type AnyKind, type KubeObject, parseLabelSelector } from '@k8sop/runtime';
import { memberOf } from '../json-object.ts';
import { rulePath } from '../webhook-paths.ts';
import type { ReviewRequest } from './admission-review.ts';
import { hasNamespace } from './admission-rule.ts';
import { addressesOf, familyOf, type Match, selectionIn } from './rule-address.ts';
import { excludedNamespaces, type RuleWebhook } from './rule-configuration.ts';

export interface RouterPorts {
  /** The operator's namespace, which rules exclude by default. */
  readonly namespace?: string | undefined;
  /** Reads the operator's webhook configuration of this kind from the API server. */
  readonly installedConfiguration?: (kind: AnyKind) => Promise<unknown>;
}

type Installed = Match & {
  readonly name: string;
  readonly clientConfig: { readonly url?: string; readonly service?: { readonly path?: string } };
};

/** The rules of one family, in their order. */
export class RuleRouter<Rule extends RuleWebhook> {
  readonly #rules: readonly (readonly [Rule, (review: ReviewRequest) => boolean])[];
  readonly #first: RuleWebhook;
  readonly #ports: RouterPorts;
  /** By webhook name, the addresses that its numbered path has stood for, the latest first. The API server uses a change late. */
  readonly #meanings = new Map<string, readonly string[]>();
  #reading: Promise<void> | undefined;

  constructor(rules: readonly Rule[], ports: RouterPorts) {
    this.#rules = rules.map((rule) => [rule, selector(rule, ports.namespace)]);
    this.#first = rules[0] as RuleWebhook;
    this.#ports = ports;
  }

  /** Learns what the numbered paths stand for. Never rejects: pods with `--cert-manager` may lack the permission. */
  readConfiguration(): Promise<void> {
    const { type, family } = this.#first;
    const read = async (): Promise<void> => {
      const kind = type === 'mutate' ? MutatingWebhookConfiguration : ValidatingWebhookConfiguration;
      const all = (memberOf(await this.#ports.installedConfiguration?.(kind), 'webhooks') ?? []) as Installed[];
      const webhooks = all.filter(({ name }) => familyOf(name) === family);
      for (const [index, { path }] of addressesOf(family, webhooks).entries()) {
        const { name, clientConfig } = webhooks[index] as Installed;
        if (!(clientConfig.service?.path ?? clientConfig.url)?.endsWith(name)) continue;
        this.#meanings.set(name, [...new Set([path, ...(this.#meanings.get(name) ?? [])])]);
      }
    };
    this.#reading ??= read()
      .catch(() => {})
      .finally(() => (this.#reading = undefined));
    return this.#reading;
  }

  async rulesFor(path: string, review: ReviewRequest): Promise<readonly Rule[]> {
    const possible = this.#rules.filter(([, maySelect]) => maySelect(review)).map(([rule]) => rule);
    if (path.startsWith(rulePath)) return addressed(path, possible);
    const certain = possible.filter(isCertain);
    if (possible.length <= 1 && certain.length === possible.length) return certain;

    // This release gives no numbered path to such rules, so the configuration is that of another.
    await this.readConfiguration();
    const meanings = this.#meanings.get(path.slice(path.lastIndexOf('/') + 1));
    const meant =
      meanings === undefined
        ? possible.find(({ numberedPath }) => numberedPath === path)?.address.path
        : meanings.find((known) => possible.some(({ address }) => address.selection === selectionIn(known)));
    if (meant === undefined) return certain;
    // A pod of k8sop 0.3.0 may receive the other calls, and runs one validator for each.
    return this.#first.type === 'validate' ? ofOtherRelease(meant, possible) : addressed(meant, possible);
  }
}

/**
 * The first of several validators with equal options runs them all, so that their order does not matter in a rollout. The webhooks of
 * the others remain, because `k8sop deploy` of 0.3.0 suspends a rule whose name is not installed.
 */
function addressed<Rule extends RuleWebhook>(path: string, possible: readonly Rule[]): readonly Rule[] {
  const rule = possible.find(({ address }) => address.path === path);
  if (rule === undefined) return ofOtherRelease(path, possible);
  if (rule.type === 'mutate') return [rule];
  const twins = possible.filter(({ address }) => address.options === rule.address.options);
  return twins[0] === rule ? twins : [];
}

/** An extra call of a validator is harmless, and keeps it enforced while its options change. */
function ofOtherRelease<Rule extends RuleWebhook>(path: string, possible: readonly Rule[]): readonly Rule[] {
  return possible.filter(
    (rule) => rule.address.selection === selectionIn(path) || (rule.type === 'validate' && isCertain(rule)),
  );
}

/** A request does not hold the labels of its namespace. */
function isCertain({ namespaceSelector }: RuleWebhook): boolean {
  return namespaceSelector === undefined;
}

/** Whether the rule selects a request, apart from its `namespaceSelector`. */
function selector(rule: RuleWebhook, ownNamespace = ''): (review: ReviewRequest) => boolean {
  const { kind, on, subresources = [], namespaces, isForSpec } = rule;
  const hasLabels = parseLabelSelector(rule.labels ?? '');
  const version = kind.apiVersion.split('/').at(-1);
  const excluded = excludedNamespaces(ownNamespace);
  const isWithin = ({ name, namespace }: KubeObject['metadata'], sent: string | undefined): boolean => {
    const wanted = (kind.namespaced ? (sent ?? namespace) : name) ?? 'default';
    return !hasNamespace(kind) || (namespaces?.includes(wanted) ?? !excluded.includes(wanted));
  };
  const contentOf = (object: KubeObject): object => ({ ...object, metadata: undefined, status: undefined });
  return ({ operation, subResource, resource, namespace, object, oldObject }) =>
    (resource?.version ?? version) === version &&
    on.some((wanted) => wanted === operation) &&
    (!subResource || subresources.some((wanted) => wanted === subResource)) &&
    [object, oldObject].some((state) => state && hasLabels(state.metadata.labels ?? {})) &&
    isWithin(object.metadata, namespace) &&
    !(isForSpec === true && oldObject && sameJson(contentOf(object), contentOf(oldObject)));
}
