/** Finds the location of an error in a user's own module. */
import { spawnSync } from 'node:child_process';
import { relative } from 'node:path';
import { fileURLToPath } from 'node:url';

/** Such as `src/stack.ts:12`, relative to the working directory; undefined if it is unknown. */
export function locationOf(error: unknown, file: string): string | undefined {
  if (!(error instanceof Error)) return undefined;
  return placeOf(
    sourceLine(error.stack) ?? frame(error.stack) ?? (error instanceof SyntaxError ? checked(file) : undefined),
  );
}

interface Place {
  readonly path: string;
  readonly line: string;
}

/** Syntax errors begin with the location: `file:///app/stack.ts:12`. */
function sourceLine(text = ''): Place | undefined {
  const [, path, line] = /^((?:file:\/\/|\/|[A-Za-z]:[\\/]).*):(\d+)$/m.exec(text.split('\n', 1)[0] ?? '') ?? [];
  return path === undefined || line === undefined ? undefined : { path, line };
}

/** The innermost call that is neither Node's nor a package's. */
function frame(stack = ''): Place | undefined {
  for (const [, path = '', line = ''] of stack.matchAll(/^ +at .*?\(?(file:\/\/[^()]*?):(\d+):\d+\)?$/gm)) {
    const isPackage = path.includes('/node_modules/') || path.startsWith(new URL('..', import.meta.url).href);
    if (!isPackage) return { path, line };
  }
  return undefined;
}

/** Node reports the location of a JavaScript syntax error only with `--check`. */
function checked(file: string): Place | undefined {
  return sourceLine(spawnSync(process.execPath, ['--check', file], { encoding: 'utf8' }).stderr);
}

function placeOf(place: Place | undefined): string | undefined {
  if (place === undefined) return undefined;
  const path = place.path.startsWith('file:') ? fileURLToPath(place.path) : place.path;
  const near = relative(process.cwd(), path);
  return `${near.startsWith('..') ? path : near}:${place.line}`;
}
