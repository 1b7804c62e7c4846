import { defineConfig } from 'tsup';
import { packageBuild } from '../../scripts/release/package-build.ts';

export default defineConfig(
  packageBuild({ folder: import.meta.dirname, entry: { index: 'src/index.ts', internal: 'src/internal.ts' } }),
);
