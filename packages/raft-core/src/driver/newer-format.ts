/**
 * Detects log entries and snapshots in a newer format. The first format has no version field, so a value that it never
 * uses marks a newer one. The node stops there: skipping the data would make replicas diverge, and treating it as
 * corrupt would discard healthy data.
 */
import { RaftError } from '../errors.ts';

/** Lengths and counts of the first format are far below `0xff000000`; a first byte of 255 marks a newer format. */
const newerFormatMark = 0xff;

/**
 * @throws `STORAGE_FORMAT_NEWER` when `bytes`, which begin with a length or a count in the first format, are in a newer
 * format.
 */
export function assertFirstFormat(bytes: Uint8Array, what: string): void {
  if (bytes[0] === newerFormatMark) throw newerFormatError(what);
}

export function newerFormatError(what: string): RaftError {
  return new RaftError(
    'STORAGE_FORMAT_NEWER',
    `${what} was written by a later version: run that version on this node, too`,
  );
}
