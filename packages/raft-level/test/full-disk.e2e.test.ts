/**
 * Disks that really fill up. Each scenario (`full-disk-node.ts`) runs in a process with a mount namespace and a small
 * file system of its own, which is removed with it; where mounting is not allowed, a limit on the size of files is used
 * instead.
 */
import { spawnSync } from 'node:child_process';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { newDirectory, openStore, removeDirectories, reopen, signal } from './data-directory.ts';

afterAll(removeDirectories);

const smallDisk = 'mount -t tmpfs -o size=80m k8sop "$0" && exec "$@"';
const shortFiles = 'trap "" XFSZ; ulimit -f 1024; exec "$@"';
const node = [process.execPath, '--conditions=@k8sop/source', join(import.meta.dirname, 'full-disk-node.ts')];

const mountable = spawnSync('unshare', ['-rm', 'sh', '-c', 'mount -t tmpfs k8sop "$0"', tmpdir()]).status === 0;
const where = mountable ? '' : ' (skipped: needs a mount namespace of its own, `unshare -rm`)';

/** @returns what the scenario's process printed */
function runScenario(scenario: string): unknown {
  const directory = newDirectory();
  const command = [smallDisk, directory, ...node, scenario, directory];
  return resultOf(spawnSync('unshare', ['-rm', 'sh', '-c', ...command], { encoding: 'utf8', timeout: 110_000 }));
}

function resultOf({ status, stdout, stderr }: { status: number | null; stdout: string; stderr: string }): unknown {
  expect({ status, stderr }).toMatchObject({ status: 0 });
  return JSON.parse(stdout);
}

describe.skipIf(!mountable)(`a full disk${where}`, { timeout: 120_000 }, () => {
  it('in mid-write stops all writes: nothing is acknowledged after a partial record, and everything before it is recovered', () => {
    const result = runScenario('taken-meanwhile') as { acknowledged: number };
    const { acknowledged } = result;
    expect(acknowledged).toBeGreaterThan(1);
    expect(result).toEqual({
      acknowledged,
      refusal: 'STORAGE_FAILED',
      afterwards: 'STORAGE_FAILED', // although there was room again
      vote2: 'STORAGE_FAILED',
      whileFull: [{ refused: 'STORAGE_FULL' }, { refused: 'STORAGE_FULL' }],
      files: ['FORMAT', 'log', 'meta', 'snapshots'], // nothing was quarantined or deleted
      found: { lastIndex: acknowledged, term: 1, whole: acknowledged },
    });
  });

  it('can be backed up once its node has stopped, also read-only, and keeps no file of a failed backup or restore', () => {
    expect(runScenario('backup')).toEqual({
      whileRunning: [expect.stringContaining('is in use'), expect.stringContaining('is in use')],
      ontoFullDisk: 'STORAGE_FULL',
      restore: 'STORAGE_FULL',
      files: { backups: ['full', 'read-only'], disk: ['data', 'filler', 'read-only', 'restored'], target: [] },
    });
  });

  it('keeps no file of a restore that finds no room to create its store', () => {
    const directory = newDirectory();
    const options = { directory, file: join(import.meta.dirname, 'golden/format-1.backup'), id: 1 };
    const script = `const { restoreDataDirectory } = await import('${new URL('../src/index.ts', import.meta.url).href}');
      const code = await restoreDataDirectory(${JSON.stringify(options)}).catch((error) => error.code);
      console.log(JSON.stringify({ code, files: fs.readdirSync(${JSON.stringify(directory)}) }));`;
    const command = [smallDisk.replace('size=80m', 'nr_inodes=7'), directory, ...node.slice(0, 2), '--eval', script];
    const result = resultOf(spawnSync('unshare', ['-rm', 'sh', '-c', ...command], { encoding: 'utf8' }));
    expect(result).toEqual({ code: 'STORAGE_FULL', files: [] });
  });

  it('that the log itself fills still accepts votes, the snapshot and the compaction that empty it', () => {
    const result = runScenario('own-growth') as { acknowledged: number };
    const { acknowledged } = result;
    expect(result).toEqual({
      acknowledged,
      refusal: 'STORAGE_FULL',
      still: { vote: 'done', snapshot: 'done', compact: 'done' },
      never: { append: 'STORAGE_FULL', vote: 'STORAGE_FULL', snapshot: 'STORAGE_FULL' },
      lastIndex: acknowledged,
      term: 2,
      found: { lastIndex: acknowledged, term: 2, snapshot: 1 },
    });
  });

  it('during the removal of compacted entries also stops all writes', () => {
    expect(runScenario('removal-fails')).toEqual({
      afterwards: 'STORAGE_FAILED',
      firstIndex: 20_000,
      lastIndex: 20_000,
      goesOn: 'done',
    });
  });

  it('fails only a snapshot; a received one is resumed', () => {
    expect(runScenario('snapshots')).toMatchObject({
      ownRefused: ['STORAGE_FULL', 'STORAGE_FULL'],
      left: 1, // the finished one
      goesOn: 'done',
      receivedRefused: 'STORAGE_FULL',
      resumed: true,
      finished: 'done',
      installed: 'done',
      kept: { lastIndex: 2, term: 1, whole: 1 },
      receivedLast: 1,
    });
  });

  it('at the very first start leaves a directory that opens as new', () => {
    expect(runScenario('first-open')).toEqual({
      whileFull: [{ refused: 'STORAGE_FULL' }, { refused: 'STORAGE_FULL' }],
      found: { lastIndex: 0, term: 0, whole: 0 },
    });
  });
});

describe('a file size limit that the free space does not show', { timeout: 120_000 }, () => {
  it('stops all writes at the first write that fails, and loses nothing acknowledged', async () => {
    const directory = newDirectory();
    const command = ['-c', shortFiles, 'sh', ...node, 'file-limit', directory];
    const result = resultOf(spawnSync('sh', command, { encoding: 'utf8', timeout: 110_000 })) as {
      acknowledged: number;
    };
    const { acknowledged } = result;
    expect(result).toEqual({ acknowledged, refusal: 'STORAGE_FAILED', afterwards: 'STORAGE_FAILED' });
    expect(acknowledged).toBeGreaterThan(1);
    const found = await reopen(join(directory, 'data'));
    expect(found).toMatchObject({ state: { lastIndex: acknowledged } });
    await using store = await openStore(join(directory, 'data'));
    await store.saveHardState({ term: 2, vote: 1, promiseMs: 150 }, { signal });
  });
});
