/** Process warnings to authors. With `K8SOP_TEST_WARNINGS=fail`, which a new project's tests set, they also fail the process. */
import { isDisabled } from './is-disabled.ts';
import { WarnedTopics } from './warned-topics.ts';
import { codeOf, type WarningName } from './warning-name.ts';

/** Correct, ordinary programs meet these cases, or the machine's speed decides whether they arise. */
export const failsNoTest: readonly WarningName[] = [
  'K8SOP_CLEANUP_SKIPPED', // a race between the test and the operator
  'K8SOP_DISCARDED_CALL/unused-copy', // a module may export several variants
  'K8SOP_IMMUTABLE_FIELD', // a test of the failure itself
  'K8SOP_LOST_STATUS', // a reconcile may compute the field again
  'K8SOP_NOT_STARTED', // a slow machine, or a test of missing permissions
  'K8SOP_NO_CHILDREN', // an operator may write only its own kind, or a system outside the cluster
  'K8SOP_NO_READY_CONDITION', // the child's controller does not run in a test
  'K8SOP_REPEATED_JOB', // the Job may be idempotent
  'K8SOP_SAMPLED_FAULTS', // any large scenario
  'K8SOP_ZERO_REPLICAS', // an autoscaler may scale from 0
];

/** The state is global, because a process can hold several copies of this module. */
const key = Symbol.for('k8sop.warnings');
const slot = globalThis as { [key]?: WarnedTopics };

export function forgetWarnings(): void {
  delete slot[key];
}

/** Emits each message once, and only the first few messages of one topic. */
export function warnOnce(name: WarningName, topic: string, message: string): void {
  if ((slot[key] ??= new WarnedTopics()).add(topic, message)) warn(name, message);
}

/** It is no `DeprecationWarning`, which `--throw-deprecation` turns into a crash. */
export function warn(name: WarningName, message: string): void {
  if (isDisabled(name)) return;
  const code = codeOf(name);
  const options = code === name ? { code } : { code, detail: `This warning has the name ${name}` };
  globalThis.process?.emitWarning?.(message, options); // a browser has no process
  if (warningsFailTests() && !failsNoTest.includes(name)) failTests(name, message);
}

export function warningsFailTests(): boolean {
  const env = globalThis.process?.env ?? {};
  return env['K8SOP_TEST_WARNINGS'] === 'fail';
}

/** Throws outside the caller, so that the program behaves as it does in a pod, and no `catch` hides the failure. */
function failTests(name: WarningName, message: string): void {
  const accept = `To accept this warning, add '--disable-warning=${name}' to execArgv in vitest.config.ts`;
  const error = new Error(`${name}: ${message}\n${accept}`);
  process.nextTick(() => {
    throw error;
  });
}
