/** batch/v1 Job and CronJob. */
import { sameJson, isTimeZone, parseCron } from '@k8sop/builders/internal/syntax';
import { isJsonObject, type JsonObject } from '../../../store/kube-object.ts';
import { objectAt, objectsAt, textAt } from '../../../store/read-member.ts';
import { dns1123Label, tooLongName } from '../../name-rules.ts';
import type { JsonValue } from '../../schema-node.ts';
import { type Change, changes, immutable } from '../../rules/change-checks.ts';
import {
  all,
  atMostItems,
  type Check,
  each,
  fields,
  nonNegative,
  type ObjectCheck,
  oneOf,
  repeated,
  required,
  withSpec,
} from '../../rules/checks.ts';
import type { RulesByKind } from '../../rules/kind-rules.ts';
import type { Place } from '../../rules/place.ts';
import { domainPrefixedPath, qualified } from '../../rules/text-checks.ts';
import { podTemplate } from '../pod/pod-spec-rules.ts';
import { labelSelector, selectorMatches } from '../selector-rules.ts';
import { countIndexes, parseIndexRanges } from './index-ranges.ts';
import { jobLabels } from './job-labels.ts';
import { jobStatus } from './job-status-rules.ts';
import { checkLabels } from './template-rules.ts';

// --- failure and success policies -------------------------------------------------------------------------------------

const exitCodes: Check = fields(
  { operator: required(oneOf('In', 'NotIn'), 'valid values: ["In" "NotIn"]') },
  (rule, at) => {
    const values = Array.isArray(rule['values']) ? rule['values'] : [];
    const place = at.field('values');
    if (values.length === 0) place.invalid(null, 'at least one value is required');
    atMostItems(255)(values, place);
    const isRepeated = repeated(values);
    for (const [index, value] of values.entries()) {
      if (value === 0 && rule['operator'] === 'In') place.index(index).invalid(0, 'must not be 0 for the In operator');
      if (isRepeated[index]) place.index(index).duplicate(value);
    }
    const isOrdered = values.every((value, index) => index === 0 || Number(values[index - 1]) <= Number(value));
    if (!isOrdered) place.invalid(values, 'must be ordered');
  },
);

const conditionStatuses = ['False', 'True', 'Unknown'];

const failureRule: Check = fields(
  {
    onExitCodes: exitCodes,
    onPodConditions: all(
      atMostItems(20),
      each(fields({ type: (value, at) => qualified(value ?? '', at), status: required(oneOf(...conditionStatuses)) })),
    ),
  },
  ({ onExitCodes, onPodConditions }, at) => {
    if (onExitCodes !== undefined && onPodConditions !== undefined) {
      at.inconsistent('specifying both OnExitCodes and OnPodConditions is not supported');
    } else if (onExitCodes === undefined && onPodConditions === undefined) {
      at.inconsistent('specifying one of OnExitCodes and OnPodConditions is required');
    }
  },
);

const actions = ['Count', 'FailIndex', 'FailJob', 'Ignore'];

/** batch/v1 PodFailurePolicy */
const failurePolicy: ObjectCheck = (spec, at) => {
  const rules = objectsAt(objectAt(spec, 'podFailurePolicy'), 'rules');
  const place = at.field('podFailurePolicy.rules');
  atMostItems(20)(rules, place);
  const podSpec = objectAt(spec, 'template', 'spec');
  const containers = [...objectsAt(podSpec, 'containers'), ...objectsAt(podSpec, 'initContainers')];
  for (const [index, rule] of rules.entries()) {
    const action = textAt(rule, 'action');
    if (action === 'FailIndex' && spec['backoffLimitPerIndex'] === undefined) {
      place.index(index).field('action').invalid(action, 'requires the backoffLimitPerIndex to be set');
    } else
      required(oneOf(...actions), `valid values: ${JSON.stringify(actions)}`)(
        action,
        place.index(index).field('action'),
      );
    failureRule(rule, place.index(index));
    const { containerName: name } = objectAt(rule, 'onExitCodes');
    if (name === undefined || containers.some((container) => container['name'] === name)) continue;
    const detail = 'must be one of the container or initContainer names in the pod template';
    place.index(index).field('onExitCodes.containerName').invalid(name, detail);
  }
};

/** batch/v1 SuccessPolicy */
const successPolicy: ObjectCheck = (spec, at) => {
  const policy = spec['successPolicy'];
  if (!isJsonObject(policy)) return;
  const place = at.field('successPolicy');
  if (spec['completionMode'] !== 'Indexed') {
    place.invalid(policy, 'requires indexed completion mode');
    return;
  }
  const rules = objectsAt(policy, 'rules');
  if (rules.length === 0) {
    place.field('rules').required('at least one rules must be specified when the successPolicy is specified');
  }
  atMostItems(20)(rules, place.field('rules'));
  const completions = typeof spec['completions'] === 'number' ? spec['completions'] : 0;
  for (const [index, rule] of rules.entries()) checkSuccessRule(rule, completions, place.field('rules').index(index));
};

function checkSuccessRule(rule: JsonObject, completions: number, at: Place): void {
  const { succeededCount: count, succeededIndexes: indexes } = rule;
  if (count === undefined && indexes === undefined) {
    at.required('at least one of succeededCount or succeededIndexes must be specified');
  }
  const ranges = typeof indexes === 'string' ? parseIndexRanges(indexes, completions) : undefined;
  if (ranges?.problem !== undefined) {
    at.field('succeededIndexes').invalid(indexes, `error parsing succeededIndexes: ${ranges.problem}`);
  }
  if (typeof count !== 'number') return;
  const place = at.field('succeededCount');
  nonNegative(count, place);
  if (count > completions) {
    place.invalid(count, `must be less than or equal to ${completions} (the number of specified completions)`);
  }
  const total = ranges === undefined ? Infinity : countIndexes(ranges);
  if (count > total) {
    const whose = 'the number of indexes in the specified succeededIndexes field';
    place.invalid(count, `must be less than or equal to ${total} (${whose})`);
  }
}

// --- the spec -----------------------------------------------------------------------------------------------------

const highCompletions = 100_000;

/** The rules of indexed Jobs, and of their per-index failure limits. */
const indexing: ObjectCheck = (spec, at) => {
  const number = (name: string): number | undefined => (typeof spec[name] === 'number' ? spec[name] : undefined);
  const [completions, parallelism = 0, failures, perIndex] = [
    number('completions'),
    number('parallelism'),
    number('maxFailedIndexes'),
    number('backoffLimitPerIndex'),
  ];
  if (failures !== undefined && perIndex === undefined) {
    at.field('backoffLimitPerIndex').required('when maxFailedIndexes is specified');
  }
  if (spec['completionMode'] !== 'Indexed') {
    if (spec['completionMode'] !== 'NonIndexed') return;
    for (const name of ['backoffLimitPerIndex', 'maxFailedIndexes']) {
      if (spec[name] !== undefined) at.field(name).invalid(spec[name], 'requires indexed completion mode');
    }
    return;
  }
  if (completions === undefined) at.field('completions').required('when completion mode is Indexed');
  if (parallelism > 100_000) {
    const detail = 'must be less than or equal to 100000 when completion mode is Indexed';
    at.field('parallelism').invalid(parallelism, detail);
  }
  if (completions === undefined) return;
  const failed = at.field('maxFailedIndexes');
  if (failures !== undefined && failures > completions) {
    failed.invalid(failures, 'must be less than or equal to completions');
  }
  if (failures !== undefined && failures > 100_000) failed.invalid(failures, 'must be less than or equal to 100000');
  if (completions <= highCompletions || perIndex === undefined) return;
  const when = `when completions are above ${highCompletions} and used with backoff limit per index`;
  if (failures === undefined) failed.required(`must be specified when completions is above ${highCompletions}`);
  else if (failures > 10_000) failed.invalid(failures, `must be less than or equal to 10000 ${when}`);
  if (parallelism > 10_000) at.field('parallelism').invalid(parallelism, `must be less than or equal to 10000 ${when}`);
};

/** A Job's pods run to completion, so their restart policy can't be the default, Always. */
const restartPolicy: ObjectCheck = (spec, at) => {
  const policy = textAt(objectAt(spec, 'template', 'spec'), 'restartPolicy');
  const place = at.field('template.spec.restartPolicy');
  if (policy === 'Always' || policy === '') place.required('valid values: "OnFailure", "Never"');
  else if (policy !== 'OnFailure' && policy !== 'Never') place.notSupported(policy, ['OnFailure', 'Never']);
  else if (policy !== 'Never' && spec['podFailurePolicy'] !== undefined) {
    place.invalid(policy, 'only "Never" is supported when podFailurePolicy is specified');
  }
};

const replacementPolicy: ObjectCheck = ({ podReplacementPolicy: policy, podFailurePolicy }, at) => {
  const supported = podFailurePolicy === undefined ? ['Failed', 'TerminatingOrFailed'] : ['Failed'];
  oneOf(...supported)(policy, at.field('podReplacementPolicy'));
};

const jobSpec: Check = fields(
  {
    parallelism: nonNegative,
    completions: nonNegative,
    activeDeadlineSeconds: nonNegative,
    backoffLimit: nonNegative,
    ttlSecondsAfterFinished: nonNegative,
    backoffLimitPerIndex: nonNegative,
    maxFailedIndexes: nonNegative,
    managedBy: (value, at) => {
      domainPrefixedPath(value, at);
      if (typeof value === 'string' && value.length > 63) at.tooLong(63);
    },
    completionMode: oneOf('NonIndexed', 'Indexed'),
    template: podTemplate,
  },
  indexing,
  failurePolicy,
  successPolicy,
  replacementPolicy,
  restartPolicy,
);

/** Unless `manualSelector` is set, a job selects its pods by its own uid. */
const selection: Check = (job, at) => {
  if (!isJsonObject(job)) return;
  const spec = objectAt(job, 'spec');
  const place = at.field('spec');
  const { selector } = spec;
  if (selector === undefined) place.field('selector').required();
  labelSelector(selector, place.field('selector'));
  checkLabels(selector, spec, place);
};

/** Without `manualSelector`, the template has the Job's uid and name as labels, under current and legacy keys. */
const generatedOwnSelector: Check = (job, at) => {
  if (!isJsonObject(job)) return;
  const spec = objectAt(job, 'spec');
  const metadata = objectAt(job, 'metadata');
  const { selector } = spec;
  if (spec['manualSelector'] === true || selector === undefined) return;
  const labels = jobLabels(textAt(metadata, 'uid'), textAt(metadata, 'name'));
  const given = objectAt(spec, 'template', 'metadata', 'labels');
  for (const [key, value] of Object.entries(labels)) {
    if (given[key] === value) continue;
    at.field('spec.template.metadata.labels').key(key).invalid(given, `must be '${value}'`);
  }
  if (!selectorMatches(selector, labels)) {
    at.field('spec.selector').invalid(selector, '`selector` not auto-generated');
  }
};

/** The host name of the last pod is the job's name with its index. */
const nameFitsPods: Check = (job, at) => {
  const { completionMode, completions } = isJsonObject(job) ? objectAt(job, 'spec') : {};
  if (!isJsonObject(job) || completionMode !== 'Indexed' || typeof completions !== 'number' || completions === 0)
    return;
  const name = textAt(objectAt(job, 'metadata'), 'name');
  const host = `${name}-${completions - 1}`;
  if (dns1123Label(host).length === 0) return;
  at.field('metadata.name').invalid(name, `will not able to create pod with invalid DNS label: ${host}`);
};

// --- changes of a job -------------------------------------------------------------------------------------------------

/** An indexed job may grow, together with its parallelism. */
const completionsChange: Change = (now, before, at) => {
  const spec = objectAt(now, 'spec');
  const { completions, parallelism } = spec;
  if (sameJson(completions, objectAt(before, 'spec')['completions'])) return;
  const place = at.field('spec.completions');
  if (spec['completionMode'] !== 'Indexed') place.invalid(completions ?? null, 'field is immutable');
  else if (completions !== undefined && completions !== parallelism) {
    place.invalid(completions, 'can only be modified in tandem with spec.parallelism');
  }
};

const schedulingFields = ['nodeSelector', 'tolerations', 'schedulingGates'];

/** The immutable part of a suspended Job's template: everything but scheduling directives and resources. */
function fixedTemplate(template: JsonObject): JsonObject {
  const { labels: _l, annotations: _a, ...metadata } = objectAt(template, 'metadata');
  const { affinity, ...spec } = objectAt(template, 'spec');
  const { nodeAffinity: _n, ...others } = isJsonObject(affinity) ? affinity : {};
  const withoutResources = (list: JsonValue | undefined): JsonValue =>
    (Array.isArray(list) ? list : []).map((item) => (isJsonObject(item) ? { ...item, resources: {} } : item));
  const kept = Object.fromEntries(Object.entries(spec).filter(([name]) => !schedulingFields.includes(name)));
  const containers = withoutResources(spec['containers']);
  const initContainers = withoutResources(spec['initContainers']);
  return { metadata, spec: { ...kept, affinity: others, containers, initContainers } };
}

const templateChange: Change = (now, before, at) => {
  const [template, old] = [now, before].map((job) => objectAt(job, 'spec', 'template')) as [JsonObject, JsonObject];
  const isWaiting =
    objectAt(before, 'spec')['suspend'] === true && objectAt(before, 'status')['startTime'] === undefined;
  if (sameJson(template, old) || (isWaiting && sameJson(fixedTemplate(template), fixedTemplate(old)))) return;
  at.field('spec.template').invalid(template, 'field is immutable');
};

// --- CronJob ------------------------------------------------------------------------------------------------------

const schedule: Check = required((value, at) => {
  if (typeof value !== 'string') return;
  const withoutZone = value.replace(/^(CRON_)?TZ=\S+\s+/, '');
  const parsed = parseCron(withoutZone);
  if ('problem' in parsed) at.invalid(value, parsed.problem);
  if (value.includes('TZ')) {
    at.invalid(value, 'cannot use TZ or CRON_TZ in schedule, use timeZone field instead');
  }
});

const timeZone: Check = (value, at) => {
  if (typeof value !== 'string') return;
  if (value === '') at.invalid(value, 'timeZone must be nil or non-empty string');
  else if (value.toLowerCase() === 'local') {
    at.invalid(value, 'timeZone must be an explicit time zone as defined in https://www.iana.org/time-zones');
  } else if (!isTimeZone(value)) at.invalid(value, `unknown time zone ${value}`);
};

const generatedSelector: ObjectCheck = ({ selector, manualSelector }, at) => {
  if (selector !== undefined) at.field('selector').invalid(selector, '`selector` will be auto-generated');
  if (manualSelector === true) at.field('manualSelector').notSupported(true, ['nil', 'false']);
};

const cronJobSpec: Check = fields({
  schedule,
  timeZone,
  startingDeadlineSeconds: nonNegative,
  concurrencyPolicy: required(oneOf('Allow', 'Forbid', 'Replace')),
  successfulJobsHistoryLimit: nonNegative,
  failedJobsHistoryLimit: nonNegative,
  jobTemplate: withSpec(all(jobSpec, fields({}, generatedSelector))),
});

/** A job's name is the cron job's plus 11 characters. */
const cronJobNameLength = 52;

const nameFitsJobs: Check = (cronJob, at) => {
  const name = isJsonObject(cronJob) ? textAt(objectAt(cronJob, 'metadata'), 'name') : '';
  if (name.length > cronJobNameLength) at.field('metadata.name').invalid(name, tooLongName(cronJobNameLength));
};

export const jobRules: RulesByKind = {
  'batch/Job': {
    object: all(withSpec(jobSpec), selection, nameFitsPods),
    create: generatedOwnSelector,
    update: changes(
      completionsChange,
      immutable('spec.selector'),
      templateChange,
      immutable(
        'spec.completionMode',
        'spec.podFailurePolicy',
        'spec.backoffLimitPerIndex',
        'spec.managedBy',
        'spec.successPolicy',
      ),
    ),
    status: jobStatus,
  },
  'batch/CronJob': { object: withSpec(cronJobSpec), create: nameFitsJobs },
};
