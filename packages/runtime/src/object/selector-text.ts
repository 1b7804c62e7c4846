/**
 * A label selector of an author, in either form, as the query form in which k8sop keeps it.
 *
 * A string stays as it was written, because earlier releases have stored it in the marks of finalizers and in manifests. An object becomes the
 * string that kubectl prints for it, whatever the order of its keys and values.
 */
import {
  assertNoSpreadIn,
  canonical,
  isObject,
  labelLimits,
  type LostLimit,
  lostLimitMessage,
  selectorOf,
} from '@k8sop/builders/internal';
import type { V1LabelSelector } from '@k8sop/builders/k8s/meta/v1';
import { formatSelector, isQualifiedName, namePatterns } from '@k8sop/builders/internal/syntax';
import { RuntimeError } from '../errors.ts';

/** Where a selector was given, for messages. */
interface Place {
  /** Such as `ctx.list()`. */
  readonly call: string;
  readonly kind: string;
  /** A list finds nothing for a label that is `undefined`. A rule or an operator would cover nothing in silence. @default false */
  readonly isList?: boolean;
}

/** `Options` with the selectors `Name` in query form. */
type WithTexts<Options, Name> = {
  [P in keyof Options]: P extends Name ? Extract<Options[P], string | undefined> : Options[P];
};

/**
 * The query form of a selector. `{}` gives `''`.
 * @throws RuntimeError `OPTION_INVALID` if an object is malformed or lacks a value. A string is not parsed here.
 */
export function selectorText(given: string | V1LabelSelector, option: string, { call, kind, isList }: Place): string {
  const invalid = (value: unknown, problem: string): RuntimeError =>
    new RuntimeError('OPTION_INVALID', `${call}: ${option} ${JSON.stringify(value)} is invalid: ${problem}`);
  if (typeof given === 'string') {
    // An unset value of a spec must not widen a list.
    if (isList === true && given.trim() === '') throw invalid(given, 'to select all, pass {}');
    return given;
  }
  if (!isObject(given as unknown))
    throw invalid(given, "pass a string such as 'app=web', or an object with matchLabels or matchExpressions");
  assertNoSpreadIn(given);
  const selector = withoutBuilders(given);
  const problem = selectorProblem(selector);
  if (problem !== undefined) throw invalid(selector, problem);
  const [unset] = Object.entries(selector.matchLabels ?? {}).find(([, value]) => value === undefined) ?? [];
  if (unset !== undefined && isList !== true)
    throw invalid(selector, `the label ${unset} is undefined; give it a value, or omit it`);
  const [lost] = lostLabels(given, selector, call);
  if (lost !== undefined) throw new RuntimeError('OPTION_INVALID', `${kind}: ${lostLimitMessage(lost)}`);
  return formatSelector(selector);
}

/** `options` with the named selectors in query form. One without a value stays so, and its caller decides what that means. */
export function withSelectorTexts<
  Name extends string,
  Options extends Partial<Record<Name, string | V1LabelSelector | undefined>>,
>(options: Options, names: readonly Name[], place: Place): WithTexts<Options, Name> {
  const texts = names.flatMap((name) => (options[name] ? [[name, selectorText(options[name], name, place)]] : []));
  return { ...options, ...Object.fromEntries(texts) } as WithTexts<Options, Name>;
}

/** A builder has no enumerable field, and would read as the empty selector. */
function withoutBuilders(selector: V1LabelSelector): V1LabelSelector {
  const hasBuilder = [selector, selector.matchLabels].some(
    (part: unknown) => isObject(part) && typeof part['toJSON'] === 'function',
  );
  return hasBuilder ? canonical(selectorOf(selector)) : selector;
}

/** An undefined label of a plain selector is not lost: it stays in the query, where it matches no real value. */
function lostLabels(given: V1LabelSelector, selector: V1LabelSelector, name: string): readonly LostLimit[] {
  return labelLimits({ name, none: 'To select nothing, skip the call' }, given).filter(
    ({ detail: key = '', isLost }) => isLost(selector, selector) && !Object.hasOwn(selector.matchLabels ?? {}, key),
  );
}

function isLabelValue(value: string): boolean {
  return value.length <= 63 && namePatterns.qualified.test(value);
}

/** A CRD does not check these rules, and the query form of a selector that breaks one would select other objects. */
function selectorProblem({ matchLabels, matchExpressions, ...rest }: V1LabelSelector): string | undefined {
  const [stray] = Object.keys(rest);
  if (stray !== undefined) return `it has no field "${stray}"; put labels below matchLabels`;
  const equalities = Object.entries(matchLabels ?? {}).map(([key, value]) => ({
    key,
    operator: 'In',
    values: [value],
  }));
  for (const { key, operator, values = [] } of [...equalities, ...(matchExpressions ?? [])]) {
    if (!isQualifiedName(key)) return `"${key}" is not a label key`;
    const invalid = values.find((value) => value !== '' && !isLabelValue(String(value as unknown)));
    if (invalid !== undefined) return `"${invalid}" is not a label value`;
    const operators = values.length > 0 ? ['In', 'NotIn'] : ['Exists', 'DoesNotExist'];
    if (!operators.includes(operator)) return `${key} needs In or NotIn with values, or Exists or DoesNotExist without`;
  }
  return undefined;
}
