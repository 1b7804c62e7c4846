/** Entry `@k8sop/operator-core`: `Operator`, `Manager`, and what the tools need in order to run them. */
export { openDefaultLogger } from './default-logger.ts';
export { readEnvironment } from './env.ts';
export { type AddOptions, Manager } from './manager.ts';
export { checkLimits } from './operator-limits.ts';
export {
  requestVerbs,
  type DeployedSpec,
  type ManagerSettings,
  type MetricsRegistry,
  type PrometheusRegistry,
  partsOf,
  type ProbeOptions,
  type ProcessParts,
  type ProcessSettings,
  type RunOptions,
  type Use,
  type UsedVerb,
  type UseOptions,
  type Verb,
} from './operator-settings.ts';
export { type CacheOptions, Operator, type Owned, type QueueOptions, type SourceTarget } from './operator.ts';
export { pinoLogger, type PinoLogger } from './pino-logger.ts';
export { type Connection, runControllers } from './run-controllers.ts';
export { reconciles } from './operator-spec.ts';
