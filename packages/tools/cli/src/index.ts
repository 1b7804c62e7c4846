/** Entry `@k8sop/cli`: the types of `k8sop.config.ts`. */
export { type Config, defineConfig, type TargetConfig } from './config.ts';
