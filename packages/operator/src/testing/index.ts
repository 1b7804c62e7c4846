/** Entry `@k8sop/operator/testing`: an operator and an API server for it, inside a test. Needs `@k8sop/apiserver`. */
export { checkConversions, type ConversionCheckOptions } from './check-conversions.ts';
export { checkRecovery, type RecoveryOptions, type RecoveryReport } from './recovery/check-recovery.ts';
export { checkSpecs, type SpecsOptions, type SpecsReport } from './specs/check-specs.ts';
export { type PlanOptions, planUpdate } from '../plan/plan-update.ts';
export type { FieldChange, Finding, Plan, PlanAction, PlanSubject } from '../plan/plan.ts';
export type { RightsReport } from './rbac-report.ts';
export type { ObjectOptions, WaitOptions } from './test-objects.ts';
export type { TestOptions } from './test-cluster.ts';
export { type OperatorSource, type OperatorTest, testOperator } from './test-operator.ts';
