/** Pod subresources on a server without a kubelet. */
import { expect, it } from 'vitest';
import { serveTests } from './serve-tests.ts';

const { client } = await serveTests();
const pods = '/api/v1/namespaces/default/pods';

const resources = { requests: { cpu: '100m' } };
const create = async (name: string, ...containers: string[]): Promise<string> => {
  const spec = { containers: containers.map((container) => ({ name: container, image: 'i', resources })) };
  await client.create(pods, { metadata: { name }, spec });
  return `${pods}/${name}`;
};
const bind = (path: string): Promise<unknown> =>
  client.create(`${path}/binding`, { metadata: { name: path.split('/').at(-1) }, target: { kind: 'Node', name: 'n' } });

it('logs are empty and exec is rejected while a pod is not scheduled', async () => {
  const path = await create('waiting', 'a', 'b');
  expect(await client.get(`${path}/log?container=a`)).toMatchObject({ status: 204 });
  const responses = [`exec?container=a&command=ls`, 'attach?container=c', 'exec', 'portforward?ports=80'].map(
    async (rest) => (await client.get(`${path}/${rest}`)).body.message,
  );
  expect(await Promise.all(responses)).toEqual([
    'pod waiting does not have a host assigned',
    'container c is not valid for pod waiting',
    'a container name must be specified for pod waiting, choose one of: [a b]',
    'pod waiting does not have a host assigned',
  ]);
  await bind(path);
  expect(await client.get(`${path}/log?container=a`)).toMatchObject({ status: 501 });
});

it('resize changes only the resources of containers, and not the QoS class', async () => {
  const path = await create('sized', 'a');
  const resize = (container: object): ReturnType<typeof client.merge> =>
    client.merge(`${path}/resize`, { spec: { containers: [{ name: 'a', ...container }] } });
  const { body } = await resize({ image: 'other', resources: { requests: { cpu: '200m' } } });
  expect(body.spec.containers[0]).toMatchObject({ image: 'i', resources: { requests: { cpu: '200m' } } });
  const { status, body: rejected } = await resize({ image: 'i', resources: { requests: null } });
  expect([status, rejected.message]).toEqual([422, expect.stringContaining('Pod QOS Class may not change')]);
});

it('a watch sees a pod terminating before it is deleted', async () => {
  const path = await create('leaving', 'a');
  const { body: list } = await client.get(pods);
  const watch = await client.watch(`${pods}?watch=true&resourceVersion=${list.metadata.resourceVersion}`);
  const { body } = await client.delete(path);
  expect(body.metadata).toMatchObject({ deletionGracePeriodSeconds: 0, deletionTimestamp: expect.any(String) });
  expect((await watch.take(2)).map(({ type }) => type)).toEqual(['MODIFIED', 'DELETED']);
  watch.close();
});
