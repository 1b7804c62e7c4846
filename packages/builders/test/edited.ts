/** One write, as each of the four kinds of edit. */
import { writeAt } from '../src/edit/field-path.ts';
import type { Fluent } from '../src/fluent.ts';

export const ways = ['set', 'merge', 'patch', 'edit'] as const;

export type Way = (typeof ways)[number];

/** `patch` needs the parent of `path`, and `merge` adds to a map or a keyed list instead of replacing it. */
export function edited<T extends object, B extends Fluent<T>>(
  builder: B & Fluent<T>,
  way: Way,
  path: string,
  value: unknown,
): B {
  const keys = path.split('.');
  const partial = {};
  writeAt(partial, keys, value);
  const pointer = keys.map((key) => `/${key.replace('/', '~1')}`).join('');
  return {
    set: () => builder.set(path as never, value as never),
    merge: () => builder.merge(partial as never),
    patch: () => builder.patch([{ op: 'add', path: pointer, value }]),
    edit: () => builder.edit((draft) => writeAt(draft, keys, structuredClone(value))),
  }[way]();
}
