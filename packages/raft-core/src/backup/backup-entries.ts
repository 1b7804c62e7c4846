/** Reads the entries of a backup, which follow its snapshot. */
import { entriesProblem } from '../core/validate-message.ts';
import type { Entry } from '../entry.ts';
import { type BackupHeader, decodeEntries } from './backup-format.ts';
import { corruptBackup, type FrameReader } from './backup-frames.ts';

/** Yields one block for each frame, and no empty one. @throws `RAFT_INVALID_INPUT`, `STORAGE_FORMAT_NEWER`. */
export async function* backupEntries(frames: FrameReader, header: BackupHeader): AsyncIterable<readonly Entry[]> {
  let previous: Pick<Entry, 'index' | 'term'> = header.snapshot ?? { index: 0, term: 0 };
  while (previous.index < header.lastIndex) {
    const entries = decodeEntries(await frames.next(), previous.index + 1);
    const problem = entriesProblem(entries, {
      prevIndex: previous.index,
      prevTerm: previous.term,
      maxTerm: header.term,
    });
    if (problem !== undefined) throw corruptBackup(problem);
    yield entries;
    previous = entries.at(-1) ?? previous;
  }
}
