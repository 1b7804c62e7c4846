/// <reference types="node" />
/** The exports of `k8sop`: all of `@k8sop/operator`, and `defineConfig`. */
export * from '@k8sop/operator';
export { type Config, defineConfig, type TargetConfig } from '@k8sop/cli';
