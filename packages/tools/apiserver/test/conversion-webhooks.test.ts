/** Custom resources whose versions differ in shape, with a real webhook between them. */
import { afterEach, beforeAll, describe, expect, it } from 'vitest';
import { serveTests } from './serve-tests.ts';
import { type WebhookHandler, serveWebhooks } from './webhook-server.ts';

interface Place {
  readonly apiVersion: string;
  readonly metadata: { readonly labels?: object };
  readonly spec: { readonly address?: string; readonly host?: string; readonly port?: number };
}

/** v1 has one field, `address`, for what are `host` and `port` in v2. */
function convertPlace(place: Place, apiVersion: string): object {
  const { address = '', host, port } = place.spec;
  const [name, number] = address.split(':');
  const spec = apiVersion.endsWith('/v1') ? { address: `${host}:${port}` } : { host: name, port: Number(number) };
  return { ...place, apiVersion, spec };
}

let handler: WebhookHandler;
const convert: WebhookHandler = ({ objects, desiredAPIVersion }) => ({
  result: { status: 'Success' },
  convertedObjects: objects.map((object: Place) => convertPlace(object, desiredAPIVersion)),
});
handler = convert;
const hooks = await serveWebhooks({ '/convert': (request, response) => handler(request, response) });
const { client } = await serveTests();

const spec = (...fields: readonly string[]): object => ({
  type: 'object',
  properties: { spec: { type: 'object', properties: Object.fromEntries(fields.map((name) => [name, typeOf[name]])) } },
});
const typeOf: Readonly<Record<string, object>> = {
  address: { type: 'string' },
  host: { type: 'string' },
  port: { type: 'integer' },
  zones: { type: 'object', additionalProperties: { type: 'integer' } },
  limits: { type: 'object', properties: { rate: { type: 'integer', default: 5 } } },
};
const definitions = '/apis/apiextensions.k8s.io/v1/customresourcedefinitions';
const [v1, v2] = ['v1', 'v2'].map((version) => `/apis/example.com/${version}/namespaces/default/places`) as [
  string,
  string,
];

beforeAll(async () => {
  await client.create(definitions, {
    metadata: { name: 'places.example.com' },
    spec: {
      group: 'example.com',
      scope: 'Namespaced',
      names: { plural: 'places', kind: 'Place' },
      conversion: {
        strategy: 'Webhook',
        webhook: {
          conversionReviewVersions: ['v1'],
          clientConfig: { url: `${hooks.url}/convert`, caBundle: hooks.caBundle },
        },
      },
      versions: [
        { name: 'v1', served: true, storage: true, schema: { openAPIV3Schema: spec('address') } },
        {
          name: 'v2',
          served: true,
          storage: false,
          schema: { openAPIV3Schema: spec('host', 'port', 'zones', 'limits') },
          selectableFields: [{ jsonPath: '.spec.host' }],
        },
      ],
    },
  });
  while ((await client.get(v2)).status !== 200);
});

const newPlace = (name: string): object => ({
  apiVersion: 'example.com/v2',
  kind: 'Place',
  metadata: { name },
  spec: { host: name, port: 1 },
});

const place = (name: string, address = `${name}:80`, metadata: object = {}): object => ({
  apiVersion: 'example.com/v1',
  kind: 'Place',
  metadata: { name, ...metadata },
  spec: { address },
});

afterEach(async () => {
  handler = convert;
  await client.delete(v1);
});

describe('an object in another version than the stored one', () => {
  it('is converted on get and on list', async () => {
    await client.create(v1, place('a'));
    await client.create(v1, place('b'));
    expect((await client.get(`${v2}/a`)).body).toMatchObject({
      apiVersion: 'example.com/v2',
      metadata: { name: 'a', resourceVersion: expect.any(String) },
      spec: { host: 'a', port: 80 },
    });
    const { items } = (await client.get(v2)).body;
    expect(items.map((item: Place) => item.spec)).toEqual([
      { host: 'a', port: 80 },
      { host: 'b', port: 80 },
    ]);
    const { body } = await client.get(`${v2}?fieldSelector=spec.host=b`);
    expect(body.items).toMatchObject([{ metadata: { name: 'b' } }]);
  });

  it('is converted on write, and returned as it is stored', async () => {
    const { body } = await client.create(v2, newPlace('c'));
    expect(body).toMatchObject({ apiVersion: 'example.com/v2', spec: { host: 'c', port: 1 } });
    expect((await client.merge(`${v2}/c`, { spec: { port: 2 } })).body.spec).toEqual({ host: 'c', port: 2 });
    const stored = (await client.get(`${v1}/c`)).body;
    expect(stored).toMatchObject({ metadata: { generation: 2 }, spec: { address: 'c:2' } });
    const unchanged = await client.merge(`${v2}/c`, { spec: { port: 2 } });
    expect(unchanged.body.metadata.resourceVersion).toBe(stored.metadata.resourceVersion);
  });

  it('is deleted immediately, or when its finalizers are removed', async () => {
    await client.create(v1, place('d', 'd:1', { finalizers: ['example.com/x'] }));
    const { body } = await client.delete(`${v2}/d`);
    expect(body).toMatchObject({ metadata: { deletionTimestamp: expect.any(String) }, spec: { host: 'd' } });
    expect((await client.merge(`${v2}/d`, { metadata: { finalizers: null } })).status).toBe(200);
    expect((await client.get(`${v1}/d`)).status).toBe(404);
  });

  it('has managers that own fields in the version that they write', async () => {
    const headers = { 'content-type': 'application/apply-patch+yaml' };
    const one = { apiVersion: 'example.com/v1', kind: 'Place', spec: { address: 'm:1' } };
    await client.send('PATCH', `${v1}/m?fieldManager=one`, { headers, body: one });
    const apply = (fields: object, query: string): ReturnType<typeof client.get> => {
      const body = { apiVersion: 'example.com/v2', kind: 'Place', spec: fields };
      return client.send('PATCH', `${v2}/m?fieldManager=two${query}`, { headers, body });
    };
    expect((await apply({ host: 'm' }, '')).status).toBe(200);
    const conflict = await apply({ host: 'm', port: 2 }, '');
    expect(conflict).toMatchObject({ status: 409, body: { details: { causes: [{ field: '.spec.address' }] } } });
    const { body } = await apply({ host: 'm', port: 2 }, '&force=true');
    expect(body.spec).toEqual({ host: 'm', port: 2 });
    expect((await client.get(`${v1}/m`)).body.metadata.managedFields).toMatchObject([
      { manager: 'two', apiVersion: 'example.com/v2', fieldsV1: { 'f:spec': { 'f:host': {}, 'f:port': {} } } },
    ]);
  });

  /** Adds `fields` to each result in v2. */
  const adding =
    (fields: object): WebhookHandler =>
    ({ objects, desiredAPIVersion }) => ({
      result: { status: 'Success' },
      convertedObjects: objects.map((object: Place) => {
        const converted = convertPlace(object, desiredAPIVersion) as Place;
        return desiredAPIVersion.endsWith('/v2') ? { ...converted, spec: { ...converted.spec, ...fields } } : converted;
      }),
    });

  it('has sorted keys on its way to the webhook and back', async () => {
    const received: string[][] = [];
    handler = (request, response) => {
      received.push(Object.keys({ ...request.objects[0].spec.zones }));
      return adding({ zones: { west: 1, east: 2 } })(request, response);
    };
    const { body } = await client.create(v2, { ...newPlace('s'), spec: { host: 's', port: 1, zones: { b: 1, a: 2 } } });
    expect([received.find((keys) => keys.length > 0), Object.keys(body.spec.zones)]).toEqual([
      ['a', 'b'],
      ['east', 'west'],
    ]);
  });

  it('gets no defaults of that version in a read or a watch', async () => {
    handler = adding({ limits: {} });
    await client.create(v1, place('n'));
    const watch = await client.watch(`${v2}?watch=1`);
    const [event] = await watch.take(1);
    watch.close();
    expect([event?.object.spec.limits, (await client.get(`${v2}/n`)).body.spec.limits]).toEqual([{}, {}]);
  });

  it('fails an apply if the webhook returns a field that the schema lacks', async () => {
    await client.create(v2, newPlace('u'));
    handler = adding({ unknown: 1 });
    const headers = { 'content-type': 'application/apply-patch+yaml' };
    const { status, body } = await client.send('PATCH', `${v1}/u?fieldManager=one`, {
      headers,
      body: place('u', 'u:1'),
    });
    expect([status, body.message]).toEqual([500, '.spec.unknown: field not declared in schema']);
  });

  it('is watched in order from the resourceVersion of a list', async () => {
    await client.create(v1, place('e'));
    const { resourceVersion } = (await client.get(v2)).body.metadata;
    await client.create(v2, newPlace('f'));
    const later = await client.watch(`${v2}?watch=1&resourceVersion=${resourceVersion}`);
    const whole = await client.watch(`${v2}?watch=1`);
    await client.merge(`${v1}/e`, { spec: { address: 'e:81' } });
    await client.delete(`${v1}/f`);
    const seen = ({ type, object }: { type: string; object: Place }): unknown[] => [
      type,
      object.apiVersion,
      object.spec,
    ];
    const changes = [
      ['MODIFIED', 'example.com/v2', { host: 'e', port: 81 }],
      ['DELETED', 'example.com/v2', { host: 'f', port: 1 }],
    ];
    const addedF = ['ADDED', 'example.com/v2', { host: 'f', port: 1 }];
    expect((await later.take(3)).map(seen)).toEqual([addedF, ...changes]);
    expect((await whole.take(4)).map(seen)).toEqual([
      ['ADDED', 'example.com/v2', { host: 'e', port: 80 }],
      addedF,
      ...changes,
    ]);
    later.close();
    whole.close();
  });
});

describe('a conversion that fails', () => {
  const failed = 'conversion webhook for example.com/v1, Kind=Place';

  it.each<[string, WebhookHandler, string]>([
    [
      'with an error',
      (_, response) => void response.writeHead(500).end('boom'),
      'failed: an error on the server ("boom")',
    ],
    ['with a message', () => ({ result: { status: 'Failure', message: 'no way' } }), 'failed: no way'],
    ['with nothing', () => ({ result: { status: 'Success' } }), 'returned 0 objects, expected 1'],
    [
      'with the old version',
      ({ objects }) => ({ result: { status: 'Success' }, convertedObjects: objects }),
      'returned invalid object at index 0: invalid groupVersion (expected example.com/v2, received example.com/v1)',
    ],
    [
      'with another object',
      ({ objects: [object], desiredAPIVersion: apiVersion }) => ({
        result: { status: 'Success' },
        convertedObjects: [{ ...object, apiVersion, metadata: { ...object.metadata, name: 'z' } }],
      }),
      'returned invalid object: must have the same name: g != z',
    ],
  ])('%s fails reads and writes, and loses nothing', async (_how, failing, message) => {
    await client.create(v1, place('g'));
    handler = failing;
    for (const read of [await client.get(`${v2}/g`), await client.get(v2), await client.merge(`${v2}/g`, {})]) {
      expect(read).toMatchObject({ status: 500, body: { message: expect.stringContaining(`${failed} ${message}`) } });
    }
    expect((await client.get(`${v1}/g`)).body.spec).toEqual({ address: 'g:80' });
    handler = convert;
    expect((await client.get(`${v2}/g`)).body.spec).toEqual({ host: 'g', port: 80 });
  });

  it('prevents deleting the object in that version', async () => {
    await client.create(v1, place('k'));
    handler = () => ({ result: { status: 'Failure' } });
    expect((await client.delete(`${v2}/k`)).status).toBe(500);
    expect((await client.delete(`${v1}/k`)).status).toBe(200);
  });

  it('wipes managedFields on an update, if a manager has another version', async () => {
    await client.create(v2, newPlace('w'));
    handler = () => ({ result: { status: 'Failure' } });
    const { status, body } = await client.merge(`${v1}/w`, { spec: { address: 'w:2' } });
    expect([status, body.metadata.managedFields]).toEqual([200, undefined]);
  });

  it('includes one whose annotations exceed 256 KiB', async () => {
    await client.create(v1, place('big'));
    const annotations = { big: 'x'.repeat(256 * 1024) };
    handler = ({ objects: [object], desiredAPIVersion: apiVersion }) => ({
      result: { status: 'Success' },
      convertedObjects: [{ ...object, apiVersion, metadata: { ...object.metadata, annotations } }],
    });
    expect((await client.get(`${v2}/big`)).body.message).toMatch(/invalid metadata: metadata.annotation: Too long/);
  });

  it('delays the events of watches', async () => {
    const watch = await client.watch(`${v2}?watch=1`);
    handler = () => ({ result: { status: 'Failure' } });
    await client.create(v1, place('h'));
    expect((await client.get(`${v2}/h`)).status).toBe(500);
    handler = convert;
    expect(await watch.take(1)).toMatchObject([{ type: 'ADDED', object: { spec: { host: 'h' } } }]);
    watch.close();
  });
});
