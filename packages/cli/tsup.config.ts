import { cpSync, globSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { defineConfig } from 'tsup';
import { packageBuild } from '../../scripts/release/package-build.ts';

const folder = import.meta.dirname;

/** The samples of `k8sop new`. Their links to the manual become plain text. */
function copySamples(): void {
  const copy = join(folder, 'dist/apps');
  const filter = (path: string): boolean => !/^(node_modules|dist|\.turbo)$|\.tgz$/.test(basename(path));
  rmSync(copy, { recursive: true, force: true });
  cpSync(join(folder, '../../apps'), copy, { recursive: true, filter });
  for (const readme of globSync('*/README.md', { cwd: copy }).map((path) => join(copy, path)))
    writeFileSync(readme, readFileSync(readme, 'utf8').replaceAll(/\[([^\]]*)\]\(\.\.\/[^)]*\)/g, '$1'));
}

export default defineConfig(
  packageBuild({ folder, entry: { index: 'src/index.ts', 'bin/k8sop': 'src/bin/k8sop.ts' } }, copySamples),
);
