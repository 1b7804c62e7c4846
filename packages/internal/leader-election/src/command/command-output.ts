/** The channels of a command. */
import type { Readable, Writable } from 'node:stream';

/** Where a command writes: its result, and its errors. */
export interface RaftCommandOutput {
  out(text: string): void;
  err(text: string): void;
}

/** Where a command reads and writes a backup. */
export interface RaftCommandStreams {
  readonly stdin: Readable & { readonly isTTY?: boolean };
  readonly stdout: Writable & { readonly isTTY?: boolean };
}
