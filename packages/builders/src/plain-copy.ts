import { canonical } from './render/canonical.ts';

/**
 * A copy of an argument, in which each builder has become its output.
 * @throws TypeError for cycles, functions and bigints, which JSON doesn't have.
 */
export function plainCopy<T>(value: T): T {
  JSON.stringify(value);
  return structuredClone(canonical(value));
}
