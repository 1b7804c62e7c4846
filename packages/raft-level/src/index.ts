// For users
export { type DataDirectoryReport, inspectDataDirectory } from './inspect-data-directory.ts';
export { type LevelLogStoreOptions, openLevelLogStore } from './open-level-log-store.ts';
export { setAsideDataDirectory } from './quarantine.ts';

// For implementers
export { type FreeBytes, reserveBytes } from './disk-space.ts';
export { formatVersion, scratchFolder } from './format-version.ts';
