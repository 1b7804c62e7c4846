/** The `labelSelector` parameter of lists and watches. */
import { LabelSelectorError, meetsRequirement, parseLabelRequirements } from '@k8sop/builders/internal/syntax';
import { labelValueRule, type NameRule, qualifiedName } from '../../schema/name-rules.ts';
import { badRequest } from '../reply/status-error.ts';

export type LabelSelector = (labels: Readonly<Record<string, string>> | undefined) => boolean;

/** @throws StatusError 400 in the wording of Kubernetes' parser. */
export function parseLabelSelector(text: string): LabelSelector {
  try {
    const requirements = parseLabelRequirements(text);
    for (const { key, values = [] } of requirements) {
      check(qualifiedName, key, '<nil>');
      for (const [index, value] of values.entries()) check(labelValueRule, value, `values[${index}][${key}]`);
    }
    return (labels = {}) => requirements.every((requirement) => meetsRequirement(requirement, labels));
  } catch (error) {
    throw error instanceof LabelSelectorError ? badRequest(error.message) : error;
  }
}

function check(rule: NameRule, text: string, path: string): void {
  const problems = rule(text);
  if (problems.length === 0) return;
  throw badRequest(`unable to parse requirement: ${path}: Invalid value: "${text}": ${problems.join('; ')}`);
}
