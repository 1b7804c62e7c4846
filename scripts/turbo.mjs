/** `turbo run ARGUMENTS…` without telemetry. Prints the tasks' output only if one fails. */
import './require-node.mjs';
import { spawnSync } from 'node:child_process';

if (process.stderr.isTTY) console.error(`Running ${process.argv[2]}…`);
const { status, error, stdout, stderr } = spawnSync(
  'turbo',
  ['run', '--output-logs=errors-only', ...process.argv.slice(2)],
  {
    env: { ...process.env, TURBO_TELEMETRY_DISABLED: '1', TURBO_TELEMETRY_MESSAGE_DISABLED: '1' },
    encoding: 'utf8',
    maxBuffer: 2 ** 26,
  },
);
if (status !== 0) console.error(error?.message ?? stdout + stderr);
process.exitCode = status ?? 1;
