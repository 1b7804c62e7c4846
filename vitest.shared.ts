/** What the root's Vitest configuration shares with those of the packages. */
import { availableParallelism } from 'node:os';
import { basename, join } from 'node:path';
import type { ViteUserConfig } from 'vitest/config';

const conditions = ['@k8sop/source', 'module', 'node', 'development|production'];

/** Tests import the sources of other packages, so nothing needs building first. */
export const fromSources = { resolve: { conditions }, ssr: { resolve: { conditions } } };

export const testOptions = {
  env: { NODE_COMPILE_CACHE: join(import.meta.dirname, 'node_modules/.cache/compile') }, // for programs run from source
  setupFiles: ['seed-properties', 'restore-globals'].map((name) => join(import.meta.dirname, `scripts/${name}.ts`)),
  maxWorkers: Math.ceil(availableParallelism() * 1.5), // tests also wait for sockets and processes
  testTimeout: 60_000, // ends what hangs; a slow machine is not a failure
  hookTimeout: 60_000,
  expect: { poll: { timeout: 30_000 } },
};

/** The tests of these packages replace modules of Node. */
export const isolatedPackages = ['raft-grpc', 'raft-level'];

/** All other files share workers, because loading the packages takes longer than most tests. */
export const sharedWorkers = { isolate: false };

/** The configuration of a package's `test` script: the files of `npm test` and `npm run test:integration` that are in its folder. */
export function fastTestsOf(folder: string, include = ['**/*.test.ts']): ViteUserConfig {
  const workers = isolatedPackages.includes(basename(folder)) ? {} : sharedWorkers;
  const exclude = ['**/*.{e2e,conformance}.test.ts', '**/node_modules/**'];
  return { ...fromSources, root: folder, test: { ...testOptions, ...workers, include, exclude } };
}
