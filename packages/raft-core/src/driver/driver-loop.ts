/** The effects loop's interface to the other parts of the driver. */
import type { RaftEvent } from '../core/event.ts';
import type { RaftCore } from '../core/raft-core.ts';
import type { DriverTrace } from '../inspect/trace-event.ts';
import type { WaitOptions } from '../ports/log-store.ts';
import type { RaftDriverOptions } from './driver-options.ts';
import type { RetryOptions } from './persist-effects.ts';

export interface DriverLoop {
  readonly options: RaftDriverOptions;
  readonly core: RaftCore;
  readonly isStopped: boolean;
  /** Steps the core with the node's own event, and executes the resulting effects. */
  input(event: RaftEvent): void;
  /** Writes to the store, serialised (O8). A failure stops the node. */
  write(work: () => Promise<void>): void;
  /** Runs concurrently with the loop. A failure stops the node. */
  run(work: () => Promise<void>): void;
  /** Aborts every wait when the node stops. */
  wait(): WaitOptions;
  retrying(): RetryOptions;
  trace(event: DriverTrace): void;
}
