/** Label selectors in query form, such as `app=web,tier in (a,b)`, as predicates. */
import { LabelSelectorError, meetsRequirement, parseLabelRequirements } from '@k8sop/builders/internal/syntax';
import { RuntimeError } from '../errors.ts';

export type LabelMatcher = (labels: Readonly<Record<string, string>>) => boolean;

/**
 * Returns a test of labels for a selector such as `app=web,tier in (a,b)`.
 * @throws RuntimeError `OPTION_INVALID` if the selector is malformed.
 */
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
