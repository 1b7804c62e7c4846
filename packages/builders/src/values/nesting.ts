/** Measures the nesting of untrusted values without recursion, before code that recurses gets them. */

/** Whether maps and lists nest more than `limit` levels deep. */
export function nestsDeeperThan(limit: number, value: unknown): boolean {
  let containers = [value].filter(isContainer);
  for (let depth = 1; containers.length > 0; depth++) {
    if (depth > limit) return true;
    containers = containers.flatMap((container) => Object.values(container).filter(isContainer));
  }
  return false;
}

function isContainer(value: unknown): value is object {
  return typeof value === 'object' && value !== null;
}
