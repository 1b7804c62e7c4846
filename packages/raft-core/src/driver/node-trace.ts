/** The trace of one node: its own watches read the frequent events, and the program's tracer gets the others. */
import type { PeerIdentity } from '../hello.ts';
import type { DriverTrace } from '../inspect/trace-event.ts';
import type { Message } from '../message.ts';
import type { JoinAnswer } from '../ports/transport.ts';
import type { RaftDriverOptions } from './driver-options.ts';

/** Events that would flood a program's tracer. */
export type WatchedTrace =
  | { readonly type: 'tick'; readonly nowMs: number; readonly tickMs: number }
  /** The core has accepted a peer's message. */
  | { readonly type: 'received'; readonly message: Message; readonly sender: PeerIdentity }
  /** The response to this node's request to join or to leave. */
  | { readonly type: 'joinResponse'; readonly response: JoinAnswer };

export interface TraceReader {
  read(event: WatchedTrace): void;
}

export type NodeTrace = (event: DriverTrace | WatchedTrace) => void;

/** The readers get each event in the order of the list. */
export function nodeTrace(
  { tracer, id, clock }: Pick<RaftDriverOptions, 'tracer' | 'id' | 'clock'>,
  readers: readonly TraceReader[],
): NodeTrace {
  return (event) => {
    if (event.type === 'tick' || event.type === 'received' || event.type === 'joinResponse') {
      for (const reader of readers) reader.read(event);
    } else {
      tracer?.trace({ ...event, node: id, atMs: clock.nowMs() });
    }
  };
}
