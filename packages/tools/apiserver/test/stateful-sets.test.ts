/** StatefulSets and their claims with `workloads` enabled. */
import { describe, expect, it } from 'vitest';
import { serveWorkloads } from './serve-workloads.ts';

const { api, client, clock, errors, create, change, remove, read } = await serveWorkloads();

const sets = '/apis/apps/v1/namespaces/default/statefulsets';
const pods = '/api/v1/namespaces/default/pods';
const claims = '/api/v1/namespaces/default/persistentvolumeclaims';
const classes = '/apis/storage.k8s.io/v1/storageclasses';
const volumes = '/api/v1/persistentvolumes';

function database(image: string, more: object = {}): object {
  return {
    serviceName: 'db',
    replicas: 3,
    selector: { matchLabels: { app: 'db' } },
    template: { metadata: { labels: { app: 'db' } }, spec: { containers: [{ name: 'main', image }] } },
    ...more,
  };
}

const storage = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } };

const states = async (): Promise<string[]> =>
  (await read(pods)).items.map(
    // oxlint-disable-next-line typescript/no-explicit-any -- tests read responses of every shape
    ({ metadata, spec }: any) => `${metadata.name} ${spec.containers[0].image}`,
  );

describe('a StatefulSet', () => {
  it('creates each pod when the previous one is ready', async () => {
    api.simulate({ image: 'db:1' }, { readyAfter: '10s' });
    await create(sets, 'db', database('db:1'));
    expect(await states()).toEqual(['db-0 db:1']);
    await clock.advance('10s');
    expect(await states()).toEqual(['db-0 db:1', 'db-1 db:1']);
    await clock.advance('20s');
    expect((await read(`${sets}/db`)).status).toMatchObject({ replicas: 3, readyReplicas: 3, currentReplicas: 3 });
  });

  it('creates all pods concurrently with podManagementPolicy Parallel', async () => {
    api.simulate({ image: 'db:1' }, { readyAfter: '10s' });
    await create(sets, 'db', database('db:1', { podManagementPolicy: 'Parallel' }));
    expect(await states()).toHaveLength(3);
  });

  it('is updated from the highest ordinal down to the partition', async () => {
    await create(sets, 'db', database('db:1', { updateStrategy: { rollingUpdate: { partition: 1 } } }));
    api.simulate({ image: 'db:2' }, { readyAfter: '10s' });
    await change(`${sets}/db`, database('db:2'));
    expect(await states()).toEqual(['db-0 db:1', 'db-1 db:1', 'db-2 db:2']);
    await clock.advance('20s');
    expect(await states()).toEqual(['db-0 db:1', 'db-1 db:2', 'db-2 db:2']);
    await remove(`${pods}/db-0`);
    expect(await states()).toContain('db-0 db:1');
  });

  it.each([2, '99%'])('replaces two of three pods concurrently with maxUnavailable %s', async (maxUnavailable) => {
    const settings = { podManagementPolicy: 'Parallel', updateStrategy: { rollingUpdate: { maxUnavailable } } };
    await create(sets, 'db', database('db:1', settings));
    api.simulate({ image: 'db:2' }, { readyAfter: '10s' });
    await change(`${sets}/db`, database('db:2'));
    expect(await states()).toEqual(['db-0 db:1', 'db-1 db:2', 'db-2 db:2']);
    await clock.advance('10s');
    expect(await states()).toEqual(['db-0 db:2', 'db-1 db:2', 'db-2 db:2']);
  });

  it('counts the partition from its start ordinal', async () => {
    const parts = { ordinals: { start: 5 }, updateStrategy: { rollingUpdate: { partition: 2 } } };
    await create(sets, 'db', database('db:1', parts));
    await change(`${sets}/db`, database('db:2'));
    expect(await states()).toEqual(['db-5 db:1', 'db-6 db:1', 'db-7 db:2']);
  });

  it('retains the claims of its pods, or deletes them on scale-down', async () => {
    const volumeClaimTemplates = [{ metadata: { name: 'data' }, spec: storage }];
    const persistentVolumeClaimRetentionPolicy = { whenScaled: 'Delete', whenDeleted: 'Retain' };
    await create(sets, 'db', database('db:1', { volumeClaimTemplates, persistentVolumeClaimRetentionPolicy }));
    const names = async (): Promise<string[]> =>
      (await read(claims)).items.map(({ metadata }: { metadata: { name: string } }) => metadata.name);
    expect(await names()).toEqual(['data-db-0', 'data-db-1', 'data-db-2']);
    await change(`${sets}/db`, { replicas: 1 });
    expect(await names()).toEqual(['data-db-0']);
    await remove(`${sets}/db`);
    expect(await states()).toEqual([]);
    expect(await names()).toEqual(['data-db-0']);
  });

  it('deletes its claims with it after whenDeleted is changed to Delete', async () => {
    const volumeClaimTemplates = [{ metadata: { name: 'data' }, spec: storage }];
    await create(sets, 'db', database('db:1', { replicas: 1, volumeClaimTemplates }));
    await change(`${sets}/db`, { persistentVolumeClaimRetentionPolicy: { whenDeleted: 'Delete' } });
    await remove(`${sets}/db`);
    expect((await read(claims)).items).toEqual([]);
  });

  it('gives a pod new storage when its claim is deleted before it', async () => {
    const volumeClaimTemplates = [{ metadata: { name: 'data' }, spec: storage }];
    await create(sets, 'db', database('db:1', { replicas: 1, volumeClaimTemplates }));
    const { uid } = (await read(`${claims}/data-db-0`)).metadata;
    await remove(`${claims}/data-db-0`); // waits for the pod that uses it
    await remove(`${pods}/db-0`);
    expect(await read(`${pods}/db-0`)).toMatchObject({ status: { phase: 'Running' } });
    expect((await read(`${claims}/data-db-0`)).metadata.uid).not.toBe(uid);
  });
});

describe('a claim', () => {
  it('gets a provisioned volume, which is deleted with it', async () => {
    await create(claims, 'data', storage);
    const { spec, status } = await read(`${claims}/data`);
    expect(spec.storageClassName).toBe('standard');
    expect(status).toEqual({ phase: 'Bound', accessModes: ['ReadWriteOnce'], capacity: { storage: '1Gi' } });
    expect(await read(`${volumes}/${spec.volumeName}`)).toMatchObject({ status: { phase: 'Bound' } });
    await remove(`${claims}/data`);
    expect((await read(volumes)).items).toEqual([]);
  });

  it('binds to the smallest volume that is large enough', async () => {
    for (const [name, size] of Object.entries({ small: '500Mi', right: '2Gi', large: '1Ti' })) {
      const source = { hostPath: { path: `/${name}` }, persistentVolumeReclaimPolicy: 'Retain' };
      await create(volumes, name, { accessModes: ['ReadWriteOnce'], capacity: { storage: size }, ...source });
    }
    await create(claims, 'data', { ...storage, storageClassName: '' });
    expect(await read(`${claims}/data`)).toMatchObject({ spec: { volumeName: 'right' }, status: { phase: 'Bound' } });
    await remove(`${claims}/data`);
    expect(await read(`${volumes}/right`)).toMatchObject({ status: { phase: 'Released' } });
  });

  it.each(['disks.example.com', 'rancher.io/local-path'])(
    'waits for its first pod under WaitForFirstConsumer, with volumes of %s',
    async (provisioner) => {
      const local = {
        metadata: { name: 'local' },
        provisioner,
        volumeBindingMode: 'WaitForFirstConsumer',
      };
      await client.create(classes, local);
      await create(claims, 'data', { ...storage, storageClassName: 'local' });
      expect(await read(`${claims}/data`)).toMatchObject({ status: { phase: 'Pending' } });
      await create(pods, 'user', {
        containers: [{ name: 'main', image: 'db:1' }],
        volumes: [{ name: 'data', persistentVolumeClaim: { claimName: 'data' } }],
      });
      expect(await read(`${claims}/data`)).toMatchObject({ status: { phase: 'Bound' } });
      expect(await read(`${pods}/user`)).toMatchObject({ status: { phase: 'Running' } });
    },
  );
});

it('a claim may name its class in the annotation of older manifests', async () => {
  await client.create(classes, { metadata: { name: 'fast' }, provisioner: 'disks.example.com' });
  const annotations = { 'volume.beta.kubernetes.io/storage-class': 'fast' };
  await client.create(claims, { metadata: { name: 'old', annotations }, spec: storage });
  await clock.advance(0);
  expect(await read(`${claims}/old`)).toMatchObject({ status: { phase: 'Bound' } });
});

it('the claim of a generic ephemeral volume is deleted with its pod', async () => {
  await create(pods, 'one', {
    containers: [{ name: 'main', image: 'db:1' }],
    volumes: [{ name: 'scratch', ephemeral: { volumeClaimTemplate: { spec: storage } } }],
  });
  expect(await read(`${claims}/one-scratch`)).toMatchObject({ status: { phase: 'Bound' } });
  expect(await read(`${pods}/one`)).toMatchObject({ status: { phase: 'Running' } });
  await remove(`${pods}/one`);
  expect(await client.get(`${claims}/one-scratch`)).toMatchObject({ status: 404 });
});

it('reported no internal errors', () => {
  expect(errors).toEqual([]);
});
