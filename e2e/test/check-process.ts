import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { text } from 'node:stream/consumers';
import { fileURLToPath } from 'node:url';
import { expect } from 'vitest';
import { nodeArguments } from '../harness/package-sources.ts';

const program = fileURLToPath(new URL('../cluster-check/main.ts', import.meta.url));

export interface CheckProcess {
  readonly child: ChildProcess;
  readonly ended: Promise<{ readonly code: number | null; readonly stdout: string; readonly stderr: string }>;
}

/** `cluster-check` on the cluster that a kubeconfig names; its temporary files go to `directory`. */
export function startCheck(kubeconfig: string, directory: string): CheckProcess {
  const { PATH, NODE_COMPILE_CACHE } = process.env;
  const child = spawn(process.execPath, [...nodeArguments, program, '--json', '--kubeconfig', kubeconfig], {
    env: { PATH, NODE_COMPILE_CACHE, TMPDIR: directory },
    stdio: ['ignore', 'pipe', 'pipe'],
  });
  const ended = Promise.all([once(child, 'exit'), text(child.stdout), text(child.stderr)]);
  return { child, ended: ended.then(([[code], stdout, stderr]) => ({ code: code as number | null, stdout, stderr })) };
}

/** What it prints when all checks pass; compared as a whole, so that a failed check shows its error. */
export const allKept: object = {
  ok: true,
  promises: [
    'rights',
    'repair',
    'rest',
    'outage',
    'take-over',
    'delete',
    'guarded',
    'prune',
    'adoption',
    'orphan',
    'copy',
    'restore',
    'upgrade',
    'recreated',
  ].map((name) => ({
    name,
    ok: true,
    ms: expect.any(Number) as number,
  })),
};
