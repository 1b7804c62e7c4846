/** Makes an expression yield exactly the original: fields that no typed call sets are added as edits. */
import { writeAt } from '../edit/field-path.ts';
import { isObject } from '../is-object.ts';
import { canonical } from '../render/canonical.ts';
import type { Argument, Expression } from './expression.ts';
import { Expression as Builder } from './expression.ts';

/**
 * `expression`, with edits until its object equals `original`; `from(original)` where that would be shorter or is not possible.
 *
 * The original has no field that the API does not know, so that edits compile.
 */
export function exact(expression: Expression, original: object): Expression {
  const literal = new Builder(`${expression.target.split('.', 1)[0] ?? ''}.from`, [canonical(original)]);
  try {
    const made = objectOf(expression);
    if (isSame(made, original)) return validOf(expression, literal);
    const edits = differences(made, canonical(original));
    const [gone, changed] = [edits.filter(isRemoval), edits.filter((edit) => !isRemoval(edit))];
    if (changed.length > 3) return literal;
    const edited = changed.reduce(applied, gone.length === 0 ? expression : expression.call('merge', without(gone)));
    return isSame(objectOf(edited), original) ? validOf(edited, literal) : literal;
  } catch {
    return literal; // an object that the typed calls reject is kept unchanged; running the code reports the problem
  }
}

/** A typed call rejects some objects that Kubernetes accepts, such as a topology constraint without a selector. */
function validOf(typed: Expression, literal: Expression): Expression {
  return !isValid(typed) && isValid(literal) ? literal : typed;
}

function isValid(expression: Expression): boolean {
  try {
    (expression.run() as { toJSON(): object }).toJSON();
    return true;
  } catch {
    return false;
  }
}

function objectOf(expression: Expression): object {
  return (expression.run() as { unchecked(): object }).unchecked();
}

function isSame(a: object, b: object): boolean {
  return JSON.stringify(canonical(a)) === JSON.stringify(canonical(b));
}

interface Edit {
  readonly path: readonly string[];
  /** Absent: the field is removed. */
  readonly value?: Argument;
}

type Fields = Readonly<Record<string, Argument>>;

function differences(made: object, wanted: object, path: readonly string[] = []): Edit[] {
  const from = made as Fields;
  const to = wanted as Fields;
  return [...new Set([...Object.keys(from), ...Object.keys(to)])].flatMap((key): Edit[] => {
    const [before, after, here] = [from[key], to[key], [...path, key]];
    if (isObject(before) && isObject(after)) return differences(before, after, here);
    if (after === undefined) return [{ path: here }];
    return JSON.stringify(before) === JSON.stringify(after) ? [] : [{ path: here, value: after }];
  });
}

function isRemoval({ value }: Edit): boolean {
  return value === undefined;
}

/** A merge patch with `null` for each removed field. */
function without(gone: readonly Edit[]): object {
  const patch: { [key: string]: unknown } = {};
  for (const { path } of gone) writeAt(patch, path, null);
  return patch;
}

function applied(expression: Expression, { path, value }: Edit): Expression {
  if (path.every((key) => /^\w+$/.test(key))) return expression.call('set', path.join('.'), value);
  const pointer = path.map((key) => `/${key.replaceAll('~', '~0').replaceAll('/', '~1')}`).join('');
  return expression.call('patch', [{ op: 'add', path: pointer, value }]);
}
