/** Requests are JSON text, because the embedded API server rounds large integers itself. */
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { customResource, Operator, Raw, Type } from '@k8sop/operator';
import { partsOf } from '@k8sop/operator-core';
import { HttpKubeClient } from '@k8sop/runtime';
import { noMetrics, silentLogger } from '@k8sop/runtime/internal';
import { reviewHandler } from '@k8sop/webhooks/server';
import { describe, expect, it } from 'vitest';

const spec = Type.Object({ config: Type.Optional(Raw()), copy: Type.Optional(Raw()) });
const Collector = customResource({ group: 'example.com', version: 'v1', kind: 'Collector', spec });
const collectors = Operator.for(Collector).reconcile(async () => {});
const cached = await readByClient('{"account":823456789012345678}');

/** A collector's config, as the cache reads it. */
async function readByClient(config: string): Promise<unknown> {
  await using api = createServer((_request, response) => response.end(`{"metadata":{},"spec":{"config":${config}}}`));
  await once(api.listen(0, '127.0.0.1'), 'listening');
  const credentials = { server: `http://127.0.0.1:${(api.address() as AddressInfo).port}`, tls: {}, headers: {} };
  await using client = new HttpKubeClient({
    auth: { credentials: async () => credentials, refresh: async () => false },
  });
  const found = await client.get(Collector, { namespace: 'default', name: 'a' }, new AbortController());
  return found?.spec.config;
}

async function review(operator: object, path: string, specText: string) {
  const specs = partsOf(operator).controllers.map((controller) => controller.spec);
  const ports = { logger: silentLogger, metrics: noMetrics, operator: new Promise<never>(() => {}) };
  const object = `{"apiVersion":"example.com/v1","kind":"Collector","metadata":{},"spec":${specText}}`;
  const { body } = await reviewHandler(specs, ports)(
    path,
    `{"request":{"uid":"1","operation":"CREATE","object":${object}}}`,
  );
  const { response } = JSON.parse(body) as { response: { patch?: string } };
  return { ...response, patch: atob(response.patch ?? '') };
}

describe('a mutator', () => {
  const mutate = (failurePolicy: 'Fail' | 'Ignore', copy: (config: unknown) => unknown, specText = '{}') => {
    const operator = collectors.mutate(Collector, { on: ['CREATE'], failurePolicy }, ({ object }) => {
      Object.assign(object.spec, { copy: copy(object.spec.config) });
    });
    return review(operator, '/default/mutate-1.collectors.example.com.collectors.example.com', specText);
  };

  it.each([
    ['number', cached, 'spec.copy.account'],
    ['string', JSON.stringify(cached), 'spec.copy'],
  ])('fails if it writes a rounded integer in a %s', async (_form, value, field) => {
    const message = expect.stringMatching(`${field} would be written rounded.*in quotes inside a Raw`);
    expect(await mutate('Fail', () => value)).toMatchObject({ allowed: false, status: { message }, patch: '' });
  });

  it('changes nothing then, if its failurePolicy is Ignore', async () => {
    const warnings = [expect.stringContaining('rounded')];
    expect(await mutate('Ignore', () => cached)).toMatchObject({ allowed: true, warnings, patch: '' });
  });

  it('copies an integer of the request exactly, also one that the cache has rounded', async () => {
    const { patch } = await mutate('Fail', (config) => config, '{"config":{"account":823456789012345678}}');
    expect(patch).toBe('[{"op":"add","path":"/spec/copy","value":{"account":823456789012345678}}]');
  });
});

it('.defaults() fails if it fills in a rounded integer', async () => {
  const operator = collectors.defaults(() => ({ spec: { copy: cached } }));
  expect(await review(operator, '/default/collectors.example.com', '{}')).toMatchObject({
    allowed: false,
    status: { message: expect.stringContaining('spec.copy.account would be written rounded') },
  });
});
