/** Informers behind an API server whose cache lags. A request may be served from that cache only if it names a resourceVersion. */
import { once } from 'node:events';
import { createServer, request } from 'node:http';
import type { AddressInfo } from 'node:net';
import { type ApiServer, startApiServer } from '@k8sop/apiserver';
import { expect, it } from 'vitest';
import { SharedInformers } from '../src/cache/shared-informers.ts';
import { HttpKubeClient } from '../src/client/http-kube-client.ts';
import { configMap, configMapKind, until } from './test-cluster.ts';

const { signal } = new AbortController();

/** Sends a list with a resourceVersion, and a watch from any state, to `past`. */
async function clientOf(present: ApiServer, past: ApiServer, resources: AsyncDisposableStack): Promise<HttpKubeClient> {
  const proxy = createServer((incoming, response) => {
    const { method, url = '', headers } = incoming;
    const query = new URL(url, present.url).searchParams;
    const version = query.get('resourceVersion') ?? '';
    const target = (query.has('watch') ? version === '0' : version !== '') ? past : present;
    const options = { method, headers: { ...headers, authorization: `Bearer ${target.token()}` } };
    const forwarded = request(target.url + url, options, (upstream) => {
      response.writeHead(upstream.statusCode ?? 502, upstream.headers).flushHeaders();
      upstream.on('error', () => response.destroy()).pipe(response);
    });
    incoming.pipe(forwarded.on('error', () => response.destroy()));
  });
  await once(proxy.listen(0, '127.0.0.1'), 'listening');
  resources.defer(() => proxy.close().closeAllConnections());
  const credentials = { server: `http://127.0.0.1:${(proxy.address() as AddressInfo).port}`, tls: {}, headers: {} };
  return resources.use(
    new HttpKubeClient({ auth: { credentials: async () => credentials, refresh: async () => false } }),
  );
}

it('never shows a deleted object again, neither after a restart nor after a relist', async () => {
  await using resources = new AsyncDisposableStack();
  const options = { tls: false, controllers: 'none', objects: [configMap('deleted')] } as const;
  const [present, past] = [resources.use(await startApiServer(options)), resources.use(await startApiServer(options))];
  const client = await clientOf(present, past, resources);
  await client.delete(configMapKind, { namespace: 'default', name: 'deleted' }, { signal });
  const cachedList = await client.listPage(configMapKind, { namespace: 'default', resourceVersion: '0', signal });
  expect(cachedList.items.map(({ metadata }) => metadata.name)).toEqual(['deleted']);

  const { informer } = resources
    .use(new SharedInformers({ client }))
    .acquire({ kind: configMapKind, namespaces: ['default'] });
  const seen: object[] = [];
  informer.addHandler(({ object, relisted }) => seen.push({ name: object.metadata.name, relisted }));
  await informer.waitForSync({ signal });
  const watches = present.inject({ verb: 'watch' }, { status: 500 });
  present.closeWatches();
  for (const name of ['later', 'last']) await client.create(configMapKind, configMap(name), { signal });
  present.compact();
  watches.remove();
  await until(() => seen.length === 2);
  expect(seen).toEqual(['last', 'later'].map((name) => ({ name, relisted: true })));
});
