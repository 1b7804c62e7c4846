/** Label selectors in query form, such as `app=web,tier in (a,b)`, as predicates and from the selector of a spec. */
import type { V1LabelSelector } from '@k8sop/builders/k8s/meta/v1';
import {
  formatSelector,
  isQualifiedName,
  namePatterns,
  LabelSelectorError,
  meetsRequirement,
  parseLabelRequirements,
} from '@k8sop/builders/syntax';
import { RuntimeError } from '../errors.ts';

export type LabelMatcher = (labels: Readonly<Record<string, string>>) => boolean;

/** @throws RuntimeError `OPTION_INVALID` if the selector is malformed. */
export function parseLabelSelector(text: string): LabelMatcher {
  try {
    const requirements = parseLabelRequirements(text);
    return (labels) => requirements.every((requirement) => meetsRequirement(requirement, labels));
  } catch (error) {
    if (!(error instanceof LabelSelectorError)) throw error;
    throw new RuntimeError(
      'OPTION_INVALID',
      `label selector "${text}" is invalid (${error.message}); write for example "app=web,tier in (a,b)"`,
    );
  }
}

/** The option of a list that accepts the value of a `LabelSelector()` field. */
export interface SelectorOption {
  /** `matchLabels` and `matchExpressions`, in addition to `labels`. An empty or undefined selector matches every object. */
  readonly selector?: V1LabelSelector | undefined;
}

/** `query` with its `selector` added to its `labels`. @throws RuntimeError `OPTION_INVALID` if the selector is malformed. */
export function withSelectorInLabels<Q extends SelectorOption & { readonly labels?: string }>(query: Q): Q {
  const { labels, selector } = query;
  if (selector === undefined) return query;
  const problem = selectorProblem(selector);
  if (problem !== undefined)
    throw new RuntimeError('OPTION_INVALID', `selector ${JSON.stringify(selector)} is invalid: ${problem}`);
  return { ...query, labels: [labels, formatSelector(selector)].filter(Boolean).join() };
}

/** A CRD does not check these rules, and the query form of a selector that breaks one would select other objects. */
function selectorProblem({ matchLabels, matchExpressions, ...rest }: V1LabelSelector): string | undefined {
  const [stray] = Object.keys(rest);
  if (stray !== undefined) return `it has no field "${stray}"; put labels below matchLabels`;
  const equalities = Object.entries(matchLabels ?? {}).map(([key, value]) => ({
    key,
    operator: 'In',
    values: [value],
  }));
  for (const { key, operator, values = [] } of [...equalities, ...(matchExpressions ?? [])]) {
    if (!isQualifiedName(key)) return `"${key}" is not a label key`;
    const invalid = values.find((value) => value !== '' && !namePatterns.qualified.test(value));
    if (invalid !== undefined) return `"${invalid}" is not a label value`;
    const operators = values.length > 0 ? ['In', 'NotIn'] : ['Exists', 'DoesNotExist'];
    if (!operators.includes(operator)) return `${key} needs In or NotIn with values, or Exists or DoesNotExist without`;
  }
  return undefined;
}
