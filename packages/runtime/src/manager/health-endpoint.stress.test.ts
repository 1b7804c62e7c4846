import { once } from 'node:events';
import { connect } from 'node:net';
import { expect, it, onTestFinished } from 'vitest';
import { startHealthEndpoint } from './health-endpoint.ts';

it('responds however many idle connections are open, and closes those that send nothing', async () => {
  const endpoint = await startHealthEndpoint({
    port: 0,
    host: '127.0.0.1',
    live: () => [],
    ready: () => [],
    leader: () => ({ ok: true }),
    metrics: async () => ({ contentType: '', body: '' }),
  });
  onTestFinished(() => endpoint.close());
  const idleSockets = Array.from({ length: 300 }, () =>
    connect(endpoint.port, '127.0.0.1')
      .on('error', () => {})
      .resume(),
  );
  const ended = idleSockets.map((socket) => once(socket, 'close'));
  await Promise.all(idleSockets.map((socket) => once(socket, 'connect')));
  expect(await fetch(`http://127.0.0.1:${endpoint.port}/healthz`)).toMatchObject({ status: 200 });
  await Promise.all(ended); // Node's own limit is a minute or more, which exceeds the test's timeout
});
