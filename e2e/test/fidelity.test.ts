/** With the programs of Kubernetes on the PATH, as `.ci/run` installs them; CONTRIBUTING.md says how. */
import { expect, it } from 'vitest';
import { compareServers } from '../fidelity/compare.ts';
import type { ApiRequest } from '../fidelity/exchange.ts';
import { requests } from '../fidelity/requests.ts';
import { ControlPlane, findControlPlane } from '../harness/control-plane.ts';

const programs = findControlPlane();
const unless =
  programs === undefined ? ' (skipped: etcd, kube-apiserver and kube-controller-manager are not on the PATH)' : '';

/** Only a real API server exposes metrics of etcd, so this request shows that the comparison detects a difference. */
const control: ApiRequest = { title: 'control', method: 'GET', path: '/metrics' };

it.skipIf(programs === undefined)(
  `the embedded API server responds as a real one does${unless}`,
  async ({ signal }) => {
    await using plane = await ControlPlane.start(programs as NonNullable<typeof programs>, signal);
    const differences = await compareServers(plane.access, [...requests, control], signal);
    expect(differences.filter(({ request }) => request !== control.title)).toEqual([]);
    expect(differences.map(({ request, field }) => `${request} ${field}`)).toEqual(['control body']);
  },
  180_000,
);
