import { once } from 'node:events';
import type { AddressInfo } from 'node:net';
import { expect, it } from 'vitest';
import { createHttpApi, type HttpApiOptions } from '../src/http-api.ts';

it.each([
  ['a value that is not UTF-8', '/kv/a', Uint8Array.of(0xff, 1), 400],
  ['a key with an invalid escape', '/kv/50%', 'b', 400],
  ['a key with slashes', '/kv/a//x', 'b', 404],
])('rejects %s before it needs Raft', async (_, path, body, status) => {
  await using server = createHttpApi({} as HttpApiOptions).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  const response = await fetch(`http://127.0.0.1:${port}${path}`, { method: 'PUT', body });
  expect(response.status).toBe(status);
});
