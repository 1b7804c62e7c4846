/** Entry `@k8sop/apiserver/internal`: names for k8sop's own packages. They can change in any version. */
export { readBuiltin, schemaReader } from './schema-reader.ts';
