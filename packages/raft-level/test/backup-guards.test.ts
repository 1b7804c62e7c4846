/** The checks of backups and restores against other processes. Node's file calls are replaced to place those at an exact moment. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { access, copyFile, readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, afterEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { formatLine, formatVersion } from '../src/format-version.ts';
import { backupDataDirectory, restoreDataDirectory, writeBackupFile } from '../src/index.ts';
import { flipBit, newDirectory, removeDirectories, reopen } from './data-directory.ts';

vi.mock(import('node:fs/promises'), async (original) => {
  const files = await original();
  return {
    ...files,
    access: vi.fn<typeof access>(files.access),
    copyFile: vi.fn<typeof copyFile>(files.copyFile),
    readdir: vi.fn<typeof readdir>(files.readdir) as never,
  };
});

afterEach(() => void vi.resetAllMocks());
afterAll(removeDirectories);

const fixture = join(import.meta.dirname, 'golden/format-1.backup');
const newFile = (): string => join(newDirectory(), 'backup');

async function restored(): Promise<string> {
  const directory = newDirectory();
  await restoreDataDirectory({ file: fixture, directory, id: 2 });
  return directory;
}

async function lockInAnotherProcess(directory: string): Promise<void> {
  const program = `await new (require('classic-level').ClassicLevel)(process.argv[1]).open(); console.log('open'); process.stdin.resume();`;
  const other = spawn(process.execPath, ['-e', `(async () => { ${program} })()`, join(directory, 'log')], {
    cwd: import.meta.dirname,
  });
  onTestFinished(async () => {
    other.kill('SIGKILL');
    await once(other, 'exit');
  });
  await once(other.stdout, 'data');
}

describe('backupDataDirectory', () => {
  it('rejects a directory that another process has locked', async () => {
    const directory = await restored();
    await lockInAnotherProcess(directory);
    await expect(backupDataDirectory({ directory, file: newFile() })).rejects.toThrow('is in use; stop its node');
  });

  it('rejects a read-only directory that another process has locked', async () => {
    const directory = await restored();
    await lockInAnotherProcess(directory);
    vi.mocked(access).mockRejectedValue(new Error('EROFS'));
    await expect(backupDataDirectory({ directory, file: newFile() })).rejects.toThrow('is in use; stop its node');
  });

  it('rejects a directory whose watermark changes during the copy', async () => {
    const directory = await restored();
    const watermark = join(directory, 'meta/watermark');
    vi.mocked(copyFile).mockImplementation(async (from, to) => {
      writeFileSync(to, readFileSync(from));
      for (const copied of [watermark].filter((path) => path === from)) flipBit(copied, 35);
    });
    await expect(backupDataDirectory({ directory, file: newFile() })).rejects.toThrow('is in use; stop its node');
  });

  it('rejects a newer format', async () => {
    const directory = await restored();
    writeFileSync(join(directory, 'FORMAT'), formatLine(formatVersion + 1));
    await expect(backupDataDirectory({ directory, file: newFile() })).rejects.toMatchObject({
      code: 'STORAGE_FORMAT_NEWER',
    });
  });
});

it('restoreDataDirectory keeps a store that appears after it has found the directory empty', async () => {
  const directory = await restored();
  const before = await reopen(directory);
  vi.mocked(readdir).mockResolvedValueOnce([]);
  await expect(restoreDataDirectory({ file: fixture, directory, id: 1 })).rejects.toThrow('is not empty');
  expect(await reopen(directory)).toEqual(before);
});

describe('writeBackupFile', () => {
  it('rejects an existing file before it reads the backup', async () => {
    const file = newFile();
    writeFileSync(file, 'earlier');
    const read = vi.fn<() => AsyncIterator<Uint8Array>>(async function* () {});
    await expect(writeBackupFile(file, { [Symbol.asyncIterator]: read })).rejects.toThrow('give the backup a new name');
    expect(read).not.toHaveBeenCalled();
  });

  it('keeps a file that appears while it writes', async () => {
    const folder = newDirectory();
    const file = join(folder, 'backup');
    async function* overtaken(): AsyncIterable<Uint8Array> {
      writeFileSync(file, 'faster');
      yield Uint8Array.of(1);
    }
    await expect(writeBackupFile(file, overtaken())).rejects.toThrow('give the backup a new name');
    expect([readdirSync(folder), readFileSync(file, 'utf8')]).toEqual([['backup'], 'faster']);
  });
});
