/** The runtime's `Clock` for tests. */
import { ManualTimers } from '@k8sop/builders/internal';
import type { Clock } from '../clock.ts';

/** A clock that stands still until a test advances it. */
export class ManualClock extends ManualTimers implements Clock {
  readonly #startWallMs: number;

  /** `startWallMs`: wall time at start. @default 2026-01-01T00:00:00Z */
  constructor(startWallMs: number = Date.UTC(2026, 0, 1)) {
    super();
    this.#startWallMs = startWallMs;
  }

  wallMs(): number {
    return this.#startWallMs + this.nowMs();
  }
}
