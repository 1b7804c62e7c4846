import { ConfigMap } from '@k8sop/builders/kinds';
import { expect, it } from 'vitest';
import { ClusterReader } from './cluster-reader.ts';

/** The embedded API server stores no object that is too deep. */
function readerOf(levels: number): ClusterReader {
  const nested = `${'['.repeat(levels - 1)}${']'.repeat(levels - 1)}`;
  const json = `{"metadata":{"namespace":"shop","name":"deep"},"spec":${nested}}`;
  const client = {
    get: async () => JSON.parse(json),
    listPage: expect.unreachable,
    servedVersions: expect.unreachable,
  };
  return new ClusterReader(client as never, { source: 'cluster prod', signal: new AbortController().signal });
}

it('rejects an object of 9,000 levels with its name and the limit', async () => {
  await expect(readerOf(9_000).find(ConfigMap, 'deep', 'shop')).rejects.toThrow(
    'ConfigMap shop/deep in cluster prod is nested beyond the limit of 1000 levels',
  );
});

it('reads an object of 1,000 levels', async () => {
  expect((await readerOf(1_000).find(ConfigMap, 'deep', 'shop')).length).toBe(1);
});
