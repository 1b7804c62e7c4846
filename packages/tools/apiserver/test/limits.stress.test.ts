/** Limits that only a large load reaches. */
import { describe, expect, it } from 'vitest';
import { startApiServer } from '../src/index.ts';
import { ApiClient, configMap } from './api-client.ts';

const path = '/api/v1/namespaces/default/configmaps';

it('reports at most a thousand of a million errors', async () => {
  await using api = await startApiServer();
  await using client = new ApiClient(api);
  const metadata = { name: 'wrong', finalizers: Array.from({ length: 1_000_000 }, () => '') };
  const { status, body } = await client.create(path, { apiVersion: 'v1', kind: 'ConfigMap', metadata });
  expect([status, body.reason, body.details.causes.length]).toEqual([422, 'Invalid', 1_000]);
});

describe.each([
  { http2: false, name: 'HTTP/1.1' },
  { http2: true, name: 'HTTP/2' },
])('over $name', ({ http2 }) => {
  it('disconnects a watcher with more than 8 MiB unsent, and only that one', async () => {
    await using api = await startApiServer();
    await using client = new ApiClient(api, { http2 });
    const stuck = await client.open('GET', `${path}?watch=1`);
    stuck.body.on('error', () => undefined);
    const lively = await client.watch(`${path}?watch=1`);
    const text = 'x'.repeat(1_000_000);
    const names = Array.from({ length: 24 }, (_, index) => `cut-${index}`);
    for (const name of names) {
      await client.create(path, configMap(name, { text }));
      await lively.take(1);
    }
    const received = stuck.body.text();
    await expect(received).rejects.toThrow(/closed|terminated|aborted|ECONNRESET/);
    await client.create(path, configMap('after'));
    expect((await lively.take(1))[0]?.object.metadata.name).toBe('after');
    lively.close();
  });
});
