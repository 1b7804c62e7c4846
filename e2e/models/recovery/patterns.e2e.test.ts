/** A short sample of `npm run lab -- sim recovery`, which checks all operators of the manual. */
import { execFile } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { expect, it } from 'vitest';
import { nodeArguments } from '../../harness/package-sources.ts';

const program = fileURLToPath(new URL('./main.ts', import.meta.url));

// Invariant `samples-recover`.
it.concurrent.each([
  ['patterns.md', 12],
  ['run-time-kinds.md', 4],
])(
  'the operators of %s pass checkRecovery',
  async (page, count) => {
    const { stdout } = await promisify(execFile)(process.execPath, [...nodeArguments, program, page, '--json']).catch(
      (error: { readonly stdout: string }) => error,
    );
    expect(stdout).toMatch(new RegExp(`\\n{"operators":${count},"runs":\\d+,"violations":0}\\n$`));
  },
  900_000, // only ends a hang: a busy machine is several times slower than a quiet one
);
