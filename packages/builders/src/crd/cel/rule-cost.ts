/**
 * The most a CEL rule can cost, as the API server estimates it before it accepts a CRD.
 *
 * @see https://kubernetes.io/docs/reference/using-api/cel/#resource-constraints
 */
import { celName } from './cel.ts';
import { type Expression, parseCel } from './cel-expression.ts';
import type { ValueSize } from './value-size.ts';

/** The variables in scope, and the unknown fields that an expression references. */
interface Scope {
  readonly variables: ReadonlyMap<string, ValueSize | undefined>;
  readonly unknownFields: string[];
}

/** What an expression costs, and how large its value can be. */
interface Estimate {
  readonly cost: number;
  /** Undefined where nothing is known. */
  readonly value: ValueSize | undefined;
}

const scalar: ValueSize = { kind: 'scalar', size: 1, minBytes: 1 };

/** The estimate for `rule` over values of size `self`; 0 for a rule that does not parse, which the API server rejects anyway. */
export function ruleCost(rule: string, self: ValueSize): number {
  return surveyRule(rule, self).cost;
}

/** The same, with the fields that the rule names and the schema does not have. */
export function surveyRule(rule: string, self: ValueSize): { cost: number; unknownFields: readonly string[] } {
  const expression = parseCel(rule);
  const variables = new Map([
    ['self', self],
    ['oldSelf', self],
  ]);
  const unknownFields: string[] = [];
  const cost = expression === undefined ? 0 : estimate(expression, { variables, unknownFields }).cost;
  return { cost, unknownFields };
}

function estimate(node: Expression, scope: Scope): Estimate {
  switch (node.kind) {
    case 'literal':
      return { cost: 0, value: { kind: 'text', size: node.size, minBytes: 0 } };
    case 'name':
      return { cost: 1, value: scope.variables.get(node.name) };
    case 'field': {
      const { cost, value } = estimate(node.of, scope);
      const field = value?.fields?.get(node.name) ?? value?.fields?.get(celName(node.name)); // reserved words as they are, too
      if (value?.kind === 'object' && field === undefined) scope.unknownFields.push(node.name);
      return { cost: cost + 1, value: value?.kind === 'map' ? value.item : field };
    }
    case 'has':
      return { cost: estimate(node.field, scope).cost - 1, value: scalar };
    case 'list': {
      const items = node.items.map((item) => estimate(item, scope));
      const item = items.map(({ value }) => value).reduce(larger, undefined) ?? scalar;
      return { cost: 10 + sum(items), value: { kind: 'list', size: items.length, item, minBytes: 2 } };
    }
    case 'map': {
      const entries = node.entries.map((entry) => estimate(entry, scope));
      return { cost: 30 + sum(entries), value: { kind: 'map', size: entries.length / 2, item: scalar, minBytes: 2 } };
    }
    case 'loop':
      return estimateLoop(node, scope);
    case 'call':
      return estimateCall(
        node.name,
        node.args.map((argument) => estimate(argument, scope)),
      );
  }
}

/** Once, and for each element: what a loop costs besides its range and its body. */
const loopCosts: Readonly<Record<string, readonly [once: number, each: number]>> = {
  all: [1, 3],
  exists: [1, 4],
  exists_one: [2, 2],
  existsOne: [2, 2],
  filter: [11, 13],
  map: [11, 12],
  transformList: [11, 12],
  transformMap: [31, 2],
};

function estimateLoop(node: Extract<Expression, { kind: 'loop' }>, scope: Scope): Estimate {
  const range = estimate(node.range, scope);
  const inner = new Map(scope.variables);
  const key: ValueSize = range.value?.kind === 'map' ? { kind: 'text', size: 0, minBytes: 2 } : scalar;
  const [first = '', second] = node.variables;
  inner.set(first, second === undefined && range.value?.kind !== 'map' ? range.value?.item : key);
  if (second !== undefined) inner.set(second, range.value?.item);
  const body = node.body.map((part) => estimate(part, { ...scope, variables: inner }));
  const [once, each] = loopCosts[node.macro] ?? [0, 0];
  const filtered = /^(map|transform)/.test(node.macro) && body.length > 1 ? 1 : 0;
  const size = sizeOf(range.value);
  const cost = range.cost + once + times(size, each + filtered + sum(body));
  if (/^(all|exists)/.test(node.macro)) return { cost, value: scalar };
  const made = body.at(-1)?.value;
  // functions over lists pay for the size of items that are computed, whatever they are
  const item = node.macro === 'filter' ? range.value?.item : made && { ...made, kind: 'text' as const };
  return { cost, value: { kind: 'list', size, minBytes: 2, ...(item && { item }) } };
}

function estimateCall(name: string, args: readonly Estimate[]): Estimate {
  const total = sum(args);
  if (name === '?:') {
    const [condition = 0, yes = 0, no = 0] = args.map(({ cost }) => cost);
    return { cost: condition + Math.max(yes, no), value: larger(args[1]?.value, args[2]?.value) };
  }
  if (name === '&&' || name === '||') return { cost: total, value: scalar };
  const values = args.map(({ value }) => value);
  const price = (prices[name] ?? (() => 1))(values);
  return { cost: total + (Number.isNaN(price) ? 0 : price), value: resultOf(name, values) };
}

type Values = readonly (ValueSize | undefined)[];

/** Traversing a string costs 0.1 per character, and a pattern 0.25. */
const walk = (size: number, factor = 0.1): number => Math.ceil(size * factor);
const smaller = ([a, b]: Values): number => walk(Math.min(sizeOf(a), sizeOf(b)));
const whole = ([text]: Values): number => walk(sizeOf(text));
const twice = ([text]: Values): number => walk(sizeOf(text), 0.2);
const second = ([, part]: Values): number => walk(sizeOf(part));
const matching = ([text, pattern]: Values): number => walk(sizeOf(text) + 1) * walk(sizeOf(pattern), 0.25);
const product = ([a, b]: Values): number => sizeOf(a) * sizeOf(b);
const perItem = ([list]: Values): number =>
  list?.kind === 'list' ? list.size * (1 + walk(list.item?.kind === 'text' ? list.item.size : 0)) : whole([list]);

/** Calls that cost more than 1. */
const prices: Readonly<Record<string, (values: Values) => number>> = {
  '==': smaller,
  '!=': smaller,
  '<': smaller,
  '<=': smaller,
  '>': smaller,
  '>=': smaller,
  in: ([, range]) => (range?.kind === 'map' ? 1 : sizeOf(range)),
  '+': ([a, b]) => (a?.kind === 'list' ? 1 : walk(sizeOf(a) + sizeOf(b))),
  contains: (values) => (values[0]?.kind === 'list' ? product(values) : whole(values) * second(values)),
  equivalent: product,
  intersects: product,
  startsWith: second,
  endsWith: second,
  matches: matching,
  find: matching,
  findAll: matching,
  indexOf: perItem,
  lastIndexOf: perItem,
  isSorted: perItem,
  min: perItem,
  max: perItem,
  sum: perItem,
  lowerAscii: whole,
  upperAscii: whole,
  trim: whole,
  substring: whole,
  replace: twice,
  split: twice,
  join: ([list, by]) => walk(sizeOf(list) * ((list?.item?.size ?? 0) + (by === undefined ? 0 : by.size))),
  quantity: whole,
  isQuantity: whole,
  url: whole,
  isURL: whole,
  ip: whole,
  isIP: whole,
  cidr: whole,
  isCIDR: whole,
  semver: whole,
  isSemver: whole,
};

const keepingText = new Set(['lowerAscii', 'upperAscii', 'trim', 'substring', 'find']);

function resultOf(name: string, [first, other]: Values): ValueSize | undefined {
  if (name === '[]') return first?.item;
  if (['value', 'orValue', 'or'].includes(name) || keepingText.has(name)) return first;
  if (name === 'split' || name === 'findAll')
    return first && { kind: 'list', size: first.size, item: first, minBytes: 2 };
  if (name === '+' && first !== undefined && other !== undefined && first.kind !== 'scalar') {
    return { ...first, size: first.size + other.size };
  }
  return scalar;
}

function sizeOf(value: ValueSize | undefined): number {
  return value?.size ?? Number.POSITIVE_INFINITY;
}

function larger(a: ValueSize | undefined, b: ValueSize | undefined): ValueSize | undefined {
  return a !== undefined && b !== undefined && a.size >= b.size ? a : (b ?? a);
}

function sum(estimates: readonly Estimate[]): number {
  return estimates.reduce((total, { cost }) => total + cost, 0);
}

function times(count: number, cost: number): number {
  return count === 0 || cost === 0 ? 0 : count * cost;
}
