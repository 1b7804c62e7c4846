/** The sample `postgres-operator` as a process, on a real PostgreSQL, with the role and the variables of its README. */
import { execFileSync, spawn } from 'node:child_process';
import { join } from 'node:path';
import type { V1Secret } from '@k8sop/builders/k8s/core/v1';
import { expect, it, onTestFinished } from 'vitest';
import { Database } from '../../apps/postgres-operator/src/databases.ts';
import { paths, TestCluster } from '../../packages/tools/apiserver/test/harness/test-cluster.ts';
import { nodeArguments } from '../harness/package-sources.ts';
import { type Login, startPostgres } from '../harness/postgres-server.ts';

const main = [...nodeArguments, join(import.meta.dirname, '../../apps/postgres-operator/src/main.ts')];
const databases = '/apis/example.com/v1/namespaces/default/databases';
const secrets = '/api/v1/namespaces/default/secrets';
const provisioner = { PGUSER: 'provisioner', PGPASSWORD: crypto.randomUUID(), PGDATABASE: 'postgres' };

async function loginOf(cluster: TestCluster, name: string): Promise<Login> {
  await cluster.until(databases, (all) => JSON.stringify(all.get(name) ?? {}).includes('"Created"'));
  const { data = {} } = (await cluster.get(`${secrets}/${name}`)) as Pick<V1Secret, 'data'>;
  const read = (key: string): string => atob(data[key] ?? '');
  return { PGUSER: read('username'), PGPASSWORD: read('password'), PGDATABASE: read('database') };
}

it('gives each Database a login of its own, survives a restart of the server, and drops only on request', async () => {
  const server = await startPostgres();
  onTestFinished(() => server[Symbol.asyncDispose]());
  await server.query(`create role provisioner login createdb createrole password '${provisioner.PGPASSWORD}'`);
  await using cluster = await TestCluster.start();
  await cluster.create(paths.crds, Database.crd().toJSON());
  const env = {
    ...server.env,
    ...provisioner,
    INSTALLATION: 'test',
    KUBECONFIG: cluster.kubeconfig,
    K8SOP_PROBE_PORT: '0',
  };
  const operator = spawn(process.execPath, main, { env, stdio: ['ignore', 'ignore', 'inherit'] });
  onTestFinished(() => void operator.kill('SIGKILL'));

  const name = String.raw`shop"; it's a \ name`;
  await cluster.create(databases, Database.manifest('shop', { spec: { name, deletionPolicy: 'Delete' } }));
  const shop = await loginOf(cluster, 'shop');
  await server.query('create table orders ()', shop);

  await server.restart();
  // PostgreSQL copies no template to which someone is connected. This session ends with the server.
  void server.query('select pg_sleep(600)', { ...shop, PGDATABASE: 'template1' }).catch(() => {});
  await expect.poll(() => server.query("select count(*) from pg_stat_activity where datname = 'template1'")).toBe('1');
  await cluster.create(databases, Database.manifest('blog', { spec: { name: 'blog' } }));
  const blog = await loginOf(cluster, 'blog');
  expect(await server.query('select current_database()', shop)).toBe(name);
  await expect(server.query('select 1', { ...blog, PGDATABASE: name })).rejects.toThrow('permission denied');
  expect(await server.log()).toContain("password 'SCRAM-SHA-256$");
  expect(await server.log()).not.toContain(shop.PGPASSWORD);

  await cluster.delete(`${secrets}/blog`);
  await expect.poll(() => server.query('select 1', blog).catch(String)).toContain('password authentication failed');
  expect(await server.query('select 1', await loginOf(cluster, 'blog'))).toBe('1');

  for (const object of ['shop', 'blog']) await cluster.delete(`${databases}/${object}`);
  await cluster.until(databases, (all) => all.size === 0);
  expect(await server.query('select datname from pg_database where oid >= 16384')).toBe('blog');
  expect(await server.query('select rolname from pg_roles where oid >= 16384 order by 1')).toBe('blog\nprovisioner');
}, 180_000);

it('does not start without its variables', () => {
  expect(() => execFileSync(process.execPath, main, { env: {}, stdio: 'pipe' })).toThrow('set INSTALLATION, PGHOST');
});

it('does not start with a PGSSLMODE that pg would read as no TLS', () => {
  const env = { INSTALLATION: 'a', PGHOST: '127.0.0.1', PGUSER: 'a', PGDATABASE: 'a', PGSSLMODE: 'required' };
  expect(() => execFileSync(process.execPath, main, { env, stdio: 'pipe' })).toThrow('PGSSLMODE is "required"');
});
