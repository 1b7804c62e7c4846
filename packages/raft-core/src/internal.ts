/** Entry `@k8sop/raft-core/internal`: names for k8sop's own packages. They can change in any version. */
export { cancellable } from './driver/cancellable.ts';
export { replayBackup } from './driver/replay-backup.ts';
export { isRestoredCluster } from './backup/restore-marks.ts';
export { OncePerMinute } from './once-per-minute.ts';
export { isCount } from './ids.ts';
export { emptyConfiguration, isUuid } from './configuration.ts';
export { entryTypeCode, entryTypeOf } from './entry.ts';
export { maxElectionTimeoutMs } from './core/core-options.ts';
export { isNewlyRestored } from './backup/restore-marks.ts';
export { assertBytes } from './driver/bytes.ts';
