import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import { ProgramGroup } from './program-group.ts';

async function groupWith(onExit: (error: Error) => void): Promise<ProgramGroup> {
  const directory = await mkdtemp(join(tmpdir(), 'k8sop-programs-'));
  onTestFinished(() => rm(directory, { recursive: true }));
  return new ProgramGroup(directory, onExit);
}

it('reports a program that exits with the end of its log, and stops the others', async () => {
  const exit = Promise.withResolvers<Error>();
  const group = await groupWith(exit.resolve);
  group.run('sleep', ['600']);
  const [other] = group.processes;
  group.run('sh', ['-c', 'echo unknown controller >&2; exit 1']);
  expect((await exit.promise).message).toBe('sh exited with code 1. The end of its log:\nunknown controller\n');
  expect(other?.signalCode).toBe('SIGKILL');
});

it('does not report the programs that it has stopped', async () => {
  const onExit = vi.fn<(error: Error) => void>();
  const group = await groupWith(onExit);
  group.run('sleep', ['600']);
  group.run('sleep', ['600']);
  expect((await group.stop()).map(({ signalCode }) => signalCode)).toEqual(['SIGKILL', 'SIGKILL']);
  expect(onExit).not.toHaveBeenCalled();
});
