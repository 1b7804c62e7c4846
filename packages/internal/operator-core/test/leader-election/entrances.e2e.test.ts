/**
 * Every way to start a Raft node gives the same guarantees. Each row or comment that singles out an entrance is an intended difference.
 *
 * A full disk needs a mount namespace, so `full-disk.e2e.test.ts` has it: all entrances pass on the same report of the driver.
 */
import { corruptLog, MembershipConfigMap } from '@k8sop/leader-election/test-support';
import { assert, describe, expect, it, vi } from 'vitest';
import { EnteredCluster } from './entered-cluster.ts';
import { library, operator, withClient, withExpect } from './entrances.ts';

const all = [operator, withClient, withExpect, library];
const waitMs = 60_000;
/** An operator logs plaintext also on loopback, and the stalls of a busy machine. */
const operatorsOnly =
  /"msg":"raft: (peers connect in plaintext|the log is kept in memory|the lease lapsed|raising the|a write to the disk is slow)/;

const othersThan = (ordinal: number): readonly number[] => [0, 1, 2].filter((other) => other !== ordinal);
const problemsOf = ({ reports }: EnteredCluster): readonly string[] =>
  reports.filter((one) => !operatorsOnly.test(one));

describe('each entrance', { concurrent: true, timeout: 180_000 }, () => {
  // Only a membership ConfigMap allows a recovery without a backup.
  it.each([
    { ...operator, advice: /the storage of 0, 1 was replaced.*k8sop-raft recover/ },
    { ...withClient, advice: /the storage of 0, 1 was replaced.*restoreDataDirectory.*k8sop-raft discard/ },
    { ...withExpect, advice: /-2: no leader.*from \w+-0, \w+-1.*restoreDataDirectory/ },
    { ...library, advice: /-2: no leader.*from \w+-0, \w+-1.*lost majority/ },
  ])('$name elects no leader after the loss of two disks, and reports the way out', async (entrance) => {
    await using cluster = await EnteredCluster.start(entrance, 3);
    await cluster.write('paid');
    await vi.waitFor(async () => expect(await cluster.node(2).view()).toMatchObject({ voters: 3 }), waitMs);
    await cluster.stop(0, 1);
    await cluster.wipe(0, 1);
    await cluster.start(0, 1);
    await cluster.reported(entrance.advice);
    expect(await cluster.node(0).view()).toMatchObject({ leader: null, voters: 0 });
  });

  it.each(all)('$name keeps the first write without the first leader', async (entrance) => {
    await using cluster = await EnteredCluster.start(entrance, 3);
    const leader = await cluster.write('paid');
    expect(await cluster.node(leader).view()).toMatchObject({ voters: 3 });
    await cluster.stop(...othersThan(leader)); // first, so that the leader sends them nothing more
    await cluster.stop(leader);
    await cluster.start(...othersThan(leader));
    expect(await cluster.read()).toBe('paid');
  });

  it.each(all)('$name reads only on the leader, resumes after a restart, and reports nothing', async (entrance) => {
    await using cluster = await EnteredCluster.start(entrance, 3);
    const leader = await cluster.write('paid');
    const follower = cluster.node((leader + 1) % 3);
    await vi.waitFor(async () => expect(await follower.view()).toMatchObject({ leader }), waitMs);
    await expect(follower.read()).rejects.toThrow(/not the leader|does not lead|has not reconciled/);
    await cluster.stop(0, 1, 2);
    await cluster.start(0, 1, 2);
    expect(await cluster.read()).toBe('paid');
    await cluster.stop(0, 1, 2);
    expect(problemsOf(cluster)).toEqual([]);
  });

  // With raft-core, the author promotes the learner.
  it.each([
    { ...operator, voters: 3 },
    { ...withClient, voters: 3 },
    { ...withExpect, voters: 3 },
    { ...library, voters: 2 },
  ])('$name joins with a wiped node 0, which bootstraps nothing beside live peers', async (entrance) => {
    await using cluster = await EnteredCluster.start(entrance, 3);
    await cluster.write('paid');
    await cluster.stop(0);
    await cluster.wipe(0);
    const { uuids } = await cluster.node(await cluster.write('later')).view();
    await cluster.start(0);
    await vi.waitFor(async () => {
      const view = await cluster.node(0).view();
      expect(view.voters).toBe(entrance.voters);
      expect(view.uuids.filter((uuid) => uuids.includes(uuid))).toHaveLength(2);
    }, waitMs);
    expect(await cluster.read()).toBe('later');
  });

  // With raft-core, the author opens the store, and so decides.
  it.each([
    { ...operator, report: /corrupt-1.*quarantined/ },
    { ...withClient, report: /quarantined.*corrupt-1/ },
    { ...withExpect, report: /quarantined.*corrupt-1/ },
    { ...library, report: /the start failed: STORAGE_CORRUPT/ },
  ])('$name reports a corrupt log once', async (entrance) => {
    await using cluster = await EnteredCluster.start(entrance, 1);
    await cluster.write('paid');
    await cluster.stop(0);
    await corruptLog(cluster.group.dataDir(0));
    await cluster.start(0);
    expect(await cluster.reported(entrance.report)).toHaveLength(1);
  });

  it('a single manager with expect does not begin empty beside its quarantined state, also at a later start', async () => {
    await using cluster = await EnteredCluster.start(withExpect, 1);
    await cluster.write('paid');
    await cluster.stop(0);
    await corruptLog(cluster.group.dataDir(0));
    for (const failures of [1, 2]) {
      await cluster.start(0);
      const refusal = /the start failed: STORAGE_CORRUPT: the only copy of the state is corrupt, and is in .*corrupt-1/;
      await vi.waitFor(async () => expect(await cluster.reported(refusal)).toHaveLength(failures), waitMs);
      await cluster.stop(0);
    }
  });

  it('three managers with expect wait if all are corrupt, and name the restore and the folder', async () => {
    await using cluster = await EnteredCluster.start(withExpect, 3);
    await cluster.write('paid');
    await cluster.stop(0, 1, 2);
    for (const ordinal of [0, 1, 2]) await corruptLog(cluster.group.dataDir(ordinal));
    await cluster.start(0, 1, 2);
    await cluster.reported(/enter waits: .*restore a backup.*move \S+corrupt-1 /);
    expect(await cluster.node(0).view()).toMatchObject({ leader: null, voters: 0 });
  });

  it.each(all)('$name rejects a value that is not bytes, and names its type', async (entrance) => {
    await using cluster = await EnteredCluster.start(entrance, 1);
    await cluster.write('paid');
    const values = { ArrayBuffer: new ArrayBuffer(4), Uint16Array: Uint16Array.of(256), string: 'x', undefined };
    for (const [type, value] of Object.entries(values))
      await expect(cluster.writeOn(0, value)).rejects.toThrow(new RegExp(`Uint8Array.*${type}`, 'i'));
    expect(await cluster.read()).toBe('paid');
  });

  // An operator runs no state machine of its author.
  it.each([withClient, withExpect, library])('$name reports a failed state machine once', async (entrance) => {
    await using cluster = await EnteredCluster.start(entrance, 1);
    await cluster.write('paid');
    await expect(cluster.writeOn(0, Buffer.from('unknown'))).rejects.toThrow(Error);
    await cluster.reported(/no such command/);
    await cluster.stop(0);
    expect(cluster.reports).toHaveLength(1);
  });

  // Only an operator can have memory storage by omission.
  it('an operator in memory leads and reads, and rejects each write', async () => {
    await using cluster = await EnteredCluster.start(operator, 1, 'memory');
    expect(await cluster.read()).toBeUndefined();
    await expect(cluster.writeOn(0, Buffer.from('paid'))).rejects.toThrow(/needs a volume.*K8SOP_RAFT_DATA_DIR/);
    expect(await cluster.read()).toBeUndefined();
  });

  // Without a membership ConfigMap, nothing shows that there was a cluster.
  it.each([operator, withClient])(
    '$name waits for a person after a reinstall that has lost the state of three replicas',
    async (entrance) => {
      await using cluster = await EnteredCluster.start(entrance, 3);
      await cluster.write('paid');
      await cluster.group.recordsUntil(({ voters }) => voters.length === 3);
      await cluster.group.recordsUntil(({ holdsState }) => holdsState === true);
      await cluster.stop(0, 1, 2);
      await cluster.wipe(0, 1, 2);
      await cluster.group.reinstall(3);
      await cluster.start(0, 1, 2);
      await cluster.reported(/the majority is lost(?!; bootstrapping)/);
      expect(await cluster.group.record()).toMatchObject({ generation: 1, holdsState: true });
    },
  );

  // A membership ConfigMap shows that a generation was lost.
  it.each([
    { ...withClient, reports: ['the majority is lost'] },
    { ...withExpect, reports: [] },
    { ...library, reports: [] },
  ])('$name starts empty after all nodes in memory have stopped', async (entrance) => {
    await using cluster = await EnteredCluster.start(entrance, 1, 'memory');
    await cluster.write('paid');
    await cluster.stop(0);
    await cluster.start(0);
    expect(await cluster.read()).toBeUndefined();
    const matches = cluster.reports.join().matchAll(/the majority is lost/g);
    expect([...matches].flat()).toEqual(entrance.reports);
  });

  // With raft-core, the author changes the members. An operator in memory has no state to keep.
  it.each([withClient, withExpect])(
    '$name promotes a learner before the only voter in memory stops',
    { concurrent: false }, // a node that stops has time limits, and other clusters would share its event loop
    async (entrance) => {
      await using cluster = await EnteredCluster.start(entrance, 2, 'memory');
      const leader = await cluster.write('paid');
      await vi.waitFor(async () => expect((await cluster.node(1 - leader).view()).uuids).toHaveLength(2), waitMs);
      await cluster.stop(leader);
      expect(await cluster.read()).toBe('paid');
    },
  );

  // A listed peer of a manager may run outside the StatefulSet. `manager-in-pods.e2e.test.ts` has a manager with DNS discovery.
  it.each([
    { ...operator, voters: 3, warns: false },
    { ...withClient, voters: 5, warns: true },
    { ...withExpect, voters: 5, warns: false },
    { ...library, voters: 5, warns: false },
  ])('$name has $voters voters after a scale-down from five to three', async (entrance) => {
    await using cluster = await EnteredCluster.start(entrance, 5);
    await vi.waitFor(async () => expect(await cluster.node(0).view()).toMatchObject({ voters: 5 }), waitMs);
    await cluster.group.scale(3);
    await cluster.stop(4);
    await cluster.stop(3);
    await vi.waitFor(async () => {
      expect(await cluster.node(0).view()).toMatchObject({ voters: entrance.voters });
      expect(cluster.reports.some((report) => report.includes('followReplicas(3)'))).toBe(entrance.warns);
    }, waitMs);
  });

  // The other entrances have no membership ConfigMap.
  it.each([operator, withClient])('$name rejects writes once the ConfigMap names another cluster', async (entrance) => {
    await using cluster = await EnteredCluster.start(entrance, 1);
    await cluster.write('paid');
    const signal = AbortSignal.timeout(waitMs);
    const configMap = new MembershipConfigMap(cluster.group.client, cluster.group.config(0).settings());
    const founder = { id: 2, uuid: crypto.randomUUID() };
    // The leader writes the ConfigMap too, and a swap that it has overtaken stores nothing.
    await vi.waitFor(async () => {
      const stored = await configMap.read(signal);
      assert(stored);
      const foreign = { ...stored.record, clusterId: crypto.randomUUID(), founder, voters: [founder] };
      assert(await configMap.swap(stored, foreign, signal));
    }, waitMs);
    await cluster.reported(/has stopped writing/);
    await expect(cluster.writeOn(0, Buffer.from('lost'))).rejects.toThrow(/another cluster|leadership/);
  });

  it.each([withClient, withExpect, library])('$name leads on a restored backup', async (entrance) => {
    await using cluster = await EnteredCluster.start(entrance, 3);
    const leader = await cluster.write('paid');
    await cluster.stop(0, 1, 2);
    await cluster.restore(leader);
    await cluster.wipe(...othersThan(leader));
    await cluster.start(0, 1, 2);
    expect(await cluster.read()).toBe('paid');
    await vi.waitFor(async () => expect((await cluster.node(leader).view()).uuids).toHaveLength(3), waitMs);
  });

  // An operator never starts on a restored backup: it is backed up by copying its volumes.
  it.each(all)('$name does not start on a restored backup beside the running cluster', async (entrance) => {
    await using cluster = await EnteredCluster.start(entrance, 3);
    const leader = await cluster.write('paid');
    await cluster.stop(leader);
    await cluster.restore(leader);
    await cluster.write('later');
    await cluster.start(leader);
    await cluster.reported(/the start failed: .*restored from a backup/);
    expect(await cluster.read()).toBe('later');
  });

  it.each([operator, withClient])("$name warns that it ignores .bootstrap('expect')", async (entrance) => {
    await using cluster = await EnteredCluster.start(entrance, 1);
    await cluster.write('paid');
    await cluster.stop(0);
    await cluster.startWith(0, (config) => config.bootstrap('expect'));
    expect(await cluster.reported(/\.bootstrap\('expect'\) is ignored/)).toHaveLength(1);
  });
});
