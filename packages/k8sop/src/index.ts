/// <reference types="node" />
/** The exports of `k8sop`: all of `@k8sop/operator`, and TypeBox's `Type` to write schemas with. */
export * from '@k8sop/operator';
export {
  type Static,
  /** TypeBox's schema constructors, for the `spec` and `status` of `customResource`: `Type.Object({ image: Type.String() })`. */
  Type,
} from 'typebox';
export { type Config, defineConfig, type TargetConfig } from '@k8sop/cli';
