/** Reads the counter that `operators/database.ts` keeps in `ctx.replicated`, which shows the state that an operator has. */
import type { Install } from './install.ts';

/** The counter in `ctx.replicated` of the Database `v1`, as its latest reconcile wrote it. */
export async function counter({ cluster, objectNamespace }: Install): Promise<number> {
  const path = `/api/v1/namespaces/${objectNamespace}/configmaps/v1`;
  const { data } = await cluster.json<{ data: { count: string } }>('GET', path);
  return Number(data.count);
}

/** Creates the Database `v1`, and resolves with the counter of its first reconcile. */
export async function firstCounter(install: Install): Promise<number> {
  const metadata = { name: 'v1', namespace: install.objectNamespace };
  const database = { apiVersion: `${install.name}.example.com/v1`, kind: 'Database', metadata, spec: { size: 1 } };
  await install.until('the Database is created', () => install.cluster.apply([database]).then(() => true));
  return await install.until('the Database is reconciled', () => counter(install));
}
