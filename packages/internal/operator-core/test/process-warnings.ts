import { forgetWarnings } from '@k8sop/builders/internal';
import { onTestFinished, vi } from 'vitest';

/** The process warnings of the current test, as `CODE: message`. A warning that an earlier test has caused is emitted again. */
export function captureWarnings(): string[] {
  const warnings: string[] = [];
  forgetWarnings();
  const spy = vi.spyOn(process, 'emitWarning').mockImplementation((message, options) => {
    warnings.push(`${options?.code}: ${String(message)}`);
  });
  onTestFinished(() => spy.mockRestore());
  return warnings;
}
