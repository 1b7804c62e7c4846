/**
 * Finds the readable beginning of a corrupt data directory, such as one that was copied file by file under writes: its snapshot, and
 * the intact entries that follow it. Only a backup may use that. A node that starts needs all that it has acknowledged (`whole-log`).
 */
import { join } from 'node:path';
import { isRaftError, type LogIndex, type Term } from '@k8sop/raft-core';
import type { LogDatabase } from '../log-database.ts';
import { type Meta, readSlots } from '../meta-file.ts';
import type { SnapshotFiles } from '../snapshot-files.ts';
import { readWatermark, watermarkName } from '../watermark-file.ts';

export interface SalvageParts {
  readonly directory: string;
  /** Undefined if LevelDB cannot open the log. */
  readonly database: LogDatabase | undefined;
  readonly snapshots: SnapshotFiles;
}

interface LogEnd {
  readonly lastIndex: LogIndex;
  readonly lastTerm: Term;
  /** The highest index that the directory is known to have had. */
  readonly knownTo: LogIndex;
}

export interface SalvagedState extends LogEnd {
  readonly meta: Meta;
}

/** Undefined if no state can be read. */
export async function salvageState({
  directory,
  database,
  snapshots,
}: SalvageParts): Promise<SalvagedState | undefined> {
  const slots = await readSlots(join(directory, 'meta'));
  const [meta] = slots.filter((slot) => slot !== undefined).sort((a, b) => b.seq - a.seq);
  if (meta === undefined) return undefined;
  const { snapshot } = meta;
  if (snapshot !== null && !(await snapshots.verify(snapshot).then(() => true, ignoreLoss))) return undefined;
  const watermark = await readWatermark(join(directory, 'meta', watermarkName));
  const acknowledged = typeof watermark === 'object' ? watermark : { generation: 0, lastIndex: 0 };
  const snapshotEnd = {
    lastIndex: snapshot?.index ?? 0,
    lastTerm: snapshot?.term ?? 0,
    knownTo: acknowledged.lastIndex,
  };
  // A log that has missed a truncation holds entries that a later leader has replaced.
  const generation = await database?.generation().catch(ignoreLoss);
  const isCurrent = (generation ?? 0) >= Math.max(acknowledged.generation, meta.logGeneration);
  const logEnd = database && isCurrent ? await intactEnd(database, meta, snapshotEnd).catch(ignoreLoss) : undefined;
  const end = logEnd ?? snapshotEnd;
  return end.lastIndex === 0 ? undefined : { ...end, meta };
}

/** The last entry that follows `start` without a gap. */
async function intactEnd(database: LogDatabase, { hardState }: Meta, start: LogEnd): Promise<LogEnd> {
  let { lastIndex, lastTerm, knownTo } = start;
  for await (const { index, entry } of database.records()) {
    knownTo = Math.max(knownTo, index);
    if (entry === undefined || index !== lastIndex + 1) continue;
    if (entry.term < lastTerm || entry.term > hardState.term) continue;
    lastIndex = index;
    lastTerm = entry.term;
  }
  return { lastIndex, lastTerm, knownTo };
}

/** Rethrows any error but that of a corrupt or missing file, because another attempt may succeed. */
function ignoreLoss(error: unknown): undefined {
  if (!isRaftError(error, 'STORAGE_CORRUPT') && !isRaftError(error, 'STORAGE_OUT_OF_RANGE')) throw error;
  return undefined;
}
