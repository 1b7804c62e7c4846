/** The deepest nesting that is accepted. Later steps recurse into documents. */
import type { JsonValue } from '../schema/schema-node.ts';

/** Kubernetes stops at 10,000; objects that people write stay below 100. */
export const maxNesting = 1_000;

/** Whether lists and objects are nested more than `limit` levels deep. Doesn't recurse. */
export function nestsDeeperThan(limit: number, value: JsonValue): boolean {
  let containers = [value].filter(isContainer);
  for (let depth = 1; containers.length > 0; depth++) {
    if (depth > limit) return true;
    containers = containers.flatMap((container) => Object.values(container).filter(isContainer));
  }
  return false;
}

function isContainer(value: JsonValue): value is JsonValue & object {
  return typeof value === 'object' && value !== null;
}
