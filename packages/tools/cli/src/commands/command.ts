/** What the commands of `k8sop` have in common: arguments, output and usage errors. */
import { parseArgs, type ParseArgsConfig } from 'node:util';
import { parseDuration } from '@k8sop/runtime/internal';
import { CommandError } from './command-error.ts';

export interface Output {
  readonly out: (text: string) => void;
  readonly err: (text: string) => void;
}

export interface Command {
  /** The text of `--help`. */
  readonly usage: string;
  /** Resolves with the exit code, or with nothing for 0. @throws UsageError for a wrong command line; any other Error when it fails */
  run(args: readonly string[], output: Output): Promise<number | void>;
}

/** The command line is wrong: exit code 2. */
export class UsageError extends CommandError {
  constructor(message: string) {
    super('USAGE', message);
  }
}

/** Runs `work` with a signal that Ctrl-C aborts. It then prints `message`, and returns the exit code 130. */
export async function untilInterrupted(
  { err }: Output,
  message: string,
  work: (signal: AbortSignal) => Promise<number>,
): Promise<number> {
  const signals = ['SIGINT', 'SIGTERM', 'SIGHUP'];
  const interrupt = new AbortController();
  const onSignal = (): void => interrupt.abort();
  for (const name of signals) process.once(name, onSignal);
  try {
    return await work(interrupt.signal);
  } catch (error) {
    if (!interrupt.signal.aborted) throw error;
    err(`${message}\n`);
    return 130;
  } finally {
    for (const name of signals) process.off(name, onSignal);
  }
}

/** `parseArgs` with its error shortened to one sentence. */
export function readArguments<const O extends NonNullable<ParseArgsConfig['options']>>(
  args: readonly string[],
  options: O,
): ReturnType<typeof parseArgs<{ args: string[]; allowPositionals: true; options: O }>> {
  try {
    const parsed = parseArgs({ args: [...args], allowPositionals: true, options });
    const [empty] = Object.entries(parsed.values).find(([, value]) => value === '') ?? [];
    if (empty !== undefined) throw new Error(`--${empty} needs a value; leave it out for the default`);
    if (parsed.positionals.includes('')) throw new Error('an argument is empty');
    return parsed;
  } catch (error) {
    throw new UsageError(error instanceof Error ? (error.message.split('. ', 1)[0] ?? '') : String(error));
  }
}

/** Turns an error of `read` into a usage error. */
export function asUsage<T>(read: () => T): T {
  try {
    return read();
  } catch (error) {
    throw new UsageError((error as Error).message);
  }
}

/** Milliseconds of `--timeout`: a duration, or a whole number of seconds. @throws UsageError */
export function timeoutOf(value: string): number {
  if (/^[1-9]\d{0,4}$/.test(value)) return Number(value) * 1000;
  try {
    return parseDuration(value, '--timeout');
  } catch {
    throw new UsageError(`--timeout ${value} must be a whole number of seconds, or a duration such as 90s or 5m`);
  }
}

export function messageOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}

/** Returns the only element of `files`. @throws UsageError if there is none, or more than one */
export function onlyOne(files: readonly string[], what: string): string {
  const [file, second] = files; // further arguments may be the words of an unquoted secret
  if (file === undefined) throw new UsageError(`name ${what}`);
  if (second !== undefined) throw new UsageError(`${second}: one is enough; name ${what}`);
  return file;
}

/** Reads `NAME=VALUE` arguments. The message does not quote the argument, which may be a secret value. */
export function pairsOf(args: readonly string[], flag: string, example: string): Record<string, string> {
  const pairs = args.map((arg, index) => {
    const at = arg.indexOf('=');
    if (at < 1) throw new UsageError(`${flag} number ${index + 1} must be NAME=VALUE, as in ${flag} ${example}`);
    return [arg.slice(0, at), arg.slice(at + 1)] as const;
  });
  return Object.fromEntries(pairs);
}
