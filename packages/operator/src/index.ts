/**
 * Entry `@k8sop/operator`: write a Kubernetes operator in a few lines.
 */

// For users
export { Operator, type Owned, type QueueOptions, type SourceTarget } from './operator.ts';
export { type AddOptions, Manager } from './manager.ts';
export type {
  ManagerSettings,
  MetricsRegistry,
  ProbeOptions,
  ProcessSettings,
  RunOptions,
  Use,
  UsedVerb,
  UseOptions,
  Verb,
} from './operator-settings.ts';
export {
  atLeastOneOf,
  atMostOneOf,
  BuiltIn,
  cel,
  Conditions,
  type CustomObject,
  type CustomResource,
  customResource,
  EmbeddedResource,
  exactlyOneOf,
  type FieldAt,
  immutable,
  IntOrString,
  JobTemplate,
  LabelSelector,
  type ObjectOf,
  PodTemplate,
  Quantity,
  Raw,
  withRules,
} from '@k8sop/builders/crd';
export {
  type Static,
  /** TypeBox's schema constructors, for the `spec` and `status` of `customResource`: `Type.Object({ image: Type.String() })`. */
  Type,
} from 'typebox';
export { strict } from '@k8sop/builders/internal';
export { Duration } from './duration.ts';
export {
  Action,
  type AnyKind,
  anyChange,
  type ApplyOptions,
  type Change,
  Condition,
  type Context,
  desiredStateChanged,
  type DeleteOptions,
  type EarlierVersions,
  type FieldConflict,
  type GetOptions,
  type Handler,
  type HandlerContext,
  isRuntimeError,
  isStatusError,
  type KindsIn,
  kindsIn,
  type KubeObject,
  type ListOptions,
  type LogFields,
  type Logger,
  type ObjectKey,
  type OnConflict,
  type OnImmutable,
  redactError,
  type ExternalSource,
  type Patch,
  type PatchOptions,
  Predicate,
  type ReadonlyObject,
  type ReadOptions,
  type Stored,
  RequeueError,
  type UntypedObject,
  type RequeueOptions,
  RuntimeError,
  type RuntimeErrorCode,
  StatusError,
  type StatusOf,
  TerminalError,
  type Trigger,
  type ReconcileReport,
  type ReportedAction,
  type ReportedChange,
  type ReportedLoop,
  type ReportedRead,
} from '@k8sop/runtime';
export type { DeployOptions } from './manifests/deploy-options.ts';
export type {
  AdmissionCache,
  AdmissionRequest,
  Defaulter,
  Defaults,
  Finding,
  Validator,
} from './webhooks/admission/admission-handlers.ts';
export type {
  Draft,
  MutateOptions,
  Mutator,
  Operation,
  RequestValidator,
  Subresource,
  WebhookOptions,
  WebhookRequest,
} from './webhooks/admission/admission-rule.ts';
export { type PinoLogger, pinoLogger } from './pino-logger.ts';

export { LeaseElection } from './leader-election/lease/lease-election.ts';
export { type ClusterMember, ClusterManager } from './leader-election/raft/cluster-manager.ts';
export { LeaderElection } from './leader-election/leader-election.ts';
export { RaftConfig } from './leader-election/raft/raft-config.ts';
export {
  type BeginNodeOptions,
  RaftNodeManager,
  type RaftNodeOptions,
} from './leader-election/raft/raft-node-manager.ts';
export { TlsConfig, type TlsFiles } from '@k8sop/raft-grpc/tls-config';

// For implementers
export type {
  CertificateSource,
  Election,
  ElectionNeeds,
  ElectionPorts,
  OpenElection,
} from './leader-election/election.ts';
export type { HealthCheck, KubeConfigLike, Leadership, LeadershipGate, ReplicatedState } from '@k8sop/runtime';
