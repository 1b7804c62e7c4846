/** Validates a Job's status: it succeeds or fails once, and its counters only increase. */
import type { JsonObject } from '../../../store/kube-object.ts';
import { objectAt, objectsAt, textAt } from '../../../store/read-member.ts';
import type { Change } from '../../rules/change-checks.ts';
import { isEmpty } from '../../rules/checks.ts';
import type { Place } from '../../rules/place.ts';
import { type IndexRanges, parseIndexRanges, sharedIndexes } from './index-ranges.ts';
import { checkCounts } from './template-rules.ts';

function has(status: JsonObject, type: string): boolean {
  return objectsAt(status, 'conditions').some(
    (condition) => condition['type'] === type && condition['status'] === 'True',
  );
}

/** Conditions that exclude or need each other. */
function checkConditions(status: JsonObject, at: Place): void {
  const place = at.field('conditions');
  const [isComplete, isFailed] = [has(status, 'Complete'), has(status, 'Failed')];
  const [isMet, isFailing] = [has(status, 'SuccessCriteriaMet'), has(status, 'FailureTarget')];
  const report = (isWrong: boolean, detail: string): void => {
    if (isWrong) place.inconsistent(detail);
  };
  report(isComplete && isFailed, 'cannot set Complete=True and Failed=true conditions');
  report(isComplete && isFailing, 'cannot set Complete=True and FailureTarget=true conditions');
  report(isFailed && !isFailing, 'cannot set Failed=True condition without the FailureTarget=true condition');
  report(isComplete && !isMet, 'cannot set Complete=True condition without the SuccessCriteriaMet=true condition');
  report(isMet && isFailed, 'cannot set SuccessCriteriaMet=True and Failed=true conditions');
  report(isMet && isFailing, 'cannot set SuccessCriteriaMet=True and FailureTarget=true conditions');
}

function checkTimes(status: JsonObject, at: Place): void {
  const [start, end] = [textAt(status, 'startTime'), textAt(status, 'completionTime')];
  const isComplete = has(status, 'Complete');
  const place = at.field('completionTime');
  if (end !== '' && !isComplete) {
    place.invalid(end, 'cannot set completionTime when there is no Complete=True condition');
  }
  if (end === '' && isComplete) place.required('completionTime is required for Complete jobs');
  if (start !== '' && end !== '' && Date.parse(end) < Date.parse(start)) {
    place.invalid(end, 'must be equal to or after `startTime`');
  }
  if (start === '' && (isComplete || has(status, 'Failed'))) {
    at.field('startTime').required('startTime is required for finished job');
  }
}

/** A finished Job has no active, terminating or uncounted pods. */
function checkLeftovers(status: JsonObject, at: Place): void {
  const number = (name: string): number => (typeof status[name] === 'number' ? status[name] : 0);
  if (status['ready'] !== undefined && number('ready') > number('active')) {
    at.field('ready').invalid(number('ready'), 'cannot set more ready pods than active');
  }
  if (!has(status, 'Complete') && !has(status, 'Failed')) return;
  for (const name of ['active', 'terminating']) {
    if (number(name) > 0) at.field(name).invalid(number(name), `${name}>0 is invalid for finished job`);
  }
  const uncounted = objectAt(status, 'uncountedTerminatedPods');
  if (!isEmpty(uncounted['failed']) || !isEmpty(uncounted['succeeded'])) {
    at.field('uncountedTerminatedPods').invalid(uncounted, 'must be empty for finished job');
  }
}

function checkIndexes(status: JsonObject, spec: JsonObject, at: Place): void {
  const [completed, failed] = [textAt(status, 'completedIndexes'), status['failedIndexes']];
  const completions = spec['completions'];
  if (completed !== '' && spec['completionMode'] !== 'Indexed') {
    const detail = 'cannot set non-empty completedIndexes when non-indexed completion mode';
    at.field('completedIndexes').invalid(completed, detail);
  }
  if (typeof failed === 'string' && spec['backoffLimitPerIndex'] === undefined) {
    at.field('failedIndexes').invalid(failed, 'cannot set non-null failedIndexes when backoffLimitPerIndex is null');
  }
  if (typeof completions !== 'number') return;
  const read = (name: string): IndexRanges => {
    const text = textAt(status, name);
    const ranges = parseIndexRanges(text, completions);
    if (ranges.problem !== undefined) at.field(name).invalid(text, `error parsing ${name}: ${ranges.problem}`);
    return ranges;
  };
  const [both] = sharedIndexes(read('completedIndexes'), read('failedIndexes')).intervals;
  if (both !== undefined) {
    at.field('failedIndexes').invalid(failed, `failedIndexes and completedIndexes overlap at index: ${both[0]}`);
  }
}

/** Terminal conditions, counters and timestamps can't be taken back. */
function checkHistory(status: JsonObject, old: JsonObject, isSuspended: boolean, at: Place): void {
  for (const type of ['Failed', 'Complete', 'FailureTarget', 'SuccessCriteriaMet']) {
    if (!has(old, type) || has(status, type)) continue;
    const kind = type === 'SuccessCriteriaMet' ? '' : 'terminal ';
    at.field('conditions').inconsistent(`cannot disable the ${kind}${type}=True condition`);
  }
  for (const name of ['failed', 'succeeded']) {
    const [now, before] = [status[name] ?? 0, old[name] ?? 0];
    if (Number(now) < Number(before)) at.field(name).invalid(now, `cannot decrease the ${name} counter`);
  }
  const [end, oldEnd] = [status['completionTime'], old['completionTime']];
  if (end !== undefined && oldEnd !== undefined && end !== oldEnd) {
    at.field('completionTime').invalid(end, 'field is immutable');
  }
  const [start, oldStart] = [status['startTime'], old['startTime']];
  if (oldStart !== undefined && start !== oldStart && !isSuspended) {
    at.field('startTime').invalid(start ?? null, 'field is immutable for unsuspended job once set');
  }
}

export const jobStatus: Change = (now, before, at) => {
  const [status, old, spec] = [objectAt(now, 'status'), objectAt(before, 'status'), objectAt(now, 'spec')];
  const place = at.field('status');
  checkCounts(status, place, { counts: ['active', 'succeeded', 'failed', 'ready', 'terminating'] });
  checkConditions(status, place);
  checkTimes(status, place);
  checkLeftovers(status, place);
  checkIndexes(status, spec, place);
  checkHistory(status, old, spec['suspend'] === true, place);
};
