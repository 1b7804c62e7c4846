import { copyFileSync } from 'node:fs';
import { defineConfig } from 'tsup';
import { packageBuild } from '../../scripts/release/package-build.ts';

export default defineConfig(
  packageBuild(
    { folder: import.meta.dirname, entry: { index: 'src/index.ts', 'tls-config': 'src/tls-config.ts' } },
    () => copyFileSync('../../proto/k8sop/raft/v1/raft.proto', 'dist/raft.proto'),
  ),
);
