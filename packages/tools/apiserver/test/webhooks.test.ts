/** Admission webhooks, served over HTTPS: which are called, the effect of their responses, and failed calls. */
import { afterEach, describe, expect, it } from 'vitest';
import { ApiClient, configMap } from './api-client.ts';
import { manualClock, startApiServer } from '../src/index.ts';
import { serveTests } from './serve-tests.ts';
import { patch, serveWebhooks } from './webhook-server.ts';

const label = (name: string) => (request: { object: { metadata: { labels?: object } } }) =>
  patch({ op: 'add', path: '/metadata/labels', value: { ...request.object.metadata.labels, [name]: 'yes' } });

type Respond = (response: object) => void;
let onCall: (respond: Respond) => void = () => undefined;
/** Resolves with the function that responds, once `/wait` has been called. */
const pendingCall = new Promise<Respond>((resolve) => {
  onCall = resolve;
});

const hooks = await serveWebhooks({
  '/allow': () => ({
    allowed: true,
    warnings: ['mind the "gap"', 'naïve 世界', 'two\nlines'],
    auditAnnotations: { a: 'b' },
  }),
  '/deny': () => ({ allowed: false, status: { code: 418, reason: 'Teapot', message: 'no tea' } }),
  '/deny-plainly': () => ({ allowed: false }),
  '/deny-oddly': () => ({ allowed: false, status: { code: 'x', details: { causes: 'none', retryAfterSeconds: [] } } }),
  '/label-a': label('a'),
  '/label-b': label('b'),
  '/count': ({ object: { metadata } }) =>
    patch({ op: 'add', path: '/metadata/annotations', value: { labels: Object.keys(metadata.labels ?? {}).join() } }),
  '/three': () => patch({ op: 'replace', path: '/spec/replicas', value: 3 }),
  '/misfit': () => patch({ op: 'remove', path: '/data/none/deep' }),
  '/no-json-patch': () => ({ allowed: true, patchType: 'JSONPatch', patch: Buffer.from('garbage').toString('base64') }),
  '/elsewhere': () => patch({ op: 'add', path: '/metadata/namespace', value: 'kube-system' }),
  '/no-metadata': () => patch({ op: 'remove', path: '/metadata' }),
  '/many': () => patch({ op: 'replace', path: '/spec/replicas', value: 'many' }),
  '/sidecar': () => patch({ op: 'add', path: '/spec/containers/-', value: { name: 'sidecar', image: 's' } }),
  '/error': (_, response) => void response.writeHead(500).end('boom'),
  '/garbage': (_, response) => void response.end('<html>'),
  '/nothing': (_, response) => void response.end(),
  '/endless': (_, response) => {
    const more = (): void => {
      while (!response.destroyed && response.write(Buffer.alloc(1 << 20, ' ')));
    };
    response.on('drain', more);
    more();
    return undefined;
  },
  '/hang-up': (_, response) => void response.destroy(),
  '/half': (_, response) => void response.write('{', () => response.destroy()),
  '/hang': () => undefined,
  '/other-uid': () => ({ uid: 'z', allowed: true }),
  '/wait': () => new Promise<object>((respond) => onCall(respond)),
  '/call-back': async ({ name }) => {
    const { status } = await client.create(maps, configMap(`${name}-companion`));
    return { allowed: status === 201 };
  },
});
const { api, client } = await serveTests({ services: { 'ops/hook': hooks.url } });

const admission = '/apis/admissionregistration.k8s.io/v1';
const maps = '/api/v1/namespaces/default/configmaps';

interface HookOptions {
  readonly [field: string]: unknown;
  readonly path: string;
}

let configured: string[] = [];

/** Configures webhooks `a.example.com`, `b.example.com` … for ConfigMaps. */
async function configure(kind: 'Mutating' | 'Validating', ...webhooks: readonly HookOptions[]): Promise<void> {
  const path = `${admission}/${kind.toLowerCase()}webhookconfigurations`;
  const { status, body } = await client.create(path, {
    metadata: { name: 'w' },
    webhooks: webhooks.map(({ path: hookPath, ...more }, index) => ({
      name: `${'abc'[index]}.example.com`,
      clientConfig: { url: hooks.url + hookPath, caBundle: hooks.caBundle },
      rules: [{ apiGroups: [''], apiVersions: ['v1'], operations: ['*'], resources: ['configmaps'] }],
      sideEffects: 'None',
      admissionReviewVersions: ['v1'],
      ...more,
    })),
  });
  expect({ status, message: body.message }).toEqual({ status: 201 });
  configured.push(`${path}/w`);
}

async function unconfigure(): Promise<void> {
  for (const path of configured) await client.delete(path);
  configured = [];
}

afterEach(async () => {
  await unconfigure();
  await client.delete(maps);
  hooks.take();
});

const messageOf = async (name = 'm'): Promise<string> => (await client.create(maps, configMap(name))).body.message;

describe('a validating webhook', () => {
  it('gets the namespace of an Eviction, even if the request omits it', async () => {
    const pods = '/api/v1/namespaces/default/pods';
    await client.create(pods, { metadata: { name: 'p' }, spec: { containers: [{ name: 'a', image: 'a' }] } });
    const rules = [{ apiGroups: [''], apiVersions: ['v1'], operations: ['*'], resources: ['pods/eviction'] }];
    await configure('Validating', { path: '/allow', rules });
    await client.create(`${pods}/p/eviction`, { metadata: { name: 'p' } });
    expect(hooks.take()).toMatchObject([{ object: { metadata: { name: 'p', namespace: 'default' } } }]);
  });

  it('gets the whole object, the user and the options', async () => {
    await configure('Validating', { path: '/allow' });
    const { status, headers } = await client.create(`${maps}?fieldManager=me`, configMap('m', { k: 'v' }));
    expect(status).toBe(201);
    expect(headers['warning']).toEqual([
      '299 - "mind the \\"gap\\""',
      `299 - "${Buffer.from('naïve 世界').toString('latin1')}"`,
    ]);
    await client.merge(`${maps}/m?dryRun=All`, { data: { k: 'w' } });
    await client.delete(`${maps}/m`, { body: { propagationPolicy: 'Background' } });
    const [created, changed, deleted] = hooks.take();
    expect(created).toMatchObject({
      kind: { group: '', version: 'v1', kind: 'ConfigMap' },
      requestResource: { group: '', version: 'v1', resource: 'configmaps' },
      name: 'm',
      namespace: 'default',
      operation: 'CREATE',
      userInfo: { username: 'admin', groups: ['system:masters', 'system:authenticated'] },
      object: { kind: 'ConfigMap', metadata: { name: 'm', uid: expect.any(String) }, data: { k: 'v' } },
      oldObject: null,
      dryRun: false,
      options: { kind: 'CreateOptions', apiVersion: 'meta.k8s.io/v1', fieldManager: 'me' },
    });
    expect(created.object.metadata).not.toHaveProperty('resourceVersion');
    expect(changed).toMatchObject({
      operation: 'UPDATE',
      oldObject: { data: { k: 'v' } },
      object: { data: { k: 'w' } },
    });
    expect(changed).toMatchObject({ dryRun: true, options: { kind: 'UpdateOptions', dryRun: ['All'] } });
    expect(deleted).toMatchObject({ operation: 'DELETE', object: null, oldObject: { data: { k: 'v' } } });
    expect(deleted.options).toEqual({
      kind: 'DeleteOptions',
      apiVersion: 'meta.k8s.io/v1',
      propagationPolicy: 'Background',
    });
  });

  it.each([
    { path: '/deny', status: 418, reason: 'Teapot', says: ': no tea' },
    { path: '/deny-plainly', status: 400, reason: undefined, says: ' without explanation' },
    { path: '/deny-oddly', status: 400, reason: undefined, says: ' without explanation' },
  ])('denies with $status and its own message: $path', async ({ path, status, reason, says }) => {
    await configure('Validating', { path });
    const response = await client.create(maps, configMap('m'));
    expect(response).toMatchObject({ status, body: { kind: 'Status', code: status } });
    expect(response.body.reason).toBe(reason);
    expect(response.body.message).toBe(`admission webhook "a.example.com" denied the request${says}`);
    expect((await client.get(`${maps}/m`)).status).toBe(404);
  });

  it('is called concurrently with the others, and the first denial is reported', async () => {
    await configure('Validating', { path: '/allow' }, { path: '/deny' }, { path: '/deny-plainly' });
    expect(await messageOf()).toContain('"b.example.com"');
    expect(hooks.take().map(({ path }) => path)).toHaveLength(3);
  });

  it('can deny a delete and a deletecollection', async () => {
    await client.create(maps, configMap('m'));
    await configure('Validating', { path: '/deny' });
    expect((await client.delete(`${maps}/m`)).status).toBe(418);
    expect((await client.delete(maps)).status).toBe(418);
    expect((await client.get(`${maps}/m`)).status).toBe(200);
  });

  it('is resolved through a Service reference', async () => {
    const service = { namespace: 'ops', name: 'hook', path: '/deny' };
    await configure('Validating', { path: '', clientConfig: { service, caBundle: hooks.caBundle } });
    expect((await client.create(maps, configMap('m'))).status).toBe(418);
  });
});

describe('mutating webhooks', () => {
  it('mutate the object in order, and no manager owns what they set', async () => {
    await configure('Mutating', { path: '/label-a' }, { path: '/label-b' });
    const { body } = await client.create(maps, configMap('m', { k: 'v' }, { labels: { own: '1' } }));
    expect(body.metadata.labels).toEqual({ own: '1', a: 'yes', b: 'yes' });
    expect(body.metadata.managedFields[0].fieldsV1['f:metadata']['f:labels']).toEqual({ '.': {}, 'f:own': {} });
    const calls = hooks.take();
    expect(calls.map(({ object }) => Object.keys(object.metadata.labels))).toEqual([['own'], ['own', 'a']]);
    expect(calls[0].object.metadata).not.toHaveProperty('uid');
  });

  it('are reinvoked with IfNeeded when later ones have changed the object', async () => {
    await configure('Mutating', { path: '/count', reinvocationPolicy: 'IfNeeded' }, { path: '/label-a' });
    expect((await client.create(maps, configMap('m'))).body.metadata.annotations).toEqual({ labels: 'a' });
    expect(hooks.take().map(({ path }) => path)).toEqual(['/count', '/label-a', '/count']);
  });

  it('add containers that the server then defaults', async () => {
    const pods = '/api/v1/namespaces/default/pods';
    const rules = [{ apiGroups: [''], apiVersions: ['v1'], operations: ['CREATE'], resources: ['pods'] }];
    await client.create('/api/v1/namespaces/default/serviceaccounts', { metadata: { name: 'default' } });
    await configure('Mutating', { path: '/sidecar', rules });
    const spec = { containers: [{ name: 'c', image: 'i' }] };
    const { body } = await client.create(pods, { metadata: { generateName: 'p-' }, spec });
    await client.delete('/api/v1/namespaces/default/serviceaccounts/default');
    expect(body.spec.volumes).toHaveLength(1);
    expect(body.spec.containers).toHaveLength(2);
    expect(body.spec.containers[1]).toMatchObject({ imagePullPolicy: 'Always', volumeMounts: [expect.anything()] });
    expect(hooks.take()[0]).toMatchObject({ object: { metadata: { generateName: 'p-' } } });
  });

  it.each([
    { path: '/misfit', says: 'remove operation does not apply: doc is missing path: "/data/none/deep": missing value' },
    { path: '/no-json-patch', says: `Unexpected token 'g', "garbage" is not valid JSON` },
  ])('whose patch is invalid fail the request: $path', async ({ path, says }) => {
    await configure('Mutating', { path });
    expect(await messageOf()).toBe(`Internal error occurred: ${says}`);
  });

  it('may neither change the namespace of an object nor remove its name', async () => {
    await configure('Mutating', { path: '/elsewhere' });
    const { status, body } = await client.create(maps, configMap('m'));
    expect([status, body.message]).toEqual([400, expect.stringContaining('does not match the namespace sent')]);
    await unconfigure();
    await configure('Mutating', { path: '/no-metadata' });
    expect(await client.create(maps, configMap('m'))).toMatchObject({ status: 422, body: { reason: 'Invalid' } });
  });
});

describe('a webhook is only called for', () => {
  const everything = { apiGroups: ['*'], apiVersions: ['*'], operations: ['*'], resources: ['*'] };

  it.each([
    ['operations of its rules', { rules: [{ ...everything, operations: ['DELETE'] }] }],
    ['objects with its labels', { objectSelector: { matchLabels: { a: 'b' } } }],
    ['namespaces with its labels', { namespaceSelector: { matchLabels: { a: 'b' } } }],
    [
      'requests that meet its match conditions',
      { matchConditions: [{ name: 'x', expression: "object.metadata.name == 'x'" }] },
    ],
  ])('%s', async (_what, options) => {
    await configure('Validating', { path: '/deny', rules: [everything], ...options });
    expect((await client.create(maps, configMap('m'))).status).toBe(201);
    expect(hooks.take()).toEqual([]);
  });

  it('subresources that its rules name', async () => {
    const pods = '/api/v1/namespaces/default/pods';
    await client.create(pods, { metadata: { name: 'p' }, spec: { containers: [{ name: 'c', image: 'i' }] } });
    const rules = [
      {
        apiGroups: [''],
        apiVersions: ['v1'],
        operations: ['*'],
        resources: ['pods/binding', 'pods/status', 'pods/eviction'],
      },
    ];
    await configure('Validating', { path: '/deny', rules });
    const binding = { metadata: { name: 'p' }, target: { name: 'n' } };
    expect((await client.create(`${pods}/p/binding`, binding)).status).toBe(418);
    expect((await client.merge(`${pods}/p/status`, { status: { phase: 'Running' } })).status).toBe(418);
    expect((await client.merge(`${pods}/p`, { metadata: { labels: { a: 'b' } } })).status).toBe(200);
    expect((await client.create(`${pods}/p/eviction`, { metadata: { name: 'p' } })).status).toBe(418);
    expect(hooks.take().map(({ kind, object }) => [kind.kind, object.kind])).toEqual([
      ['Binding', 'Binding'],
      ['Pod', 'Pod'],
      ['Eviction', 'Eviction'],
    ]);
    await client.delete(`${pods}/p`);
  });

  it('replicas as a Scale, which it may change', async () => {
    const path = '/apis/apps/v1/namespaces/default/deployments';
    const template = { metadata: { labels: { a: 'b' } }, spec: { containers: [{ name: 'c', image: 'i' }] } };
    const spec = { replicas: 1, selector: { matchLabels: { a: 'b' } }, template };
    await client.create(path, { metadata: { name: 'd' }, spec });
    const rules = [{ apiGroups: ['apps'], apiVersions: ['v1'], operations: ['*'], resources: ['deployments/scale'] }];
    await configure('Mutating', { path: '/three', rules });
    expect((await client.merge(`${path}/d/scale`, { spec: { replicas: 9 } })).body.spec).toEqual({ replicas: 3 });
    expect(hooks.take()).toMatchObject([
      {
        kind: { kind: 'Scale' },
        object: { kind: 'Scale', spec: { replicas: 9 } },
        oldObject: { spec: { replicas: 1 } },
      },
    ]);
    expect((await client.get(`${path}/d`)).body.spec.replicas).toBe(3);
    await unconfigure();
    await configure('Mutating', { path: '/many', rules });
    const { status, body } = await client.merge(`${path}/d/scale`, { spec: { replicas: 9 } });
    expect([status, body.message]).toEqual([500, expect.stringContaining('cannot unmarshal string')]);
    await client.delete(`${path}/d`);
  });
});

describe('a failed webhook call', () => {
  it.each([
    { path: '/error', says: 'an error on the server ("boom") has prevented the request from succeeding' },
    {
      path: '/garbage',
      says: "couldn't get version/kind; json parse error: Unexpected token '<'",
    },
    { path: '/nothing', says: '0-length response with status code: 200 and content type: ' },
    { path: '/hang-up', says: `Post "${hooks.url}/hang-up?timeout=10s": EOF` },
    { path: '/half', says: 'unexpected error when reading response body. Please retry. Original error: EOF' },
    {
      path: '/endless',
      says: 'unexpected error when reading response body. Please retry. Original error: the response is longer',
    },
  ])('fails the request: $path', async ({ path, says }) => {
    await configure('Validating', { path });
    const response = await client.create(maps, configMap('m'));
    expect(response).toMatchObject({ status: 500, body: { reason: 'InternalError' } });
    const start = 'Internal error occurred: failed calling webhook "a.example.com": failed to call webhook: ';
    expect(response.body.message).toContain(start + says);
  });

  it('with the uid of another review fails the request', async () => {
    await configure('Validating', { path: '/other-uid' });
    expect(await messageOf()).toMatch(/received invalid webhook response: expected response.uid="[-\w]+", got "z"$/);
  });

  it('that times out fails the request', async () => {
    await configure('Validating', { path: '/hang', timeoutSeconds: 1 });
    expect(await messageOf()).toContain('/hang?timeout=1s": context deadline exceeded');
  });

  it.each([
    { why: 'its certificate is unknown', config: {}, says: 'x509: certificate signed by unknown authority' },
    { why: 'its caBundle is invalid', config: { caBundle: 'YQ==' }, says: 'unable to parse bytes as PEM block' },
    {
      why: 'no one listens',
      config: { url: 'https://127.0.0.1:1/x' },
      says: 'dial tcp 127.0.0.1:1: connect: connection refused',
    },
  ])('fails the request when $why', async ({ config, says }) => {
    await configure('Validating', { path: '', clientConfig: { url: `${hooks.url}/allow`, ...config } });
    expect(await messageOf()).toContain(says);
  });

  it('fails the request when its Service does not exist', async () => {
    const service = { namespace: 'ops', name: 'lost' };
    await configure('Validating', { path: '', clientConfig: { service } });
    expect(await messageOf()).toContain('Post "https://lost.ops.svc:443/?timeout=10s": service "lost" not found');
  });

  it.each(['Mutating', 'Validating'] as const)('is ignored with failurePolicy Ignore: %s', async (kind) => {
    await configure(kind, { path: '/error', failurePolicy: 'Ignore' });
    expect((await client.create(maps, configMap('m'))).status).toBe(201);
  });
});

it('a webhook may write to the server while it is being called', async () => {
  const matchConditions = [{ name: 'first', expression: "!object.metadata.name.endsWith('companion')" }];
  await configure('Validating', { path: '/call-back', matchConditions });
  expect((await client.create(maps, configMap('m'))).status).toBe(201);
  expect((await client.get(`${maps}/m-companion`)).status).toBe(200);
});

it('a write that conflicts with another during a webhook call is retried and reviewed on the newer state', async () => {
  await client.create(maps, configMap('m', { a: '1' }));
  await configure('Validating', { path: '/allow' });
  const responses = await Promise.all(
    ['b', 'c', 'd'].map((key) => client.merge(`${maps}/m`, { data: { [key]: '2' } })),
  );
  expect(responses.map(({ status }) => status)).toEqual([200, 200, 200]);
  expect((await client.get(`${maps}/m`)).body.data).toEqual({ a: '1', b: '2', c: '2', d: '2' });
});

it('a write is dropped if its client disconnects during a webhook call', async () => {
  await configure('Validating', { path: '/wait' });
  const leaving = new ApiClient(api);
  const write = leaving.create(maps, configMap('m'));
  const respond = await pendingCall;
  await leaving[Symbol.asyncDispose]();
  await expect(write).rejects.toThrow('destroyed');
  await client.get(maps); // the server has noticed the disconnect by then
  respond({ allowed: true });
  await expect.poll(() => api.trace.requests({ verb: 'create' }).at(-1)?.code, { interval: 5 }).toBe(0);
  expect((await client.get(`${maps}/m`)).status).toBe(404);
});

it('a namespace reports the webhook that denies deleting its objects, and is deleted once that allows it', async () => {
  const clock = manualClock();
  await using server = await startApiServer({ clock });
  await using other = new ApiClient(server);
  const namespaces = '/api/v1/namespaces';
  await other.create(namespaces, { metadata: { name: 'held' } });
  await other.create(`${namespaces}/held/configmaps`, configMap('m'));
  const configuration = `${admission}/validatingwebhookconfigurations`;
  await other.create(configuration, {
    metadata: { name: 'w' },
    webhooks: [
      {
        name: 'a.example.com',
        clientConfig: { url: `${hooks.url}/deny`, caBundle: hooks.caBundle },
        rules: [{ apiGroups: [''], apiVersions: ['v1'], operations: ['DELETE'], resources: ['configmaps'] }],
        sideEffects: 'None',
        admissionReviewVersions: ['v1'],
      },
    ],
  });
  await other.delete(`${namespaces}/held`);
  const conditions = async (): Promise<unknown> => (await other.get(`${namespaces}/held`)).body.status.conditions;
  const message = expect.stringContaining('admission webhook "a.example.com" denied the request: no tea');
  const failure = { type: 'NamespaceDeletionContentFailure', status: 'True', reason: 'ContentDeletionFailed', message };
  await expect.poll(conditions, { interval: 5 }).toContainEqual(expect.objectContaining(failure));
  await other.delete(`${configuration}/w`);
  await clock.advance('1s');
  await expect.poll(async () => (await other.get(`${namespaces}/held`)).status, { interval: 5 }).toBe(404);
});
