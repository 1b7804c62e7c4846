/** Read-only data directories: the error that a node reports, and what `k8sop-raft` can still print. */
import { spawnSync } from 'node:child_process';
import { chmodSync, mkdirSync, mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { RaftConfig, RaftNodeManager } from '@k8sop/operator';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { freePorts } from '../../../raft-grpc/test/free-ports.ts';
import { RaftCommand } from './raft-command.ts';

const directory = mkdtempSync(join(tmpdir(), 'k8sop-read-only-'));
const empty = join(directory, 'empty');
const used = join(directory, 'used');
const program = join(import.meta.dirname, '../fixtures/opening-node.ts');

/** Remounts `$0` read-only, in a mount namespace that lasts as long as the command. */
const readOnly = 'mount --bind "$0" "$0" && mount -o remount,bind,ro "$0" && exec "$@"';
/** Also leaves no writable directory for temporary files, as in a container with `readOnlyRootFilesystem`. */
const readOnlyRoot = `export TMPDIR="$0" && mount -t tmpfs -o ro k8sop /dev/shm && ${readOnly}`;

function inNamespace(script: string, dataDir: string, command: readonly string[]): ReturnType<typeof run> {
  return run('unshare', ['-rm', 'sh', '-c', script, dataDir, ...command]);
}

function run(file: string, args: readonly string[]): { status: number | null; stdout: string; stderr: string } {
  return spawnSync(file, args, { encoding: 'utf8', timeout: 60_000 });
}

chmodSync(directory, 0o755);
mkdirSync(empty, { mode: 0o700 });
const mountable = inNamespace(readOnly, empty, ['true']).status === 0;
const asNobody = ['--reuid', '65534', '--clear-groups'];
const checkAccess = 'test -r "$1" && test -r "$2" && "$0" --version';
const canDropPrivileges =
  run('setpriv', [...asNobody, 'sh', '-c', checkAccess, process.execPath, program, directory]).status === 0;
const mountSkipNote = mountable ? '' : ' (skipped: needs a mount namespace of its own, `unshare -rm`)';
const userSkipNote = canDropPrivileges
  ? ''
  : ' (skipped: needs to become a user who can read this checkout, `setpriv --reuid`)';
const node = [process.execPath, '--conditions=@k8sop/source', program];

let command: RaftCommand;

beforeAll(async () => {
  command = await RaftCommand.build();
  const [port = 0] = await freePorts(1);
  const config = new RaftConfig('sealed')
    .nodeId(0)
    .peers({ 0: `127.0.0.1:${port}` })
    .host('127.0.0.1')
    .bootstrap('expect');
  await using one = RaftNodeManager.withLevel(config, used);
  await one.start();
  await one.bootstrapOrJoin();
  await one.election.waitForLeadership({ signal: AbortSignal.timeout(20_000) });
}, 120_000);
afterAll(async () => {
  await command[Symbol.asyncDispose]();
  rmSync(directory, { recursive: true, force: true });
});

describe.skipIf(!mountable)(`on a read-only file system${mountSkipNote}`, () => {
  it.each([
    { what: 'an empty directory', dataDir: empty },
    { what: 'its own directory', dataDir: used },
  ])(
    '$what: the node does not start, and the error names what to check',
    ({ dataDir }) => {
      const before = new Set(readdirSync(dataDir, { recursive: true, encoding: 'utf8' }));
      const { status, stderr } = inNamespace(readOnly, dataDir, [...node, dataDir]);
      expect({ status, stderr }).toEqual({
        status: 1,
        stderr: expect.stringMatching(
          new RegExp(
            `^STORAGE_FAILED data directory ${dataDir} is not writable \\(EROFS.*; check owner, mode and mount\n$`,
          ),
        ),
      });
      expect(new Set(readdirSync(dataDir, { recursive: true, encoding: 'utf8' }))).toEqual(before);
    },
    90_000,
  );

  it('a missing directory: the node does not start, and the error asks for a volume', () => {
    const missing = join(empty, 'data/raft');
    const { status, stderr } = inNamespace(readOnly, empty, [...node, missing]);
    expect({ status, stderr }).toEqual({
      status: 1,
      stderr: `STORAGE_FAILED data directory ${missing} cannot be created; mount a volume there that can be written\n`,
    });
  }, 90_000);

  it.each(['status', 'inspect'])(
    'k8sop-raft %s still reads the directory',
    (what) => {
      const { status, stdout, stderr } = inNamespace(readOnly, used, [...command.line, what, used]);
      expect({ status, stderr }).toEqual({ status: 0, stderr: '' });
      expect(stdout).toMatch(/cluster +[0-9a-f]{16}/);
    },
    90_000,
  );

  it('k8sop-raft suggests TMPDIR if no directory is writable', () => {
    const { status, stdout } = inNamespace(readOnlyRoot, used, [...command.line, 'inspect', used]);
    expect(status).toBe(1);
    expect(stdout).toContain('set TMPDIR to a writable directory');
    expect(stdout).toMatch(/cluster +[0-9a-f]{16}/); // it still prints what needs no temporary copy
  }, 90_000);
});

describe.skipIf(!canDropPrivileges)(`as a user without the permission${userSkipNote}`, () => {
  it.each([
    { what: 'write it', dataDir: empty },
    { what: 'create it', dataDir: join(directory, 'missing') },
  ])(
    '$what: the node does not start, and the error names what to check',
    ({ dataDir }) => {
      const { status, stderr } = run('setpriv', [...asNobody, ...node, dataDir]);
      expect({ status, stderr }).toEqual({
        status: 1,
        stderr: expect.stringMatching(
          new RegExp(
            `^STORAGE_FAILED data directory ${dataDir} is not writable \\(EACCES.*; check owner, mode and mount\n$`,
          ),
        ),
      });
      expect(new Set(readdirSync(directory))).toEqual(new Set(['empty', 'used']));
    },
    90_000,
  );
});
