/** A key of a Secret or a ConfigMap needs a value. JSON omits a key that is `undefined`, and an apply without it erases the stored value. */
import { refusal } from '../guard-calls.ts';
import { isObject } from '../is-object.ts';

const dataFields = ['data', 'stringData', 'binaryData'];

export function assertHasValue(call: string, key: string, value: unknown): void {
  if (value === undefined)
    throw refusal(call, `the key ${JSON.stringify(key)} has no value; give it one, or omit the key`);
}

/** For a whole or a partial manifest. A key that `earlier` has may be `undefined`, because it then keeps that value. */
export function assertKeysHaveValues(call: string, given: unknown, earlier: () => unknown = () => ({})): void {
  for (const [key, value] of entriesOf(given)) {
    if (value === undefined) assertHasValue(call, key, entriesOf(earlier()).find(([name]) => name === key)?.[1]);
  }
}

function entriesOf(manifest: unknown): readonly [string, unknown][] {
  const maps = isObject(manifest) ? dataFields.map((field) => manifest[field]) : [];
  return maps.filter(isObject).flatMap((map) => Object.entries(map));
}
