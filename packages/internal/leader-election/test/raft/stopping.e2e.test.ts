/** When all replicas stop concurrently, none can take over, so the leader does not wait for a leadership transfer. */
import type { RaftConfig } from '@k8sop/leader-election';
import { describe, expect, it } from 'vitest';
import { NodeGroup } from './node-group.ts';

const electionTimeoutMs = 4_000;

describe('a cluster whose replicas stop concurrently', () => {
  it.each(['level', 'memory'] as const)(
    'shuts down without waiting the four election timeouts of a leadership transfer: %s',
    async (storage) => {
      await using group = await NodeGroup.open(3);
      const withLongTimeout = (ordinal: number): RaftConfig =>
        group.config(ordinal).electionTimeout(`${electionTimeoutMs}ms`).heartbeat('100ms');
      await Promise.all([0, 1, 2].map((ordinal) => group.start(ordinal, storage, withLongTimeout(ordinal))));
      await group.membership([0, 1, 2]);
      const startedMs = performance.now();
      await Promise.all([0, 1, 2].map((ordinal) => group.stop(ordinal)));
      expect(performance.now() - startedMs).toBeLessThan(2 * electionTimeoutMs);
    },
    90_000,
  );
});
