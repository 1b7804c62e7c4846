/** An operator under test leaves the signals to the process, so that Ctrl-C ends the test and not only its operator. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { it } from 'vitest';

const programFor = (call: string): string => `
  import { customResource, Operator, Type } from '@k8sop/operator';
  import { checkRecovery, checkSpecs, testOperator } from '@k8sop/operator/testing';
  const Note = customResource({ group: 'example.com', version: 'v1', kind: 'Note', spec: Type.Object({ text: Type.String() }) });
  const note = Note.manifest('a', { spec: { text: 'a' } });
  let hasSent = false;
  const operator = Operator.for(Note).reconcile(async () => {
    if (!hasSent) process.kill(process.pid, process.argv[1]);
    hasSent = true;
  });
  ${call}`;

it.concurrent.for([
  ['testOperator', 'SIGINT', 'await using t = await testOperator(operator); await t.apply(note); await t.idle();'],
  ['checkRecovery', 'SIGTERM', 'await checkRecovery(operator, async (t) => void (await t.apply(note)));'],
  ['checkSpecs', 'SIGINT', 'await checkSpecs(operator, note);'],
] as const)('%s ends with %s', async ([, signal, call], { expect }) => {
  const args = ['--conditions=@k8sop/source', '--input-type=module', '--eval', programFor(call), signal];
  const child = spawn(process.execPath, args, {
    cwd: join(import.meta.dirname, '../../../../operator'),
    stdio: 'ignore',
  });
  expect(await once(child, 'exit')).toEqual([null, signal]);
});
