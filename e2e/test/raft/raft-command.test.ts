/** `k8sop-raft`, built, against real replicas. */
import { execFile } from 'node:child_process';
import { readdir } from 'node:fs/promises';
import { promisify } from 'node:util';
import { operatorName } from '@k8sop/app-ha-webapp-operator/src/names.ts';
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { RaftCommand } from '../../../packages/operator/test/leader-election/raft-command.ts';
import { paths } from '../../../packages/tools/apiserver/test/harness/test-cluster.ts';
import { openBusyStage, writeOfGeneration } from './busy-stage.ts';

let command: RaftCommand;

beforeAll(async () => {
  command = await RaftCommand.build();
}, 120_000);
afterAll(() => command[Symbol.asyncDispose]());

describe('k8sop-raft with bad input', () => {
  it.each([
    [[], /a command is missing/],
    [['stat'], /unknown command stat/],
    [['inspect'], /inspect needs exactly one directory/],
    [['discard'], /discard needs exactly one cluster name/],
    [['discard', 'a', 'b'], /discard needs exactly one cluster name/],
    [['discard', 'a', '--keep-state'], /--keep-state belongs to recover; not to discard/],
    [['recover', 'a', '--accept-data-loss'], /run k8sop-raft recover --keep-state .* run k8sop-raft discard CLUSTER/],
    [['recover', 'a', '--withdraw'], /run k8sop-raft discard CLUSTER/],
    [['status', '--wait', '5s'], /--wait belongs to discard, recover/],
    [['discard', 'a', '--withdraw', '--accept-data-loss'], /contradict each other/],
    [['discard', 'a', '--wait', 'soon'], /--wait/],
    [['restore', 'state.backup'], /restore < FILE/],
    [['recover', '--keep-state', '--withdraw'], /--withdraw belongs to discard; not to recover/],
    [['status', '--jsn'], /--jsn/],
  ])('%j exits with 2 and prints the usage', async (args, why) => {
    const { code, err } = await command.run(args);
    expect({ code, err }).toEqual({ code: 2, err: expect.stringMatching(why) });
    expect(err).toContain('usage: k8sop-raft COMMAND');
  });

  it('prints its usage for --help', async () => {
    expect(await command.run(['--help'])).toMatchObject({ code: 0, out: expect.stringContaining('status [TARGET…]') });
  });

  it('reports an invalid target, and a target that does not respond', async () => {
    expect(await command.run(['status', '/nowhere'])).toMatchObject({
      code: 1,
      err: expect.stringContaining('/nowhere is neither the URL of a probe port'),
    });
    const silent = await command.run(['status'], { K8SOP_PROBE_PORT: '1' });
    expect(silent).toMatchObject({ code: 1, err: expect.stringContaining('is the operator running') });
  });

  it('reports a cluster that does not exist', async () => {
    const stage = await openBusyStage();
    const missing = await command.run(['discard', 'nothing', '--kubeconfig', stage.kubeconfig]);
    expect(missing).toMatchObject({
      code: 1,
      err: expect.stringContaining('there is no ConfigMap default/raft-nothing: check the cluster'),
    });
  });
});

/** On a busy machine a lease may expire, or the leader change, between two polls. */
const patience = { timeout: 60_000, interval: 100 };

function reportsIn(out: string): readonly Readonly<Record<string, unknown>>[] {
  return out
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line) as Record<string, unknown>);
}

describe('k8sop-raft on a cluster on disk', () => {
  it('prints the leader, members and health of a replica or a data directory', async () => {
    const stage = await openBusyStage();
    stage.start(0, 1, 2);
    const { clusterId } = await stage.awaitVoters(3);
    const urls = await Promise.all([0, 1, 2].map((ordinal) => stage.replica(ordinal).probeUrl()));
    const reports = await vi.waitFor(async () => {
      const { code, out } = await command.run(['status', ...urls, '--json']);
      const found = reportsIn(out);
      expect(found.filter(({ role }) => role === 'leader')).toHaveLength(1);
      expect(found.filter(({ role }) => role === 'follower')).toHaveLength(2);
      expect(new Set(found.map(({ leader }) => leader)).size).toBe(1);
      expect(code).toBe(0);
      return found;
    }, patience);
    const leader = reports.findIndex(({ role }) => role === 'leader');
    const follower = (leader + 1) % 3;
    const member = { role: 'voter', uuid: expect.any(String), match: expect.any(Number) };
    expect(reports[leader]).toMatchObject({
      clusterId,
      generation: 1,
      leader,
      health: { ok: true },
      storage: stage.dataDirectory(leader),
      members: [0, 1, 2].map((ordinal) => ({ ...member, ordinal, seenMsAgo: expect.any(Number) })),
    });
    expect(reports[follower]).toMatchObject({ leaseMs: null, term: reports[leader]?.['term'] });
    await vi.waitFor(async () => {
      const { out } = await command.run(['status', ...urls]);
      expect(out).toMatch(/leader +\d \(this node\)\n +lease +\d+ ms left/);
    }, patience);
    await stage.kill(follower);
    const gone = await command.run(['status', ...urls]);
    expect(gone).toMatchObject({ code: 1, err: expect.stringContaining('does not respond') });
    const stored = await command.run(['status', stage.dataDirectory(follower), '--json']);
    expect(stored.code).toBe(0);
    expect(JSON.parse(stored.out)).toMatchObject({
      from: 'directory',
      clusterId,
      members: [0, 1, 2].map((ordinal) => ({ ordinal, role: 'voter' })),
    });
  }, 120_000);

  it('with --accept-data-loss, lets an empty replica bootstrap after the ConfigMap and all members are lost', async () => {
    const stage = await openBusyStage();
    const discard = ['discard', operatorName, '--kubeconfig', stage.kubeconfig];
    expect(await command.run(discard)).toMatchObject({ code: 1, err: expect.stringContaining('--accept-data-loss') });
    const agreeing = command.run([...discard, '--accept-data-loss', '--json', '--wait', '60s']);
    await stage.api.until(paths.configmaps, (byName) => byName.has(`raft-${operatorName}`));
    stage.start(0); // two of three replicas are silent
    const agreed = await agreeing;
    expect(agreed.code).toBe(0);
    expect(JSON.parse(agreed.out)).toMatchObject({ type: 'discarded', generation: 1, founder: 0, voters: [0] });
    await writeOfGeneration(stage, 1);
  }, 120_000);

  // Invariant `lossless-recovery`.
  it('discards the state of a lost majority only with --accept-data-loss, and deletes nothing', async () => {
    const stage = await openBusyStage();
    stage.start(0, 1, 2);
    const { clusterId } = await stage.awaitVoters(3);
    await stage.kill(0, 1);
    const { why } = await stage.replica(2).logged(({ msg }) => msg === 'raft: no leader');
    expect(why).toBe('of the voters 0, 1, 2, no response from 0, 1: start them, or make them reachable');
    await stage.wipe(0);
    await stage.wipe(1);
    stage.start(0, 1);
    for (const ordinal of [0, 1]) {
      const line = await stage.replica(ordinal).logged(({ msg }) => msg.includes('the majority is lost'));
      expect(line['command']).toBe(
        `npx --no-install k8sop-raft recover ${operatorName} --namespace default --keep-state`,
      );
    }
    const waiting = await command.run(['status', await stage.replica(0).probeUrl()]);
    expect(waiting).toMatchObject({
      code: 1,
      out: expect.stringContaining(
        `keep the state of replica 2, run npx --no-install k8sop-raft recover ${operatorName}`,
      ),
    });
    const discard = ['discard', operatorName, '--kubeconfig', stage.kubeconfig];
    const asked = await command.run(discard);
    expect(asked).toMatchObject({ code: 1, out: expect.stringContaining('everything in ctx.replicated is lost') });
    expect(asked.err).toContain('nothing was changed; run it again with --accept-data-loss');
    expect((await stage.record()).generation).toBe(1);
    const agreed = await command.run([...discard, '--accept-data-loss', '--json']);
    expect(agreed.code).toBe(0);
    expect(JSON.parse(agreed.out)).toMatchObject({ type: 'discarded', clusterId, generation: 2 });
    const record = await stage.awaitVoters(3, 2);
    await writeOfGeneration(stage, 2);
    expect(record).toMatchObject({ clusterId });
    expect(record.abandon).toBeUndefined();
    expect(await readdir(stage.dataDirectory(2))).toContain('corrupt-1');
    expect(stage.server.oracle.overlaps).toEqual([]);
  }, 120_000);

  // With the consensus thread, and the command as a process.
  it('keeps the state of a survivor, and restores a backup that was taken under writes', async () => {
    const stage = await openBusyStage({ env: { REPLICATE: 'true' } });
    const inShell = (ordinal: number, line: string) =>
      promisify(execFile)('sh', ['-c', `"$@" ${line}`, 'sh', ...command.line], {
        cwd: stage.directory,
        env: { PATH: process.env['PATH'], K8SOP_RAFT_DATA_DIR: stage.dataDirectory(ordinal) },
      });
    const metricsOf = async (ordinal: number) =>
      (await fetch(`${await stage.replica(ordinal).probeUrl()}/metrics`)).text();
    stage.start(0, 1, 2);
    await stage.awaitVoters(3);
    await expect.poll(() => metricsOf(2), patience).toMatch(/^k8sop_raft_replicated_keys(\{.*\})? 1$/m);
    await vi.waitFor(async () => inShell((await stage.awaitLeader()).ordinal, 'backup > state.backup'), patience);
    expect((await inShell(0, 'inspect state.backup')).stdout).toContain('1 key with');

    await stage.kill(0, 1);
    await Promise.all([stage.wipe(0), stage.wipe(1)]);
    stage.start(0, 1);
    await stage.replica(0).logged(({ msg }) => msg.includes('the majority is lost'));
    const recovered = await inShell(2, 'recover --keep-state --accept-data-loss');
    expect(recovered.stdout).toMatch(/Writes that only other disks had are lost[^]*generation 2 has the state/);
    await stage.awaitVoters(3, 2);
    await writeOfGeneration(stage, 2);

    await stage.kill(0, 1);
    await Promise.all([stage.wipe(0), stage.wipe(1)]);
    stage.start(0, 1);
    await stage.replica(0).logged(({ msg }) => msg.includes('the majority is lost'));
    const restored = await inShell(0, 'restore --accept-data-loss < state.backup');
    expect(restored.stdout).toMatch(/which recover --keep-state keeps: 2[^]*generation 3 has the state/);
    await stage.awaitVoters(3, 3);
    await writeOfGeneration(stage, 3);
    expect(stage.server.oracle.overlaps).toEqual([]);
  }, 180_000);

  it('abandons nothing while a majority is live, and --withdraw cancels the request', async () => {
    const stage = await openBusyStage();
    stage.start(0, 1, 2);
    await stage.awaitVoters(3);
    const discard = ['discard', operatorName, '--kubeconfig', stage.kubeconfig];
    const refused = await command.run([...discard, '--accept-data-loss', '--wait', '1s']);
    expect(refused).toMatchObject({ code: 1, err: expect.stringContaining('no node has found the majority lost') });
    const { abandonUntil = '', ...marked } = await stage.record();
    expect(marked).toMatchObject({ generation: 1, abandon: 1 });
    expect(refused.err).toContain(`The confirmation expires in an hour, at ${abandonUntil}`);
    expect(await command.run([...discard, '--withdraw'])).toMatchObject({ code: 0 });
    expect(Object.keys(await stage.record()).filter((key) => key.startsWith('abandon'))).toEqual([]);
  }, 120_000);
});
