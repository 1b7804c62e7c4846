/** With the programs of Kubernetes on the PATH, as `.ci/run` installs them; CONTRIBUTING.md says how. */
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { ControlPlane, findControlPlane } from '../harness/control-plane.ts';
import { allKept, startCheck } from './check-process.ts';

const programs = findControlPlane();
const unless =
  programs === undefined ? ' (skipped: etcd, kube-apiserver and kube-controller-manager are not on the PATH)' : '';

it.skipIf(programs === undefined)(
  `every promise is kept on a real control plane${unless}`,
  async ({ signal }) => {
    const directory = await mkdtemp(join(tmpdir(), 'k8sop-real-control-plane-'));
    await using plane = await ControlPlane.start(programs as NonNullable<typeof programs>, signal);
    const { code, stdout } = await startCheck(plane.kubeconfig, directory).ended;
    expect(JSON.parse(stdout)).toEqual(allKept);
    expect(code).toBe(0);
    await rm(directory, { recursive: true });
  },
  180_000,
);
