/** Masks the arguments that `node:child_process` repeats in the message of a failed command. Pure. */

const prefix = 'Command failed: ';

/** The command line, if `error` is that of a failed command. */
export function commandOf(error: object): string | undefined {
  if ('cmd' in error && typeof error.cmd === 'string') return error.cmd;
  // The synchronous functions have it only in the message, before the command's stderr.
  if (!('pid' in error && 'stderr' in error && 'message' in error)) return undefined;
  const message = String(error.message);
  if (!message.startsWith(prefix)) return undefined;
  const stderr = `\n${String(error.stderr)}`;
  return message.slice(prefix.length, message.endsWith(stderr) ? -stderr.length : undefined);
}

/** Keeps the name of the program, unless a variable precedes it. */
export function maskCommand(text: string, command: string): string {
  if (!command.includes(' ')) return text;
  const program = /^[\w./-]+ /.exec(command)?.[0] ?? '';
  return text.replaceAll(prefix + command, `${prefix}${program}***`);
}
