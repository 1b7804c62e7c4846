import { describe, expect, it } from 'vitest';
import { SharedLease } from '../protocol/shared-lease.ts';
import { Grants } from './grants.ts';

function grantsAt(now: { ms: number }): { grants: Grants; lease: SharedLease; told: string[]; stopped: number[] } {
  const lease = new SharedLease(undefined, () => BigInt(now.ms) * 1_000_000n);
  const told: string[] = [];
  const stopped: number[] = [];
  const grants = new Grants({
    lease,
    granted: ({ generation, term, grant }) => told.push(`${grant}: generation ${generation}, term ${term}`),
    stopped: (term) => stopped.push(term),
  });
  return { grants, lease, told, stopped };
}

const first = { clusterId: 'c', generation: 1 };

describe('grants of the lease', () => {
  it('are told once, and again after a lapse', () => {
    const now = { ms: 1_000 };
    const { grants, told } = grantsAt(now);
    grants.publish(first, { term: 2, validUntilMs: 1_100 });
    now.ms = 1_050;
    grants.publish(first, { term: 2, validUntilMs: 1_150 });
    now.ms = 1_200;
    grants.publish(first, { term: 2, validUntilMs: 1_300 });
    expect(told).toEqual(['1: generation 1, term 2', '2: generation 1, term 2']);
  });

  it('are told again when the lease ran out just before it was renewed: work on it may have ended', () => {
    const now = { ms: 1_000 };
    const { grants, lease, told } = grantsAt(now);
    grants.publish(first, { term: 2, validUntilMs: 1_100 });
    now.ms = 1_099;
    const publish = lease.publish.bind(lease);
    lease.publish = (renewed) => {
      now.ms = 1_101; // the thread was held up
      return publish(renewed);
    };
    grants.publish(first, { term: 2, validUntilMs: 1_200 });
    expect(told).toEqual(['1: generation 1, term 2', '2: generation 1, term 2']);
  });

  it('are over when the work on the newest one has ended, not when that on an earlier one has', () => {
    const now = { ms: 1_000 };
    const { grants, stopped } = grantsAt(now);
    grants.publish(first, { term: 2, validUntilMs: 1_100 });
    now.ms = 1_200;
    grants.publish(first, { term: 2, validUntilMs: 1_300 });
    grants.acknowledge({ type: 'stopped', term: 2, grant: 1 });
    expect(stopped).toEqual([]);
    grants.acknowledge({ type: 'stopped', term: 2, grant: 2 });
    expect(stopped).toEqual([2]);
  });

  it('are new in another generation, whose terms begin anew; the earlier generation holds nothing then', () => {
    const { grants, lease, told } = grantsAt({ ms: 1_000 });
    grants.publish(first, { term: 2, validUntilMs: 1_100 });
    grants.publish({ ...first, generation: 2 }, { term: 2, validUntilMs: 1_100 });
    expect(told).toEqual(['1: generation 1, term 2', '2: generation 2, term 2']);
    expect(lease.remainingMsOf({ generation: 1, term: 2 })).toBe(0);
    expect(lease.remainingMsOf({ generation: 2, term: 2 })).toBe(100);
  });

  it('end at once when they are revoked', () => {
    const { grants, lease } = grantsAt({ ms: 1_000 });
    expect(grants.end()).toBe(false);
    grants.publish(first, { term: 2, validUntilMs: 1_100 });
    expect(grants.end()).toBe(true);
    expect(lease.read().remainingMs).toBeLessThanOrEqual(0);
  });
});
