/**
 * Receives a leader's snapshot into storage. If the disk is full the leader keeps resending it, and only this node's
 * administrator can free space.
 */
import { isRaftError } from '../errors.ts';
import type { SnapshotSink } from '../ports/log-store.ts';

/** Wraps the sink that is being opened, and calls `onFull` for each `STORAGE_FULL` error. */
export async function snapshotIntake(
  opening: Promise<SnapshotSink>,
  onFull: (error: Error) => void,
): Promise<SnapshotSink> {
  const watch = async <T>(work: Promise<T>): Promise<T> => {
    try {
      return await work;
    } catch (error) {
      if (isRaftError(error, 'STORAGE_FULL')) onFull(error);
      throw error;
    }
  };
  const sink = await watch(opening);
  return {
    get sizeBytes() {
      return sink.sizeBytes;
    },
    write: (chunk, options) => watch(sink.write(chunk, options)),
    finish: (options) => watch(sink.finish(options)),
    abort: () => sink.abort(),
    [Symbol.asyncDispose]: () => sink[Symbol.asyncDispose](),
  };
}
