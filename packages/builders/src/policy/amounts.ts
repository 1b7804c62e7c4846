import { quantityText } from '../values/quantity.ts';
import type { Overlay } from '../overlay.ts';

/** Quantities by resource, such as `{ cpu: '500m', memory: spec.memory }`. An entry that is `undefined` is left out. */
export type Amounts = Readonly<Record<string, string | number | undefined>>;

/** `present` with `more`, as strings. Undefined instead of an empty map. */
export function withAmounts(
  overlay: Overlay,
  present: Readonly<Record<string, string>> | undefined,
  more: Amounts = {},
): Record<string, string> | undefined {
  const added = Object.entries(more).flatMap(([name, amount]) =>
    amount === undefined ? [] : [[name, quantityText(amount)] as const],
  );
  return added.length === 0 ? present : overlay(present ?? {}, Object.fromEntries(added));
}
