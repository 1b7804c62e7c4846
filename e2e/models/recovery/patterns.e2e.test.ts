/** A short sample of `npm run sim -- recovery`, which checks all operators of the manual. */
import { execFile } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { expect, it } from 'vitest';
import { nodeArguments } from '../../harness/package-sources.ts';

const program = fileURLToPath(new URL('./main.ts', import.meta.url));

// Invariant `samples-recover`.
it('the patterns of the manual pass checkRecovery', async () => {
  const { stdout } = await promisify(execFile)(process.execPath, [
    ...nodeArguments,
    program,
    'patterns.md',
    '--json',
  ]).catch((error: { readonly stdout: string }) => error);
  expect(stdout).toMatch(/\n{"operators":5,"runs":\d+,"violations":0}\n$/);
}, 300_000);
