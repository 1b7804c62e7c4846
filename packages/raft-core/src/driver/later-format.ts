/**
 * What a later version may have written into log and snapshots, where the first format left no room for a number: a value that
 * the first format never has says that it is another one. The node stops there. To skip it would make replicas differ, and to
 * call it damaged would throw sound data away.
 */
import { RaftError } from '../errors.ts';

/** Lengths and counts of the first format are far below `0xff000000`; a first byte of 255 marks a later one. */
const laterMark = 0xff;

/** @throws `STORAGE_FORMAT_NEWER` when `bytes`, which begin with a length or a count in the first format, are of a later one. */
export function assertFirstFormat(bytes: Uint8Array, what: string): void {
  if (bytes[0] === laterMark) throw laterFormat(what);
}

export function laterFormat(what: string): RaftError {
  return new RaftError(
    'STORAGE_FORMAT_NEWER',
    `${what} was written by a later version: run that version on this node, too`,
  );
}
