/** Entry `@k8sop/operator-tools/migrate`, released as `@k8sop/operator/internal/migrate`: the work of the command `k8sop migrate`. */
export { migrate, type MigrateOptions } from './migrate/migrate.ts';
