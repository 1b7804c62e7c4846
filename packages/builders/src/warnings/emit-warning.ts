/** Process warnings to authors. With `K8SOP_TEST_WARNINGS=fail`, which a new project's tests set, they also fail the process. */
import { isDisabled } from './is-disabled.ts';
import { WarnedTopics } from './warned-topics.ts';

/** The state is global, because a process can hold several copies of this module. */
const key = Symbol.for('k8sop.warnings');
const slot = globalThis as { [key]?: WarnedTopics };

export function forgetWarnings(): void {
  delete slot[key];
}

/** Emits each message once, and only the first few messages of one topic. */
export function emitWarningOnce(name: string, topic: string, message: string, failsNoTest: readonly string[]): void {
  if ((slot[key] ??= new WarnedTopics()).add(topic, message)) emitWarning(name, message, failsNoTest);
}

/** It is not a `DeprecationWarning`, which `--throw-deprecation` turns into a crash. */
export function emitWarning(name: string, message: string, failsNoTest: readonly string[]): void {
  if (isDisabled(name)) return;
  globalThis.process?.emitWarning?.(message, { code: name }); // a browser has no process
  if (warningsFailTests() && !failsNoTest.includes(name)) failTests(name, message);
}

export function warningsFailTests(): boolean {
  const env = globalThis.process?.env ?? {};
  return env['K8SOP_TEST_WARNINGS'] === 'fail';
}

/** Throws outside the caller, so that the program behaves as it does in a pod, and no `catch` hides the failure. */
function failTests(name: string, message: string): void {
  const accept = `To accept this warning, add '--disable-warning=${name}' to execArgv in vitest.config.ts`;
  const error = new Error(`${name}: ${message}\n${accept}`);
  process.nextTick(() => {
    throw error;
  });
}
