import { describe, expect, it } from 'vitest';
import { SharedLease } from './shared-lease.ts';
import { LeasePublisher } from './lease-publisher.ts';

function publisherAt(now: { ms: number }): {
  publisher: LeasePublisher;
  lease: SharedLease;
  reported: string[];
  stopped: number[];
} {
  const lease = new SharedLease(undefined, () => BigInt(now.ms) * 1_000_000n);
  const reported: string[] = [];
  const stopped: number[] = [];
  const publisher = new LeasePublisher({
    lease,
    granted: ({ generation, term, grant }) => reported.push(`${grant}: generation ${generation}, term ${term}`),
    stopped: (term) => stopped.push(term),
  });
  return { publisher, lease, reported, stopped };
}

const first = { clusterId: 'c', generation: 1 };

describe('grants of the lease', () => {
  it('are reported once, and again after the lease has expired', () => {
    const now = { ms: 1_000 };
    const { publisher, reported } = publisherAt(now);
    publisher.publish(first, { term: 2, validUntilMs: 1_100 });
    now.ms = 1_050;
    publisher.publish(first, { term: 2, validUntilMs: 1_150 });
    now.ms = 1_200;
    publisher.publish(first, { term: 2, validUntilMs: 1_300 });
    expect(reported).toEqual(['1: generation 1, term 2', '2: generation 1, term 2']);
  });

  it('are reported again when the lease expired just before its renewal, because the work may have stopped', () => {
    const now = { ms: 1_000 };
    const { publisher, lease, reported } = publisherAt(now);
    publisher.publish(first, { term: 2, validUntilMs: 1_100 });
    now.ms = 1_099;
    const publish = lease.publish.bind(lease);
    lease.publish = (renewed) => {
      now.ms = 1_101; // the thread was paused
      return publish(renewed);
    };
    publisher.publish(first, { term: 2, validUntilMs: 1_200 });
    expect(reported).toEqual(['1: generation 1, term 2', '2: generation 1, term 2']);
  });

  it('count as stopped when the newest grant is acknowledged, not an earlier one', () => {
    const now = { ms: 1_000 };
    const { publisher, stopped } = publisherAt(now);
    publisher.publish(first, { term: 2, validUntilMs: 1_100 });
    now.ms = 1_200;
    publisher.publish(first, { term: 2, validUntilMs: 1_300 });
    publisher.acknowledge({ type: 'stopped', term: 2, grant: 1 });
    expect(stopped).toEqual([]);
    publisher.acknowledge({ type: 'stopped', term: 2, grant: 2 });
    expect(stopped).toEqual([2]);
  });

  it('are new in another generation, whose terms restart, and the earlier generation then holds no lease', () => {
    const { publisher, lease, reported } = publisherAt({ ms: 1_000 });
    publisher.publish(first, { term: 2, validUntilMs: 1_100 });
    publisher.publish({ ...first, generation: 2 }, { term: 2, validUntilMs: 1_100 });
    expect(reported).toEqual(['1: generation 1, term 2', '2: generation 2, term 2']);
    expect(lease.remainingMsOf({ generation: 1, term: 2 })).toBe(0);
    expect(lease.remainingMsOf({ generation: 2, term: 2 })).toBe(100);
  });

  it('end immediately when they are revoked', () => {
    const { publisher, lease } = publisherAt({ ms: 1_000 });
    expect(publisher.end()).toBe(false);
    publisher.publish(first, { term: 2, validUntilMs: 1_100 });
    expect(publisher.end()).toBe(true);
    expect(lease.read().remainingMs).toBeLessThanOrEqual(0);
  });
});
