/** The demos on a machine that has little CPU time left for them. */
import { spawn } from 'node:child_process';
import { expect, it, onTestFinished } from 'vitest';
import { checkout, run } from '../../packages/tools/cli/test/empty-project.ts';

/** Also ends if the test's process is killed. */
const busyLoop = 'while kill -0 $PPID; do :; done';

it.each(['demo', 'demo:ha'])('npm run %s finishes beside sixteen busy loops', { timeout: 3_600_000 }, async (demo) => {
  const loops = Array.from({ length: 16 }, () => spawn('sh', ['-c', busyLoop], { stdio: 'ignore' }));
  onTestFinished(() => {
    for (const loop of loops) loop.kill('SIGKILL');
  });
  const outcome = await run(checkout, 'npm', 'run', '--silent', demo, '--', '--json');
  expect(outcome).toMatchObject({ code: 0, stdout: expect.stringContaining('{"ok":true') });
});
