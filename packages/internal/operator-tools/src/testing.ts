/** Entry `@k8sop/operator-tools/testing`, released as `@k8sop/operator/testing`: an operator and an API server for it, inside a test. */
export { checkConversions, type ConversionCheckOptions } from './testing/check-conversions.ts';
export { checkRecovery, type RecoveryOptions, type RecoveryReport } from './testing/recovery/check-recovery.ts';
export { checkSpecs, type SpecsOptions, type SpecsReport } from './testing/specs/check-specs.ts';
export { type PlanOptions, planUpdate } from './plan/plan-update.ts';
export type { FieldChange, Finding, Plan, PlanAction, PlanSubject } from './plan/plan.ts';
export type { RightsReport } from './testing/rbac-report.ts';
export type { ObjectOptions, UserOptions, WaitOptions } from './testing/test-objects.ts';
export type { TestOptions } from './testing/test-cluster.ts';
export { type OperatorSource, type OperatorTest, testOperator } from './testing/test-operator.ts';
