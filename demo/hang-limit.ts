/** Ends a step of a demo that hangs. A step takes seconds, and a busy machine is not a failure. */
export const hangLimitMs = 15 * 60_000;
