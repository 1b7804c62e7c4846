/** `k8sop-raft backup`: writes a backup of `ctx.replicated` to stdout, from the running leader or from a directory that no node uses. */
import { dirname, resolve } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { readDataDirectory } from '@k8sop/raft-level/internal';
import type { RaftCommandOutput, RaftCommandStreams } from './command-output.ts';
import { askReplica, dataDirectoryOf, NoReplica } from './control-client.ts';

/** @returns 0. @throws if the backup is missing or incomplete. */
export async function backupCommand(
  given: string | undefined,
  { stdout }: RaftCommandStreams,
  output: RaftCommandOutput,
): Promise<number> {
  if (stdout.isTTY)
    throw new Error('a terminal would corrupt the backup; write it to a file with >, and omit -t of kubectl exec');
  const directory = resolve(dataDirectoryOf(given, 'name it: k8sop-raft backup DIR'));
  const write = (backup: AsyncIterable<Uint8Array>): Promise<void> => pipeline(backup, stdout, { end: false });
  const live = await askReplica(directory, '/backup').catch((error: unknown) => {
    // A replica that is only starting may be a follower, so its directory is read only if the user has named it.
    if (error instanceof NoReplica && given !== undefined) return undefined;
    throw error;
  });
  if (live !== undefined) {
    await write(live).catch((cause: Error) => {
      throw new Error(`the backup is incomplete (${cause.message}); discard it, and run the command again`, { cause });
    });
    return 0;
  }
  const { lastTerm, lastIndex, warnings } = await readDataDirectory({
    directory,
    spareFolder: dirname(directory),
    write,
  });
  output.err(`k8sop-raft: read the stopped directory ${directory}, up to index ${lastIndex} of term ${lastTerm}\n`);
  for (const warning of warnings) output.err(`k8sop-raft: ${warning}\n`);
  return 0;
}
