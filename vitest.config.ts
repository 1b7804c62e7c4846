import { defineConfig } from 'vitest/config';
import { selectedKubernetes } from './e2e/harness/kubernetes-version.ts';
import { shortSetOn, shortSetVersion } from './e2e/kubernetes-versions/suites.ts';
import { fromSources, isolatedPackages, sharedWorkers, testOptions } from './vitest.shared.ts';

/** `npm test`. It builds nothing, so these files use only sources. Each file that no tier lists is an integration test. */
const fast = [
  'packages/*/src/**/*.test.ts',
  'packages/{apiserver,builders,raft-core}/test/**/*.test.ts',
  'packages/raft-level/test/conformance.test.ts',
  'packages/k8sop/test/guide-names.test.ts',
  'apps/webapp-operator/test/*.test.ts',
];
/** Real processes, Kubernetes binaries, installations and long waits. */
const e2e = ['e2e/test/**/*.test.ts', 'e2e/models/**/*.e2e.test.ts', '{packages,apps}/*/{src,test}/**/*.e2e.test.ts'];
/** Comparisons with recordings of real servers, which are not in the repository. */
const conformance = ['packages/*/{src,test}/**/*.conformance.test.ts'];
const isolated = isolatedPackages.map((name) => `packages/${name}/test/**/*.test.ts`);
const installed = '**/node_modules/**';
const elsewhere = [...e2e, ...conformance, installed];
const globalSetup = ['e2e/harness/shared-control-plane.ts'];
const older = selectedKubernetes() ?? shortSetVersion;

export default defineConfig({
  ...fromSources,
  test: {
    projects: [
      { extends: true, test: { name: 'fast', include: fast, exclude: elsewhere, ...sharedWorkers } },
      { extends: true, test: { name: 'integration, isolated', include: isolated, exclude: [...fast, ...elsewhere] } },
      {
        extends: true,
        test: {
          name: 'integration, shared', // Vitest orders projects by name, and this one ends with short files
          include: [
            '{packages,apps}/*/{src,test}/**/*.test.ts',
            '{e2e/fidelity,e2e/harness,e2e/models,scripts}/**/*.test.ts',
          ],
          exclude: [...fast, ...isolated, ...elsewhere],
          ...sharedWorkers,
        },
      },
      { extends: true, test: { name: 'conformance', include: conformance, exclude: [installed], ...sharedWorkers } },
      { extends: true, test: { name: 'starts', include: ['e2e/starts/*.test.ts'], fileParallelism: false } },
      { extends: true, test: { name: 'sizes', include: ['e2e/sizes/*.test.ts'] } },
      { extends: true, test: { name: 'e2e', include: e2e, exclude: [installed], globalSetup, ...sharedWorkers } },
      {
        extends: true,
        test: {
          name: 'e2e, short set',
          include: shortSetOn(older),
          env: { K8SOP_TEST_KUBERNETES: older },
          globalSetup,
          ...sharedWorkers,
        },
      },
    ],
    ...testOptions,
    coverage: {
      provider: 'v8',
      include: ['packages/*/src/**/*.ts'],
      exclude: ['**/*.test.ts', '**/gen/**'],
      reporter: ['text-summary', 'json-summary'],
    },
  },
});
