/** The field manager whose entry records an orphan deletion (`controller/finalizers/orphan-mark.ts`). Stored data: never rename it. */
export const orphanManager = 'k8sop.dev/orphan-deletion';
