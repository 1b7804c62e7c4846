/** Finds the part of a value that `JSON.stringify` would drop or turn into something else. */

/**
 * Describes the first such part, as in `value.tags[0] is an instance of Set`, without quoting data. Undefined: the value survives.
 * A property that is `undefined` counts as absent.
 */
export function jsonMisfit(value: unknown, path = 'value', ancestors: readonly object[] = []): string | undefined {
  if (value === null || typeof value === 'string' || typeof value === 'boolean') return undefined;
  if (typeof value === 'number') return Number.isFinite(value) ? undefined : `${path} is ${value}`;
  if (value === undefined) return `${path} is undefined`;
  if (typeof value !== 'object') return `${path} is a ${typeof value}`;
  if (ancestors.includes(value)) return `${path} is a circular reference`;
  if (!Array.isArray(value) && !isPlain(value)) return `${path} is an instance of ${value.constructor.name}`;
  const parents = [...ancestors, value];
  for (const [step, part] of partsOf(value)) {
    const misfit = jsonMisfit(part, `${path}${step}`, parents);
    if (misfit !== undefined) return misfit;
  }
  return undefined;
}

/** Also an object of another realm, as under Jest. */
function isPlain(value: object): boolean {
  const prototype: unknown = Object.getPrototypeOf(value);
  return prototype === null || Object.getPrototypeOf(prototype) === null;
}

function* partsOf(value: object): Iterable<readonly [step: string, part: unknown]> {
  if (Array.isArray(value)) {
    for (const [index, item] of value.entries()) yield [`[${index}]`, item];
  } else {
    for (const [name, part] of Object.entries(value)) if (part !== undefined) yield [`.${name}`, part];
  }
}
