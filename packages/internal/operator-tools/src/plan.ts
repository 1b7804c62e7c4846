/**
 * Entry `@k8sop/operator-tools/plan`, released as `@k8sop/operator/internal/plan`: the names that the commands of `@k8sop/cli` need. The manual
 * does not cover it. Tests use `planUpdate` of `@k8sop/operator/testing`.
 */
export { describeFields, fieldChanges } from '@k8sop/runtime/internal';
export { openDefaultLogger, readEnvironment } from '@k8sop/operator-core';
export {
  writesUndeclaredChild,
  declarationOf,
  finalizersAnnotation,
  missingChildrenWarnings,
  type ContextCall,
  missingDeclarationFor,
  namespaceSelectorsAnnotation,
  permissionWarnings,
  requiresDeclarations,
} from '@k8sop/operator-core/manifests';
export { electionRoles, keepsElection, LocalRaft, lockOf } from '@k8sop/leader-election/tools';
export { withoutBaseline } from './plan/baseline.ts';
export { assertHarmlessEntries } from './plan/findings/harmless.ts';
export { maskedFields } from './plan/findings/draft-finding.ts';
export { maskedValue, SecretMask } from './plan/findings/secret-mask.ts';
export { ClusterReader } from './plan/input/cluster-reader.ts';
export { allowsFinalizers, type Grant, grantKinds, installedGrants } from './plan/input/installed-scope.ts';
export { needsOfBoth, type OperatorNeeds, operatorNeeds } from './plan/input/operator-needs.ts';
export {
  environmentOf,
  type Finder,
  findIn,
  type PodEnvironment,
  podEnvironment,
} from './plan/input/pod-environment.ts';
export { type DryRun, type DryRunResult, serverDryRun, type WriteRequest } from './plan/input/server-dry-run.ts';
export { distinct, readSnapshot, saveSnapshot } from './plan/input/snapshot-file.ts';
export type { Snapshot } from './plan/input/snapshot.ts';
export {
  disruptiveActions,
  type FieldChange,
  type Finding,
  isDisruptive,
  note,
  type Plan,
  type PlanAction,
  planOf,
  pluralOf,
} from './plan/plan.ts';
export { simulate } from './plan/simulation/simulate.ts';
export { replicatedReason, Unknowns } from './plan/observation/unknowns.ts';
export type { AdmissionReport } from '@k8sop/webhooks/tools';
export { smallestObjects } from './testing/specs/spec-changes.ts';
