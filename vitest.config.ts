import { join } from 'node:path';
import { defineConfig } from 'vitest/config';

const conditions = ['@k8sop/source', 'module', 'node', 'development|production'];

/** All other test files share workers, because loading the packages takes longer than most of them. */
const isolated = [
  'packages/raft-{grpc,level}/test/**/*.test.ts', // these replace modules of Node
  // These are slow, and isolated files start first.
  'packages/k8sop/test/{git-install,installed}.test.ts',
  'packages/builders/test/typing.test.ts',
  'packages/raft-core/test/simulation/simulation.test.ts',
];

export default defineConfig({
  resolve: { conditions },
  ssr: { resolve: { conditions } },
  test: {
    projects: [
      { extends: true, test: { name: 'own workers', include: isolated } },
      {
        extends: true,
        test: {
          name: 'shared workers',
          include: ['{packages,apps}/*/{src,test}/**/*.test.ts', '{e2e/test,scripts}/**/*.test.ts'],
          exclude: [...isolated, '**/node_modules/**'],
          isolate: false,
          setupFiles: ['scripts/restore-globals.ts'],
        },
      },
    ],
    benchmark: { include: ['packages/*/bench/**/*.bench.ts'] },
    env: { NODE_COMPILE_CACHE: join(import.meta.dirname, 'node_modules/.cache/compile') }, // for programs run from source
    maxWorkers: 3, // on two cores: tests mostly wait for sockets and processes
    testTimeout: 60_000, // ends what hangs; a slow machine is not a failure
    hookTimeout: 60_000,
    reporters: ['default', 'json'],
    outputFile: { json: 'results/vitest.json' },
    coverage: {
      provider: 'v8',
      include: ['packages/*/src/**/*.ts'],
      exclude: ['**/*.test.ts', '**/gen/**'],
      reporter: ['text-summary', 'json-summary'],
    },
  },
});
