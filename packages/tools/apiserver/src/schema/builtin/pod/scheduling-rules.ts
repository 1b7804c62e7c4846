/** Where a pod may run: core/v1 Affinity, Toleration and TopologySpreadConstraint. */
import { isJsonObject, type JsonObject } from '../../../store/kube-object.ts';
import { objectAt, objectsAt, textAt, textsAt, textOf } from '../../../store/read-member.ts';
import { dns1123Subdomain, labelValueRule } from '../../name-rules.ts';
import {
  absent,
  alwaysOneOf,
  atLeast,
  between,
  type Check,
  each,
  fields,
  type ObjectCheck,
  oneOf,
  repeated,
  required,
  unlessEmpty,
} from '../../rules/checks.ts';
import type { Place } from '../../rules/place.ts';
import { label, labelValue, qualified } from '../../rules/text-checks.ts';
import { labelSelector } from '../selector-rules.ts';

// --- nodes --------------------------------------------------------------------------------------------------------

/** core/v1 NodeSelectorRequirement over labels. */
const nodeLabelRequirement: ObjectCheck = (requirement, at) => {
  const operator = textAt(requirement, 'operator');
  const { values } = requirement;
  const place = at.field('values');
  if (operator === 'In' || operator === 'NotIn') {
    required(undefined, "must be specified when `operator` is 'In' or 'NotIn'")(values, place);
  } else if (operator === 'Exists' || operator === 'DoesNotExist') {
    absent("may not be specified when `operator` is 'Exists' or 'DoesNotExist'")(values, place);
  } else if (operator !== 'Gt' && operator !== 'Lt') {
    at.field('operator').invalid(operator, 'not a valid selector operator');
  } else if (textsAt(requirement, 'values').length !== 1) {
    place.required("must be specified single value when `operator` is 'Lt' or 'Gt'");
  }
  qualified(textAt(requirement, 'key'), at.field('key'));
};

/** `matchFields` supports only the node's name. */
const nodeFieldRequirement: ObjectCheck = (requirement, at) => {
  const operator = textAt(requirement, 'operator');
  const key = textAt(requirement, 'key');
  const values = textsAt(requirement, 'values');
  if (operator !== 'In' && operator !== 'NotIn') {
    at.field('operator').invalid(operator, 'not a valid selector operator');
  } else if (values.length !== 1) {
    at.field('values').required("must be only one value when `operator` is 'In' or 'NotIn' for node field selector");
  }
  if (key !== 'metadata.name') at.field('key').invalid(key, 'not a valid field selector key');
  else {
    for (const [index, value] of values.entries()) {
      for (const problem of dns1123Subdomain(value)) at.field('values').index(index).invalid(value, problem);
    }
  }
};

/** core/v1 NodeSelectorTerm; preferred terms accept values that aren't valid label values. */
function nodeSelectorTerm(labelRequirement: Check): Check {
  return fields({ matchExpressions: each(labelRequirement), matchFields: each(fields({}, nodeFieldRequirement)) });
}

/** core/v1 NodeSelector */
export const nodeSelector: Check = fields({
  nodeSelectorTerms: required(
    each(nodeSelectorTerm(fields({ values: each(labelValue) }, nodeLabelRequirement))),
    'must have at least one node selector term',
  ),
});

const weight: Check = (value, at) => between(1, 100, 'must be in the range 1-100')(value ?? 0, at);

const nodeAffinity: Check = fields({
  requiredDuringSchedulingIgnoredDuringExecution: nodeSelector,
  preferredDuringSchedulingIgnoredDuringExecution: each(
    fields({ weight, preference: nodeSelectorTerm(fields({}, nodeLabelRequirement)) }),
  ),
});

// --- other pods ---------------------------------------------------------------------------------------------------

const needsSelector = absent('must not be specified when labelSelector is not set');

/** Keys of labels whose values on the new pod become part of the selector. */
const labelKeys: ObjectCheck = (term, at) => {
  const matching = textsAt(term, 'matchLabelKeys');
  const differing = textsAt(term, 'mismatchLabelKeys');
  const isSelecting = term['labelSelector'] !== undefined;
  for (const name of ['matchLabelKeys', 'mismatchLabelKeys']) {
    (isSelecting ? each(qualified) : needsSelector)(term[name], at.field(name));
  }
  const selector = objectAt(term, 'labelSelector');
  const selected = new Set(Object.keys(objectAt(selector, 'matchLabels')));
  for (const expression of objectsAt(selector, 'matchExpressions')) {
    const key = textAt(expression, 'key');
    const index = matching.lastIndexOf(key);
    if (index !== -1 && selected.has(key)) {
      at.index(index).invalid(key, 'exists in both matchLabelKeys and labelSelector');
    }
    selected.add(key);
  }
  for (const [index, key] of matching.entries()) {
    if (!differing.includes(key)) continue;
    at.field('matchLabelKeys').index(index).invalid(key, 'exists in both matchLabelKeys and mismatchLabelKeys');
  }
};

/** core/v1 PodAffinityTerm */
const podAffinityTerm: Check = fields(
  {
    labelSelector,
    namespaceSelector: labelSelector,
    topologyKey: (key, at) => {
      required(undefined, 'can not be empty')(key, at);
      qualified(key ?? '', at);
    },
  },
  (term, at) => {
    for (const namespace of textsAt(term, 'namespaces')) label(namespace, at.field('namespace'));
  },
  labelKeys,
);

const podAffinity: Check = fields({
  requiredDuringSchedulingIgnoredDuringExecution: each(podAffinityTerm),
  preferredDuringSchedulingIgnoredDuringExecution: each(fields({ weight, podAffinityTerm })),
});

export const affinity: Check = fields({ nodeAffinity, podAffinity, podAntiAffinity: podAffinity });

// --- taints and tolerations ---------------------------------------------------------------------------------------

export const taintEffect: Check = oneOf('NoSchedule', 'PreferNoSchedule', 'NoExecute');

/** core/v1 Toleration */
const toleration: Check = fields({ key: unlessEmpty(qualified), effect: unlessEmpty(taintEffect) }, (item, at) => {
  const [key, value, effect] = [textAt(item, 'key'), textAt(item, 'value'), textAt(item, 'effect')];
  const operator = textAt(item, 'operator');
  const place = at.field('operator');
  if (key === '' && operator !== 'Exists') {
    place.invalid(operator, 'operator must be Exists when `key` is empty, which means "match all values and all keys"');
  }
  if (item['tolerationSeconds'] !== undefined && effect !== 'NoExecute') {
    at.field('effect').invalid(effect, "effect must be 'NoExecute' when `tolerationSeconds` is set");
  }
  if (operator === 'Exists') {
    if (value !== '') place.invalid(value, "value must be empty when `operator` is 'Exists'");
  } else if (operator === 'Equal' || operator === '') {
    const problems = labelValueRule(value);
    if (problems.length > 0) place.invalid(value, problems.join(';'));
  } else place.notSupported(operator, ['Equal', 'Exists']);
});

export const tolerations: Check = each(toleration);

// --- spreading ----------------------------------------------------------------------------------------------------

const nodeInclusion = oneOf('Honor', 'Ignore');

/** core/v1 TopologySpreadConstraint */
const spreadConstraint: Check = fields(
  {
    maxSkew: (value, at) => atLeast(1, 'must be greater than zero')(value ?? 0, at),
    topologyKey: required(undefined, 'can not be empty'),
    whenUnsatisfiable: alwaysOneOf('DoNotSchedule', 'ScheduleAnyway'),
    minDomains: atLeast(1, 'must be greater than zero'),
    nodeAffinityPolicy: nodeInclusion,
    nodeTaintsPolicy: nodeInclusion,
    labelSelector,
  },
  (constraint, at) => {
    const { minDomains, whenUnsatisfiable: action } = constraint;
    if (minDomains !== undefined && action !== 'DoNotSchedule') {
      const detail = `can only use minDomains if whenUnsatisfiable=DoNotSchedule, not ${textOf(action)}`;
      at.field('minDomains').invalid(minDomains, detail);
    }
    spreadLabelKeys(constraint, at.field('matchLabelKeys'));
  },
);

function spreadLabelKeys(constraint: JsonObject, at: Place): void {
  const keys = textsAt(constraint, 'matchLabelKeys');
  if (keys.length === 0) return;
  const selector = constraint['labelSelector'];
  if (!isJsonObject(selector)) at.forbidden('must not be specified when labelSelector is not set');
  const labels = isJsonObject(selector) ? selector : {};
  const expressions = objectsAt(labels, 'matchExpressions').map((expression) => textAt(expression, 'key'));
  const selected = new Set([...Object.keys(objectAt(labels, 'matchLabels')), ...expressions]);
  for (const [index, key] of keys.entries()) {
    qualified(key, at.index(index));
    if (selected.has(key)) at.index(index).invalid(key, 'exists in both matchLabelKeys and labelSelector');
  }
}

/** One constraint for each topology and action. All but the last are reported. */
export const spreadConstraints: ObjectCheck = (spec, at) => {
  const list = objectsAt(spec, 'topologySpreadConstraints');
  const place = at.field('topologySpreadConstraints');
  if (list.length === 0) return;
  each(spreadConstraint)(list, place);
  const keys = list.map(
    ({ topologyKey, whenUnsatisfiable }) => `{${textOf(topologyKey)}, ${textOf(whenUnsatisfiable)}}`,
  );
  const isFollowed = repeated(keys.toReversed()).toReversed();
  for (const [index, key] of keys.entries()) {
    if (isFollowed[index]) place.index(index).field('{topologyKey, whenUnsatisfiable}').duplicate(key);
  }
};
