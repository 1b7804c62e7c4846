import { cpSync, rmSync } from 'node:fs';
import { basename, join } from 'node:path';
import { defineConfig } from 'tsup';
import { packageBuild } from '../../../scripts/release/package-build.ts';

const folder = import.meta.dirname;

/** The samples of `k8sop new`. */
function copySamples(): void {
  const copy = join(folder, 'dist/apps');
  const filter = (path: string): boolean => !/^(node_modules|dist|\.turbo)$|\.tgz$/.test(basename(path));
  rmSync(copy, { recursive: true, force: true });
  cpSync(join(folder, '../../../apps'), copy, { recursive: true, filter });
}

export default defineConfig(
  packageBuild({ folder, entry: { index: 'src/index.ts', 'bin/k8sop': 'src/bin/k8sop.ts' } }, copySamples),
);
