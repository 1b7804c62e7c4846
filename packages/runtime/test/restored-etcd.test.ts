/** An API server whose resourceVersion goes backwards: a new one starts on the same port from an old snapshot. */
import { type ApiServer, type ServerSnapshot, startApiServer } from '@k8sop/apiserver';
import { afterEach, beforeEach, expect, it } from 'vitest';
import type { Informer } from '../src/cache/informer.ts';
import { SharedInformers } from '../src/cache/shared-informers.ts';
import { HttpKubeClient } from '../src/client/http-kube-client.ts';
import { type Logger, silentLogger } from '../src/logger.ts';
import type { KubeObject } from '../src/object/kube-object.ts';
import type { ResourceKind } from '../src/object/resource-kind.ts';
import { type ConfigMap, configMap, configMapKind, until } from './test-cluster.ts';

const { signal } = new AbortController();
const key = { namespace: 'default', name: 'a' };
const secretKind: ResourceKind = { apiVersion: 'v1', kind: 'Secret', plural: 'secrets', namespaced: true };
const serverOptions = { controllers: 'none', tokens: { token: { name: 'admin' } } } as const;

let server: ApiServer;
/** The server that receives new requests. */
let target: ApiServer;
let client: HttpKubeClient;
let informers: SharedInformers;
let configMaps: Informer<ConfigMap>;
let backup: ServerSnapshot;
let warnings: string[];

const write = async (value: string): Promise<ConfigMap> =>
  (await client.apply(configMapKind, configMap('a', { value }), { signal, fieldManager: 'test' })).object;
const shows = (value: string): Promise<void> => until(() => configMaps.get(key)?.data?.['value'] === value);

beforeEach(async () => {
  server = target = await startApiServer(serverOptions);
  const headers = { authorization: 'Bearer token' };
  const credentials = () => Promise.resolve({ server: target.url, tls: { ca: target.ca }, headers });
  client = new HttpKubeClient({ auth: { credentials, refresh: () => Promise.resolve(false) } });
  warnings = [];
  const logger: Logger = { ...silentLogger, warn: (message) => warnings.push(message), child: () => logger };
  informers = new SharedInformers({ client, logger });
  configMaps = informers.acquire({ kind: configMapKind, metadataOnly: false }).informer;
  await write('backed up');
  backup = server.snapshot();
  for (let i = 0; i < 50; i++) await write(`lost ${i}`);
  await shows('lost 49');
});

afterEach(async () => {
  await informers[Symbol.asyncDispose]();
  await client[Symbol.asyncDispose]();
  await Promise.all([server.stop(), target.stop()]);
});

it('after a lost connection every kind is relisted, with one warning', async () => {
  const secret = { apiVersion: 'v1', kind: 'Secret', metadata: key };
  await client.create<KubeObject>(secretKind, secret, { signal });
  const secrets = informers.acquire({ kind: secretKind }).informer;
  await secrets.waitForSync({ signal });
  target = await startApiServer({ ...serverOptions, snapshot: backup });
  await server.stop();
  await shows('backed up');
  await until(() => secrets.size === 0);
  await write('new');
  await shows('new');
  expect(warnings).toEqual([expect.stringContaining('resourceVersion went backwards')]);
});

it('the response to a write reveals it while the watch stays open and silent', async () => {
  target = await startApiServer({ ...serverOptions, snapshot: backup });
  configMaps.observeWrite(await write('new'));
  await shows('new');
  expect(warnings).toEqual([expect.stringContaining('resourceVersion went backwards')]);
});

it('a late response of a healthy API server causes no relist', async () => {
  const late = await write('late');
  await write('newest');
  await shows('newest');
  server.trace.clear();
  configMaps.observeWrite(late);
  await until(() => server.trace.requests({ verb: 'list' }).length > 0);
  await write('next');
  await shows('next');
  expect([server.trace.requests({ verb: 'list' }).map(({ query }) => query), warnings]).toEqual([
    [expect.stringMatching(/limit=1$/)],
    [],
  ]);
});
