/** The spec of a job: numbers, restart policy, and what failure policies need. */
import type { Report } from '../builder-error.ts';
import type { V1JobSpec } from '../gen/batch/v1.ts';
import { checkName, domainPath } from './names.ts';
import { checkWhole } from './numbers.ts';
import { checkOneOf } from './one-of.ts';

const counts = [
  'backoffLimit',
  'backoffLimitPerIndex',
  'completions',
  'maxFailedIndexes',
  'parallelism',
  'ttlSecondsAfterFinished',
] as const;

/** The API server labels the pods of a Job with its name. */
const nameLabels = ['job-name', 'batch.kubernetes.io/job-name'];

/** Reports what the API rejects in a job; the pod template is checked separately. */
export function checkJob(spec: Partial<V1JobSpec>, path: string, report: Report): void {
  for (const field of counts) checkWhole(spec[field], `${path}.${field}`, report);
  checkWhole(spec.activeDeadlineSeconds, `${path}.activeDeadlineSeconds`, report, 0, Number.MAX_SAFE_INTEGER);
  const restarts = spec.template?.spec?.restartPolicy;
  const at = `${path}.template.spec.restartPolicy`;
  if (restarts !== 'Never' && restarts !== 'OnFailure') {
    report('RESTART_POLICY', at, `${restarts ?? 'Always'}: the restart policy of a Job must be Never or OnFailure`);
  }
  checkFailurePolicy(spec, path, report);
  if (spec.completionMode === 'Indexed') checkWhole(spec.parallelism, `${path}.parallelism`, report, 0, 100_000);
  if (spec.managedBy !== undefined) checkName(spec.managedBy, domainPath, `${path}.managedBy`, report);
  const selectsOwnLabels = Object.keys(spec.selector?.matchLabels ?? {}).every((key) => nameLabels.includes(key));
  if (!selectsOwnLabels && spec.manualSelector !== true) {
    report('CONFLICT', `${path}.selector`, 'the API server generates the selector of a Job; remove it');
  }
  if (spec.selector === undefined && spec.manualSelector === true) {
    report('REQUIRED', `${path}.selector`, 'a manual selector is missing');
  }
  if (spec.podFailurePolicy !== undefined && restarts !== 'Never') {
    report('RESTART_POLICY', at, `${restarts}: a pod failure policy needs Never`);
  }
}

function checkFailurePolicy(spec: Partial<V1JobSpec>, path: string, report: Report): void {
  const pod = spec.template?.spec;
  const names = new Set([...(pod?.initContainers ?? []), ...(pod?.containers ?? [])].map(({ name }) => name));
  for (const [index, rule] of (spec.podFailurePolicy?.rules ?? []).entries()) {
    const at = `${path}.podFailurePolicy.rules[${index}]`;
    checkOneOf({ ...rule, onPodConditions: rule.onPodConditions?.length ? true : undefined }, triggers, at, report);
    if (rule.action === 'FailIndex' && spec.backoffLimitPerIndex === undefined) {
      report('CONFLICT', `${at}.action`, 'FailIndex needs backoffLimitPerIndex');
    }
    const { containerName, operator, values = [] } = rule.onExitCodes ?? {};
    if (containerName && !names.has(containerName)) {
      report('REFERENCE', `${at}.onExitCodes.containerName`, `there is no container "${containerName}"`);
    }
    if (operator === 'In' && values.includes(0)) report('VALUE', `${at}.onExitCodes.values`, '0 is not a failure');
    if (values.some((value, position) => position > 0 && value <= (values[position - 1] ?? 0))) {
      report('VALUE', `${at}.onExitCodes.values`, 'exit codes must be in ascending order, each once');
    }
  }
}

const triggers = ['onExitCodes', 'onPodConditions'];
