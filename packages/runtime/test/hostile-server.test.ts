/** Informers and requests against an HTTP server that is not a working API server: proxies, login pages, bugs. */
import { once } from 'node:events';
import { createServer, type Server, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import type { Change } from '../src/cache/informer.ts';
import { SharedInformers } from '../src/cache/shared-informers.ts';
import { HttpKubeClient } from '../src/client/http-kube-client.ts';
import { type ConfigMap, configMap, configMapKind, until } from './test-cluster.ts';

const { signal } = new AbortController();

type Responder = (response: ServerResponse) => void;

const json =
  (body: unknown): Responder =>
  (response) =>
    response.writeHead(200, { 'content-type': 'application/json' }).end(JSON.stringify(body));

const html: Responder = (response) =>
  response.writeHead(200, { 'content-type': 'text/html' }).end('<html><body>Please log in</body></html>');

/** Headers, and then nothing. */
const hangs: Responder = (response) => response.writeHead(200, { 'content-type': 'application/json' }).flushHeaders();

const stream =
  (...lines: string[]): Responder =>
  (response) => {
    response.writeHead(200, { 'content-type': 'application/json' });
    response.write(lines.map((line) => `${line}\n`).join(''));
  };

const stored = {
  ...configMap('a', { k: 'v' }),
  metadata: { ...configMap('a').metadata, uid: 'u1', resourceVersion: '5' },
};
const goodList = json({ metadata: { resourceVersion: '10' }, items: [stored] });
const next = { ...stored, metadata: { ...stored.metadata, resourceVersion: '11' }, data: { k: 'w' } };
const goodWatch = stream(JSON.stringify({ type: 'MODIFIED', object: next }));

let server: Server;
let client: HttpKubeClient;
let informers: SharedInformers;
/** The server's current responses. */
let list: Responder;
let watch: Responder;
let badResponses: number;

beforeEach(async () => {
  badResponses = 0;
  server = createServer((request, response) => {
    const respond = request.url?.includes('watch=true') === true ? watch : list;
    badResponses += respond === goodList || respond === goodWatch ? 0 : 1;
    respond(response);
  });
  server.listen(0, '127.0.0.1');
  await once(server, 'listening');
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const auth = {
    credentials: () => Promise.resolve({ server: url, tls: {}, headers: {} }),
    refresh: () => Promise.resolve(false),
  };
  client = new HttpKubeClient({ auth, readTimeoutMs: 200 });
  // Backoffs of 1 % of their bound: some milliseconds.
  informers = new SharedInformers({ client, random: { next: () => 0.01 } });
});

afterEach(async () => {
  await informers[Symbol.asyncDispose]();
  await client[Symbol.asyncDispose]();
  server.closeAllConnections();
  server.close();
});

const badLists: readonly { readonly what: string; readonly respond: Responder }[] = [
  { what: 'a login page', respond: html },
  { what: 'nothing after the headers', respond: hangs },
  { what: 'null', respond: json(null) },
  { what: 'a number', respond: json(42) },
  { what: 'an empty object', respond: json({}) },
  { what: 'a Status', respond: json({ kind: 'Status', metadata: {} }) },
  { what: 'items that are not a list', respond: json({ metadata: { resourceVersion: '10' }, items: 'many' }) },
  { what: 'an item that is null', respond: json({ metadata: { resourceVersion: '10' }, items: [null] }) },
  { what: 'an item without metadata', respond: json({ metadata: { resourceVersion: '10' }, items: [{}] }) },
];

const badWatches: readonly { readonly what: string; readonly respond: Responder }[] = [
  { what: 'a login page', respond: html },
  { what: 'a line that is not valid JSON', respond: stream('<html>') },
  { what: 'a line that is null', respond: stream('null') },
  { what: 'a line that is a number', respond: stream('42') },
  { what: 'an event without object', respond: stream('{"type":"ADDED"}') },
  { what: 'an event whose object is null', respond: stream('{"type":"MODIFIED","object":null}') },
  { what: 'an event without metadata', respond: stream('{"type":"DELETED","object":{}}') },
  { what: 'a bookmark without object', respond: stream('{"type":"BOOKMARK"}') },
  { what: 'an unknown type', respond: stream('{"type":"RENAMED","object":{"metadata":{}}}') },
  { what: 'an error without status', respond: stream('{"type":"ERROR"}') },
];

describe('an informer', () => {
  it.each(badLists)(
    'survives a list response of $what, and continues once the server recovers',
    async ({ respond }) => {
      list = respond;
      watch = goodWatch;
      const { informer } = informers.acquire({ kind: configMapKind, metadataOnly: false });
      await until(() => badResponses > 1);
      expect(informer.hasSynced).toBe(false);
      list = goodList;
      await until(() => informer.get({ namespace: 'default', name: 'a' })?.data?.['k'] === 'w');
      expect(informer.size).toBe(1);
    },
  );

  it.each(badWatches)('survives a watch response of $what, and misses no event', async ({ respond }) => {
    list = goodList;
    watch = respond;
    const { informer } = informers.acquire({ kind: configMapKind, metadataOnly: false });
    const changes: Change<ConfigMap>[] = [];
    informer.addHandler((change) => changes.push(change));
    await until(() => badResponses > 1);
    watch = goodWatch;
    await until(() => changes.length === 2);
    expect(changes.map(({ type, object }) => [type, object.data])).toEqual([
      ['added', { k: 'v' }],
      ['updated', { k: 'w' }],
    ]);
  });
});

describe('a response that is not a list', () => {
  it.each(badLists)('is never mistaken for an empty list: $what deletes nothing', async ({ respond }) => {
    list = goodList;
    watch = stream(JSON.stringify({ type: 'ERROR', object: { code: 410 } }));
    const { informer } = informers.acquire({ kind: configMapKind, metadataOnly: false });
    const changes: Change<ConfigMap>[] = [];
    informer.addHandler((change) => changes.push(change));
    await until(() => informer.hasSynced);
    list = respond;
    const before = badResponses;
    await until(() => badResponses > before + 2);
    expect(changes.map(({ type }) => type)).toEqual(['added']);
    expect(informer.size).toBe(1);
  });
});

describe('a request', () => {
  it('reads a list without `items` as empty, as Kubernetes 1.30.3 sends it for admission policies', async () => {
    list = json({ kind: 'ConfigMapList', metadata: { resourceVersion: '10' } });
    expect(await client.listPage(configMapKind, { signal })).toEqual({ items: [], resourceVersion: '10' });
  });

  it('discovers the resource that can be read and patched first, where several have one kind', async () => {
    const template = { kind: 'Template', namespaced: true };
    const resources = [
      { ...template, name: 'processedtemplates', verbs: ['create'] },
      { ...template, name: 'templates', verbs: ['create', 'get', 'patch'] },
    ];
    list = json({ resources });
    const [first] = await client.servedKinds('template.openshift.io/v1', { signal });
    expect(first?.plural).toBe('templates');
  });

  it('that gets a login page fails with a hint to check the server URL', async () => {
    list = html;
    const page = client.listPage(configMapKind, { signal });
    await expect(page).rejects.toMatchObject({ code: 'API_UNREACHABLE' });
    await expect(page).rejects.toThrow('is not valid JSON; is the server URL right?');
  });

  it.each(badLists.slice(2))('that gets $what fails with API_UNREACHABLE', async ({ respond }) => {
    list = respond;
    await expect(client.listPage(configMapKind, { signal })).rejects.toMatchObject({ code: 'API_UNREACHABLE' });
  });
});
