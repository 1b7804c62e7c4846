/** Where trace events go. The core never logs; a tracer decides what becomes a log line, a metric or a test's record. */
import type { TraceEvent } from '../inspect/trace-event.ts';

/**
 * `describeTrace` turns an event into a line. For a log, select the types `role`, `lapse`, `timing`, `slowWrite`, `storageRetry`, `refused`
 * and `stopped`. `lapse` is an expired lease. `slowWrite` is a write that has been pending for over 1 s, and comes at most once a minute.
 */
export interface Tracer {
  /** Called synchronously with each event; must return quickly and never throw. The event is never changed later. */
  trace(event: TraceEvent): void;
}
