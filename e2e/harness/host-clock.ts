/** Milliseconds of `process.hrtime`: one monotonic clock for all processes of this host. */
export function hostMs(): number {
  return Number(process.hrtime.bigint()) / 1e6;
}
