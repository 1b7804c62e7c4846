import { pathToFileURL } from 'node:url';
import { describe, expect, it } from 'vitest';
import { readableLine } from '../src/commands/readable-line.ts';

const time = new Date(2026, 0, 1, 12, 34, 56).toISOString();
const line = (fields: object): string => JSON.stringify({ level: 'error', time, ...fields });

describe('the log in k8sop dev', () => {
  it('has one short line for each entry', () => {
    const fields = { controller: 'apps', reconcileId: 'b6f7', attempt: 2, msg: 'reconcile failed' };
    expect(readableLine(line(fields))).toBe('12:34:56 error reconcile failed  controller=apps  attempt=2');
  });

  it("names the error, and the frames in the author's own files", () => {
    const here = pathToFileURL('.').href;
    const stack = [
      'RangeError: too many',
      `    at reconcile (${here}/src/operator.ts:24:9)`,
      `    at callHandler (${here}/node_modules/k8sop/dist/index.js:1:1)`,
      '    at process.processTicksAndRejections (node:internal/process/task_queues:104:5)',
    ].join('\n');
    const err = { type: 'RangeError', message: 'too many:\nreplicas', stack };
    expect(readableLine(line({ err, msg: 'reconcile failed' })).split('\n')).toEqual([
      '12:34:56 error reconcile failed',
      '  RangeError: too many:',
      '  replicas',
      '  at reconcile (src/operator.ts:24:9)',
    ]);
  });

  it.each(['hello', '{"level":"info', '{"a":1}', ''])("leaves the author's own line %j unchanged", (text) => {
    expect(readableLine(text)).toBe(text);
  });
});
