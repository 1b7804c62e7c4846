/** Tests of the separate packages that CI runs with another package manager, or on the package `k8sop`. `npm run test:repeats` runs them. */
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { type EmptyProject, pnpm } from '../../cli/test/empty-project.ts';
import { developmentSteps, releaseSteps } from './project-steps.ts';
import { facadeSteps, names, packSeparately, projectWith } from './separate-install.ts';
import { emitLibrary, libraryOfEveryType } from './user-declarations.ts';

let packed: EmptyProject;

beforeAll(async () => {
  packed = await packSeparately();
}, 600_000);
afterAll(() => packed[Symbol.asyncDispose]());

describe('the facade, installed with npm', { timeout: 300_000 }, () => {
  let project: EmptyProject;

  beforeAll(async () => {
    project = await projectWith(packed, '@k8sop/operator');
  }, 300_000);
  afterAll(() => project[Symbol.asyncDispose]());

  facadeSteps(() => project, {
    flags: [],
    install: 'npm install',
    projectSteps(folder) {
      developmentSteps(folder);
      releaseSteps(folder);
    },
  });
});

it("the separate packages let a user's declarations name every type", { timeout: 300_000 }, async () => {
  await using project = await projectWith(packed, '@k8sop/operator', 'pnpm');
  await pnpm(project.folder, 'add', '--prefer-offline', 'typebox@^1.4.0', 'prom-client@^15', '@types/node@^24');
  const library = await libraryOfEveryType(
    project,
    names.map((name) => `@k8sop/${name}`),
  );
  const { emitted, errors } = await emitLibrary(project, library);
  expect(errors).toBe('');
  expect(emitted).toContain('import("@k8sop/builders/k8s/apps/v1").V1Deployment');
});
