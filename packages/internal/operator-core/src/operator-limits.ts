/** The calls that should narrow what an operator watches or may do. They are judged when it starts, and when its manifests are made. */
import { type Limit, type LostLimit, lostLimitMessage } from '@k8sop/builders/internal';
import { isDnsLabel } from '@k8sop/builders/internal/syntax';
import { type ControllerSpec, isSameKind } from '@k8sop/runtime/internal';
import { RuntimeError } from '@k8sop/runtime';
import { hasOwnAdmission } from '@k8sop/webhooks';
import { type OperatorSpec, reconciles } from './operator-spec.ts';

export type OperatorLimit = Limit<ControllerSpec>;

export interface LimitedSpec extends ControllerSpec {
  readonly limits?: readonly OperatorLimit[];
}

/** For a limit that no later call can repair. */
const always = (): boolean => true;

/** @throws RuntimeError `OPTION_INVALID` */
export function checkLimits(specs: readonly LimitedSpec[]): void {
  for (const spec of specs) {
    const lost = (spec.limits ?? []).filter((limit) => limit.isLost(spec, spec));
    const [first] = [...lost, ...unselectedWebhooks(spec, specs)];
    if (first !== undefined) throw new RuntimeError('OPTION_INVALID', `${spec.name}: ${lostLimitMessage(first)}`);
  }
}

/** Webhooks often see more than a controller on purpose: one sets the selector's label, or validates for all controllers of its kind. */
function unselectedWebhooks(spec: OperatorSpec, all: readonly OperatorSpec[]): readonly LostLimit[] {
  if (selectsAll(spec)) return [];
  const withHandlers = all.filter(
    (one) => isSameKind(one.kind, spec.kind) && hasOwnAdmission(one) && mayShareNamespace(one, spec),
  );
  const differ = withHandlers.some((one) => one.validators !== spec.validators || one.defaulters !== spec.defaulters);
  if (hasOwnAdmission(spec) && differ) return [sharedHandlers];
  const hasFields = Boolean(spec.fieldSelector?.trim());
  const limitsHandlers = !hasOwnAdmission(spec) && spec.validators !== undefined;
  if (limitsHandlers) return hasFields ? [handlersWithoutFields] : [];
  const hasWiderRule = spec.rules?.some(({ labels }) => labels === undefined || hasFields);
  return !reconciles(spec) && hasWiderRule ? [ruleWithoutLabels] : [];
}

function mayShareNamespace({ namespaces: a }: OperatorSpec, { namespaces: b }: OperatorSpec): boolean {
  return a.length === 0 || b.length === 0 || a.some((name) => b.includes(name));
}

const sharedHandlers: LostLimit = {
  problem:
    '.selector() does not limit .validate(fn) and .defaults(fn), so they also get the objects of the other controllers of this kind',
  remedy:
    'To limit them, use .validate(kind, …) or .mutate(kind, …) with the option labels; to cover all objects, give all handlers to one controller',
};

const handlersWithoutFields: LostLimit = {
  problem:
    '.selector() does not limit .validate(fn) by its fields, so it also gets the objects that its fields exclude',
  remedy: 'Use .validate(kind, …) instead, and check the fields in the handler',
};

const ruleWithoutLabels: LostLimit = {
  problem:
    '.selector() does not limit .validate(kind, …) and .mutate(kind, …), so they also get the objects that it excludes',
  remedy:
    'To limit such a webhook too, pass it the option labels, and check selected fields in its handler; to reconcile all objects instead, omit .selector()',
};

export function namespaceLimits(names: readonly unknown[]): readonly OperatorLimit[] {
  const remedy = 'Pass one name per argument. To watch nothing, do not run the operator; to watch all, omit the call';
  const noName: OperatorLimit = {
    problem: '.namespaces() got no name, so the operator acts in all namespaces',
    remedy,
    isLost: ({ namespaces, namespaceSelector }) => namespaces.length === 0 && namespaceSelector === undefined,
  };
  if (names.length === 0) return [noName];
  return names
    .filter((name) => typeof name !== 'string' || !isDnsLabel(name))
    .map((name) => ({
      problem: name
        ? '.namespaces() got a value that is not a valid namespace name, so the operator reconciles nothing there'
        : '.namespaces() got an empty value, as from an unset variable, so the operator watches all namespaces or none',
      detail: JSON.stringify(name) ?? 'undefined',
      remedy,
      isLost: always,
    }));
}

export function selectorLimits(labels: string | undefined): readonly OperatorLimit[] {
  const noSelector: OperatorLimit = {
    problem: '.selector() got no selector, so the operator reconciles every object of its kind',
    remedy: 'To reconcile nothing, do not run the operator; to reconcile all, omit the call',
    isLost: selectsAll,
  };
  const noLabels: OperatorLimit = {
    problem: '.selector() got undefined as its labels, so the operator reconciles objects with any labels',
    remedy: "To reconcile nothing, do not run the operator; to select by fields alone, pass ''",
    isLost: ({ labelSelector }) => labelSelector === undefined,
  };
  return labels === undefined ? [noSelector, noLabels] : [noSelector];
}

function selectsAll({ labelSelector, fieldSelector }: ControllerSpec): boolean {
  return `${labelSelector ?? ''}${fieldSelector ?? ''}`.trim() === '';
}

export function useLimits(target: string, options: { readonly names?: readonly string[] }): readonly OperatorLimit[] {
  if (!('names' in options) || [...(options.names ?? [])].some((name) => name !== undefined)) return [];
  const limit: OperatorLimit = {
    problem: '.uses() got no name in its option names, so it grants every object of the kind',
    detail: target,
    remedy: 'To grant nothing, omit the call; to grant all, omit the option',
    isLost: always,
  };
  return [limit];
}

/** For the options of `.watches()`, `.caches()`, `.validate()` and `.mutate()`. Correct programs often pass an optional value here. */
export function scopeLimits(call: string, target: string, options: object): readonly OperatorLimit[] {
  return Object.entries(options)
    .filter(([name, value]) => ['labels', 'namespaces', 'namespaceSelector'].includes(name) && !value)
    .map(([name]) => ({
      problem: `${call} got no value for ${name}, so that option excludes no object`,
      detail: target,
      remedy: 'To select nothing, omit the call; to select all in the scope of the operator, omit the option',
      isLost: always,
    }));
}
