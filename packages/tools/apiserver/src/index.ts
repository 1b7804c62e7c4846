/** A Kubernetes API server inside Node. */
// For users
export { type ApiServer, startApiServer, type WatchFilter } from './start-api-server.ts';
export type { ApiServerOptions, ControllerName, StoredChange, TokenUserOptions } from './options.ts';
export { ApiServerError, type ApiServerErrorCode, isApiServerError } from './errors.ts';
export type { ServerSnapshot } from './server-snapshot.ts';
export { type ManualClock, manualClock } from './store/manual-clock.ts';
export type { Fault, FaultAction, FaultMatch } from './rest/http/fault-injector.ts';
export type { TracedRequest, TraceFilter } from './rest/http/request-trace.ts';
export type { AuthorizationMode, DenyRule } from './rest/auth/authorizer.ts';
export type { CertificateAuthority, KeyPair, SigningRequest } from './rest/http/serving-certificates.ts';
export type { ContainerBehaviour, ContainerMatch, Simulation } from './workloads/node/container-behaviour.ts';
export type { WorkloadOptions } from './workloads/workloads.ts';
// For implementers of clocks
export type { Clock, Timer } from './store/clock.ts';
