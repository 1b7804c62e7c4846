/** Expressions and plain data as TypeScript, laid out as a formatter would. */
import { type Argument, type Call, Expression } from './expression.ts';

const width = 100;

/** Code for an argument that starts in column `column`, at `indent` spaces. */
export function printCode(value: Argument, indent = 0, column: number = indent): string {
  const flat = onOneLine(value);
  if (fits(flat, column) || typeof value !== 'object' || value === null) return flat;
  if (value instanceof Expression) return printChain(value, indent, column);
  const { open, close, entries } = partsOf(value);
  if (entries.length === 0) return flat;
  const pad = ' '.repeat(indent + 2);
  const lines = entries.map(([key, item]) => `${pad}${key}${printCode(item, indent + 2, indent + 2 + key.length)},\n`);
  return `${open}\n${lines.join('')}${' '.repeat(indent)}${close}`;
}

/** The code on one line; computed once for each level of a deep object. A long chain returns a line feed. */
function onOneLine(value: Argument): string {
  if (value instanceof Expression) {
    if (value.calls.length > 3) return '\n';
    const calls = value.calls.map(({ method, args }) => `.${method}${inParentheses(args)}`);
    return `${startOf(value)}${inParentheses(value.args)}${calls.join('')}`;
  }
  if (typeof value === 'string') return printText(value);
  if (typeof value !== 'object' || value === null) return String(value);
  const { open, close, entries } = partsOf(value);
  if (entries.length === 0) return `${open}${close}`;
  const space = Array.isArray(value) ? '' : ' ';
  return `${open}${space}${entries.map(([key, item]) => `${key}${onOneLine(item)}`).join(', ')}${space}${close}`;
}

function partsOf(value: object): { open: string; close: string; entries: readonly (readonly [string, Argument])[] } {
  if (Array.isArray(value)) return { open: '[', close: ']', entries: value.map((item: Argument) => ['', item]) };
  const entries = Object.entries(value).map(([key, item]: [string, Argument]) => [`${printKey(key)}: `, item] as const);
  return { open: '{', close: '}', entries };
}

function startOf({ target }: Expression): string {
  return `${target.includes('.') ? '' : 'new '}${target}`;
}

function inParentheses(args: readonly Argument[]): string {
  return `(${args.map(onOneLine).join(', ')})`;
}

function printChain(expression: Expression, indent: number, column: number): string {
  const start = startOf(expression);
  const first = `${start}${printArguments(expression.args, indent, column + start.length)}`;
  const pad = ' '.repeat(indent + 2);
  return `${first}${expression.calls.map((call) => `\n${pad}${printCall(call, indent + 2)}`).join('')}`;
}

function printCall({ method, args }: Call, indent: number): string {
  return `.${method}${printArguments(args, indent, indent + method.length + 1)}`;
}

function printArguments(args: readonly Argument[], indent: number, column: number): string {
  const flat = inParentheses(args);
  if (fits(flat, column) || args.length === 0) return flat;
  const last = args.at(-1);
  const before = args
    .slice(0, -1)
    .map((arg) => `${onOneLine(arg)}, `)
    .join('');
  // A chain goes on lines of its own; an object or list at the end hugs the parentheses.
  if (last instanceof Expression || !fits(before, column)) {
    const pad = ' '.repeat(indent + 2);
    return `(\n${args.map((arg) => `${pad}${printCode(arg, indent + 2)},\n`).join('')}${' '.repeat(indent)})`;
  }
  return `(${before}${printCode(last, indent, column + 1 + before.length)})`;
}

function fits(code: string, column: number): boolean {
  return !code.includes('\n') && column + code.length <= width;
}

/** A multi-line string keeps its line breaks. */
function printText(text: string): string {
  if (text.includes('\n') && !text.includes('\r')) return `\`${text.replace(/[\\`]|\$\{/g, '\\$&')}\``;
  const json = JSON.stringify(text);
  if (text.includes("'") && !text.includes('"')) return json;
  return `'${json.slice(1, -1).replaceAll('\\"', '"').replaceAll("'", "\\'")}'`;
}

/** A key of an object literal. */
export function printKey(key: string): string {
  if (key === '__proto__') return "['__proto__']"; // as a plain key it would set the prototype
  if (key.includes('\n')) return JSON.stringify(key);
  return /^[A-Za-z_$][\w$]*$/.test(key) ? key : printText(key);
}
