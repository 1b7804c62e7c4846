import { join } from 'node:path';
import { expect, it } from 'vitest';
import { runCommand } from '../src/commands/run-command.ts';

it('k8sop manifests prints nothing for an operator with a discarded call, and names its line', async () => {
  const printed = { out: '', err: '' };
  const file = join(import.meta.dirname, 'fixtures/discarding-operator.ts');
  const code = await runCommand(['manifests', file, '--image', 'a:1'], {
    out: (text) => void (printed.out += text),
    err: (text) => void (printed.err += text),
  });
  expect(printed).toEqual({
    out: '',
    err: expect.stringContaining('discarding-operator.ts:6: .namespaces() has no effect'),
  });
  expect(code).not.toBe(0);
});
