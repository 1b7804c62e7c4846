/**
 * The address of a rule: a URL path that depends on the rule's options, and not on the other rules of its release. Installed
 * configurations hold these paths, so the format must not change.
 */
import { createHash } from 'node:crypto';
import type { Requirement } from '@k8sop/builders/internal/syntax';
import { rulePath } from '../webhook-paths.ts';

interface Selector {
  readonly matchExpressions?: readonly Requirement[];
}

/** The fields of a webhook's configuration that select its requests, and that say what happens without a response. */
export interface Match {
  readonly failurePolicy: string;
  readonly timeoutSeconds: number;
  readonly matchPolicy: string;
  readonly reinvocationPolicy?: string;
  readonly rules: readonly Readonly<
    Record<'operations' | 'apiGroups' | 'apiVersions' | 'resources', readonly string[]>
  >[];
  readonly objectSelector?: Selector;
  readonly namespaceSelector?: Selector;
  readonly matchConditions?: readonly { readonly name: string; readonly expression: string }[];
}

/**
 * For each webhook of one family, in the order of the configuration. The first of two rules with equal options gets a path such as
 * `/rule/validate.pods.pods/1f0c2a9be4d7/fail-10s/1-of-2`, and the second differs only in the last segment.
 */
export function addressesOf(family: string, webhooks: readonly Match[]): readonly string[] {
  const all = webhooks.map((webhook) => {
    const { failurePolicy, timeoutSeconds, reinvocationPolicy } = webhook;
    const policy = `${failurePolicy.toLowerCase()}-${timeoutSeconds}s${reinvocationPolicy === 'IfNeeded' ? '-again' : ''}`;
    return `${selectionOf(webhook)}/${policy}`;
  });
  return all.map((options, index) => {
    const twins = [...all.keys()].filter((other) => all[other] === options);
    return `${rulePath}${family}/${options}/${twins.indexOf(index) + 1}-of-${twins.length}`;
  });
}

/** Equal for rules that select the same requests, in whichever namespace the operator is installed. */
function selectionOf({ rules, objectSelector, namespaceSelector, matchConditions = [] }: Match): string {
  const termsOf = (terms: Selector['matchExpressions'] = []): readonly string[] =>
    terms.map(({ key, operator, values = [] }) => [key, operator, ...values.toSorted()].join()).sort();
  const [first, ...others] = namespaceSelector?.matchExpressions ?? [];
  const selection = [
    rules.map(({ operations, apiVersions, resources }) => [operations.toSorted(), apiVersions, resources.toSorted()]),
    termsOf(objectSelector?.matchExpressions),
    termsOf(first?.operator === 'In' ? [first, ...others] : others),
    matchConditions.some(({ name }) => name === 'spec-changed'),
  ];
  return createHash('sha256').update(JSON.stringify(selection)).digest('hex').slice(0, 12);
}
