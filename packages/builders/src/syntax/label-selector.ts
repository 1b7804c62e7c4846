/**
 * Label selectors: what they match, and their query form `a=b,c!=d,e in (f,g),h notin (i),j,!k,l>1`.
 *
 * @see https://kubernetes.io/docs/concepts/overview/working-with-objects/labels/#label-selectors
 */
import type { V1LabelSelector } from '../gen/meta/v1.ts';

type Labels = Readonly<Record<string, string>>;

/** One requirement of a label selector or node selector. */
export interface Requirement {
  readonly key: string;
  /** `In`, `NotIn`, `Exists`, `DoesNotExist`, `Gt` or `Lt`. Any other operator matches nothing. */
  readonly operator: string;
  readonly values?: readonly string[] | undefined;
}

/** Whether `labels` satisfy every requirement of `selector`. An empty selector matches everything. */
export function matchesSelector({ matchLabels, matchExpressions }: V1LabelSelector, labels: Labels): boolean {
  return (
    Object.entries(matchLabels ?? {}).every(([key, value]) => labels[key] === value) &&
    (matchExpressions ?? []).every((requirement) => meetsRequirement(requirement, labels))
  );
}

/** Whether `labels` satisfy one requirement. */
export function meetsRequirement({ key, operator, values }: Requirement, labels: Labels): boolean {
  const value = Object.hasOwn(labels, key) ? labels[key] : undefined;
  switch (operator) {
    case 'In':
      return value !== undefined && values?.includes(value) === true;
    case 'NotIn':
      return value === undefined || values?.includes(value) !== true;
    case 'Exists':
      return value !== undefined;
    case 'DoesNotExist':
      return value === undefined;
    case 'Gt':
      return isInteger(value) && Number(value) > Number(values?.[0]);
    case 'Lt':
      return isInteger(value) && Number(value) < Number(values?.[0]);
    default:
      return false;
  }
}

/** The query form of `selector`, sorted by key and value as the API server prints it. An empty selector gives `''`. */
export function formatSelector({ matchLabels, matchExpressions }: V1LabelSelector): string {
  return [
    ...Object.entries(matchLabels ?? {}).map(([key, value]) => ({ key, term: `${key}=${value}` })),
    ...(matchExpressions ?? []).map((requirement) => ({ key: requirement.key, term: formatRequirement(requirement) })),
  ]
    .sort((a, b) => (a.key < b.key ? -1 : a.key > b.key ? 1 : 0))
    .map(({ term }) => term)
    .join();
}

function formatRequirement({ key, operator, values }: Requirement): string {
  if (operator !== 'In' && operator !== 'NotIn') return operator === 'DoesNotExist' ? `!${key}` : key;
  return `${key} ${operator.toLowerCase()} (${(values ?? []).toSorted().join()})`;
}

/** A selector in query form is malformed. The message has the API server's wording. */
export class LabelSelectorError extends SyntaxError {
  override readonly name = 'LabelSelectorError';
}

/**
 * Parses a selector in query form. Values are sorted. Keys and values are not checked against the label syntax.
 * @throws LabelSelectorError
 */
export function parseLabelRequirements(text: string): Requirement[] {
  const tokens = (text.match(/[=!]=|[(),=!<>]|[^(),=!<> \t\r\n]+/g) ?? []).reverse();
  const requirements: Requirement[] = [];
  if (tokens.length === 0) return requirements;
  for (let expected = "!, identifier, or 'end of string'"; ; expected = "identifier after ','") {
    const start = peek(tokens);
    if (start !== '!' && !isWord(start)) throw new LabelSelectorError(`found '${start}', expected: ${expected}`);
    requirements.push(readRequirement(tokens));
    const next = read(tokens);
    if (next === '') return requirements;
    if (next !== ',') throw new LabelSelectorError(`found '${next}', expected: ',' or 'end of string'`);
  }
}

/** The tokens that are left, last first. Reading past the end gives ''. */
type Tokens = string[];

const peek = (tokens: Tokens): string => tokens.at(-1) ?? '';
const read = (tokens: Tokens): string => tokens.pop() ?? '';
const endsRequirement = (token: string): boolean => token === '' || token === ',';

function readRequirement(tokens: Tokens): Requirement {
  const first = read(tokens);
  const key = first === '!' ? read(tokens) : first;
  if (!isWord(key)) throw malformed(`found '${key}', expected: identifier`);
  if (first === '!') return { key, operator: 'DoesNotExist' };
  if (endsRequirement(peek(tokens))) return { key, operator: 'Exists' };
  const sign = read(tokens);
  switch (sign) {
    case '=':
    case '==':
    case '!=':
      return { key, operator: sign === '!=' ? 'NotIn' : 'In', values: [readValue(tokens)] };
    case 'in':
    case 'notin':
      return { key, operator: sign === 'in' ? 'In' : 'NotIn', values: readValues(tokens) };
    case '>':
    case '<': {
      const value = readValue(tokens);
      if (isInteger(value)) return { key, operator: sign === '>' ? 'Gt' : 'Lt', values: [value] };
      throw malformed(`values[0]: Invalid value: "${value}": for 'Gt', 'Lt' operators, the value must be an integer`);
    }
    default:
      throw malformed(`found '${sign}', expected: in, notin, =, ==, !=, gt, lt`);
  }
}

function readValue(tokens: Tokens): string {
  const value = endsRequirement(peek(tokens)) ? '' : read(tokens);
  if (value !== '' && !isWord(value)) throw malformed(`found '${value}', expected: identifier`);
  return value;
}

/** `(b,c)`. Nothing between two separators is the empty value. */
function readValues(tokens: Tokens): string[] {
  const open = read(tokens);
  if (open !== '(') throw malformed(`found '${open}' expected: '('`);
  const values = new Set<string>();
  for (let token = ','; token !== ')'; token = read(tokens)) {
    if (token !== ',') throw malformed(`found '${token}', expected: ',' or ')'`);
    values.add(isWord(peek(tokens)) ? read(tokens) : '');
  }
  return [...values].sort();
}

function isWord(token: string): boolean {
  return /^[^(),=!<>]/.test(token);
}

function isInteger(text: string | undefined): boolean {
  return text !== undefined && /^-?\d+$/.test(text);
}

function malformed(detail: string): LabelSelectorError {
  return new LabelSelectorError(`unable to parse requirement: ${detail}`);
}
