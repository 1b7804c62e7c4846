/**
 * Entry `@k8sop/operator/plan`: the parts of the command `k8sop plan`. This entry is internal: it exists for that command, and the
 * manual does not cover it. Its released names keep working. Tests use `planUpdate` of `@k8sop/operator/testing`.
 */
export { describeFields, fieldChanges } from '@k8sop/runtime';
export { openDefaultLogger } from '../default-logger.ts';
export { readEnvironment } from '../env.ts';
export { finalizersAnnotation, namespaceSelectorsAnnotation } from '../manifests/scope-annotations.ts';
export { electionRoles, keepsElection, lockOf } from '../manifests/election-role.ts';
export { permissionWarnings } from '../manifests/group-warnings.ts';
export { withoutBaseline } from './baseline.ts';
export { assertHarmlessEntries } from './findings/harmless.ts';
export { maskedFields } from './findings/draft-finding.ts';
export { maskedValue, SecretMask } from './findings/secret-mask.ts';
export { ClusterReader } from './input/cluster-reader.ts';
export { allowsFinalizers, type Grant, grantKinds, installedGrants } from './input/installed-scope.ts';
export { needsOfBoth, type OperatorNeeds, operatorNeeds } from './input/operator-needs.ts';
export { environmentOf, type Finder, findIn, type PodEnvironment, podEnvironment } from './input/pod-environment.ts';
export { type DryRun, type DryRunResult, serverDryRun, type WriteRequest } from './input/server-dry-run.ts';
export { distinct, readSnapshot, saveSnapshot } from './input/snapshot-file.ts';
export type { Snapshot } from './input/snapshot.ts';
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
} from './plan.ts';
export { simulate } from './simulation/simulate.ts';
export { replicatedReason, Unknowns } from './simulation/unknowns.ts';
export type { AdmissionReport } from '../webhooks/admission/admission-report.ts';
export { LocalRaft } from '../testing/local-raft.ts';
export { smallestObjects } from '../testing/specs/spec-changes.ts';
