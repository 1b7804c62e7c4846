import { join } from 'node:path';
import { defineConfig } from 'vitest/config';
import { selectedKubernetes } from './e2e/harness/kubernetes-version.ts';
import { shortSetOn, shortSetVersion } from './e2e/kubernetes-versions/suites.ts';

const conditions = ['@k8sop/source', 'module', 'node', 'development|production'];

/** Real processes, Kubernetes binaries, installations and long waits. */
const e2e = ['e2e/test/**/*.test.ts', 'e2e/models/**/*.e2e.test.ts', '{packages,apps}/*/{src,test}/**/*.e2e.test.ts'];
/** Comparisons with recordings of real servers, which are not in the repository. */
const conformance = ['packages/*/{src,test}/**/*.conformance.test.ts'];
/** These replace modules of Node. All other files share workers, because loading the packages takes longer than most tests. */
const isolated = ['packages/raft-{grpc,level}/test/**/*.test.ts'];
const shared = { isolate: false, setupFiles: ['scripts/restore-globals.ts'] };
const installed = '**/node_modules/**';
const globalSetup = ['e2e/harness/shared-control-plane.ts'];
const older = selectedKubernetes() ?? shortSetVersion;

export default defineConfig({
  resolve: { conditions },
  ssr: { resolve: { conditions } },
  test: {
    projects: [
      { extends: true, test: { name: 'fast, isolated', include: isolated, exclude: [...e2e, installed] } },
      {
        extends: true,
        test: {
          name: 'fast',
          include: [
            '{packages,apps}/*/{src,test}/**/*.test.ts',
            '{e2e/fidelity,e2e/harness,e2e/models,scripts}/**/*.test.ts',
          ],
          exclude: [...isolated, ...e2e, ...conformance, installed],
          ...shared,
        },
      },
      { extends: true, test: { name: 'conformance', include: conformance, exclude: [installed], ...shared } },
      { extends: true, test: { name: 'e2e', include: e2e, exclude: [installed], globalSetup, ...shared } },
      {
        extends: true,
        test: {
          name: 'e2e, short set',
          include: shortSetOn(older),
          env: { K8SOP_TEST_KUBERNETES: older },
          globalSetup,
          ...shared,
        },
      },
    ],
    env: { NODE_COMPILE_CACHE: join(import.meta.dirname, 'node_modules/.cache/compile') }, // for programs run from source
    maxWorkers: 3, // on two cores: tests mostly wait for sockets and processes
    testTimeout: 60_000, // ends what hangs; a slow machine is not a failure
    hookTimeout: 60_000,
    coverage: {
      provider: 'v8',
      include: ['packages/*/src/**/*.ts'],
      exclude: ['**/*.test.ts', '**/gen/**'],
      reporter: ['text-summary', 'json-summary'],
    },
  },
});
