/**
 * Entry `@k8sop/operator/migrate`: the work of the command `k8sop migrate`. This entry is internal: it exists for that command, and the
 * manual does not cover it. Its released names keep working.
 */
export { migrate, type MigrateOptions } from './migrate.ts';
