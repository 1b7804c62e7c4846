/** Entry `@k8sop/builders/internal/command`: names for k8sop's own packages. They can change in any version. */
export { loadModule } from './load-module.ts';
export { type TypesModule, typesModule } from '../code/types-module.ts';
export { parseDocuments, readDocuments } from './read-documents.ts';
export { printManifests } from './print-manifests.ts';
