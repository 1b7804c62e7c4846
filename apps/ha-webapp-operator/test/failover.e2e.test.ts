/** Three processes with real Raft, against the embedded API server. */
import { startApiServer } from '@k8sop/apiserver';
import { expect, it, onTestFinished, vi } from 'vitest';
import { WebApp } from '../src/web-app.ts';
import { type Replica, startReplicas } from './replicas.ts';

const webApps = '/apis/example.com/v1/namespaces/default/webapps';
const deployments = '/apis/apps/v1/namespaces/default/deployments';

/** The limit only ends a hang. */
const until = <T>(read: () => Promise<T>) => vi.waitUntil(read, { timeout: 120_000, interval: 100 });

async function leaderOf(replicas: readonly Replica[]): Promise<Replica | undefined> {
  for (const replica of replicas) if (await replica.leadsThreeVoters()) return replica;
  return undefined;
}

it('keeps a port that the killed leader had claimed and not yet reported', { timeout: 300_000 }, async () => {
  const api = await startApiServer({ tls: false, objects: [WebApp.crd().toJSON()] });
  onTestFinished(() => api.stop());
  const headers = { authorization: `Bearer ${api.token()}`, 'content-type': 'application/json' };
  const send = async (method: string, path: string, body?: object) => {
    const response = await fetch(`${api.url}${path}`, { method, headers, body: JSON.stringify(body) });
    return { code: response.status, object: (await response.json()) as { status?: { port?: number } } };
  };
  const create = (name: string) =>
    send('POST', webApps, WebApp.manifest(name, { spec: { image: 'nginx:1', replicas: 1 } }));
  const exists = async (path: string) => (await send('GET', path)).code === 200;
  const portOf = (name: string) => until(async () => (await send('GET', `${webApps}/${name}`)).object.status?.port);

  const replicas = await startReplicas(api.kubeconfig());
  await until(() => leaderOf(replicas));
  await create('shop');
  expect(await portOf('shop')).toBe(20_000);

  // The leader claims 20001 for blog, and cannot write its status. Then 20000 becomes free.
  const outage = api.inject({ path: `${webApps}/blog/status` }, { status: 503 });
  await create('blog');
  await until(() => exists(`${deployments}/blog`));
  await send('DELETE', `${webApps}/shop`);
  await until(async () => !(await exists(`${webApps}/shop`)));

  const leader = await until(() => leaderOf(replicas));
  await leader.kill();
  outage.remove();

  expect(await portOf('blog')).toBe(20_001); // a successor without the table would choose 20000
  await create('wiki');
  expect(await portOf('wiki')).toBe(20_000);
});
