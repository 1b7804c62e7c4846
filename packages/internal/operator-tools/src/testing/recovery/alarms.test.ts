import { RuntimeError } from '@k8sop/runtime';
import { expect, it, vi } from 'vitest';
import { Alarm, runCases } from './alarms.ts';

/** The cause of a case is its first letter. The cases of `-` pass, and those of `!` break the check. */
function check(cases: readonly string[], nowMs = () => 0): Promise<void> {
  const run = async (name: string): Promise<void> => {
    if (name.startsWith('!')) throw new Error('broken');
    if (!name.startsWith('-'))
      throw new Alarm([name.charAt(0)], 'SPECS_FAILED', `${name} fails`, { details: { field: name } });
  };
  return runCases({ check: 'checkSpecs', cases, nameOf: (name) => name, run }, 0, nowMs);
}

it('throws one RuntimeError with each cause once, and the code and details of the first alarm', async () => {
  const error = await check(['-', 'a1', 'b1', 'a2', 'a3']).catch((thrown: unknown) => thrown);
  expect(Object.getPrototypeOf(error)).toBe(RuntimeError.prototype);
  expect(error).toMatchObject({
    code: 'SPECS_FAILED',
    details: { field: 'a1' },
    message: 'a1 fails\nThe same with: a2, a3\n\nb1 fails',
  });
});

it('stops at an error that is no alarm, and keeps the alarms before it', async () => {
  await expect(check(['!', 'a'])).rejects.toThrow(/^broken$/);
  await expect(check(['a', '!', 'b'])).rejects.toThrow(/^a fails\n\nThe check stopped at !: Error: broken$/);
});

it('prints its progress every ten seconds', async () => {
  const write = vi.spyOn(process.stderr, 'write').mockReturnValue(true);
  const times = [9_999, 10_000, 10_000, 19_999];
  await check(['-', '-', '-'], () => Number(times.shift()));
  expect(write.mock.calls).toEqual([['checkSpecs: 1 of 3 done, 0 failed\n']]);
});
