/** Entry `@k8sop/builders/internal/crd`: names for k8sop's own packages. They can change in any version. */
export { crdWarnings } from './check/crd-warnings.ts';
export { statusRemainderField } from './version-conversion.ts';
export { defaultValue, pruneValue, valueProblem } from './schema/structural-value.ts';
