/** `migrate` behind a proxy that lists in another order than by key, as k3s and other servers on SQL do. */
import { once } from 'node:events';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { startApiServer } from '@k8sop/apiserver';
import { customResource } from '@k8sop/builders/crd';
import { Operator } from '@k8sop/operator-core';
import { migrate } from '@k8sop/operator-tools/migrate';
import type { KubeObject } from '@k8sop/runtime';
import { Type } from 'typebox';
import { expect, it, onTestFinished } from 'vitest';

const spec = Type.Object({});
const versions = { v1: { spec, served: false } };
const Site = customResource({ group: 'example.com', version: 'v2', kind: 'Site', spec, versions });
const operator = Operator.for(Site).reconcile(async () => {});
const names = 'a b c d e f g h i j k'.split(' ');
const crdPath = '/apis/apiextensions.k8s.io/v1/customresourcedefinitions/sites.example.com';

/** `arrange` returns the items of the `list`-th list, counted from 1. */
async function clusterListing(arrange: (items: KubeObject[], list: number) => KubeObject[], annotations = {}) {
  const crd = { ...Site.crd().toJSON(), status: { storedVersions: ['v1', 'v2'] } };
  const sites = names.map((name) => ({
    apiVersion: 'example.com/v1',
    kind: 'Site',
    metadata: { name, namespace: 'default' },
    spec: {},
  }));
  const api = await startApiServer({ tls: false, objects: [crd, ...sites] as never });
  const send = (method: string, path: string, body: string): Promise<Response> => {
    const headers = { authorization: `Bearer ${api.token()}`, 'content-type': 'application/merge-patch+json' };
    return fetch(api.url + path, { method, headers, ...(body === '' ? {} : { body }) });
  };
  const { metadata } = (await (await send('PATCH', crdPath, '{}')).json()) as KubeObject;
  const marks = JSON.stringify({ metadata: { annotations } }).replace('GENERATION', String(metadata.generation));
  await send('PATCH', crdPath, marks);
  let lists = 0;
  const proxy = createServer((request, response) => {
    void (async () => {
      const { pathname, searchParams } = new URL(request.url ?? '', api.url);
      const isList = pathname.endsWith('/sites');
      const upstream = await send(
        request.method ?? '',
        isList ? pathname : (request.url ?? ''),
        String(await buffer(request)),
      );
      const body = (await upstream.json()) as { items: KubeObject[]; metadata: { continue?: string } };
      if (isList) {
        const from = Number(searchParams.get('continue'));
        const to = from + Number(searchParams.get('limit'));
        const items = arrange(body.items, from === 0 ? ++lists : lists);
        body.items = items.slice(from, to);
        if (to < items.length) body.metadata.continue = String(to);
      }
      response.writeHead(upstream.status, { 'content-type': 'application/json' }).end(JSON.stringify(body));
    })();
  });
  await once(proxy.listen(0, '127.0.0.1'), 'listening');
  const directory = await mkdtemp(join(tmpdir(), 'k8sop-migrate-'));
  const kubeconfig = join(directory, 'kubeconfig');
  await writeFile(
    kubeconfig,
    api.kubeconfig().replace(api.url, `http://127.0.0.1:${(proxy.address() as AddressInfo).port}`),
  );
  onTestFinished(async () => {
    proxy.close();
    await Promise.all([api.stop(), rm(directory, { recursive: true })]);
  });
  return {
    /** Is interrupted after `lineCount` lines of progress. */
    migrate(lineCount = Infinity): Promise<void> {
      const stop = new AbortController();
      let left = lineCount;
      const print = (): void => (--left > 0 ? undefined : stop.abort(new Error('interrupted')));
      return migrate(operator, { kubeconfig, print, pageSize: 3, signal: stop.signal });
    },
    conflicts: () => api.trace.requests().filter(({ code }) => code === 409),
    rewritten: (): readonly unknown[] =>
      [
        ...new Set(api.trace.requests({ verb: 'patch', resource: 'sites.example.com' }).map(({ name }) => `${name}`)),
      ].sort(),
  };
}

/** Each list has another order: 11 is prime, so every step visits every item. */
const shuffled = (seed: number) => (items: KubeObject[], list: number) =>
  items.map((_, index) => items[(seed + index * (1 + ((seed * list) % 10))) % items.length] as KubeObject);

it.each([1, 2, 3])('rewrites every object of unordered lists, with an interruption after page %i', async (seed) => {
  const cluster = await clusterListing(shuffled(seed));
  await expect(cluster.migrate(seed)).rejects.toThrow('interrupted');
  await cluster.migrate();
  expect(cluster.rewritten()).toEqual(names);
});

it('rewrites an object that a list has missed', async () => {
  const cluster = await clusterListing((items, list) => items.slice(Math.sign(3 - list)));
  await cluster.migrate();
  expect(cluster.rewritten()).toEqual(names);
});

it.each([
  ['resumes from', (items: KubeObject[]) => items, ['j', 'k']],
  ['on an unordered server ignores', shuffled(3), names],
])('%s the checkpoint of an earlier release', async (_, arrange, rewritten) => {
  const cluster = await clusterListing(arrange, {
    'k8sop.dev/migrated': '{"generation":GENERATION,"after":"default/i"}',
  });
  await cluster.migrate();
  expect(cluster.rewritten()).toEqual(rewritten);
});

it('does not conflict with the writers of busy objects', async () => {
  const outdated = (item: KubeObject): KubeObject => ({
    ...item,
    metadata: { ...item.metadata, resourceVersion: '1' },
  });
  const cluster = await clusterListing((items) => items.map(outdated));
  await cluster.migrate();
  expect([cluster.rewritten(), cluster.conflicts()]).toEqual([names, []]);
});
