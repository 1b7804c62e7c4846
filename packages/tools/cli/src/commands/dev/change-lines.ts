/** The lines of `k8sop dev` below a reconcile: each object that it has written, with the old and new values of its fields. */
import { isObject } from '@k8sop/builders/internal';
import { describeAction, type FieldChange, fieldName, reportedTitle } from '@k8sop/runtime/internal';
import { printable } from '../terminal.ts';
import type { DevReconcile } from './reconcile-trace.ts';

export type WrittenObject = DevReconcile['written'][number];

const maxObjects = 20;
const maxFields = 10;
const maxValueLength = 80;
/** Of two long values, this many characters before their first difference are shown. */
const contextLength = 20;

/** The values of `written` must be masked already. */
export function changeLines(written: readonly WrittenObject[], key: string): readonly string[] {
  const shown = written.slice(0, maxObjects);
  const width = Math.max(...shown.map((object) => reportedTitle(object, key).length));
  const lines = shown.flatMap((object) => {
    const describe = object.action === 'unknown' ? ({ path }: FieldChange) => fieldName(path) : describeField;
    const [first = '', ...rest] = limited(object.fields.slice(0, maxFields).map(describe), object.fields.length);
    return [
      `${reportedTitle(object, key).padEnd(width)}   ${describeAction(object.action, first)}`,
      ...rest.map((field) => `${' '.repeat(width)}   ${field}`),
    ];
  });
  const more = written.length - shown.length;
  return [...lines, ...(more === 0 ? [] : [`and ${more} more objects`])].map((line) => `  ${printable(line)}`);
}

function limited(phrases: readonly string[], count: number): readonly string[] {
  return count > phrases.length ? [...phrases, `and ${count - phrases.length} more fields`] : phrases;
}

function describeField({ path, before, after }: FieldChange): string {
  const name = fieldName(path);
  if (before === undefined) return `${name} added${withValue(name, after)}`;
  if (after === undefined) return `${name} removed${withValue(name, before)}`;
  // `"80"` and `80` differ only by their quotes.
  const show = typeof before === typeof after ? textOf : JSON.stringify;
  const [from, to] = [show(before), show(after)];
  if (from === to) return `${name} changed`; // both are masked
  const start = Math.max(from.length, to.length) > maxValueLength ? firstDifference(from, to) - contextLength : 0;
  return `${name}: ${excerpt(from, start)} → ${excerpt(to, start)}`;
}

/** A variable is shown by its `value`, and a condition by its `status`. Other maps are too long for a line, and a finalizer is its own name. */
function withValue(name: string, value: unknown): string {
  const shown = isObject(value) ? (value['value'] ?? value['status']) : value;
  return shown === undefined || name.startsWith('finalizer ') ? '' : `: ${excerpt(textOf(shown), 0)}`;
}

/** JSON, which escapes control characters. A single word has no quotes. */
function textOf(value: unknown): string {
  const text = JSON.stringify(value);
  return /^"[^\s"\\]+"$/.test(text) ? text.slice(1, -1) : text;
}

function firstDifference(one: string, other: string): number {
  let index = 0;
  while (index < one.length && one[index] === other[index]) index++;
  return index;
}

function excerpt(text: string, start: number): string {
  const rest = start > 0 ? `…${text.slice(start)}` : text;
  return rest.length > maxValueLength ? `${rest.slice(0, maxValueLength)}…` : rest;
}
