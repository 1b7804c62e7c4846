/** A few histories of the deploy model. `npm run lab -- sim deploy` runs many. */
import { expect, it } from 'vitest';
import { generateHistory } from './history.ts';
import { runHistory } from './run-history.ts';

it.each([
  [10, 'a second deploy'],
  [6, 'an outage'],
  [24, 'a kill, and a Service with copied labels'],
  [29, 'a release that crashes as soon as it leads'],
  [18, 'a rename of an operator with a conversion'],
  [13, 'an uninstall by a user who may not read ClusterRoles'],
  [454, 'an uninstall after a failed release with another finalizer'],
  [20, 'a killed uninstall'],
  [875, 'an old Raft pod that begins to crash during the next rollout'],
])('keeps the invariant `safe-rollout` in history %i, which has %s', async (seed) => {
  expect(await runHistory(generateHistory(seed))).toEqual([]);
});
