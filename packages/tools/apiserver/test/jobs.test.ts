/** Jobs with `workloads` enabled. */
import { describe, expect, it } from 'vitest';
import { serveWorkloads } from './serve-workloads.ts';

const { api, client, clock, errors, create, change, remove, read } = await serveWorkloads();

const jobs = '/apis/batch/v1/namespaces/default/jobs';
const pods = '/api/v1/namespaces/default/pods';
const template = { spec: { restartPolicy: 'Never', containers: [{ name: 'main', image: 'work:1' }] } };

const conditionsOf = async (): Promise<string[]> =>
  (await read(`${jobs}/work`)).status.conditions.map(({ type, reason }: Record<string, string>) => `${type} ${reason}`);

describe('a Job', () => {
  it('completes when enough pods have succeeded, never exceeding parallelism', async () => {
    api.simulate({ image: 'work:1' }, { runsFor: '10s' });
    await create(jobs, 'work', { completions: 5, parallelism: 2, template });
    expect((await read(`${jobs}/work`)).status).toMatchObject({ active: 2, ready: 2 });
    await clock.advance('10s');
    expect((await read(`${jobs}/work`)).status).toMatchObject({ active: 2, succeeded: 2 });
    await clock.advance('20s');
    expect((await read(`${jobs}/work`)).status).toMatchObject({
      succeeded: 5,
      startTime: '2024-01-01T00:00:00Z',
      completionTime: '2024-01-01T00:00:30Z',
    });
    expect(await conditionsOf()).toEqual(['SuccessCriteriaMet CompletionsReached', 'Complete CompletionsReached']);
  });

  it('retries with exponential backoff, up to backoffLimit', async () => {
    api.simulate({ image: 'work:1' }, { exitCode: 1 });
    await create(jobs, 'work', { backoffLimit: 2, template });
    const failed = async (): Promise<number> => (await read(`${jobs}/work`)).status.failed;
    expect(await failed()).toBe(1);
    await clock.advance('10s');
    expect(await failed()).toBe(2);
    await clock.advance('19s');
    expect(await failed()).toBe(2);
    await clock.advance('1s');
    expect(await failed()).toBe(3);
    expect(await conditionsOf()).toEqual(['FailureTarget BackoffLimitExceeded', 'Failed BackoffLimitExceeded']);
  });

  it('fails at activeDeadlineSeconds, and deletes its active pods', async () => {
    api.simulate({ image: 'work:1' }, { runsFor: 'forever' });
    await create(jobs, 'work', { activeDeadlineSeconds: 60, template });
    await clock.advance('60s');
    expect(await conditionsOf()).toEqual(['FailureTarget DeadlineExceeded', 'Failed DeadlineExceeded']);
    expect((await read(pods)).items).toEqual([]);
  });

  it('assigns a completion index to each pod in Indexed mode', async () => {
    api.simulate({ pod: 'work-1-*' }, { exitCode: 1 });
    await create(jobs, 'work', { completionMode: 'Indexed', completions: 4, parallelism: 4, template });
    expect((await read(`${jobs}/work`)).status).toMatchObject({ completedIndexes: '0,2,3', succeeded: 3, failed: 1 });
    const { items } = await read(`${pods}?labelSelector=batch.kubernetes.io/job-completion-index=3`);
    expect(items[0].spec).toMatchObject({
      hostname: 'work-3',
      containers: [{ env: [{ name: 'JOB_COMPLETION_INDEX' }] }],
    });
  });

  describe('with backoffLimitPerIndex', () => {
    const indexed = { completionMode: 'Indexed', completions: 4, parallelism: 4, backoffLimitPerIndex: 1, template };

    it('completes the other indexes before it fails', async () => {
      api.simulate({ image: 'work:1' }, { runsFor: '1m' });
      api.simulate({ pod: 'work-1-*' }, { exitCode: 1, runsFor: 0 });
      await create(jobs, 'work', indexed);
      expect((await read(`${jobs}/work`)).status).toMatchObject({ active: 3, failedIndexes: '' });
      await clock.advance('10s');
      expect((await read(`${jobs}/work`)).status).toMatchObject({ active: 3, failedIndexes: '1', failed: 2 });
      await clock.advance('50s');
      expect(await conditionsOf()).toEqual(['FailureTarget FailedIndexes', 'Failed FailedIndexes']);
      expect((await read(`${jobs}/work`)).status).toMatchObject({ completedIndexes: '0,2,3', succeeded: 3, failed: 2 });
    });

    it('backs off per index, and records the failure count on its pods', async () => {
      api.simulate({ image: 'work:1' }, { exitCode: 1 });
      await create(jobs, 'work', { ...indexed, completions: 1, parallelism: 1, backoffLimitPerIndex: 5 });
      const counts = async (): Promise<string[]> =>
        (await read(pods)).items
          .map(({ metadata }: { metadata: { annotations: Record<string, string> } }) => {
            return metadata.annotations['batch.kubernetes.io/job-index-failure-count'];
          })
          .toSorted();
      await clock.advance('10s');
      expect(await counts()).toEqual(['0', '1']);
      await clock.advance('19s');
      expect(await counts()).toEqual(['0', '1']);
      await clock.advance('1s');
      expect(await counts()).toEqual(['0', '1', '2']);
    });

    it('fails when maxFailedIndexes is exceeded', async () => {
      api.simulate({ image: 'work:1' }, { runsFor: '1h' });
      api.simulate({ pod: 'work-0-*' }, { exitCode: 1, runsFor: 0 });
      api.simulate({ pod: 'work-2-*' }, { exitCode: 1, runsFor: 0 });
      await create(jobs, 'work', { ...indexed, backoffLimitPerIndex: 0, maxFailedIndexes: 1 });
      expect(await conditionsOf()).toEqual([
        'FailureTarget MaxFailedIndexesExceeded',
        'Failed MaxFailedIndexesExceeded',
      ]);
    });

    it('fails an index immediately on a FailIndex rule', async () => {
      const rule = { action: 'FailIndex', onExitCodes: { operator: 'In', values: [42] } };
      api.simulate({ pod: 'work-3-*' }, { exitCode: 42 });
      await create(jobs, 'work', { ...indexed, podFailurePolicy: { rules: [rule] } });
      expect((await read(`${jobs}/work`)).status).toMatchObject({ completedIndexes: '0-2', failedIndexes: '3' });
      expect(await conditionsOf()).toContain('Failed FailedIndexes');
    });
  });

  it('may have billions of indexes', async () => {
    const successPolicy = { rules: [{ succeededIndexes: '1-1999999998', succeededCount: 1 }] };
    const size = { completionMode: 'Indexed', completions: 2_000_000_000, parallelism: 2 };
    await create(jobs, 'work', { ...size, successPolicy, template });
    expect(await conditionsOf()).toContain('Complete SuccessPolicy');
  });

  it('that is scaled down deletes the pods of the removed indexes', async () => {
    api.simulate({ image: 'work:1' }, { runsFor: '1h' });
    await create(jobs, 'work', { completionMode: 'Indexed', completions: 4, parallelism: 4, template });
    await change(`${jobs}/work`, { completions: 2, parallelism: 2 });
    const { items } = await read(pods);
    expect(items.map(({ spec }: { spec: { hostname: string } }) => spec.hostname).toSorted()).toEqual([
      'work-0',
      'work-1',
    ]);
    expect((await read(`${jobs}/work`)).status.failed).toBeUndefined();
  });

  it('reports why it cannot create pods, and retries', async () => {
    const quotas = '/api/v1/namespaces/default/resourcequotas';
    api.simulate({ image: 'work:1' }, { runsFor: '1h' });
    await client.create(quotas, { metadata: { name: 'tight' }, spec: { hard: { pods: '1' } } });
    await create(jobs, 'work', { completions: 2, parallelism: 2, template });
    expect((await read(`${jobs}/work`)).status).toMatchObject({ active: 1 });
    const { items } = await read('/api/v1/namespaces/default/events?fieldSelector=reason=FailedCreate');
    const message = expect.stringMatching(/^Error creating: .*exceeded quota/);
    expect(items[0]).toMatchObject({ involvedObject: { kind: 'Job' }, message });
    await client.merge(`${quotas}/tight`, { spec: { hard: { pods: '2' } } });
    await clock.advance('5m');
    expect((await read(`${jobs}/work`)).status).toMatchObject({ active: 2 });
  });

  it('succeeds early by the rules of its success policy', async () => {
    api.simulate({ image: 'work:1' }, { runsFor: '1h' });
    api.simulate({ pod: 'work-2-*' }, { runsFor: '5s' });
    const successPolicy = { rules: [{ succeededIndexes: '0-1' }, { succeededIndexes: '1-3', succeededCount: 1 }] };
    await create(jobs, 'work', { completionMode: 'Indexed', completions: 4, parallelism: 4, successPolicy, template });
    await clock.advance('5s');
    expect(await conditionsOf()).toEqual(['SuccessCriteriaMet SuccessPolicy', 'Complete SuccessPolicy']);
    const { status } = await read(`${jobs}/work`);
    expect([status.completedIndexes, status.succeeded, status.failed]).toEqual(['2', 1, undefined]);
  });

  it('applies the rules of its pod failure policy', async () => {
    const podFailurePolicy = {
      rules: [
        { action: 'Ignore', onExitCodes: { operator: 'In', values: [3] } },
        { action: 'FailJob', onExitCodes: { containerName: 'main', operator: 'NotIn', values: [1] } },
      ],
    };
    const simulation = api.simulate({ image: 'work:1' }, { exitCode: 3 });
    await create(jobs, 'work', { podFailurePolicy, template });
    expect((await read(`${jobs}/work`)).status.failed).toBeUndefined();
    simulation.remove();
    api.simulate({ image: 'work:1' }, { exitCode: 42 });
    await clock.advance('10m');
    expect(await conditionsOf()).toEqual(['FailureTarget PodFailurePolicy', 'Failed PodFailurePolicy']);
  });

  it('ignores evictions if its pod failure policy has an Ignore rule', async () => {
    api.simulate({ image: 'work:1' }, { runsFor: '1h' });
    const rule = { action: 'Ignore', onPodConditions: [{ type: 'DisruptionTarget' }] };
    await create(jobs, 'work', { backoffLimit: 0, podFailurePolicy: { rules: [rule] }, template });
    const { name } = (await read(pods)).items[0].metadata;
    await client.create(`${pods}/${name}/eviction`, { metadata: { name } });
    await clock.advance('10s');
    const { status } = await read(`${jobs}/work`);
    expect([status.active, status.failed]).toEqual([1, undefined]);
    expect((await read(pods)).items).toMatchObject([{ metadata: { name: expect.not.stringMatching(name) } }]);
  });

  it('can be suspended and resumed', async () => {
    api.simulate({ image: 'work:1' }, { runsFor: '10s' });
    await create(jobs, 'work', { template });
    await change(`${jobs}/work`, { suspend: true });
    expect((await read(pods)).items).toEqual([]);
    const { status } = await read(`${jobs}/work`);
    expect(status).toMatchObject({ conditions: [{ type: 'Suspended', status: 'True' }] });
    expect(status.failed).toBeUndefined();
    await change(`${jobs}/work`, { suspend: false });
    await clock.advance('10s');
    expect(await conditionsOf()).toContain('Complete CompletionsReached');
  });

  it('is deleted with its pods after ttlSecondsAfterFinished', async () => {
    await create(jobs, 'work', { ttlSecondsAfterFinished: 60, template });
    expect((await read(pods)).items).toHaveLength(1);
    await clock.advance('60s');
    expect(await client.get(`${jobs}/work`)).toMatchObject({ status: 404 });
    expect((await read(pods)).items).toEqual([]);
  });

  it('leaves no pod with the tracking finalizer when it is deleted', async () => {
    api.simulate({ image: 'work:1' }, { runsFor: '1h' });
    await create(jobs, 'work', { template });
    expect((await read(pods)).items).toHaveLength(1);
    await remove(`${jobs}/work?propagationPolicy=Background`);
    expect((await read(pods)).items).toEqual([]);
  });
});

it('reported no internal errors', () => {
  expect(errors).toEqual([]);
});
