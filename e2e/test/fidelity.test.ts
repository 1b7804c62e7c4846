import { expect, it } from 'vitest';
import { compareServers } from '../fidelity/compare.ts';
import type { ApiRequest } from '../fidelity/exchange.ts';
import { requests } from '../fidelity/requests.ts';
import { ControlPlane } from '../harness/control-plane.ts';

/** Only a real API server exposes metrics of etcd, so this request shows that the comparison detects a difference. */
const control: ApiRequest = { title: 'control', method: 'GET', path: '/metrics' };

it('the embedded API server responds as a real one does', async ({ signal }) => {
  await using plane = await ControlPlane.start(signal);
  const differences = await compareServers(plane.access, [...requests, control], signal);
  expect(differences.filter(({ request }) => request !== control.title)).toEqual([]);
  expect(differences.map(({ request, field }) => `${request} ${field}`)).toEqual(['control body']);
}, 180_000);
