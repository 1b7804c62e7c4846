/** Admission by the policies of a namespace: LimitRanges, ResourceQuotas, and the Pod Security Standards. */
import { describe, expect, it } from 'vitest';
import type { ApiResponse } from './api-client.ts';
import { serveTests } from './serve-tests.ts';

const { client } = await serveTests();

let namespaces = 0;
/** The path of a new namespace. */
async function namespace(labels: object = {}): Promise<string> {
  const name = `n${++namespaces}`;
  await client.create('/api/v1/namespaces', { metadata: { name, labels } });
  return `/api/v1/namespaces/${name}`;
}

const container = { name: 'c', image: 'i' };
const pod = (resources: object = {}, spec: object = {}): object => ({
  metadata: { generateName: 'p-' },
  spec: { containers: [{ ...container, resources }], ...spec },
});
const message = ({ body }: ApiResponse): string => String(body.message).replace(/^.* is forbidden: /, '');

describe('a LimitRange', () => {
  const within = async (limit: object): Promise<string> => {
    const core = await namespace();
    await client.create(`${core}/limitranges`, { metadata: { name: 'l' }, spec: { limits: [limit] } });
    return core;
  };

  it('defaults the resources that containers omit', async () => {
    const core = await within({
      type: 'Container',
      default: { cpu: '1', memory: '1Gi' },
      defaultRequest: { cpu: '100m' },
    });
    const { body } = await client.create(`${core}/pods`, pod({ limits: { cpu: '2' } }));
    expect(body.spec.containers[0].resources).toEqual({
      limits: { cpu: '2', memory: '1Gi' },
      requests: { cpu: '2', memory: '1Gi' },
    });
    expect(body.metadata.annotations['kubernetes.io/limit-ranger']).toBe(
      'LimitRanger plugin set: memory request for container c; memory limit for container c',
    );
  });

  it.each([
    {
      limit: { type: 'Pod', min: { cpu: '100m' } },
      resources: {},
      says: 'minimum cpu usage per Pod is 100m.  No request is specified',
    },
    {
      limit: { type: 'Container', max: { memory: '1Gi' } },
      resources: { limits: { memory: '2Gi' } },
      says: 'maximum memory usage per Container is 1Gi, but limit is 2Gi',
    },
    {
      limit: { type: 'Pod', max: { cpu: '1' } },
      resources: { limits: { cpu: '1500m' } },
      says: 'maximum cpu usage per Pod is 1, but limit is 1500m',
    },
    {
      limit: { type: 'Container', maxLimitRequestRatio: { cpu: '2' } },
      resources: { limits: { cpu: '1' }, requests: { cpu: '400m' } },
      says: 'cpu max limit to request ratio per Container is 2, but provided ratio is 2.500000',
    },
  ])('rejects a pod: $says', async ({ limit, resources, says }) => {
    const core = await within(limit);
    const response = await client.create(`${core}/pods`, pod(resources));
    expect([response.status, message(response)]).toEqual([403, says]);
  });

  it('of type Pod checks pod-level resources', async () => {
    const core = await within({ type: 'Pod', max: { cpu: '2' } });
    const whole = (cpu: string): Promise<ApiResponse> =>
      client.create(`${core}/pods`, pod({}, { resources: { limits: { cpu } } }));
    expect((await whole('2')).status).toBe(201);
    expect(message(await whole('3'))).toBe('maximum cpu usage per Pod is 2, but limit is 3');
  });

  it('limits claims', async () => {
    const core = await within({ type: 'PersistentVolumeClaim', max: { storage: '1Gi' } });
    const spec = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '2Gi' } } };
    const response = await client.create(`${core}/persistentvolumeclaims`, { metadata: { name: 'c' }, spec });
    expect(message(response)).toBe('maximum storage usage per PersistentVolumeClaim is 1Gi, but request is 2Gi');
  });
});

describe('a ResourceQuota', () => {
  const within = async (hard: object, more: object = {}): Promise<string> => {
    const core = await namespace();
    await client.create(`${core}/resourcequotas`, { metadata: { name: 'q' }, spec: { hard, ...more } });
    await expect.poll(async () => (await status(core)).hard, { interval: 5 }).toEqual(hard);
    return core;
  };
  const status = async (core: string): Promise<{ hard: object; used: object }> =>
    (await client.get(`${core}/resourcequotas/q`)).body.status;

  it('tracks creates and deletes, and rejects what exceeds it', async () => {
    const core = await within({ 'count/configmaps': '2' });
    const create = (name: string, query = ''): Promise<ApiResponse> =>
      client.create(`${core}/configmaps${query}`, { metadata: { name } });
    expect((await create('a')).status).toBe(201);
    expect((await create('tried', '?dryRun=All')).status).toBe(201);
    expect((await create('b')).status).toBe(201);
    const says =
      'exceeded quota: q, requested: count/configmaps=1, used: count/configmaps=2, limited: count/configmaps=2';
    expect(message(await create('c'))).toBe(says);
    await client.delete(`${core}/configmaps/a`);
    await expect.poll(async () => (await status(core)).used, { interval: 5 }).toEqual({ 'count/configmaps': '1' });
    expect((await create('c')).status).toBe(201);
  });

  it('charges a claim in whole bytes', async () => {
    const core = await within({ 'requests.storage': '1Gi' });
    const spec = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '0.3333Gi' } } };
    await client.create(`${core}/persistentvolumeclaims`, { metadata: { name: 'c' }, spec });
    expect((await status(core)).used).toEqual({ 'requests.storage': '357878150' });
  });

  it('of CPU requires a request from every container, and releases the usage of terminated pods', async () => {
    const core = await within({ 'requests.cpu': '1', pods: '5' });
    expect(message(await client.create(`${core}/pods`, pod()))).toBe(
      'failed quota: q: must specify requests.cpu for: c',
    );
    const first = await client.create(`${core}/pods`, pod({ requests: { cpu: '600m' } }));
    expect((await status(core)).used).toEqual({ 'requests.cpu': '600m', pods: '1' });
    expect((await client.create(`${core}/pods`, pod({ requests: { cpu: '600m' } }))).status).toBe(403);
    await client.merge(`${core}/pods/${first.body.metadata.name}/status`, { status: { phase: 'Succeeded' } });
    await expect
      .poll(async () => (await status(core)).used, { interval: 5 })
      .toEqual({ 'requests.cpu': '0', pods: '0' });
  });

  it('counts pod-level resources, and the resize of a running pod', async () => {
    const core = await within({ 'requests.cpu': '2', 'limits.cpu': '4' });
    const resources = { limits: { cpu: '1500m' } };
    const { body, status: created } = await client.create(`${core}/pods`, pod({}, { resources }));
    expect([created, body.spec.resources.requests]).toEqual([201, { cpu: '1500m' }]);
    expect((await status(core)).used).toEqual({ 'requests.cpu': '1500m', 'limits.cpu': '1500m' });
    const resize = (cpu: string): Promise<ApiResponse> => {
      const amounts = { limits: { cpu }, requests: { cpu } };
      return client.merge(`${core}/pods/${body.metadata.name}/resize`, { spec: { resources: amounts } });
    };
    expect(message(await resize('3'))).toContain('exceeded quota: q, requested: requests.cpu=1500m');
    expect((await resize('2')).status).toBe(200);
    expect((await status(core)).used).toEqual({ 'requests.cpu': '2', 'limits.cpu': '2' });
  });

  it('with a scope ignores other pods', async () => {
    const core = await within({ pods: '0' }, { scopes: ['BestEffort'] });
    expect((await client.create(`${core}/pods`, pod())).status).toBe(403);
    expect((await client.create(`${core}/pods`, pod({ requests: { cpu: '1' } }))).status).toBe(201);
  });

  it('counts custom resources and an expanded claim', async () => {
    const core = await within({ 'requests.storage': '3Gi' });
    const spec = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '2Gi' } } };
    await client.create(`${core}/persistentvolumeclaims`, { metadata: { name: 'c' }, spec });
    expect((await status(core)).used).toEqual({ 'requests.storage': '2Gi' });
    const grown = { spec: { resources: { requests: { storage: '4Gi' } } } };
    expect((await client.merge(`${core}/persistentvolumeclaims/c`, grown)).status).toBeGreaterThanOrEqual(403);
  });
});

describe('a Pod Security Standard', () => {
  const label = 'pod-security.kubernetes.io';

  it.each([
    { spec: { hostNetwork: true }, says: 'host namespaces (hostNetwork=true)' },
    {
      spec: { volumes: [{ name: 'v', hostPath: { path: '/' } }] },
      says: 'hostPath volumes (volume "v")',
    },
    {
      spec: {
        containers: ['a', 'b'].map((name) => ({
          name,
          image: 'i',
          securityContext: { capabilities: { add: ['BPF'] } },
        })),
      },
      says: 'non-default capabilities (containers "a", "b" must not include "BPF" in securityContext.capabilities.add)',
    },
    {
      spec: { securityContext: { seccompProfile: { type: 'Unconfined' } } },
      says: 'seccompProfile (pod must not set securityContext.seccompProfile.type to "Unconfined")',
    },
    {
      spec: { securityContext: { sysctls: [{ name: 'kernel.msgmax', value: '1' }] } },
      says: 'forbidden sysctls (kernel.msgmax)',
    },
  ])('baseline rejects $spec', async ({ spec, says }) => {
    const core = await namespace({ [`${label}/enforce`]: 'baseline' });
    const response = await client.create(`${core}/pods`, pod({}, spec));
    expect([response.status, message(response)]).toEqual([403, `violates PodSecurity "baseline:latest": ${says}`]);
  });

  it('baseline accepts a plain pod', async () => {
    const core = await namespace({ [`${label}/enforce`]: 'baseline' });
    expect((await client.create(`${core}/pods`, pod())).status).toBe(201);
  });

  it('uses the version in the enforce-version label', async () => {
    const probed = { ...container, livenessProbe: { tcpSocket: { host: 'h', port: 1 } } };
    const core = await namespace({ [`${label}/enforce`]: 'baseline', [`${label}/enforce-version`]: 'v1.33' });
    expect((await client.create(`${core}/pods`, pod({}, { containers: [probed] }))).status).toBe(201);
    await client.merge(core, { metadata: { labels: { [`${label}/enforce-version`]: null } } });
    expect(message(await client.create(`${core}/pods`, pod({}, { containers: [probed] })))).toContain(
      'probe or lifecycle host (container "c" uses probe or lifecycle host "h")',
    );
  });

  it('applies to ephemeral containers', async () => {
    const core = await namespace({ [`${label}/enforce`]: 'baseline' });
    const { body } = await client.create(`${core}/pods`, pod());
    const debug = { name: 'debug', image: 'i', securityContext: { privileged: true } };
    const path = `${core}/pods/${body.metadata.name}/ephemeralcontainers`;
    const response = await client.merge(path, { spec: { ephemeralContainers: [debug] } });
    expect(message(response)).toContain('privileged (container "debug" must not set');
  });

  it('must be a known level, and warns of existing pods that violate it', async () => {
    const core = await namespace();
    for (const name of ['a', 'b']) {
      await client.create(`${core}/pods`, { metadata: { name }, spec: { hostPID: true, containers: [container] } });
    }
    const enforce = (level: string): Promise<ApiResponse> =>
      client.merge(core, { metadata: { labels: { [`${label}/enforce`]: level } } });
    expect((await enforce('strict')).body.message).toContain('must be one of privileged, baseline, restricted');
    const { status, headers } = await enforce('baseline');
    expect([status, String(headers['warning'])]).toEqual([
      200,
      expect.stringContaining('a (and 1 other pod): host namespaces'),
    ]);
  });

  it('warns about the pod template of a workload', async () => {
    const core = await namespace({ [`${label}/warn`]: 'restricted', [`${label}/enforce`]: 'restricted' });
    const selector = { matchLabels: { a: 'b' } };
    const template = { metadata: { labels: { a: 'b' } }, spec: { containers: [container] } };
    const deployment = { metadata: { name: 'd' }, spec: { selector, template } };
    const path = core.replace('/api/v1', '/apis/apps/v1');
    const { status, headers } = await client.create(`${path}/deployments`, deployment);
    expect([status, headers['warning']]).toEqual([
      201,
      expect.stringMatching(/would violate PodSecurity .*restricted:latest.*: allowPrivilegeEscalation != false/),
    ]);
  });
});
