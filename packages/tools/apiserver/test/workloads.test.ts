/** Deployments and pods with `workloads` enabled, on simulated nodes and a manual clock. */
import { describe, expect, it } from 'vitest';
import { startApiServer } from '../src/index.ts';
import { ApiClient } from './api-client.ts';
import { serveWorkloads } from './serve-workloads.ts';

const { api, client, clock, errors, create, change, read } = await serveWorkloads();

const deployments = '/apis/apps/v1/namespaces/default/deployments';
const sets = '/apis/apps/v1/namespaces/default/replicasets';
const pods = '/api/v1/namespaces/default/pods';
const web = { matchLabels: { app: 'web' } };
const template = (image: string, spec: object = {}): object => ({
  metadata: { labels: { app: 'web' } },
  spec: { containers: [{ name: 'main', image }], ...spec },
});

async function podStates(): Promise<string[]> {
  const { items } = await read(pods);
  // oxlint-disable-next-line typescript/no-explicit-any -- tests read responses of every shape
  return items.map(({ status }: any) => {
    const { state, ready } = status.containerStatuses?.[0] ?? {};
    return `${status.phase} ${state?.waiting?.reason ?? Object.keys(state ?? {})[0]} ${ready ? 'ready' : 'not ready'}`;
  });
}

describe('a Deployment', () => {
  it('rolls out without any wait', async () => {
    await create(deployments, 'web', { replicas: 3, selector: web, template: template('web:1') });
    const { status, metadata } = await read(`${deployments}/web`);
    expect(status).toMatchObject({ replicas: 3, updatedReplicas: 3, readyReplicas: 3, availableReplicas: 3 });
    expect(metadata.annotations).toEqual({ 'deployment.kubernetes.io/revision': '1' });
    expect(await podStates()).toEqual(Array(3).fill('Running running ready'));
  });

  it('replaces its pods step by step, within maxUnavailable', async () => {
    const strategy = { rollingUpdate: { maxSurge: 1, maxUnavailable: 0 } };
    await create(deployments, 'web', { replicas: 3, selector: web, template: template('web:1'), strategy });
    const watch = await client.watch(`${deployments}?watch=1`);
    api.simulate({ image: 'web:2' }, { readyAfter: '10s' });
    await change(`${deployments}/web`, { template: template('web:2') });
    expect((await podStates()).toSorted()).toEqual([
      'Running running not ready',
      ...Array(3).fill('Running running ready'),
    ]);
    await clock.advance('30s');
    const seen = (await watch.take(8)).map(({ object }) => object.status);
    watch.close();
    expect(Math.min(...seen.map(({ availableReplicas }) => availableReplicas))).toBe(3);
    expect(Math.max(...seen.map(({ replicas }) => replicas))).toBe(4);
    expect(await read(`${deployments}/web`)).toMatchObject({
      metadata: { annotations: { 'deployment.kubernetes.io/revision': '2' } },
      status: { replicas: 3, updatedReplicas: 3, availableReplicas: 3 },
    });
  });

  it('reports ProgressDeadlineExceeded when an image fails, and recovers after a rollback', async () => {
    await create(deployments, 'web', {
      replicas: 2,
      progressDeadlineSeconds: 60,
      selector: web,
      template: template('web:1'),
    });
    api.simulate({ image: 'web:broken' }, { pullFails: true });
    await change(`${deployments}/web`, { template: template('web:broken') });
    expect(await podStates()).toContain('Pending ImagePullBackOff not ready');
    const progress = async (): Promise<unknown> => {
      const { status } = await read(`${deployments}/web`);
      return status.conditions.find(({ type }: { type: string }) => type === 'Progressing');
    };
    expect(await progress()).toMatchObject({ status: 'True', reason: 'ReplicaSetUpdated' });
    await clock.advance('61s');
    expect(await progress()).toMatchObject({ status: 'False', reason: 'ProgressDeadlineExceeded' });
    await change(`${deployments}/web`, { template: template('web:1') });
    expect(await progress()).toMatchObject({ status: 'True', reason: 'NewReplicaSetAvailable' });
    expect(await podStates()).toEqual(Array(2).fill('Running running ready'));
  });

  it('terminates all old pods first under Recreate', async () => {
    const strategy = { type: 'Recreate' };
    await create(deployments, 'web', { replicas: 2, selector: web, template: template('web:1'), strategy });
    api.simulate({ image: 'web:1' }, { stopsAfter: '5s' });
    await change(`${deployments}/web`, { template: template('web:2') });
    const images = async (): Promise<string[]> =>
      (await read(pods)).items.map(
        ({ spec }: { spec: { containers: { image: string }[] } }) => spec.containers[0]?.image,
      );
    expect(await images()).toEqual(['web:1', 'web:1']);
    await clock.advance('5s');
    expect(await images()).toEqual(['web:2', 'web:2']);
  });

  it('leaves annotations without owner while it is paused, so that any client can apply them', async () => {
    await create(deployments, 'web', { paused: true, selector: web, template: template('web:1') });
    const { metadata } = await read(`${deployments}/web`);
    const status = metadata.managedFields.find(({ subresource }: { subresource?: string }) => subresource === 'status');
    expect(Object.keys(status.fieldsV1)).toEqual(['f:status']);
  });

  it('does not roll out while it is paused, but still scales', async () => {
    await create(deployments, 'web', { replicas: 1, selector: web, template: template('web:1') });
    await change(`${deployments}/web`, { paused: true, replicas: 2, template: template('web:2') });
    expect((await read(sets)).items).toMatchObject([{ spec: { replicas: 2 }, status: { availableReplicas: 2 } }]);
    await change(`${deployments}/web`, { paused: false });
    expect((await read(`${deployments}/web`)).status).toMatchObject({ updatedReplicas: 2, replicas: 2 });
  });

  it('keeps revisionHistoryLimit old revisions', async () => {
    await create(deployments, 'web', { revisionHistoryLimit: 1, selector: web, template: template('web:1') });
    for (const image of ['web:2', 'web:3', 'web:4']) await change(`${deployments}/web`, { template: template(image) });
    const revisions = (await read(sets)).items.map(
      ({ metadata }: { metadata: { annotations: Record<string, string> } }) =>
        metadata.annotations['deployment.kubernetes.io/revision'],
    );
    expect(revisions.toSorted()).toEqual(['3', '4']);
  });
});

describe('a ReplicaSet', () => {
  it('reports why it cannot create pods, and retries', async () => {
    const quotas = '/api/v1/namespaces/default/resourcequotas';
    await client.create(quotas, { metadata: { name: 'tight' }, spec: { hard: { pods: '1' } } });
    await create(sets, 'web', { replicas: 2, selector: web, template: template('web:1') });
    const { status } = await read(`${sets}/web`);
    expect(status).toMatchObject({ replicas: 1, conditions: [{ type: 'ReplicaFailure', reason: 'FailedCreate' }] });
    await client.merge(`${quotas}/tight`, { spec: { hard: { pods: '2' } } });
    await clock.advance('5m');
    expect((await read(`${sets}/web`)).status).toMatchObject({ availableReplicas: 2 });
  });

  it('adopts pods that match, and replaces one that is deleted', async () => {
    await client.create(pods, { ...template('web:1'), metadata: { name: 'loose', labels: { app: 'web' } } });
    await create(sets, 'web', { replicas: 2, selector: web, template: template('web:1') });
    expect(await read(`${pods}/loose`)).toMatchObject({ metadata: { ownerReferences: [{ name: 'web' }] } });
    await client.delete(`${pods}/loose`);
    await clock.advance(0);
    expect(await podStates()).toEqual(Array(2).fill('Running running ready'));
  });
});

describe('a ReplicationController', () => {
  const controllers = '/api/v1/namespaces/default/replicationcontrollers';

  it('maintains the desired number of pods', async () => {
    await create(controllers, 'web', { replicas: 3, selector: { app: 'web' }, template: template('web:1') });
    expect(await read(`${controllers}/web`)).toMatchObject({
      status: { replicas: 3, readyReplicas: 3, availableReplicas: 3, fullyLabeledReplicas: 3, observedGeneration: 1 },
    });
    await change(`${controllers}/web`, { replicas: 1 });
    const { items } = await read(pods);
    expect(items).toMatchObject([{ metadata: { ownerReferences: [{ kind: 'ReplicationController', name: 'web' }] } }]);
  });
});

describe('a pod', () => {
  const run = async (spec: object): Promise<void> => {
    await create(pods, 'one', { containers: [{ name: 'main', image: 'web:1' }], ...spec });
  };

  it('goes through the states that a kubelet writes', async () => {
    const watch = await client.watch(`${pods}?watch=1`);
    await run({ restartPolicy: 'Never' });
    const objects = (await watch.take(5)).map(({ object }) => object);
    watch.close();
    expect(objects).toMatchObject([
      { status: { phase: 'Pending' } },
      { spec: { nodeName: 'node-1' }, status: { phase: 'Pending' } },
      { status: { phase: 'Pending', containerStatuses: [{ state: { waiting: { reason: 'ContainerCreating' } } }] } },
      { status: { phase: 'Running', containerStatuses: [{ ready: true, state: { running: {} } }] } },
      { status: { phase: 'Succeeded', containerStatuses: [{ state: { terminated: { exitCode: 0 } } }] } },
    ]);
  });

  it('starts its init containers one after the other', async () => {
    const initContainers = [
      { name: 'proxy', image: 'proxy:1', restartPolicy: 'Always' },
      { name: 'prepare', image: 'prepare:1' },
    ];
    api.simulate({ container: 'prepare' }, { runsFor: '5s' });
    await run({ initContainers });
    expect(await read(`${pods}/one`)).toMatchObject({
      status: {
        phase: 'Pending',
        initContainerStatuses: [{ state: { running: {} } }, { state: { running: {} } }],
        containerStatuses: [{ state: { waiting: { reason: 'PodInitializing' } } }],
      },
    });
    await clock.advance('5s');
    expect(await podStates()).toEqual(['Running running ready']);
  });

  it('has init containers that complete by default', async () => {
    await run({ initContainers: [{ name: 'prepare', image: 'prepare:1' }] });
    expect(await podStates()).toEqual(['Running running ready']);
  });

  it('is restarted with exponential backoff when it crashes', async () => {
    api.simulate({ image: 'web:*' }, { exitCode: 3 });
    await run({});
    expect(await podStates()).toEqual(['Running CrashLoopBackOff not ready']);
    const restarts = async (): Promise<number> => (await read(`${pods}/one`)).status.containerStatuses[0].restartCount;
    expect(await restarts()).toBe(1);
    await clock.advance('10s');
    expect(await restarts()).toBe(2);
    await clock.advance('10s');
    expect(await restarts()).toBe(2);
    await clock.advance('10s');
    expect(await restarts()).toBe(3);
  });

  it('restarts a container by its restartPolicyRules', async () => {
    const exitCodes = { operator: 'In', values: [3] };
    const restartPolicyRules = [{ action: 'Restart', exitCodes }];
    const container = { name: 'main', image: 'web:1', restartPolicy: 'Never', restartPolicyRules };
    const simulation = api.simulate({ image: 'web:*' }, { exitCode: 3 });
    await run({ restartPolicy: 'Never', containers: [container] });
    expect(await podStates()).toEqual(['Running CrashLoopBackOff not ready']);
    simulation.remove();
    api.simulate({ image: 'web:*' }, { exitCode: 4 });
    await clock.advance('10s');
    expect(await podStates()).toEqual(['Failed terminated not ready']);
  });

  it('fails after activeDeadlineSeconds', async () => {
    await run({ activeDeadlineSeconds: 30 });
    await clock.advance('29s');
    expect(await podStates()).toEqual(['Running running ready']);
    await clock.advance('1s');
    expect((await read(`${pods}/one`)).status).toMatchObject({ phase: 'Failed', reason: 'DeadlineExceeded' });
  });

  it('is removed when it is deleted before its init containers have completed', async () => {
    api.simulate({ container: 'prepare' }, { runsFor: '1h' });
    await run({ initContainers: [{ name: 'prepare', image: 'prepare:1' }] });
    await client.delete(`${pods}/one`);
    await clock.advance('30s');
    expect(await client.get(`${pods}/one`)).toMatchObject({ status: 404 });
  });

  it('becomes ready when a simulation is removed', async () => {
    const simulation = api.simulate({ pod: 'one' }, { readyAfter: 'never' });
    await run({});
    await clock.advance('1h');
    expect(await podStates()).toEqual(['Running running not ready']);
    simulation.remove();
    await clock.advance(0);
    expect(await podStates()).toEqual(['Running running ready']);
  });

  it('waits for a node that it fits on', async () => {
    await run({ nodeSelector: { disk: 'fast' } });
    expect((await read(`${pods}/one`)).status.conditions).toMatchObject([
      {
        type: 'PodScheduled',
        reason: 'Unschedulable',
        message: "0/1 nodes are available: 1 node(s) didn't match Pod's node affinity/selector.",
      },
    ]);
    await client.create('/api/v1/nodes', { metadata: { name: 'quick', labels: { disk: 'fast' } } });
    await clock.advance(0);
    expect(await read(`${pods}/one`)).toMatchObject({ spec: { nodeName: 'quick' }, status: { phase: 'Running' } });
  });

  it('waits for other pods to free the resources that it requests', async () => {
    const resources = { requests: { cpu: '600' } };
    const containers = [{ name: 'main', image: 'web:1', resources }];
    await create(pods, 'first', { containers });
    await create(pods, 'second', { containers });
    expect((await read(`${pods}/second`)).status.conditions).toMatchObject([
      { reason: 'Unschedulable', message: '0/1 nodes are available: 1 Insufficient cpu.' },
    ]);
    await client.delete(`${pods}/first`);
    await clock.advance('1s');
    expect(await read(`${pods}/second`)).toMatchObject({ status: { phase: 'Running' } });
  });

  it('is replaced when its node is unreachable for five minutes', async () => {
    await create('/api/v1/nodes', 'spare', {});
    await create(deployments, 'web', { selector: web, template: template('web:1') });
    const [{ spec, metadata }] = (await read(pods)).items;
    const say = async (status: string): Promise<void> => {
      await client.merge(`/api/v1/nodes/${spec.nodeName}/status`, {
        status: { conditions: [{ type: 'Ready', status }] },
      });
      await clock.advance(0);
    };
    await say('Unknown');
    expect(await podStates()).toEqual(['Running running ready']);
    expect((await read(`${deployments}/web`)).status.readyReplicas).toBeUndefined();
    await clock.advance('299s');
    expect((await read(pods)).items).toHaveLength(1);
    await clock.advance('1s');
    expect((await read(`${deployments}/web`)).status).toMatchObject({ readyReplicas: 1 });
    expect(await read(`${pods}/${metadata.name}`)).toMatchObject({
      metadata: { deletionTimestamp: expect.anything() },
    });
    await say('True');
    expect((await read(pods)).items).toHaveLength(1);
  });

  it('is ready once its readiness gates are True', async () => {
    const type = 'example.com/served';
    await run({ readinessGates: [{ conditionType: type }] });
    const { conditions } = (await read(`${pods}/one`)).status;
    const ready = async (): Promise<object> =>
      (await read(`${pods}/one`)).status.conditions.find((one: { type: string }) => one.type === 'Ready');
    expect(await ready()).toMatchObject({ status: 'False', reason: 'ReadinessGatesNotReady' });
    await client.merge(`${pods}/one/status`, { status: { conditions: [...conditions, { type, status: 'True' }] } });
    await clock.advance(0);
    expect(await ready()).toMatchObject({ status: 'True' });
  });

  it('is not scheduled on a node that is cordoned or under memory pressure', async () => {
    await client.merge('/api/v1/nodes/node-1/status', {
      status: {
        conditions: [
          { type: 'Ready', status: 'True' },
          { type: 'MemoryPressure', status: 'True' },
        ],
      },
    });
    await change('/api/v1/nodes/node-1', { unschedulable: true });
    expect((await read('/api/v1/nodes/node-1')).spec.taints).toEqual([
      { key: 'node.kubernetes.io/memory-pressure', effect: 'NoSchedule' },
      { key: 'node.kubernetes.io/unschedulable', effect: 'NoSchedule' },
    ]);
    await run({});
    expect((await read(`${pods}/one`)).spec.nodeName).toBeUndefined();
  });

  it.each(['Always', 'Never'])('is evicted by a taint that it does not tolerate: %s', async (restartPolicy) => {
    await run({ restartPolicy }); // those that are never restarted have terminated
    await change('/api/v1/nodes/node-1', { taints: [{ key: 'broken', effect: 'NoExecute' }] });
    expect(await client.get(`${pods}/one`)).toMatchObject({ status: 404 });
  });

  it('stops within its grace period', async () => {
    api.simulate({ pod: 'one' }, { stopsAfter: '1h' });
    await run({ terminationGracePeriodSeconds: 20 });
    await client.delete(`${pods}/one`);
    await clock.advance('19s');
    expect(await read(`${pods}/one`)).toMatchObject({ status: { phase: 'Running' } });
    await clock.advance('1s');
    expect(await client.get(`${pods}/one`)).toMatchObject({ status: 404 });
  });
});

describe('a namespace in which pods run', () => {
  it('is deleted, although Events can no longer be created in it', async () => {
    await client.create('/api/v1/namespaces', { metadata: { name: 'shop' } });
    const spec = { replicas: 2, selector: web, template: template('web:1') };
    await create('/apis/apps/v1/namespaces/shop/deployments', 'web', spec);
    expect((await read('/api/v1/namespaces/shop/pods')).items).toHaveLength(2);
    await client.delete('/api/v1/namespaces/shop');
    await clock.advance('1s');
    expect(await client.get('/api/v1/namespaces/shop')).toMatchObject({ status: 404 });
  });
});

describe('a Service', () => {
  const services = '/api/v1/namespaces/default/services';
  const slices =
    '/apis/discovery.k8s.io/v1/namespaces/default/endpointslices?labelSelector=kubernetes.io/service-name=web';

  it('has the pods that it selects as endpoints, ready or not', async () => {
    api.simulate({ pod: 'slow' }, { readyAfter: '10s' });
    for (const name of ['quick', 'slow']) {
      const containers = [{ name: 'main', image: 'web:1', ports: [{ name: 'http', containerPort: 8080 }] }];
      await client.create(pods, { metadata: { name, labels: { app: 'web' } }, spec: { containers } });
    }
    await create(services, 'web', { selector: { app: 'web' }, ports: [{ port: 80, targetPort: 'http' }] });
    const address = (name: string): object => ({ nodeName: 'node-1', targetRef: { kind: 'Pod', name } });
    expect((await read('/api/v1/namespaces/default/endpoints/web')).subsets).toMatchObject([
      { addresses: [address('quick')], notReadyAddresses: [address('slow')], ports: [{ port: 8080 }] },
    ]);
    expect((await read(slices)).items).toMatchObject([
      { endpoints: [{ conditions: { ready: true } }, { conditions: { ready: false } }], ports: [{ port: 8080 }] },
    ]);
    await clock.advance('10s');
    expect((await read('/api/v1/namespaces/default/endpoints/web')).subsets[0].addresses).toHaveLength(2);
    await client.delete(`${services}/web`);
    await clock.advance(0);
    expect(await client.get('/api/v1/namespaces/default/endpoints/web')).toMatchObject({ status: 404 });
    expect((await read(slices)).items).toEqual([]);
  });

  it('spreads many pods over several slices', async () => {
    await create(services, 'web', { clusterIP: 'None', selector: { app: 'web' } });
    await create(sets, 'web', { replicas: 120, selector: web, template: template('web:1') });
    const { items } = await read(slices);
    expect(items.map(({ endpoints }: { endpoints: object[] }) => endpoints.length).toSorted()).toEqual([100, 20]);
  });

  it('gets an external address when it is of type LoadBalancer', async () => {
    await create(services, 'web', { type: 'LoadBalancer', clusterIP: '10.96.1.2', ports: [{ port: 80 }] });
    expect((await read(`${services}/web`)).status).toEqual({
      loadBalancer: { ingress: [{ ip: '198.18.1.2', ipMode: 'VIP' }] },
    });
  });
});

it('a huge replica count does not block clients', async () => {
  await using server = await startApiServer({ workloads: true });
  await using ownClient = new ApiClient(server);
  const spec = { replicas: 1_000_000, selector: web, template: template('web:1') };
  await ownClient.create(sets, { metadata: { name: 'web' }, spec });
  await ownClient.merge(`${sets}/web`, { spec: { replicas: 1 } });
  expect((await ownClient.get(`${sets}/web`)).body.status.replicas).toBeLessThan(10_000);
});

describe('a simulation is rejected', () => {
  it('when its duration is malformed', () => {
    expect(() => api.simulate({}, { readyAfter: 'soon' })).toThrow(/duration "soon" is not like/);
  });

  it.each([
    { workloads: false, why: /workloads is false/ },
    { workloads: { nodes: 0 }, why: /workloads.nodes is 0/ },
  ])('when nothing runs containers: $why', async ({ workloads, why }) => {
    await using idle = await startApiServer({ workloads, tls: false });
    expect(() => idle.simulate({}, {})).toThrow(why);
  });
});

it('reported no internal errors', () => {
  expect(errors).toEqual([]);
});
