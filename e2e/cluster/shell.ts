/** Runs programs, and waits for conditions. */
import { spawn } from 'node:child_process';
import { setTimeout as sleep } from 'node:timers/promises';

export interface RunOptions {
  readonly cwd?: string;
  readonly env?: Readonly<Record<string, string>>;
  readonly input?: string;
  readonly signal?: AbortSignal;
}

/** Resolves with the program's stdout. @throws Error with all of its output if it fails */
export function run([program = '', ...args]: readonly string[], options: RunOptions = {}): Promise<string> {
  const { cwd, env, input, signal } = options;
  return new Promise((resolve, reject) => {
    const child = spawn(program, args, { cwd, env: { ...process.env, ...env }, signal });
    let stdout = '';
    let stderr = '';
    child.stdout.setEncoding('utf8').on('data', (chunk: string) => (stdout += chunk));
    child.stderr.setEncoding('utf8').on('data', (chunk: string) => (stderr += chunk));
    child.stdin.on('error', () => {}).end(input); // the exit code reports it
    child.on('error', reject).on('close', (code) => {
      if (code === 0) resolve(stdout);
      else
        reject(
          new Error(
            `${[program, ...args].join(' ').replace(/ PATH=\S+/, '')} exited with ${code}:\n${stdout}${stderr}`,
          ),
        );
    });
  });
}

/** Deadlines only end a failing run, so they are generous. */
export const limitSeconds = 300;

/** Polls until `check` returns a truthy value, and returns it. A check that throws is retried. */
export async function until<T>(
  what: string,
  check: () => T | Promise<T>,
  signal: AbortSignal,
): Promise<NonNullable<Exclude<T, false>>> {
  let cause: unknown;
  for (const endMs = performance.now() + limitSeconds * 1_000; performance.now() < endMs; ) {
    try {
      const found = await check();
      if (found) return found as NonNullable<Exclude<T, false>>;
      cause = undefined;
    } catch (error) {
      cause = error;
    }
    await sleep(500, undefined, { signal });
  }
  throw new Error(`timed out after ${limitSeconds} s waiting until ${what}`, { cause });
}
