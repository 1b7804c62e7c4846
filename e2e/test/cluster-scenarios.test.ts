/** `npm run test:cluster` runs only at a release, so this finds a scenario that no longer loads. */
import { expect, it } from 'vitest';
import { selectScenarios } from '../cluster/scenario.ts';

it('loads each scenario of the tests in real pods', async () => {
  const names = (await selectScenarios([], true)).map(({ name }) => name);
  expect(names).toContain('raft-own-manifests');
});
