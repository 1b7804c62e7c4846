/**
 * Test files that CI leaves out, each with the files that check the same code in CI at a lower cost. `npm run test:release -- repeats`
 * runs them, and so does the weekly workflow.
 */
const election = 'packages/internal/leader-election/test/raft';
const core = 'packages/internal/operator-core/test/leader-election';
const cli = 'packages/tools/cli/test';
const k8sop = 'packages/tools/k8sop/test';

export const repeats: Readonly<Record<string, readonly string[]>> = {
  // Further batches of a model.
  'e2e/models/recovery/patterns.e2e.test.ts': [
    'e2e/models/recovery/second-day.test.ts',
    'apps/postgres-operator/test/operator.test.ts',
  ],
  'e2e/models/versions/version-histories.e2e.test.ts': [
    'e2e/models/versions/version-histories.test.ts',
    'e2e/test/webhooks.test.ts',
  ],

  // Raft, through one more entrance, or with processes in place of nodes.
  [`${core}/entrances.e2e.test.ts`]: [`${election}/bootstrap.e2e.test.ts`, `${election}/one-cluster.e2e.test.ts`],
  [`${core}/entrances-membership.e2e.test.ts`]: [
    `${election}/membership.e2e.test.ts`,
    `${election}/replaced-disk.e2e.test.ts`,
  ],
  [`${election}/departure.e2e.test.ts`]: ['e2e/models/raft/departure.test.ts', 'e2e/test/raft/membership.test.ts'],
  'e2e/test/raft/blocked-leader.test.ts': [`${core}/blocked-controllers.e2e.test.ts`],
  'e2e/test/raft/majority-lost.test.ts': [`${election}/bootstrap.e2e.test.ts`, `${election}/restore.test.ts`],
  'e2e/test/raft/raft-command.test.ts': ['e2e/test/raft/manual-procedures.test.ts', `${election}/restore.test.ts`],

  // Commands, in one more setting.
  'e2e/test/cluster-check.test.ts': ['e2e/test/real-control-plane.test.ts'],
  'e2e/test/procedures.test.ts': ['e2e/test/printed-commands.test.ts', `${cli}/deploy.e2e.test.ts`],
  'e2e/test/real-plan.test.ts': ['e2e/models/plan/differential.e2e.test.ts', 'e2e/test/real-plan-children.test.ts'],
  'e2e/test/takeover.test.ts': [
    'packages/operator/test/children/adoption.test.ts',
    'e2e/test/printed-commands.test.ts',
  ],
  [`${cli}/forgotten-owns.e2e.test.ts`]: [`${cli}/commands.test.ts`, `${k8sop}/separate-packages.e2e.test.ts`],
  [`${k8sop}/git-install-npm.e2e.test.ts`]: [`${k8sop}/git-install.e2e.test.ts`],
};
