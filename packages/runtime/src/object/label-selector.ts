/** Label selectors in query form, such as `app=web,tier in (a,b)`, as predicates. */
import { LabelSelectorError, meetsRequirement, parseLabelRequirements } from '@k8sop/builders/internal/syntax';
import { RuntimeError } from '../errors.ts';

export type LabelMatcher = (labels: Readonly<Record<string, string>>) => boolean;

/**
 * Returns a test of labels for a selector such as `app=web,tier in (a,b)`.
 * @throws RuntimeError `OPTION_INVALID` if the selector is malformed.
 */
export function parseLabelSelector(text: string): LabelMatcher {
  const requirements = requirementsOf(text);
  return (labels) => requirements.every((requirement) => meetsRequirement(requirement, labels));
}

/** The labels that each match of this selector has, as `key=value`. @throws as `parseLabelSelector` */
export function requiredLabels(text: string): string[] {
  return requirementsOf(text).flatMap(({ key, operator, values = [] }) =>
    operator === 'In' && values.length === 1 ? [`${key}=${values[0]}`] : [],
  );
}

/** Each label as `key=value`. */
export function labelPairs(labels: Readonly<Record<string, string>> = {}): string[] {
  return Object.entries(labels).map(([key, value]) => `${key}=${value}`);
}

function requirementsOf(text: string): ReturnType<typeof parseLabelRequirements> {
  try {
    return parseLabelRequirements(text);
  } catch (error) {
    if (!(error instanceof LabelSelectorError)) throw error;
    throw new RuntimeError(
      'OPTION_INVALID',
      `label selector "${text}" is invalid (${error.message}); write for example "app=web,tier in (a,b)"`,
    );
  }
}
