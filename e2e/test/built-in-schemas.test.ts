/** A CRD that embeds Kubernetes' types, on the embedded server and on a real control plane. */
import { startApiServer } from '@k8sop/apiserver';
import { PersistentVolumeClaim } from '@k8sop/builders';
import { BuiltIn, customResource, JobTemplate } from '@k8sop/operator';
import { Type } from 'typebox';
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { ApiClient } from '../../packages/tools/apiserver/test/harness/api-client.ts';
import { sharedControlPlane } from '../harness/shared-control-plane.ts';

const spec = Type.Object({ job: JobTemplate(), claim: Type.Optional(BuiltIn(PersistentVolumeClaim)) });
const Schedule = customResource({ group: 'built-in.example.com', version: 'v1', kind: 'Schedule', spec });
const metadata = { labels: { app: 'backup' }, annotations: { 'example.com/team': 'storage' } };
const container = {
  name: 'backup',
  image: 'registry.example.com/backup:1',
  args: ['--all', '--all'],
  env: [{ name: 'TOKEN', valueFrom: { secretKeyRef: { name: 'backup', key: 'token', optional: true } } }],
  ports: [{ name: 'http', containerPort: 8080 }],
  resources: { requests: { cpu: '100m', memory: '64Mi' }, limits: { cpu: 1 } },
  livenessProbe: { httpGet: { path: '/healthz', port: 'http' } },
  securityContext: { runAsUser: 1000, capabilities: { drop: ['ALL'] } },
  volumeMounts: [{ name: 'scratch', mountPath: '/tmp' }],
};
const pod = {
  restartPolicy: 'Never',
  containers: [container],
  imagePullSecrets: [{ name: 'registry' }],
  tolerations: [{ operator: 'Exists', effect: '' }],
  volumes: [
    { name: 'scratch', ephemeral: { volumeClaimTemplate: { metadata, spec: { accessModes: ['ReadWriteOnce'] } } } },
  ],
};
const podFailurePolicy = { rules: [{ action: 'FailJob', onExitCodes: { operator: 'In', values: [42] } }] };
const job = { metadata, spec: { backoffLimit: 2, podFailurePolicy, template: { metadata, spec: pod } } };
const withContainer = (only: object): object => ({ job: { spec: { template: { spec: { containers: [only] } } } } });

async function start(server: string, resources: AsyncDisposableStack): Promise<ApiClient> {
  if (server === 'a real control plane') return new ApiClient(resources.use(await sharedControlPlane()).access);
  const embedded = resources.use(await startApiServer());
  return new ApiClient({ url: embedded.url, ca: embedded.ca, token: embedded.token() });
}

describe.for(['the embedded server', 'a real control plane'])(
  'on %s, a CRD with JobTemplate()',
  { timeout: 60_000 },
  (server) => {
    const resources = new AsyncDisposableStack();
    const path = '/apis/built-in.example.com/v1/namespaces/default/schedules';
    let api: ApiClient;
    const apply = (name: string, content: object, manager = 'first') =>
      api.send(
        'PATCH',
        `${path}/${name}?fieldManager=${manager}&fieldValidation=Strict`,
        { apiVersion: Schedule.apiVersion, kind: 'Schedule', metadata: { name }, spec: content },
        'apply',
      );

    beforeAll(async () => {
      api = resources.use(await start(server, resources));
      await api.create('/apis/apiextensions.k8s.io/v1/customresourcedefinitions', Schedule.crd());
      await vi.waitFor(() => api.create(path, Schedule.manifest('first', { spec: { job: {} } })), { timeout: 60_000 });
    }, 180_000);
    afterAll(() => resources.disposeAsync(), 60_000);

    it('stores a realistic Job with the labels and annotations of its templates', async () => {
      const { status, body } = await apply('realistic', { job, claim: { spec: { volumeName: 'a' } } });
      const claim = { apiVersion: 'v1', kind: 'PersistentVolumeClaim', metadata: {}, spec: { volumeName: 'a' } };
      expect({ status, body }).toMatchObject({ status: 201, body: { spec: { job, claim } } });
    });

    it.each([
      [{ name: 'a', imag: 'busybox' }, /imag/],
      [{ name: 'a', securityContext: { runAsUser: 'abc' } }, /runAsUser/],
      [{ name: 'a', imagePullPolicy: 'Sometimes' }, /imagePullPolicy/],
      [{ name: 'a', resources: { limits: { memory: '1GB' } } }, /memory/],
      [{ name: 'a', env: [{ name: 'A', valueFrom: { secretKeyRef: {} } }] }, /key: Required/],
    ])('rejects the container %j', async (wrong, message) => {
      expect((await apply('wrong', withContainer(wrong))).body).toMatchObject({
        kind: 'Status',
        message: expect.stringMatching(message),
      });
    });

    it('merges the containers of two field managers by name', async () => {
      await apply('merged', withContainer({ name: 'a' }));
      const { body } = await apply('merged', withContainer({ name: 'b' }), 'second');
      expect(body).toHaveProperty('spec.job.spec.template.spec.containers', [{ name: 'a' }, { name: 'b' }]);
    });
  },
);
