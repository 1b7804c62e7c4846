/** Compares bundled libraries with the registry. `pnpm outdated` would miss those that only other libraries depend on. */
import { execFile } from 'node:child_process';
import { promisify } from 'node:util';

interface Library {
  readonly name: string;
  readonly version: string;
}

/** One line for each library that is not at its latest version, or whose latest version the registry did not return. */
export async function outdatedLibraries(libraries: readonly Library[]): Promise<string[]> {
  const lines: string[] = [];
  for (const { name, version } of libraries) {
    const latest = await latestVersion(name);
    if (latest === undefined) lines.push(`bundled ${name} ${version}: not checked, because npm view ${name} failed`);
    else if (latest !== version) lines.push(`bundled ${name} ${version}: the latest version is ${latest}`);
  }
  return lines;
}

async function latestVersion(name: string): Promise<string | undefined> {
  const view = promisify(execFile)('npm', ['view', name, 'version', '--fetch-retries=0'], { timeout: 30_000 });
  return view.then(
    ({ stdout }) => stdout.trim(),
    () => undefined,
  );
}
