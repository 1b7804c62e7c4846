import { expect, it } from 'vitest';
import { serveWorkloads } from './serve-workloads.ts';

const { api, client, clock, create, read } = await serveWorkloads();
const pods = '/api/v1/namespaces/default/pods';
const containers = (image: string) => [
  { name: 'db', image },
  { name: 'proxy', image: 'proxy:1' },
];

async function statusWith(image: string, list = 'containers') {
  const { spec } = await read(`${pods}/db`);
  spec[list][0].image = image;
  expect(await client.merge(`${pods}/db`, { spec })).toMatchObject({ status: 200 });
  await clock.advance(0);
  return (await read(`${pods}/db`)).status;
}

it.each(['Always', 'Never'])(
  'restarts only the container with a new image, under restartPolicy %s',
  async (restartPolicy) => {
    api.simulate({ pod: 'db' }, { runsFor: '1h' });
    await create(pods, 'db', { restartPolicy, containers: containers('db:1') });
    expect((await statusWith('db:2')).containerStatuses).toMatchObject([
      { image: 'db:2', ready: true, restartCount: 1, lastState: { terminated: {} } },
      { ready: true, restartCount: 0 },
    ]);
  },
);

it('keeps a pod Running and unready until its new image can be pulled', async () => {
  await create(pods, 'db', { containers: [{ name: 'db', image: 'db:1' }] });
  for (const image of ['db:typo', 'db:other-typo']) {
    api.simulate({ image }, { pullFails: true });
    const waiting = { reason: 'ImagePullBackOff', message: expect.stringContaining(image) };
    const containerStatuses = [{ ready: false, restartCount: 0, state: { waiting } }];
    expect(await statusWith(image)).toMatchObject({ phase: 'Running', containerStatuses });
  }
  expect((await statusWith('db:1')).containerStatuses).toMatchObject([{ ready: true, restartCount: 1 }]);
});

it('starts a new image without the back-off of a crashed container', async () => {
  api.simulate({ image: 'db:1' }, { runsFor: '1s', exitCode: 1 });
  await create(pods, 'db', { containers: containers('db:1') });
  await clock.advance('5s');
  expect((await statusWith('db:2')).containerStatuses[0]).toMatchObject({ image: 'db:2', ready: true });
});

it.each([
  ['restarts a sidecar', 'Always', 1],
  ['does not restart a running init container', undefined, 0],
])('%s whose image changes', async (_, restartPolicy, restartCount) => {
  api.simulate({ pod: 'db' }, { runsFor: '1h' });
  const initContainers = [{ name: 'init', image: 'init:1', restartPolicy }];
  await create(pods, 'db', { initContainers, containers: containers('db:1') });
  expect((await statusWith('init:2', 'initContainers')).initContainerStatuses).toMatchObject([{ restartCount }]);
});

it('does not restart a container whose status has another spelling of its image', async () => {
  await create(pods, 'db', { containers: containers('db:1') });
  const { status } = await read(`${pods}/db`);
  status.containerStatuses[0].image = 'docker.io/library/db:1';
  await client.merge(`${pods}/db/status`, { status });
  await clock.advance(0);
  expect((await read(`${pods}/db`)).status.containerStatuses).toEqual(status.containerStatuses);
});
