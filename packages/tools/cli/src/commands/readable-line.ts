/** Formats the operator's JSON log lines for a terminal. A stack trace keeps only the frames in the author's own files. */
import { sep } from 'node:path';
import { pathToFileURL } from 'node:url';

interface Entry {
  readonly level: string;
  readonly time: string;
  readonly msg: string;
  readonly err?: unknown;
}

/** Returns `line` unchanged unless the default logger wrote it. */
export function readableLine(line: string): string {
  const entry = entryOf(line);
  if (entry === undefined) return line;
  const { level, time, msg, err, reconcileId: _, ...fields } = entry;
  const details = Object.entries(fields).map(
    ([name, value]) => `  ${name}=${typeof value === 'string' ? value : JSON.stringify(value)}`,
  );
  return `${clockOf(time)} ${level.padEnd(5)} ${msg}${details.join('')}${failureOf(err)}`;
}

/** The local time of day, such as `12:04:31`. */
export function clockOf(time: string): string {
  return new Date(time).toTimeString().slice(0, 8);
}

/** Undefined unless the default logger wrote `line`. */
export function entryOf(line: string): (Entry & { readonly [field: string]: unknown }) | undefined {
  if (!line.startsWith('{"level":"')) return undefined;
  try {
    return JSON.parse(line) as Entry & { readonly [field: string]: unknown };
  } catch {
    return undefined; // a line that the author's code printed
  }
}

/** Indented lines to append: the error, then its frames. */
export function failureOf(err: unknown): string {
  if (err === undefined) return '';
  if (typeof err !== 'object' || err === null || !('message' in err)) return `  err=${JSON.stringify(err)}`;
  const { type, message, stack } = err as { readonly type?: string; readonly message: string; readonly stack?: string };
  // A frame from a source map has a path in place of a URL.
  const [url, path] = [`${pathToFileURL('.').href}/`, `${process.cwd()}${sep}`];
  const frames = (stack ?? '')
    .split('\n')
    .filter(
      (frame) =>
        /^ +at /.test(frame) && (frame.includes(url) || frame.includes(path)) && !frame.includes('/node_modules/'),
    )
    .map((frame) => frame.trim().replace(frame.includes(url) ? url : path, ''));
  return [`${type ?? 'Error'}: ${message}`, ...frames].map((text) => `\n  ${text.replaceAll('\n', '\n  ')}`).join('');
}
