import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { sharedControlPlane } from '../harness/shared-control-plane.ts';
import { allKept, startCheck } from './check-process.ts';

it('every guarantee holds on a real control plane', async () => {
  const directory = await mkdtemp(join(tmpdir(), 'k8sop-real-control-plane-'));
  await using plane = await sharedControlPlane();
  const { code, stdout } = await startCheck(plane.kubeconfig, directory).ended;
  expect(JSON.parse(stdout)).toEqual(allKept);
  expect(code).toBe(0);
  await rm(directory, { recursive: true });
}, 180_000);
