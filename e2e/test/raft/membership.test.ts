/** Processes join and leave a cluster as their StatefulSet is scaled. */
import { setTimeout as sleepMs } from 'node:timers/promises';
import { operatorName } from '@k8sop/app-ha-webapp-operator/src/names.ts';
import { describe, expect, it } from 'vitest';
import type { MembershipRecord } from '../../../packages/internal/leader-election/src/raft/bootstrap/membership-config-map.ts';
import { createWebApps } from '../../harness/steady-load.ts';
import { openBusyStage, writeOfGeneration } from './busy-stage.ts';

const ordinalsOf = ({ voters }: MembershipRecord): number[] => voters.map(({ id }) => id - 1);
const storages = [
  { storage: 'disk', disk: true },
  { storage: 'memory', disk: false },
];

describe('membership', { timeout: 120_000 }, () => {
  it('the first pod of a StatefulSet is ready without a leader, so that the others are created', async () => {
    const stage = await openBusyStage();
    await stage.scale(3);
    await stage.reportPods(1);
    stage.start(0);
    await stage.replica(0).ready(AbortSignal.timeout(60_000));
    expect(stage.replica(0).lines.map(({ msg }) => msg)).not.toContain('raft: bootstrapping the cluster');
  });

  it('with memory storage, a terminated leader leaves without failing a reconcile, and returns as a new member', async () => {
    const stage = await openBusyStage({ disk: false });
    await createWebApps(stage.api, 20, { from: 1 });
    stage.start(0, 1, 2);
    const before = await stage.awaitVoters(3);
    await writeOfGeneration(stage, 1);
    const leader = await stage.awaitLeader();
    expect((await leader.stop()).code).toBe(0);
    expect(leader.lines.find(({ msg }) => msg === 'raft: node stops')).toMatchObject({ transferred: true, left: true });
    expect(leader.lines.filter(({ msg }) => msg === 'reconcile failed')).toEqual([]);
    expect(ordinalsOf(await stage.record(({ voters }) => voters.length < 3))).not.toContain(leader.ordinal);
    leader.start();
    const after = await stage.awaitVoters(3, 1);
    expect(after.voters[leader.ordinal]?.uuid).not.toBe(before.voters[leader.ordinal]?.uuid);
    expect(stage.server.oracle.overlaps).toEqual([]);
  });

  it('a forbidden patch of the membership ConfigMap is logged, because it blocks every promotion', async () => {
    const stage = await openBusyStage({ disk: false });
    await stage.server.inject({ resource: 'configmaps', verb: 'patch', name: `raft-${operatorName}` }, { status: 403 });
    stage.start(0, 1, 2);
    const { problem } = await Promise.any(
      stage.replicas.map((one) => one.logged((line) => String(line['problem']).startsWith('membership: '))),
    );
    expect(problem).toMatch(/forbidden/i);
  });
});

describe('a scale-down', { timeout: 120_000 }, () => {
  it.each(storages)('from three to one removes the terminating pods first ($storage)', async ({ disk }) => {
    const stage = await openBusyStage({ disk });
    await stage.scale(3);
    stage.start(0, 1, 2);
    await stage.awaitVoters(3);
    await stage.scale(1);
    await Promise.all([1, 2].map((ordinal) => stage.replica(ordinal).stop()));
    expect(ordinalsOf(await stage.awaitVoters(1, 1))).toEqual([0]);
    await stage.replica(0).leads();
    expect(stage.server.oracle.overlaps).toEqual([]);
  });

  it('from three to one transfers leadership to the pod that stays, so the former leader may be killed', async () => {
    const stage = await openBusyStage();
    await stage.scale(1, { from: 1 }); // so that replica 1 bootstraps the cluster, and leads
    stage.start(1);
    await stage.awaitVoters(1);
    await stage.scale(3);
    stage.start(0, 2);
    await stage.awaitVoters(3);
    await stage.scale(1);
    await stage.replica(2).stop();
    expect(ordinalsOf(await stage.record(({ voters }) => voters.length === 1))).toEqual([0]);
    stage.replica(1).signal('SIGKILL');
    await stage.replica(0).leads();
    expect(stage.server.oracle.overlaps).toEqual([]);
  });

  it.each(storages)(
    'makes the only voter promote a remaining learner before it leaves ($storage)',
    async ({ disk }) => {
      const stage = await openBusyStage({ disk });
      await stage.scale(1, { from: 1 }); // so that replica 1 bootstraps the cluster
      stage.start(1);
      await stage.awaitVoters(1);
      await stage.scale(2);
      stage.start(0);
      await stage.replica(0).logged(({ leader }) => leader === 1); // it has not caught up yet
      await stage.scale(1);
      await stage.replica(1).stop();
      await stage.record((record) => ordinalsOf(record).join() === '0');
      await stage.replica(0).leads();
      expect(stage.server.oracle.overlaps).toEqual([]);
    },
  );

  it('lets the only voter wait for a successor that is frozen (invariant `orderly-departure`)', async () => {
    const stage = await openBusyStage();
    await stage.scale(1, { from: 1 }); // so that replica 1 bootstraps the cluster
    stage.start(1);
    await stage.awaitVoters(1);
    await stage.scale(2);
    stage.start(0);
    await stage.replica(0).logged(({ leader }) => leader === 1);
    await stage.scale(1);
    stage.replica(0).signal('SIGSTOP');
    const stopped = stage.replica(1).stop();
    await sleepMs(2_500); // the fault itself, which outlasts the connections
    stage.replica(0).signal('SIGCONT');
    await stopped;
    expect(stage.replica(1).lines.find(({ msg }) => msg === 'raft: node stops')).toMatchObject({ left: true });
    await stage.replica(0).leads();
    expect(stage.server.oracle.overlaps).toEqual([]);
  });

  it('to zero with memory storage lets the first new pod bootstrap the next generation', async () => {
    const stage = await openBusyStage({ disk: false });
    await stage.scale(1, { from: 2 });
    stage.start(2);
    await stage.awaitVoters(1);
    await stage.replica(2).stop();
    await stage.scale(1);
    stage.start(0);
    await stage.replica(0).logged(({ msg }) => msg === 'raft: node runs');
    await stage.reportPods(1);
    expect(ordinalsOf(await stage.awaitVoters(1, 2))).toEqual([0]);
  });

  it('removes surplus replicas that keep running after a second reading, and does not readmit them', async () => {
    const stage = await openBusyStage();
    await stage.scale(3);
    stage.start(0, 1, 2);
    await stage.awaitVoters(3);
    const loweredAtMs = performance.now();
    await stage.scale(1);
    expect(ordinalsOf(await stage.awaitVoters(1, 1))).toEqual([0]);
    expect(performance.now() - loweredAtMs).toBeGreaterThan(10_000);
    const rejection = 'ordinal 1 is not wanted: the StatefulSet has ordinals.start 0 and replicas 1';
    await stage.replica(1).logged(({ reason }) => String(reason).includes(rejection));
    await stage.scale(3);
    expect(ordinalsOf(await stage.awaitVoters(3, 1))).toEqual([0, 1, 2]);
    expect(stage.server.oracle.overlaps).toEqual([]);
  });
});
