/** `k8sop-raft backup`, `inspect FILE`, `restore` and `recover --keep-state`, against running nodes. */
import { createReadStream, openSync } from 'node:fs';
import { chmod, cp, mkdir, readdir, readFile, rm, symlink, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { PassThrough, Readable } from 'node:stream';
import { finished } from 'node:stream/promises';
import { StatusError } from '@k8sop/runtime';
import { afterAll, beforeAll, describe, it, vi } from 'vitest';
import { runRaft } from '../../src/command/run-raft.ts';
import type { MembershipRecord } from '../../src/raft/bootstrap/membership-config-map.ts';
import { assertPrivateFolder, controlSocketPath } from '../../src/raft/restore/control-socket.ts';
import { NodeGroup } from './node-group.ts';
import { type Interceptor, patience, RestorableCluster, runCommand } from './restorable-cluster.ts';

const foreignBackup = join(import.meta.dirname, '../../../../raft-level/test/golden/format-1.backup');
const { signal } = new AbortController();
let group: NodeGroup;

beforeAll(async () => {
  group = await NodeGroup.open(0);
});
afterAll(() => group[Symbol.asyncDispose]());

async function clusterWith(size: number, state: Readonly<Record<string, string>>): Promise<RestorableCluster> {
  const cluster = await RestorableCluster.start(group.client, size);
  for (const [key, value] of Object.entries(state)) await cluster.put(key, value);
  return cluster;
}

const forbidPatches: Interceptor = async (step, run) => {
  if (step !== 'jsonPatch') return await run();
  throw new StatusError('User "operator" cannot patch resource "configmaps"', { code: 403, reason: 'Forbidden' });
};

/** Restores the only voter, whose ConfigMap lacks `holdsState` and gets the `change` just before that step first runs. */
async function restoreDuring(cluster: RestorableCluster, step: string, change: Partial<MembershipRecord>) {
  const backup = await cluster.backup();
  const { holdsState: _, ...unmarked } = await cluster.record(({ holdsState }) => holdsState === true);
  await cluster.overwrite(unmarked);
  const changes = [{ ...unmarked, ...change }];
  cluster.interceptors.set(0, async (current, run) => {
    for (const record of current === step ? changes.splice(0) : []) await cluster.overwrite(record);
    return await run();
  });
  return await cluster.restore(0, backup);
}

async function inspect(cluster: RestorableCluster, backup: Uint8Array, ...flags: string[]) {
  const file = join(dirname(cluster.dataDir(0)), 'state.backup');
  await writeFile(file, backup);
  return await runCommand(['inspect', file, ...flags]);
}

describe.concurrent('k8sop-raft backup', { timeout: 180_000 }, () => {
  it('streams from the leader, and names the leader on a follower', async ({ expect }) => {
    await using cluster = await clusterWith(3, { a: '1', bc: '23' });
    const { out } = await inspect(cluster, await cluster.backup());
    expect(out).toMatch(/complete\ngeneration +1\n.*\nmap +2 keys with 6 B\n$/);
    const leader = await cluster.leader();
    expect(await runCommand(['backup', cluster.dataDir((leader + 1) % 3)])).toMatchObject({
      code: 1,
      err: expect.stringMatching(new RegExp(`only the leader writes a backup; run the command in .*-${leader}\n`)),
      stdout: Buffer.alloc(0),
    });
  });

  it('reads a quarantined directory, so that a restore can be undone', async ({ expect }) => {
    await using cluster = await clusterWith(1, { a: 'old' });
    const old = await cluster.backup();
    await cluster.put('a', 'new');
    expect((await cluster.restore(0, old)).out).toContain(join(cluster.dataDir(0), 'corrupt-1'));
    expect(await cluster.nextGrant()).toMatchObject({ generation: 2, state: { a: 'old' } });
    const { stdout } = await runCommand(['backup', join(cluster.dataDir(0), 'corrupt-1')]);
    expect(await cluster.restore(0, stdout)).toMatchObject({ code: 0 });
    expect(await cluster.nextGrant()).toMatchObject({ generation: 3, state: { a: 'new' } });
  });

  it('reads the directory of a stopped replica, with the entries after its snapshot', async ({ expect }) => {
    await using cluster = await clusterWith(1, { a: '1' });
    await cluster.backup();
    await cluster.put('a', '22');
    await cluster.put('b', '');
    await cluster.kill(0);
    const { stdout } = await runCommand(['backup', cluster.dataDir(0)]);
    expect(JSON.parse((await inspect(cluster, stdout, '--json')).out)).toMatchObject({ keys: 2, bytes: 4 });
  });

  it('neither reads nor replaces the state of another replica that has taken its socket', async ({ expect }) => {
    await using own = await clusterWith(1, { owner: 'own' });
    await using other = await clusterWith(1, { owner: 'other' });
    const backup = await own.backup();
    const socket = await controlSocketPath(own.dataDir(0));
    await rm(socket);
    await symlink(await controlSocketPath(other.dataDir(0)), socket);
    expect(await runCommand(['backup', own.dataDir(0)])).toMatchObject({ code: 1, stdout: Buffer.alloc(0) });
    expect((await own.restore(0, backup)).err).toContain('serves another storage');
    expect(await other.record()).toMatchObject({ generation: 1 });
  });

  it('trusts no socket in a folder that other users can enter', async ({ expect }) => {
    const folder = join(group.directory, 'shared');
    await mkdir(folder);
    await chmod(folder, 0o777);
    await expect(assertPrivateFolder(join(folder, 'socket'))).rejects.toThrow('is not a private folder');
  });
});

describe.concurrent('k8sop-raft restore', { timeout: 180_000 }, () => {
  it('changes nothing for a truncated, corrupt, foreign, empty or oversized file', async ({ expect }) => {
    await using cluster = await clusterWith(1, { a: '1' });
    for (let key = 0; key < 20; key++) await cluster.put(`${key}`, Buffer.alloc(900_000));
    const backup = await cluster.backup();
    const flipped = Buffer.from(backup).fill(1, 300_000, 300_001);
    const before = [await cluster.configMap.read(signal), await readdir(cluster.dataDir(0))];
    const files = [
      [backup.subarray(0, -1), 'it is truncated'],
      [flipped, 'has a bad checksum'],
      [Buffer.concat([backup, backup]), 'other data follows its end'],
      [Buffer.alloc(5_000_000, 'text'), 'this is not a Raft backup'],
      [await readFile(foreignBackup), 'this is not a backup of ctx.replicated'],
    ] as const;
    for (const [file, why] of files) {
      expect(await cluster.restore(0, file)).toMatchObject({
        code: 1,
        err: expect.stringMatching(`nothing was changed: .*${why}`),
      });
      expect(await cluster.restore(0, file, [])).toMatchObject({ code: 1, out: '', err: expect.stringContaining(why) });
      expect(await inspect(cluster, file)).toMatchObject({ code: 1, err: expect.stringContaining(why) });
    }
    expect((await cluster.restore(0, Buffer.alloc(0))).err).toContain('the input is empty');
    expect((await cluster.restore(0, Readable.from([]), [])).err).toContain('the input is empty');
    expect((await inspect(cluster, Buffer.alloc(0))).err).toContain('is empty');
    cluster.memoryLimitBytes = 360 * 2 ** 20;
    expect((await cluster.restore(0, backup)).err).toContain(
      'the backup is too large: 21 keys with 17 MiB need 367 MiB of memory plus the caches, and the limit is 360 MiB',
    );
    expect([await cluster.configMap.read(signal), await readdir(cluster.dataDir(0))]).toEqual(before);
  });

  it('prints the plan for /dev/null, which is not a file, and restores nothing from it', async ({ expect }) => {
    await using cluster = await clusterWith(1, { a: '1' });
    const nothing = (): Readable => createReadStream('', { fd: openSync('/dev/null', 'r') });
    const { code, out, err } = await cluster.restore(0, nothing(), ['--json']);
    expect([code, JSON.parse(out).type]).toEqual([1, 'planned']);
    expect(err).toContain('no file was verified');
    expect((await cluster.restore(0, nothing())).err).toContain('the input is empty');
    expect((await cluster.nextGrant()).state).toEqual({ a: '1' });
  });

  it('prints a hint while its input is silent, and still verifies the file', async ({ expect }) => {
    await using cluster = await clusterWith(1, { a: '1' });
    const backup = await cluster.backup();
    const [stdin, printed] = [new PassThrough(), [] as string[]];
    const print = (text: string): void => void printed.push(text);
    const args = ['restore', '--data-dir', cluster.dataDir(0)];
    const code = runRaft(args, { out: print, err: print }, { stdin, stdout: new PassThrough() });
    await vi.waitUntil(() => printed.join('').includes('omit -i of kubectl exec, or add < /dev/null'), patience);
    stdin.end(backup);
    expect([await code, printed.join('')]).toEqual([1, expect.stringContaining('The backup is complete')]);
  });

  it('prints the number of keys and the possible loss, and changes nothing until it is confirmed', async ({
    expect,
  }) => {
    await using cluster = await clusterWith(1, { a: '1' });
    expect(await cluster.restore(0, await cluster.backup(), [])).toMatchObject({
      code: 1,
      out: expect.stringMatching(/is complete, and holds 1 key with 2 B[^]*Every write after the backup is lost/),
      err: expect.stringContaining('run it again with --accept-data-loss'),
    });
    expect(await cluster.record()).toMatchObject({ generation: 1 });
  });

  it('verifies the file in a preview while several voters still run', async ({ expect }) => {
    await using cluster = await clusterWith(3, { a: '1' });
    const backup = await cluster.backup();
    expect(await cluster.restore(0, backup, [])).toMatchObject({
      code: 1,
      out: expect.stringContaining('The backup is complete, and holds 1 key'),
      err: expect.stringContaining('scale it to one replica'),
    });
    expect((await cluster.restore(0, Buffer.from('text'.repeat(100)), [])).err).toContain('this is not a Raft backup');
  });

  it.for([
    { step: 'a preview', flags: [] },
    { step: 'a confirmed restore', flags: ['--accept-data-loss'] },
  ])('reads its input to the end after $step has rejected it', async ({ flags }, { expect }) => {
    await using cluster = await clusterWith(1, {});
    const input = Readable.from(Array.from({ length: 200 }, () => Buffer.alloc(65_536, 'text')));
    expect((await cluster.restore(0, input, flags)).err).toContain('this is not a Raft backup');
    await expect(finished(input)).resolves.toBeUndefined();
  });

  it('rejects a second restore during an upload, and forgets an upload that was interrupted', async ({ expect }) => {
    await using cluster = await clusterWith(1, { a: '1' });
    const backup = await cluster.backup();
    const staged = async () => (await readdir(cluster.dataDir(0))).filter((name) => name.startsWith('next-'));
    const upload = new PassThrough();
    upload.write(backup.subarray(0, 40));
    const first = cluster.restore(0, upload);
    await expect.poll(staged).toHaveLength(1);
    expect((await cluster.restore(0, backup)).err).toContain('another restore is in progress');
    upload.destroy(new Error('kubectl was killed'));
    expect(await first).toMatchObject({ code: 1 });
    await vi.waitFor(async () => expect(await cluster.restore(0, backup)).toMatchObject({ code: 0 }), patience);
    expect(await staged()).toEqual([]);
  });

  it('keeps the node running, and prints the rules, if RBAC forbids writing the ConfigMap', async ({ expect }) => {
    await using cluster = await clusterWith(1, { a: '1' });
    const backup = await cluster.backup();
    cluster.interceptors.set(0, forbidPatches);
    expect((await cluster.restore(0, backup)).err).toMatch(/nothing was changed: .*cannot patch.*bind a Role/);
    expect(await cluster.nextGrant()).toMatchObject({ generation: 1, state: { a: '1' } });
  });

  it('rejects a restore and a recovery beside three voters', async ({ expect }) => {
    await using cluster = await clusterWith(3, { a: '1' });
    expect((await cluster.restore(0, await cluster.backup())).err).toContain('scale it to one replica');
    expect((await cluster.restore(0)).err).toContain('nothing was changed: the majority is not lost');
  });

  it("gives a new installation a generation after the backup's", async ({ expect }) => {
    await using source = await clusterWith(1, { a: '1' });
    expect(await source.restore(0, await source.backup())).toMatchObject({ code: 0 });
    await source.nextGrant();
    await using target = await clusterWith(1, {});
    const { clusterId } = await target.record();
    expect(await target.restore(0, await source.backup())).toMatchObject({ code: 0 });
    expect(await target.nextGrant()).toMatchObject({ generation: 3, state: { a: '1' } });
    expect(await target.record()).toMatchObject({ clusterId, generation: 3 });
  });

  it.for(['jsonPatch', 'seal'])(
    'succeeds if its own leader marks the ConfigMap before %s',
    async (step, { expect }) => {
      await using cluster = await clusterWith(1, { a: '1' });
      const { code, err } = await restoreDuring(cluster, step, { holdsState: true, statefulSet: 'uid' });
      expect(code, err).toBe(0);
      expect(await cluster.nextGrant()).toMatchObject({ generation: 2, state: { a: '1' } });
      expect(await cluster.record()).toMatchObject({ generation: 2, statefulSet: 'uid' });
    },
  );

  it('changes nothing after any other change of the ConfigMap', async ({ expect }) => {
    await using cluster = await clusterWith(1, { a: '1' });
    const { err } = await restoreDuring(cluster, 'seal', { holdsState: true, cancelledRestore: 'other' });
    expect(err).toMatch(/nothing was changed: ConfigMap .* has changed; run the command again/);
    expect(await cluster.nextGrant()).toMatchObject({ generation: 1, state: { a: '1' } });
  });

  it('lets one of two concurrent restores win after all disks are lost', async ({ expect }) => {
    await using cluster = await clusterWith(3, { a: '1' });
    const backup = await cluster.backup();
    await cluster.loseMajority(0, 1, 2);
    expect(await cluster.logged('the majority is lost')).toContain('k8sop-raft restore with a backup');
    expect((await cluster.restore(0)).err).toContain('no running replica has the state of generation 1');
    const results = await Promise.all([0, 1].map((ordinal) => cluster.restore(ordinal, backup)));
    expect(new Set(results.map(({ code }) => code))).toEqual(new Set([0, 1]));
    await cluster.formed(2, 3);
    expect(await cluster.nextGrant()).toMatchObject({ generation: 2, state: { a: '1' } });
  });
});

describe.concurrent('k8sop-raft recover --keep-state', { timeout: 180_000 }, () => {
  it('is the way out that the log of a lost majority gives, and says which writes can be lost', async ({ expect }) => {
    await using cluster = await clusterWith(3, { a: '1' });
    await cluster.loseMajority(0, 1);
    expect(await cluster.logged('the majority is lost')).toMatch(
      /keep the state of replica 2.*recover .* --keep-state"/,
    );
    expect((await cluster.restore(0)).err).toContain(
      'this replica lacks the state of generation 1; run the command in replica 2',
    );
    expect((await cluster.restore(2, undefined, ['other'])).err).toContain('and not to default/other');
    expect(await cluster.restore(2, undefined, [cluster.name, '--namespace', 'default'])).toMatchObject({
      code: 1,
      out: expect.stringContaining('Writes that only other disks had are lost'),
    });
    expect(await cluster.record()).toMatchObject({ generation: 1 });
  });

  it('does not take silence for a lost majority', async ({ expect }) => {
    await using cluster = await clusterWith(3, { a: '1' });
    await cluster.kill(0, 1);
    await cluster.logged('raft: no leader');
    const { err } = await cluster.restore(2, undefined, ['--accept-data-loss', '--wait', '100ms']);
    expect(err).toContain('nothing was changed: the majority is not proven to be lost');
  });

  it('rejects a survivor that lacks committed writes, and names the better one', async ({ expect }) => {
    await using cluster = await clusterWith(5, { a: '1' });
    await cluster.kill(3);
    await cluster.put('b', '2');
    await cluster.loseMajority(0, 1, 2);
    await cluster.start(3);
    await cluster.logged('the majority is lost');
    expect((await cluster.restore(3)).err).toContain(
      'lacks committed writes that another has; run the command in replica 4',
    );
    expect(await cluster.restore(4)).toMatchObject({ code: 0 });
    await cluster.formed(2, 5);
    expect(await cluster.nextGrant()).toMatchObject({ state: { a: '1', b: '2' } });
  });

  /** An old disk that knows no leader for two seconds rejoins as a new member. That is safe too, but then no old majority is left. */
  const neverDiscard: Interceptor = (step, run) => (step === 'discard' ? new Promise(() => {}) : run());

  // Invariant `growing-tokens`.
  it.for(['intact', 'outdated'] as const)(
    'keeps a majority of old disks from taking back a ConfigMap that was %s',
    async (fate, { expect }) => {
      await using cluster = await clusterWith(3, { a: '1' });
      const first = await cluster.record();
      const copyOf = (ordinal: number): string => `${cluster.dataDir(ordinal)}-copy`;
      await cluster.kill(0, 1);
      for (const ordinal of [0, 1]) await cp(cluster.dataDir(ordinal), copyOf(ordinal), { recursive: true });
      await cluster.loseMajority(0, 1);
      expect(await cluster.restore(2)).toMatchObject({ code: 0 });
      const recovered = await cluster.formed(2, 3);
      await cluster.overwrite({ intact: recovered, outdated: first }[fate]);
      await cluster.record(({ generation }) => generation === 2);

      await cluster.kill(0, 1, 2);
      for (const ordinal of [0, 1]) {
        await rm(cluster.dataDir(ordinal), { recursive: true });
        await cp(copyOf(ordinal), cluster.dataDir(ordinal), { recursive: true });
        cluster.interceptors.set(ordinal, neverDiscard);
      }
      await cluster.start(0, 1);
      await cluster.logged('no earlier generation replaces a restored one');
      expect(await cluster.record()).toMatchObject({ generation: 2, restored: true });
      await vi.waitFor(() => expect(cluster.backup()).rejects.toThrow('this leader has stopped writing'), patience);
    },
  );
});
