/** kube-apiserver rounds the quantities of a ResourceList up to milli units, as one of its defaults. */
import type { JsonObject } from '../../store/kube-object.ts';
import { roundUpToThousandth } from '../rules/quantity-sums.ts';
import { changeObject } from './fill.ts';

/** Rounds the members of `object` that have these names. */
export function roundLists(object: JsonObject, ...names: readonly string[]): JsonObject {
  return names.reduce((rounded, name) => changeObject(rounded, name, inThousandths), object);
}

/** Rounds the `resources` of a container, or of a claim's spec. */
export function roundResources(object: JsonObject): JsonObject {
  return changeObject(object, 'resources', (resources) => roundLists(resources, 'limits', 'requests'));
}

function inThousandths(amounts: JsonObject): JsonObject {
  let out = amounts;
  for (const [name, amount] of Object.entries(amounts)) {
    const rounded = typeof amount === 'string' ? roundUpToThousandth(amount) : amount;
    if (rounded !== amount) out = { ...out, [name]: rounded };
  }
  return out;
}
