/** An operator as users run it: with the built package, and the options of Node that the template starts it with. */
import { spawnSync } from 'node:child_process';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

/** This clone. */
export const here: string = fileURLToPath(new URL('..', import.meta.url));

/** Builds the package `k8sop` of this clone. */
export function buildPackage(): void {
  const { status } = spawnSync(process.execPath, [join(here, 'packages/tools/k8sop/build.ts')], {
    stdio: ['ignore', 2, 2],
  });
  if (status !== 0) throw new Error('the package does not build');
}

/** What stands between `node` and the program in the start command of the clone's `apps/webapp-operator`. */
export async function startOptions(clone: string): Promise<string[]> {
  const manifest = await readFile(join(clone, 'apps/webapp-operator/package.json'), 'utf8');
  const { scripts } = JSON.parse(manifest) as { scripts: { start: string } };
  return scripts.start.split(' ').slice(1, -1);
}

export function median(values: readonly number[]): number {
  return [...values].sort((a, b) => a - b)[Math.floor(values.length / 2)] ?? Number.NaN;
}
