/** A short batch of the model of mutators, on both servers. `npm run lab -- sim writes --mutators` runs long ones. */
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { TestCluster } from '../../../../packages/tools/apiserver/test/harness/test-cluster.ts';
import { sharedControlPlane } from '../../../harness/shared-control-plane.ts';
import { accessTo } from '../site.ts';
import { generateHistory } from './history.ts';
import { MutatedCluster } from './mutated-cluster.ts';
import { runHistory } from './run-history.ts';

describe.for(['the embedded server', 'a real control plane'])('on %s', (server) => {
  const resources = new AsyncDisposableStack();
  let cluster: MutatedCluster;

  beforeAll(async () => {
    const isReal = server === 'a real control plane';
    const plane = isReal
      ? resources.use(await sharedControlPlane())
      : accessTo(resources.use(await TestCluster.start()));
    cluster = resources.use(await MutatedCluster.start(plane));
  }, 180_000);
  afterAll(() => resources.disposeAsync());

  // Each seed finds a fault in an earlier release.
  // Invariant `own-evidence`.
  // Invariant `invisible-cache`.
  // Invariant `quiet-at-rest`.
  it.concurrent.each([1, 7, 15, 81])(
    'each child holds the applied values or those of a plain apply, in the history of seed %i',
    async (seed) => {
      expect(await runHistory(generateHistory(seed), cluster)).toBeUndefined();
    },
    180_000,
  );
});
