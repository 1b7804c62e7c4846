import { defineConfig } from 'tsup';
import { packageBuild } from '../../scripts/release/package-build.ts';

export default defineConfig(
  packageBuild({
    folder: import.meta.dirname,
    entry: {
      index: 'src/index.ts',
      plan: 'src/internal.ts',
      testing: 'src/testing/index.ts',
      'raft-thread-entry': 'src/leader-election/raft/raft-thread/raft-thread-entry.ts',
      migrate: 'src/migrate/index.ts',
      'bin/k8sop-raft': 'src/bin/k8sop-raft.ts',
    },
  }),
);
