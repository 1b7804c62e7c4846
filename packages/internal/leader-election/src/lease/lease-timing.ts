/** Each time of an election that is a fraction of the Lease's duration. The comments give it for the default duration. */

export const defaultLeaseSeconds = 15;

export interface LeaseTiming {
  /** Between two attempts to acquire or renew the Lease: 2 s. */
  readonly attemptEveryMs: number;
  /** How long the holder acts after it has sent a renewal: 10 s. */
  readonly validMs: number;
  /** For one request: 5 s. That is half of `validMs`, so a request that hangs leaves time for the next. */
  readonly requestLimitMs: number;
  /** From the end of `validMs` until other candidates may acquire the Lease: 5 s. */
  readonly marginMs: number;
  /** Between two checks of the renewal thread: 0.5 s. */
  readonly threadCheckEveryMs: number;
  /** The thread renews when less of `validMs` remains: 6.75 s. A punctual main thread renews when 8 s remain. */
  readonly threadRenewsBelowMs: number;
}

export function leaseTiming(leaseSeconds: number): LeaseTiming {
  const leaseMs = leaseSeconds * 1_000;
  const validMs = (leaseMs * 2) / 3;
  return {
    attemptEveryMs: (leaseMs * 2) / 15,
    validMs,
    requestLimitMs: Math.round(validMs / 2),
    marginMs: leaseMs - validMs,
    threadCheckEveryMs: leaseMs / 30,
    threadRenewsBelowMs: leaseMs * 0.45,
  };
}
