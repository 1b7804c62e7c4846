import { expect, it } from 'vitest';
import { manualClock } from '../src/index.ts';
import { configMap } from './api-client.ts';
import { serveTests } from './serve-tests.ts';

const clock = manualClock();
const { api, client } = await serveTests({ clock, services: { 'ops/hook': 'https://127.0.0.1:9443' } });
const maps = '/api/v1/namespaces/default/configmaps';

it('serves each path that it lists', async () => {
  const { paths } = (await client.get('/')).body as { paths: string[] };
  expect(paths).toEqual(expect.arrayContaining(['/flagz', '/metrics', '/metrics/slis', '/statusz', '/version']));
  const responses: string[] = [];
  for (const path of paths) responses.push(`${path} ${(await client.get(path)).status}`);
  expect(responses).toEqual(paths.map((path) => `${path} 200`));
  expect((await client.get('/metrics/more')).status).toBe(404);
});

it('counts requests, open watches and objects for Prometheus', async () => {
  await client.create(maps, configMap('counted'));
  await client.create(maps, configMap('counted'));
  await client.get(`${maps}/${encodeURIComponent('a"\n')}/${encodeURIComponent('s"\\\n')}`);
  const stream = await client.watch(`${maps}?watch=1`);
  const { headers, body } = await client.get('/metrics');
  stream.close();
  expect(headers['content-type']).toBe('text/plain; version=0.0.4; charset=utf-8');
  const lines = (body as string).split('\n');
  const answered = (code: number, subresource: string, verb: string): string =>
    `apiserver_request_total{component="apiserver",code="${code}",group="",resource="configmaps",subresource="${subresource}",verb="${verb}",version="v1"} 1`;
  expect(lines).toEqual(
    expect.arrayContaining([
      '# TYPE apiserver_request_total counter',
      answered(201, '', 'POST'),
      answered(409, '', 'POST'),
      answered(200, '', 'WATCH'),
      answered(404, String.raw`s\"\\\n`, 'GET'),
      'apiserver_longrunning_requests{verb="WATCH"} 1',
      'apiserver_resource_objects{group="",resource="configmaps"} 1',
      'apiserver_resource_objects{group="apps",resource="deployments"} 0',
    ]),
  );
  expect((await client.get('/metrics/slis')).body).toContain('kubernetes_healthcheck{name="etcd",type="livez"} 1\n');
});

it('reports its uptime and its options, but no secrets', async () => {
  await clock.advance('90s');
  expect((await client.get('/statusz')).body).toContain('\nUp: 90 s\n');
  const { body } = await client.get('/flagz');
  expect(body).toContain('\nauth=allow\n');
  expect(body).toContain('\nservices=ops/hook\n');
  expect(body).not.toContain(api.token());
});
