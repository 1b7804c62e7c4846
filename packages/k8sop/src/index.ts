/// <reference types="node" />
/** What `import … from 'k8sop'` offers: all of `@k8sop/operator`, and TypeBox's `Type` to write schemas with. */
export * from '@k8sop/operator';
export { type Static, Type } from 'typebox';
