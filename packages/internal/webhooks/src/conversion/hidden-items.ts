/** Finds the hidden list items that would change what a client has written, such as a second target that becomes the first. Pure. */
import { sameJson } from '@k8sop/builders/internal/syntax';
import type { HiddenList, Restores } from './remainder.ts';

/**
 * The lists whose hidden items make `down` return a value that the client has not written, and that it does not return without them.
 * `down` converts the object with the lists that its argument accepts, and returns undefined if the author's function throws.
 */
export function conflictingLists(
  lists: readonly HiddenList[],
  written: unknown,
  down: (restores: Restores) => unknown,
): readonly HiddenList[] {
  const whole = lists.length === 0 ? written : down(() => true);
  if (!differs(whole, written, written)) return [];
  return lists.filter(({ part }) => {
    const without = down((list) => list.part !== part);
    return without !== undefined && differs(whole, without, written);
  });
}

/** Whether `value` differs from both others in one place. An empty list or object equals an absent one. */
function differs(value: unknown, first: unknown, second: unknown): boolean {
  if (sameJson(value, first) || sameJson(value, second)) return false;
  if ([value, first].some((one) => one !== undefined && typeof one !== 'object')) return true;
  const [a, b, c] = [value, first, second].map((one) => new Map(Object.entries(one ?? {})));
  return [...new Set([a, b].flatMap((one) => [...(one?.keys() ?? [])]))].some((name) =>
    differs(a?.get(name), b?.get(name), c?.get(name)),
  );
}
