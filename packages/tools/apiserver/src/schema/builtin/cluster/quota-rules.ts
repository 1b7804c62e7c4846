/** core/v1 ResourceQuota and LimitRange. Admission enforces them. */
import { isJsonObject, type JsonObject } from '../../../store/kube-object.ts';
import { objectAt, objectsAt, textAt, textOf } from '../../../store/read-member.ts';
import type { JsonValue } from '../../schema-node.ts';
import type { Change } from '../../rules/change-checks.ts';
import { type Check, fields, isEmpty, type ObjectCheck, repeated, withSpec } from '../../rules/checks.ts';
import type { RulesByKind } from '../../rules/kind-rules.ts';
import type { Place } from '../../rules/place.ts';
import { amounts, compareAmounts, quantityOf } from '../../rules/quantity-checks.ts';
import { qualified } from '../../rules/text-checks.ts';
import { plainAmountOf } from '../pod/resource-rules.ts';
import {
  anyResourceName,
  containerResourceName,
  isOvercommitAllowed,
  isQuotaResource,
  quotaResourceName,
} from '../resource-names.ts';

const quotaAmounts = amounts(quotaResourceName, plainAmountOf);

// --- scopes -------------------------------------------------------------------------------------------------------

const podResources = new Set([
  'pods',
  'cpu',
  'memory',
  'requests.cpu',
  'requests.memory',
  'limits.cpu',
  'limits.memory',
]);

/** Which standard resources can be counted within a scope. */
const scopes: Readonly<Record<string, (resource: string) => boolean>> = {
  Terminating: (name) => podResources.has(name),
  NotTerminating: (name) => podResources.has(name),
  BestEffort: (name) => name === 'pods',
  NotBestEffort: (name) => podResources.has(name),
  PriorityClass: (name) => podResources.has(name),
  CrossNamespacePodAffinity: (name) => podResources.has(name),
  VolumeAttributesClass: (name) => name === 'persistentvolumeclaims' || name === 'requests.storage',
};

const opposites = [
  ['BestEffort', 'NotBestEffort'],
  ['Terminating', 'NotTerminating'],
] as const;

const scopesWithoutValues = new Set([...opposites.flat(), 'CrossNamespacePodAffinity']);

function checkScopes(names: readonly string[], spec: JsonObject, at: Place, shown: JsonValue): void {
  const resources = Object.keys(objectAt(spec, 'hard')).filter(isQuotaResource);
  for (const name of names) {
    const covers = Object.hasOwn(scopes, name) ? scopes[name] : undefined;
    for (const resource of resources) {
      if (covers?.(resource) === false) at.invalid(shown, 'unsupported scope applied to resource');
    }
  }
  for (const [a, b] of opposites) {
    if (names.includes(a) && names.includes(b)) at.invalid(shown, 'conflicting scopes');
  }
}

const scopeList: ObjectCheck = (spec, at) => {
  const { scopes: list } = spec;
  if (!Array.isArray(list)) return;
  const names = list.map(String);
  for (const name of names) if (!Object.hasOwn(scopes, name)) at.field('scopes').invalid(list, 'unsupported scope');
  checkScopes(names, spec, at.field('scopes'), list);
};

/** core/v1 ScopeSelector */
const scopeSelector: ObjectCheck = (spec, at) => {
  const expressions = objectsAt(objectAt(spec, 'scopeSelector'), 'matchExpressions');
  const place = at.field('scopeSelector.matchExpressions');
  checkScopes(
    expressions.map((expression) => textAt(expression, 'scopeName')),
    spec,
    place,
    spec['scopeSelector'] ?? null,
  );
  for (const expression of expressions) {
    const name = textAt(expression, 'scopeName');
    if (!Object.hasOwn(scopes, name)) place.field('scopeName').invalid(name, 'unsupported scope');
    const operator = textAt(expression, 'operator');
    const hasValues = !isEmpty(expression['values']);
    if (scopesWithoutValues.has(name) && operator !== 'Exists') {
      const detail =
        "must be 'Exists' when scope is any of ResourceQuotaScopeTerminating, ResourceQuotaScopeNotTerminating, ResourceQuotaScopeBestEffort, ResourceQuotaScopeNotBestEffort or ResourceQuotaScopeCrossNamespacePodAffinity";
      place.field('operator').invalid(operator, detail);
    }
    if (operator === 'In' || operator === 'NotIn') {
      if (!hasValues) {
        const detail = "must be at least one value when `operator` is 'In' or 'NotIn' for scope selector";
        place.field('values').required(detail);
      }
    } else if (operator !== 'Exists' && operator !== 'DoesNotExist') {
      place.field('operator').invalid(operator, 'not a valid selector operator');
    } else if (hasValues) {
      const detail = "must be no value when `operator` is 'Exist' or 'DoesNotExist' for scope selector";
      place.field('values').invalid(expression['values'], detail);
    }
  }
};

const scopesAreFixed: Change = (now, before, at) => {
  const names = (object: JsonObject): string => {
    const list = objectAt(object, 'spec')['scopes'];
    return Array.isArray(list) ? list.map(String).toSorted().join() : '';
  };
  if (names(now) === names(before)) return;
  at.field('spec.scopes').invalid(objectAt(now, 'spec')['scopes'] ?? null, 'field is immutable');
};

// --- LimitRange ---------------------------------------------------------------------------------------------------

const limitTypes = ['Pod', 'Container', 'PersistentVolumeClaim'];

const limitType: Check = (value, at) => {
  const type = typeof value === 'string' ? value : '';
  qualified(type, at);
  if (type === '' || type.includes('/') || limitTypes.includes(type)) return;
  at.invalid(type, 'must be a standard limit type or fully qualified');
};

const lists = ['max', 'min', 'default', 'defaultRequest', 'maxLimitRequestRatio'] as const;

/** In which order the amounts of one resource must be, and their names in messages. */
const order = [
  { low: 'min', high: 'max', at: 'min', words: ['min value', 'max value'] },
  { low: 'min', high: 'defaultRequest', at: 'defaultRequest', words: ['min value', 'default request value'] },
  { low: 'defaultRequest', high: 'max', at: 'defaultRequest', words: ['default request value', 'max value'] },
  {
    low: 'defaultRequest',
    high: 'default',
    at: 'defaultRequest',
    words: ['default request value', 'default limit value'],
  },
  { low: 'min', high: 'default', at: 'default', words: ['min value', 'default value'] },
  { low: 'default', high: 'max', at: 'default', words: ['default value', 'max value'] },
] as const;

/** core/v1 LimitRangeItem */
const limit: Check = fields({ type: limitType }, (item, at) => {
  const type = item['type'];
  const isOfPods = type === 'Pod' || type === 'Container';
  for (const list of lists) {
    if (type === 'Pod' && list.startsWith('default')) {
      if (!isEmpty(item[list])) at.field(list).forbidden("may not be specified when `type` is 'Pod'");
      continue;
    }
    amounts(isOfPods ? containerResourceName : anyResourceName, () => () => undefined)(item[list], at.field(list));
  }
  if (type === 'PersistentVolumeClaim') {
    const isBounded = ['min', 'max'].some((list) => objectAt(item, list)['storage'] !== undefined);
    const detail = 'either minimum or maximum storage value is required, but neither was provided';
    if (!isBounded) at.field('limits').required(detail);
  }
  for (const name of new Set(lists.flatMap((list) => Object.keys(objectAt(item, list))))) checkAmounts(item, name, at);
});

function checkAmounts(item: JsonObject, name: string, at: Place): void {
  const amount = (list: string): JsonValue | undefined => objectAt(item, list)[name];
  for (const { low, high, at: list, words } of order) {
    const [lower, upper] = [amount(low), amount(high)];
    if (lower === undefined || upper === undefined || compareAmounts(lower, upper) <= 0) continue;
    // Kubernetes shows the other of the two where the default is at fault
    const shown = list === 'default' ? (low === 'min' ? lower : upper) : amount(list);
    const detail = `${words[0]} ${textOf(lower)} is greater than ${words[1]} ${textOf(upper)}`;
    at.field(list).key(name).invalid(shown, detail);
  }
  const ratio = amount('maxLimitRequestRatio');
  if (ratio !== undefined && compareAmounts(ratio, '1') < 0) {
    at.field('maxLimitRequestRatio')
      .key(name)
      .invalid(ratio, `ratio ${textOf(ratio)} is less than 1`);
  }
  checkRatio(ratio, amount('min'), amount('max'), at.field('maxLimitRequestRatio').key(name));
  const [standard, request] = [amount('default'), amount('defaultRequest')];
  if (isOvercommitAllowed(name) || standard === undefined || request === undefined) return;
  if (compareAmounts(standard, request) === 0) return;
  const detail = `default value ${textOf(standard)} must equal to defaultRequest value ${textOf(request)} in ${name}`;
  at.field('defaultRequest').key(name).invalid(request, detail);
}

function checkRatio(
  ratio: JsonValue | undefined,
  min: JsonValue | undefined,
  max: JsonValue | undefined,
  at: Place,
): void {
  if (ratio === undefined || min === undefined || max === undefined) return;
  const number = (value: JsonValue): number => {
    const { amount, exponent } = quantityOf(value);
    return Number(amount) * 10 ** exponent;
  };
  const highest = number(max) / number(min);
  if (number(ratio) > highest) {
    at.invalid(ratio, `ratio ${textOf(ratio)} is greater than max/min = ${highest.toFixed(6)}`);
  }
}

const limits: Check = (list, at) => {
  const items = Array.isArray(list) ? list.filter((item) => isJsonObject(item)) : [];
  const isRepeated = repeated(items.map(({ type }) => type));
  for (const [index, item] of items.entries()) {
    limit(item, at.index(index));
    if (isRepeated[index]) at.index(index).field('type').duplicate(item['type']);
  }
};

export const quotaRules: RulesByKind = {
  ResourceQuota: {
    object: withSpec(fields({ hard: quotaAmounts }, scopeList, scopeSelector)),
    update: scopesAreFixed,
    status: (now, _before, at) => fields({ hard: quotaAmounts, used: quotaAmounts })(now['status'], at.field('status')),
  },
  LimitRange: { object: withSpec(fields({ limits })) },
};
