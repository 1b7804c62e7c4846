/** `k8sop-raft backup`: writes a backup of `ctx.replicated` to stdout, from the running leader or from a directory that no node uses. */
import { dirname, resolve } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { type DataLoss, readDataDirectory } from '@k8sop/raft-level/internal';
import type { RaftCommandOutput, RaftCommandStreams } from './command-output.ts';
import { askReplica, dataDirectoryOf, NoReplica } from './control-client.ts';

export interface BackupOptions {
  /** @default `K8SOP_RAFT_DATA_DIR` */
  readonly directory: string | undefined;
  /** Reads a corrupt directory as far as it is intact. */
  readonly acceptDataLoss: boolean;
}

/** @returns 0. @throws if the backup is missing or incomplete. */
export async function backupCommand(
  { directory: given, acceptDataLoss }: BackupOptions,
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
      const advice = "discard it, and run the command again. If it fails again, read the leader's log";
      throw new Error(`the backup is incomplete (${cause.message}); ${advice}`, { cause });
    });
    return 0;
  }
  const { lastTerm, lastIndex, warnings } = await readDataDirectory({
    directory,
    spareFolder: dirname(directory),
    write,
    onDataLoss: (loss) => {
      if (!acceptDataLoss) throw new Error(`${lossText(loss)}. To accept that, run it again with --accept-data-loss`);
      output.err(`k8sop-raft: ${lossText(loss)}\n`);
    },
  });
  output.err(`k8sop-raft: read the stopped directory ${directory}, up to index ${lastIndex} of term ${lastTerm}\n`);
  for (const warning of warnings) output.err(`k8sop-raft: ${warning}\n`);
  return 0;
}

function lossText({ problem, lastIndex, knownTo }: DataLoss): string {
  const next = lastIndex + 1;
  const known = knownTo === next ? `entry ${next}` : `the entries ${next} to ${knownTo}`;
  const missing = knownTo < next ? 'any later entry' : `${known}, and any later one`;
  return `${problem}. Its backup ends at index ${lastIndex}, and lacks ${missing}`;
}
