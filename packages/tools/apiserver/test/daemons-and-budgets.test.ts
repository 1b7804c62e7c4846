/** DaemonSets, CronJobs, disruption budgets and autoscalers with `workloads` enabled. */
import { describe, expect, it } from 'vitest';
import { serveWorkloads } from './serve-workloads.ts';

const { api, client, clock, errors, create, change, remove, read } = await serveWorkloads({ nodes: 3 });

const apps = '/apis/apps/v1/namespaces/default';
const pods = '/api/v1/namespaces/default/pods';
const budgets = '/apis/policy/v1/namespaces/default/poddisruptionbudgets';
const autoscalers = '/apis/autoscaling/v2/namespaces/default/horizontalpodautoscalers';
const selector = { matchLabels: { app: 'agent' } };
const template = (image: string): object => ({
  metadata: { labels: { app: 'agent' } },
  spec: { containers: [{ name: 'main', image }] },
});

describe('a DaemonSet', () => {
  const placements = async (): Promise<string[]> =>
    (await read(pods)).items
      // oxlint-disable-next-line typescript/no-explicit-any -- tests read responses of every shape
      .map(({ spec }: any) => `${spec.nodeName} ${spec.containers[0].image}`)
      .toSorted();

  it('has a pod on every node, also on new ones', async () => {
    await create(`${apps}/daemonsets`, 'agent', { selector, template: template('agent:1') });
    expect(await placements()).toEqual(['node-1 agent:1', 'node-2 agent:1', 'node-3 agent:1']);
    await create('/api/v1/nodes', 'node-4', {});
    expect(await placements()).toHaveLength(4);
    expect((await read(`${apps}/daemonsets/agent`)).status).toMatchObject({ numberAvailable: 4, numberReady: 4 });
    await remove('/api/v1/nodes/node-4');
    expect(await placements()).toHaveLength(3);
  });

  it('skips nodes with taints that it does not tolerate', async () => {
    await change('/api/v1/nodes/node-2', { taints: [{ key: 'dedicated', value: 'gpu', effect: 'NoSchedule' }] });
    await create(`${apps}/daemonsets`, 'agent', { selector, template: template('agent:1') });
    expect(await placements()).toEqual(['node-1 agent:1', 'node-3 agent:1']);
  });

  it('keeps its pod on a node with a NoSchedule taint, but not with NoExecute', async () => {
    await create(`${apps}/daemonsets`, 'agent', { selector, template: template('agent:1') });
    const taint = (effect: string): Promise<void> =>
      change('/api/v1/nodes/node-2', { taints: [{ key: 'dedicated', value: 'gpu', effect }] });
    await taint('NoSchedule');
    expect(await placements()).toHaveLength(3);
    expect((await read(`${apps}/daemonsets/agent`)).status).toMatchObject({
      desiredNumberScheduled: 2,
      numberMisscheduled: 1,
    });
    await taint('NoExecute');
    expect(await placements()).toEqual(['node-1 agent:1', 'node-3 agent:1']);
  });

  it('with maxSurge keeps old pods until the new ones are available', async () => {
    const updateStrategy = { rollingUpdate: { maxSurge: 2, maxUnavailable: 0 } };
    await create(`${apps}/daemonsets`, 'agent', { selector, updateStrategy, template: template('agent:1') });
    api.simulate({ image: 'agent:2' }, { readyAfter: '10s' });
    await change(`${apps}/daemonsets/agent`, { template: template('agent:2') });
    const images = async (): Promise<string[]> => (await placements()).map((place) => place.slice('node-1 '.length));
    expect((await images()).toSorted()).toEqual([...Array(3).fill('agent:1'), ...Array(2).fill('agent:2')]);
    expect((await read(`${apps}/daemonsets/agent`)).status).toMatchObject({ numberAvailable: 3 });
    await clock.advance('20s');
    expect(await images()).toEqual(Array(3).fill('agent:2'));
  });

  it('is updated node by node', async () => {
    await create(`${apps}/daemonsets`, 'agent', { selector, template: template('agent:1') });
    api.simulate({ image: 'agent:2' }, { readyAfter: '10s' });
    await change(`${apps}/daemonsets/agent`, { template: template('agent:2') });
    expect((await placements()).filter((place) => place.endsWith(':2'))).toHaveLength(1);
    await clock.advance('30s');
    expect((await placements()).filter((place) => place.endsWith(':2'))).toHaveLength(3);
    expect((await read(`${apps}/daemonsets/agent`)).status).toMatchObject({ updatedNumberScheduled: 3 });
  });
});

it('pods of a deleted node are replaced on other nodes', async () => {
  await create(`${apps}/deployments`, 'agent', { replicas: 6, selector, template: template('agent:1') });
  await remove('/api/v1/nodes/node-1');
  const { items } = await read(pods);
  const nodes = items.map(({ spec }: { spec: { nodeName: string } }) => spec.nodeName).toSorted();
  expect(nodes).toEqual(['node-2', 'node-2', 'node-2', 'node-3', 'node-3', 'node-3']);
});

describe('a CronJob', () => {
  const cronJobs = '/apis/batch/v1/namespaces/default/cronjobs';
  const jobs = '/apis/batch/v1/namespaces/default/jobs';
  const jobTemplate = {
    spec: { template: { spec: { restartPolicy: 'Never', containers: [{ name: 'main', image: 'report:1' }] } } },
  };
  const names = async (): Promise<string[]> =>
    (await read(jobs)).items.map(({ metadata }: { metadata: { name: string } }) => metadata.name);

  it('creates a Job at each scheduled time, and keeps successfulJobsHistoryLimit of them', async () => {
    await create(cronJobs, 'report', { schedule: '0 * * * *', successfulJobsHistoryLimit: 2, jobTemplate });
    await clock.advance('59m');
    expect(await names()).toEqual([]);
    await clock.advance('3h');
    expect(await names()).toHaveLength(2);
    expect((await read(`${cronJobs}/report`)).status).toEqual({
      lastScheduleTime: '2024-01-01T03:00:00Z',
      lastSuccessfulTime: '2024-01-01T03:00:00Z',
    });
  });

  it.each([
    { concurrencyPolicy: 'Forbid', running: 1, last: 1 },
    { concurrencyPolicy: 'Replace', running: 1, last: 3 },
    { concurrencyPolicy: 'Allow', running: 3, last: 3 },
  ])('under $concurrencyPolicy has $running concurrent Jobs', async ({ concurrencyPolicy, running, last }) => {
    api.simulate({ image: 'report:1' }, { runsFor: '1h' });
    await create(cronJobs, 'report', { schedule: '* * * * *', concurrencyPolicy, jobTemplate });
    await clock.advance('3m');
    const { status, metadata } = await read(`${cronJobs}/report`);
    expect(status.active).toHaveLength(running);
    const minute = (time: string): number => Math.floor(Date.parse(time) / 60_000);
    expect(minute(status.lastScheduleTime) - minute(metadata.creationTimestamp)).toBe(last);
  });
});

it('a disruption budget reports how many pods may be evicted now', async () => {
  await create(`${apps}/deployments`, 'agent', { replicas: 3, selector, template: template('agent:1') });
  await create(budgets, 'agent', { maxUnavailable: 1, selector });
  expect((await read(`${budgets}/agent`)).status).toMatchObject({
    disruptionsAllowed: 1,
    currentHealthy: 3,
    desiredHealthy: 2,
    expectedPods: 3,
  });
  api.simulate({ image: 'agent:1' }, { readyAfter: '10s' });
  const { items } = await read(pods);
  const evict = (index: number): ReturnType<typeof client.create> => {
    const { name } = items[index].metadata;
    return client.create(`${pods}/${name}/eviction`, { metadata: { name } });
  };
  expect(await evict(0)).toMatchObject({ status: 201 });
  await clock.advance(0);
  expect(await evict(1)).toMatchObject({ status: 429 });
  await clock.advance('10s');
  expect(await evict(1)).toMatchObject({ status: 201 });
});

it('an unready pod may be evicted while enough others are ready, and gets the DisruptionTarget condition', async () => {
  api.simulate({ pod: 'sick-*' }, { readyAfter: 'never' });
  const statefulSets = `${apps}/statefulsets`;
  await create(statefulSets, 'sick', { selector, serviceName: 'sick', template: template('agent:1') });
  await create(statefulSets, 'well', { selector, serviceName: 'well', template: template('agent:1') });
  await create(budgets, 'agent', { minAvailable: 1, selector });
  const evict = (name: string): ReturnType<typeof client.create> =>
    client.create(`${pods}/${name}/eviction`, { metadata: { name } });
  expect((await evict('well-0')).status).toBe(429);
  const watch = await client.watch(`${pods}?watch=1&fieldSelector=metadata.name=sick-0`);
  expect((await evict('sick-0')).status).toBe(201);
  const [, marked] = await watch.take(2);
  watch.close();
  const reason = 'EvictionByEvictionAPI';
  expect(marked?.object.status.conditions).toContainEqual(
    expect.objectContaining({ type: 'DisruptionTarget', reason }),
  );
});

it('a custom resource with a scale subresource works with disruption budgets and autoscalers', async () => {
  const definitions = '/apis/apiextensions.k8s.io/v1/customresourcedefinitions';
  const anything = { type: 'object', 'x-kubernetes-preserve-unknown-fields': true };
  const scale = { specReplicasPath: '.spec.size', statusReplicasPath: '.status.size' };
  const version = { name: 'v1', served: true, storage: true, schema: { openAPIV3Schema: anything } };
  await client.create(definitions, {
    metadata: { name: 'fleets.example.com' },
    spec: {
      group: 'example.com',
      scope: 'Namespaced',
      names: { plural: 'fleets', kind: 'Fleet' },
      versions: [{ ...version, subresources: { scale } }],
    },
  });
  await clock.advance(0);
  const fleets = '/apis/example.com/v1/namespaces/default/fleets';
  const type = { apiVersion: 'example.com/v1', kind: 'Fleet' };
  const { body: fleet } = await client.create(fleets, { ...type, metadata: { name: 'f' }, spec: { size: 2 } });
  const owner = { ...type, name: 'f', uid: fleet.metadata.uid, controller: true };
  for (const name of ['a', 'b']) {
    const metadata = { name, labels: { app: 'agent' }, ownerReferences: [owner] };
    await client.create(pods, { metadata, spec: { containers: [{ name: 'main', image: 'agent:1' }] } });
  }
  await create(budgets, 'agent', { maxUnavailable: 1, selector });
  expect((await read(`${budgets}/agent`)).status).toMatchObject({ disruptionsAllowed: 1, expectedPods: 2 });
  const scaleTargetRef = { apiVersion: 'example.com/v1', kind: 'Fleet', name: 'f' };
  await create(autoscalers, 'f', { maxReplicas: 3, scaleTargetRef });
  expect((await read(`${autoscalers}/f`)).status.conditions[0]).toMatchObject({ type: 'AbleToScale', status: 'True' });
});

it('a disruption budget allows no disruption if the expected number of pods is unknown', async () => {
  await create(`${apps}/daemonsets`, 'agent', { selector, template: template('agent:1') });
  await create(budgets, 'agent', { maxUnavailable: 1, selector });
  const reason = 'SyncFailed';
  expect((await read(`${budgets}/agent`)).status).toMatchObject({ disruptionsAllowed: 0, conditions: [{ reason }] });
});

it('an autoscaler shows the replicas of its target', async () => {
  await create(`${apps}/deployments`, 'agent', { replicas: 3, selector, template: template('agent:1') });
  const scaleTargetRef = { apiVersion: 'apps/v1', kind: 'Deployment', name: 'agent' };
  await create(autoscalers, 'agent', { scaleTargetRef, maxReplicas: 5 });
  expect((await read(`${autoscalers}/agent`)).status).toMatchObject({ currentReplicas: 3, desiredReplicas: 3 });
});

it('reported no internal errors', () => {
  expect(errors).toEqual([]);
});
