/** `with-node.mjs PROGRAM ARGUMENTS…` runs a program directly, or through `run.sh` if the package manager runs on an old Node. */
import { spawnSync } from 'node:child_process';

// Not this process: once the tools are installed, scripts find their Node first on the PATH.
const isRecent =
  spawnSync(process.env.npm_node_execpath ?? process.execPath, ['scripts/require-node.mjs']).status === 0;
const [program, ...args] = [...(isRecent ? [] : ['sh', 'scripts/run.sh']), ...process.argv.slice(2)];
const { status, error } = spawnSync(program, args, { stdio: 'inherit' });
if (error !== undefined) console.error(`cannot run ${program}: ${error.message}`);
process.exitCode = status ?? 1;
