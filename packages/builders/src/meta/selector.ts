/** Label selectors: equality and set-based requirements, ANDed. */
import type { V1LabelSelector, V1LabelSelectorRequirement } from '../gen/meta/v1.ts';
import { attempt, guardCalls, type GuardedCalls, listOf } from '../guard-calls.ts';
import { hasMethod } from '../has-method.ts';
import { canonical } from '../render/canonical.ts';
import { recordOf, type StringEntries } from './string-map.ts';

/** Operators of label selectors. `In` and `NotIn` need values, the others have none. */
export type SelectorOperator = 'In' | 'NotIn' | 'Exists' | 'DoesNotExist';

/** A selector argument: a builder, a plain selector, or a record of labels to match. */
export type SelectorLike = Selector | V1LabelSelector | StringEntries;

/**
 * A label selector. All requirements must hold; an empty selector matches everything.
 *
 *     new Selector().insert('app', 'web').matchExpression('tier', 'In', ['front', 'edge'])
 *
 * @see https://kubernetes.io/docs/concepts/overview/working-with-objects/labels/#label-selectors
 */
export class Selector {
  // `guardCalls` wraps the methods of this class: `undefined` makes a call a no-op, `null` throws.
  protected static readonly guardedCalls: GuardedCalls = { toJSON: 'unguarded', insert: 2, matchExpression: 2 };

  readonly #selector: V1LabelSelector;

  constructor(selector: V1LabelSelector = {}) {
    guardCalls(new.target);
    this.#selector = attempt('Selector', () => Object.freeze(withoutEmpty(selector)));
    Object.freeze(this);
  }

  /** A selector with the requirements of a plain one. */
  static from(selector: V1LabelSelector): Selector {
    return new Selector(selector);
  }

  /** Requires the label `key` to have `value`; replaces an earlier value of the key. */
  insert(key: string, value: string | undefined): Selector {
    if (value === undefined) return this;
    return this.matchLabels(key, value);
  }

  /** Requires one label, or all labels of a map. */
  matchLabels(key: string, value: string): Selector;
  matchLabels(labels: StringEntries): Selector;
  matchLabels(keyOrLabels: string | StringEntries | undefined, value?: string): Selector {
    if (typeof keyOrLabels === 'string' && value === undefined) return this;
    const added = typeof keyOrLabels === 'string' ? { [keyOrLabels]: value ?? '' } : recordOf(keyOrLabels);
    return new Selector({ ...this.#selector, matchLabels: { ...this.#selector.matchLabels, ...added } });
  }

  /** Adds a set-based requirement. */
  matchExpression(key: string, operator: SelectorOperator | undefined, values?: readonly string[]): Selector {
    if (operator === undefined) return this;
    const added: V1LabelSelectorRequirement = { key, operator, ...(values && { values: listOf(values) }) };
    return new Selector({
      ...this.#selector,
      matchExpressions: [...(this.#selector.matchExpressions ?? []), added],
    });
  }

  /** The selector as a fresh plain object; `{}` matches everything. */
  toJSON(): V1LabelSelector {
    return canonical(this.#selector);
  }
}

/** Converts a selector argument to a plain selector. */
export function selectorOf<S extends SelectorLike | undefined>(selector: S): V1LabelSelector | Extract<S, undefined>;
export function selectorOf(selector: SelectorLike | undefined): V1LabelSelector | undefined {
  if (selector === undefined) return undefined;
  if (hasMethod<Selector>(selector, 'matchExpression')) return selector.toJSON();
  if (isPlainSelector(selector)) return withoutEmpty(selector);
  const labels = recordOf(selector);
  return Object.keys(labels).length === 0 ? {} : { matchLabels: labels };
}

/** API servers do not store empty lists or maps, and some count each apply of one as a change. */
function withoutEmpty(selector: V1LabelSelector): V1LabelSelector {
  const present = Object.entries(selector).filter(
    ([, part]) => typeof part !== 'object' || Object.keys(part ?? {}).length > 0,
  );
  return canonical(Object.fromEntries(present) as V1LabelSelector);
}

/** Label values are strings, even for a label called `matchLabels`. */
function isPlainSelector(selector: V1LabelSelector | StringEntries): selector is V1LabelSelector {
  const { matchLabels, matchExpressions } = Object(selector) as V1LabelSelector;
  return typeof matchLabels === 'object' || typeof matchExpressions === 'object';
}
