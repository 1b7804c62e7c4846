/** Built-in admission plugins: the defaults that they take from other objects, and the objects that they protect. */
import { beforeAll, expect, it } from 'vitest';
import type { ApiResponse } from './api-client.ts';
import { serveTests } from './serve-tests.ts';

const core = '/api/v1/namespaces/admission';
const { client } = await serveTests();

const container = { name: 'c', image: 'i' };
const pod = (spec: object = {}): object => ({
  metadata: { generateName: 'p-' },
  spec: { containers: [container], ...spec },
});
const createPod = (spec?: object): Promise<ApiResponse> => client.create(`${core}/pods`, pod(spec));
const classes = '/apis/scheduling.k8s.io/v1/priorityclasses';

beforeAll(async () => {
  await client.create('/api/v1/namespaces', { metadata: { name: 'admission' } });
  await client.create(classes, { metadata: { name: 'seven' }, value: 7, preemptionPolicy: 'Never' });
});

it('a pod tolerates a not-ready or unreachable node for five minutes by default', async () => {
  const key = 'node.kubernetes.io/not-ready';
  const own = { key, operator: 'Exists', effect: 'NoExecute', tolerationSeconds: 5 };
  const { body } = await createPod({ tolerations: [own] });
  expect(body.spec.tolerations).toEqual([
    own,
    { key: 'node.kubernetes.io/unreachable', operator: 'Exists', effect: 'NoExecute', tolerationSeconds: 300 },
  ]);
});

it.each([
  { spec: {}, becomes: { priority: 0, preemptionPolicy: 'PreemptLowerPriority' } },
  { spec: { priorityClassName: 'seven' }, becomes: { priority: 7, preemptionPolicy: 'Never' } },
  { spec: { priorityClassName: 'system-node-critical' }, becomes: { priority: 2_000_001_000 } },
])('the priority of a pod with $spec is that of its class', async ({ spec, becomes }) => {
  expect((await createPod(spec)).body.spec).toMatchObject(becomes);
});

it.each([
  { spec: { priorityClassName: 'none' }, message: 'no PriorityClass with name none was found' },
  {
    spec: { priorityClassName: 'seven', priority: 8 },
    message:
      'the integer value of priority (8) must not be provided in pod spec; priority admission controller computed 7 from the given PriorityClass name',
  },
])('a pod with $spec is rejected', async ({ spec, message }) => {
  const response = await createPod(spec);
  expect(response).toMatchObject({ status: 403, body: { message: expect.stringContaining(message) } });
});

it('only one priority class is the default', async () => {
  const globalDefault = { value: 1, globalDefault: true };
  await client.create(classes, { metadata: { name: 'one' }, ...globalDefault });
  const { status, body } = await client.create(classes, { metadata: { name: 'two' }, ...globalDefault });
  await client.delete(`${classes}/one`);
  expect(status).toBe(403);
  expect(body.message).toContain('PriorityClass one is already marked as default. Only one default can exist');
});

it('a pod gets the token and pull secrets of its ServiceAccount', async () => {
  await client.create(`${core}/serviceaccounts`, { metadata: { name: 'worker' }, imagePullSecrets: [{ name: 's' }] });
  const { body } = await createPod({ serviceAccountName: 'worker' });
  const [{ name }] = body.spec.volumes;
  expect(name).toMatch(/^kube-api-access-.{5}$/);
  expect(body.spec).toMatchObject({
    serviceAccountName: 'worker',
    imagePullSecrets: [{ name: 's' }],
    containers: [
      { volumeMounts: [{ name, readOnly: true, mountPath: '/var/run/secrets/kubernetes.io/serviceaccount' }] },
    ],
  });
  const { body: without } = await createPod({ serviceAccountName: 'worker', automountServiceAccountToken: false });
  expect(without.spec.volumes).toBeUndefined();
});

it('a pod with a projected token gets the default ServiceAccount, even if that does not exist', async () => {
  const projected = { sources: [{ serviceAccountToken: { audience: 'vault', path: 'token' } }] };
  const { status, body } = await createPod({ volumes: [{ name: 'token', projected }] });
  expect([status, body.spec.serviceAccountName]).toEqual([201, 'default']);
});

it('a claim without a class gets the default one', async () => {
  const annotations = { 'storageclass.kubernetes.io/is-default-class': 'true' };
  const storage = { metadata: { name: 'standard', annotations }, provisioner: 'example.com/disk' };
  await client.create('/apis/storage.k8s.io/v1/storageclasses', storage);
  const spec = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } };
  const claim = (more: object): object => ({ metadata: { generateName: 'c-' }, spec: { ...spec, ...more } });
  const made = await client.create(`${core}/persistentvolumeclaims`, claim({}));
  expect(made.body.spec.storageClassName).toBe('standard');
  const classless = await client.create(`${core}/persistentvolumeclaims`, claim({ storageClassName: '' }));
  expect(classless.body.spec.storageClassName).toBe('');
});

it('a deleted claim stays until the pods that use it are gone', async () => {
  const spec = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } };
  const claims = `${core}/persistentvolumeclaims`;
  await client.create(claims, { metadata: { name: 'used' }, spec });
  const volumes = [{ name: 'v', persistentVolumeClaim: { claimName: 'used' } }];
  const { body: user } = await createPod({ nodeName: 'n', volumes });
  await client.delete(`${claims}/used`);
  expect((await client.get(`${claims}/used`)).body.metadata.finalizers).toEqual(['kubernetes.io/pvc-protection']);
  await client.delete(`${core}/pods/${user.metadata.name}?gracePeriodSeconds=0`);
  await expect.poll(async () => (await client.get(`${claims}/used`)).status, { interval: 5 }).toBe(404);
});
