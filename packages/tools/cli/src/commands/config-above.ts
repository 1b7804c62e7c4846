/** Finds the `tsconfig.json` of a module. */
import { existsSync } from 'node:fs';
import { dirname, join } from 'node:path';

/** The nearest one in `folder` or above it, up to the root of its project. */
export function configAbove(folder: string): string | undefined {
  const config = join(folder, 'tsconfig.json');
  if (existsSync(config)) return config;
  const isProjectRoot = existsSync(join(folder, 'package.json')) || dirname(folder) === folder;
  return isProjectRoot ? undefined : configAbove(dirname(folder));
}
