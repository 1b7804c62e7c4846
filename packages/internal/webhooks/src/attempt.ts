/** For work whose result is optional: `up` and `down` may throw for any object, and any client can send malformed JSON. */

/** The result of `work`; undefined if it throws. */
export function attempt<T>(work: () => T): T | undefined {
  try {
    return work();
  } catch {
    return undefined;
  }
}
