/**
 * Verifies a data directory: finds its newest state, and detects acknowledged data that is missing. Writes to the log's
 * database only, and only to finish an interrupted removal.
 */
import { join } from 'node:path';
import { emptyHardState, isRaftError } from '@k8sop/raft-core';
import { readCorruptionMarker } from './corruption-marker.ts';
import type { LogDatabase } from './log-database.ts';
import { type Meta, readSlots } from './meta-file.ts';
import { type RecoveredLog, recoverLog } from './recover-log.ts';
import type { SnapshotFiles } from './snapshot-files.ts';
import { corrupt, storageError } from './storage-error.ts';
import { readWatermark, type Watermark, watermarkName } from './watermark-file.ts';

export interface StateParts {
  readonly directory: string;
  readonly database: LogDatabase;
  readonly snapshots: SnapshotFiles;
  /** The identity of a new storage. */
  readonly newUuid: () => string;
}

interface FoundMeta {
  readonly meta: Meta;
  /** Which slot it is in. */
  readonly newest: 0 | 1;
  readonly watermark: Watermark;
}

export interface RecoveredState {
  readonly found: FoundMeta;
  readonly log: RecoveredLog;
  /** How often the log was truncated. */
  readonly generation: number;
}

/** @throws `STORAGE_CORRUPT` with the rule that is broken; `STORAGE_FAILED` when a file cannot be read. */
export async function recoverState(parts: StateParts): Promise<RecoveredState> {
  const { directory, database, snapshots } = parts;
  const marker = await readCorruptionMarker(directory);
  if (marker !== undefined) throw corrupt(directory, marker);
  const generation = await database.generation();
  const found = await readMeta(parts);
  const { meta, watermark } = found;
  let current = generation ?? 0;
  const voidLog = current < meta.logGeneration;
  if (voidLog || generation === undefined) {
    current = meta.logGeneration;
    // Where a snapshot was installed and the removal of the old log interrupted; a new storage holds nothing.
    const { firstIndex: removeFrom } = meta;
    await database.write({ removeFrom, removeTo: await database.lastIndex(), entries: [], generation: current });
  }
  const recovery = await recoverLog(database.records(), meta, current, watermark);
  if (!recovery.ok) throw corrupt(directory, recovery.problem);
  if (meta.snapshot)
    await snapshots.verify(meta.snapshot).catch((error: unknown) => {
      const isLost = isRaftError(error, 'STORAGE_CORRUPT') || isRaftError(error, 'STORAGE_OUT_OF_RANGE');
      if (!isLost) throw storageError(directory, 'reading the snapshot', error); // it may be healthy: retry
      throw corrupt(directory, `the snapshot of ${meta.snapshot?.index} is missing or corrupt`, error);
    });
  return { found, log: recovery.log, generation: current };
}

/** The newer valid slot, which one it is, and the watermark; or a new storage's first state. */
async function readMeta({ directory, database, newUuid }: StateParts): Promise<FoundMeta> {
  const metaDirectory = join(directory, 'meta');
  const [a, b] = await readSlots(metaDirectory);
  const watermark = await readWatermark(join(metaDirectory, watermarkName));
  if (watermark === 'damaged') throw corrupt(directory, 'the watermark has a bad checksum');
  const newest = a !== undefined && (b === undefined || a.seq >= b.seq) ? 0 : 1;
  const meta = newest === 0 ? a : b;
  if (watermark === 'absent' && (await database.lastIndex()) === 0 && (meta === undefined || meta.seq === 1)) {
    // Nothing was ever acknowledged: the watermark is the last file that the first open makes durable.
    const nothing = { metaSeq: 0, generation: 0, lastIndex: 0, commit: 0 };
    return { meta: newStorage(newUuid()), newest, watermark: nothing };
  }
  if (meta === undefined) throw corrupt(directory, 'both copies of the hard state are missing or corrupt');
  if (watermark === 'absent') throw corrupt(directory, 'the watermark is missing');
  if (meta.seq < watermark.metaSeq) {
    throw corrupt(directory, `the hard state found is number ${meta.seq}, ${watermark.metaSeq} was acknowledged`);
  }
  if ((await database.generation()) === undefined) throw corrupt(directory, 'the truncation generation is missing');
  return { meta, newest, watermark };
}

function newStorage(uuid: string): Meta {
  return {
    seq: 0,
    identity: { uuid, startCount: 0, clusterId: '', generation: 0 },
    hardState: emptyHardState,
    snapshot: null,
    firstIndex: 1,
    logGeneration: 0,
  };
}
