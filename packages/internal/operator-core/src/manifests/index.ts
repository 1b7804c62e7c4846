/** Entry `@k8sop/operator-core/manifests`: what the tools know of the manifests. */
export type { DeployOptions } from './deploy-options.ts';
export {
  writesUndeclaredChild,
  type ContextCall,
  missingDeclarationFor,
  requiresDeclarations,
} from './forbidden-calls.ts';
export { permissionWarnings } from './group-warnings.ts';
export { missingChildrenWarnings } from './missing-children.ts';
export { declarationOf, type MissingUse, usesCall } from './missing-declarations.ts';
export { type Permission, permissionsOf } from './rbac.ts';
export { finalizersAnnotation, namespaceSelectorsAnnotation } from './scope-annotations.ts';
