import { ManualClock } from '@k8sop/runtime/internal/testing';
import { expect, it } from 'vitest';
import { LeaderElection } from './leader-election.ts';
import { LeaseGate } from './lease-gate.ts';

const { signal } = new AbortController();

function newGate(): LeaseGate {
  return new LeaseGate({ clock: new ManualClock(), takeoverGraceMs: 0, confirm: async () => {}, onStopped: () => {} });
}

it('guard rejects the result of work during which the lease expired', async () => {
  const gate = newGate();
  await using election = new LeaderElection(gate);
  let remainingMs = 100;
  gate.grant({ clusterId: 'c', generation: 1, term: 1, remainingMs: () => remainingMs });
  await election.waitForLeadership({ signal });
  expect(await election.guard(async () => 'current')).toBe('current');
  const stale = election.guard(async () => {
    remainingMs = 0;
    return 'stale';
  });
  await expect(stale).rejects.toMatchObject({ code: 'LEADERSHIP_LOST' });
});

it('waitForLeadership rejects with the error of a failed node', async () => {
  const gate = newGate();
  const waiting = new LeaderElection(gate).waitForLeadership({ signal });
  gate.fail(new Error('the disk is gone'));
  await expect(waiting).rejects.toThrow('the disk is gone');
});

it('guard runs no work during the takeover grace', async () => {
  const clock = new ManualClock();
  const gate = new LeaseGate({ clock, takeoverGraceMs: 3_000, confirm: async () => {}, onStopped: () => {} });
  gate.grant({ clusterId: 'c', generation: 1, term: 1, remainingMs: () => 10_000 });
  await using election = new LeaderElection(gate);
  await expect(election.guard(async () => 'early')).rejects.toMatchObject({ code: 'LEADERSHIP_LOST' });
  clock.advance(3_000);
  await election.waitForLeadership({ signal });
  expect(await election.guard(async () => 'in time')).toBe('in time');
});
