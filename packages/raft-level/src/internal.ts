/** Entry `@k8sop/raft-level/internal`: names for k8sop's own packages. They can change in any version. */
export { readDataDirectory } from './backup/backup-data-directory.ts';
export { StagedStorages } from './staged-storages.ts';
