/** The embedded API server has no kubelet, so a plain HTTP server responds to the requests for logs. */
import { once } from 'node:events';
import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { HttpKubeClient } from '@k8sop/runtime';
import { systemClock } from '@k8sop/runtime/internal';
import { expect, it } from 'vitest';
import { logOf, type Pod } from '../src/commands/installation/pods.ts';
import { clusterOf } from '../../../../e2e/models/deploy/commands.ts';

const restarted = {
  metadata: { namespace: 'shop', name: 'shop-0' },
  status: {
    containerStatuses: [
      { name: 'operator', restartCount: 1, state: { running: {} }, lastState: { terminated: { exitCode: 1 } } },
    ],
  },
} as unknown as Pod;

function kubelet(previous: string): Server {
  return createServer(({ url }, response) =>
    response.end(url?.includes('previous=true') ? previous : 'Error: second run'),
  );
}

it.each([
  ['Error: first run', 'Error: first run'],
  ['unable to retrieve container logs for containerd://7e11', 'Error: second run'],
  ['failed to try resolving symlinks in path "/var/log/pods/shop/operator/0.log"', 'Error: second run'],
])('if the previous log of a restarted container is "%s", deploy prints "%s"', async (previous, printed) => {
  await using server = kubelet(previous);
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const credentials = { server: `http://127.0.0.1:${(server.address() as AddressInfo).port}`, tls: {}, headers: {} };
  const auth = { credentials: async () => credentials, refresh: async () => false };
  await using client = new HttpKubeClient({ auth });
  const { signal } = new AbortController();
  expect(await logOf(restarted, clusterOf({ client, clock: systemClock, signal }))).toBe(
    `\nthe log of shop-0, which exited with code 1, ends with:\n  ${printed}`,
  );
});
