/** `onImmutable` beside a policy that changes new Jobs and Pods. That mutator belongs to the operator, because `testOperator` serves no other. */
import { Container, Job, Pod } from '@k8sop/builders';
import { type AnyKind, type KubeObject, Operator } from '@k8sop/operator';
import type { OperatorTest } from '@k8sop/operator/testing';
import { describe, expect, it } from 'vitest';
import { testOperator } from '../test-operator.ts';
import { options, Site, site } from './child-fixtures.ts';

const hashAnnotation = 'k8sop.dev/manifest-hash';
const container = (step: string) => new Container('migrate', 'shop:2').workingDir('/app').env('STEP', step);
const onCreate = { on: ['CREATE'], failurePolicy: 'Fail' } as const;

/** The first page of a Site is the step to run. A second page turns `onImmutable` off. */
function start(build: (step: string) => KubeObject, isMutated = true): Promise<OperatorTest> {
  const mirror = (containers: readonly object[] = []): void => {
    for (const one of isMutated ? containers : [])
      Object.assign(one, { image: 'mirror/shop:2', workingDir: '/mirror' });
  };
  const operator = Operator.for(Site)
    .owns({ kind: Job, deletable: true })
    .owns({ kind: Pod, deletable: true })
    .reconcile(async (ctx) => {
      const [step = '', off] = ctx.resource.spec.pages;
      try {
        const { metadata } = await ctx.apply(build(step), { onImmutable: off === undefined ? 'replace' : 'fail' });
        returned.push(metadata.uid);
      } catch (error) {
        returned.push(String(error));
        throw error;
      }
    })
    .mutate(Job, onCreate, ({ object }) => mirror(object.spec.template.spec?.containers))
    .mutate(Pod, onCreate, ({ object }) => mirror(object.spec.containers));
  returned.length = 0;
  return testOperator(operator, options);
}

/** The UID of each result of `ctx.apply`, or its error. */
const returned: (string | undefined)[] = [];

async function restart(t: OperatorTest): Promise<void> {
  returned.length = 0;
  await t.restart();
  await t.idle();
}

const jobOf = (step: string): KubeObject => new Job('migrate').label('tier', 'db').container(container(step)).toJSON();
const podOf = (step: string): KubeObject => new Pod('migrate').label('tier', 'db').container(container(step)).toJSON();

describe.each<[string, AnyKind, typeof jobOf]>([
  ['Job', Job, jobOf],
  ['Pod', Pod, podOf],
])('a mutated %s', (_name, kind, build) => {
  it('is returned after a restart, and gets no further request', async () => {
    await using t = await start(build);
    await t.apply(site('1'));
    const { uid } = (await t.until(kind, 'migrate')).metadata;
    await restart(t);
    expect(returned).toEqual([uid]);

    t.api.trace.clear();
    await t.advance('11h');
    await t.idle();
    expect(returned.length).toBeGreaterThan(1);
    expect(t.api.trace.requests({ user: 'operator', verb: 'patch' })).toEqual([]);
  });

  it('loses a hand edit of a label, and does not run again', async () => {
    await using t = await start(build);
    await t.apply(site('1'));
    const { apiVersion, kind: kindName, metadata } = await t.until(kind, 'migrate');
    await t.apply({ apiVersion, kind: kindName, metadata: { name: 'migrate', labels: { tier: 'hand' } } });
    await t.until(kind, 'migrate', (child) => child.metadata.labels?.['tier'] === 'db');
    await restart(t);
    expect(returned).toEqual([metadata.uid]);
  });

  it('gets a new label, and does not run again', async () => {
    await using t = await start((step) => ({ ...build('1'), metadata: { name: 'migrate', labels: { step } } }));
    await t.apply(site('1'));
    const { uid } = (await t.until(kind, 'migrate')).metadata;
    await t.apply(site('2'));
    const changed = await t.until(kind, 'migrate', ({ metadata }) => metadata.labels?.['step'] === '2');
    expect(changed.metadata.uid).toBe(uid);
  });

  it('is replaced if its manifest has changed', async () => {
    await using t = await start(build);
    await t.apply(site('1'));
    const { uid } = (await t.until(kind, 'migrate')).metadata;
    await restart(t);
    await t.apply(site('2'));
    const successor = await t.until(kind, 'migrate', ({ metadata }) => metadata.uid !== uid);
    expect(JSON.stringify(successor)).toContain('"value":"2"');
  });
});

it('stores the hash that later releases must compute too, outside the pod template', async () => {
  const spec = { template: { spec: { restartPolicy: 'Never', containers: [{ name: 'a', image: 'a:1' }] } } };
  await using t = await start(() => ({ apiVersion: 'batch/v1', kind: 'Job', metadata: { name: 'migrate' }, spec }));
  await t.apply(site('1'));
  const job = await t.until(Job, 'migrate');
  expect(job.metadata.annotations).toEqual({ [hashAnnotation]: '1da7ed6ac4364ea8d22907d88e7672ca' });
  expect(JSON.stringify(job.spec)).not.toContain(hashAnnotation);
});

it.each([[['1']], [['1', 'off']]])('sends nothing after a restart to a Job that was created for %j', async (pages) => {
  await using t = await start(jobOf, false);
  await t.apply(site(...pages));
  await t.until(Job, 'migrate');
  await t.apply(site('1'));
  await t.idle();
  t.api.trace.clear();
  await restart(t);
  expect(t.api.trace.requests({ user: 'operator', verb: 'patch', resource: 'jobs.batch' })).toEqual([]);
});

it('replaces a mutated Job without a hash after a restart', async () => {
  await using t = await start(jobOf);
  await t.apply(site('1', 'off'));
  const { uid } = (await t.until(Job, 'migrate')).metadata;
  await t.apply(site('1'));
  await restart(t);
  const successor = await t.until(Job, 'migrate', ({ metadata }) => metadata.uid !== uid);
  expect(successor.metadata.annotations).toHaveProperty([hashAnnotation]);
});

it('replaces a mutated Pod to revert a hand edit of its image', async () => {
  await using t = await start(podOf);
  await t.apply(site('1'));
  const { uid } = (await t.until(Pod, 'migrate')).metadata;
  const spec = { containers: [{ name: 'migrate', image: 'hand:9' }] };
  await t.apply({ apiVersion: 'v1', kind: 'Pod', metadata: { name: 'migrate' }, spec });
  const reverted = await t.until(Pod, 'migrate', (pod) => pod.spec?.containers[0]?.image === 'mirror/shop:2');
  expect(reverted.metadata.uid).not.toBe(uid);
});

it.each([
  ['replaces a finished Pod', 'Succeeded', false],
  ['updates a running Pod', 'Running', true],
])('%s for a new image', async (_, phase, keepsUid) => {
  await using t = await start((tag) => new Pod('migrate').container(new Container('a', `a:${tag}`)).toJSON(), false);
  await t.apply(site('1'));
  const { uid } = (await t.until(Pod, 'migrate')).metadata;
  await t.setStatus(Pod, 'migrate', { phase });
  await t.apply(site('2'));
  const { metadata } = await t.until(Pod, 'migrate', (pod) => pod.spec?.containers[0]?.image === 'a:2');
  expect(metadata.uid === uid).toBe(keepsUid);
});

it('fails instead of running a Job again if the API server rejects a mutable field', async () => {
  const build = (seconds: string): KubeObject =>
    new Job('migrate')
      .container(container('1'))
      .merge({ spec: { activeDeadlineSeconds: +seconds } })
      .toJSON();
  await using t = await start(build, false);
  await t.apply(site('60'));
  const { uid } = (await t.until(Job, 'migrate')).metadata;
  t.api.inject({ verb: 'patch', resource: 'jobs.batch' }, { status: 422 });
  await t.apply(site('90'));
  await t.idle();
  expect(returned.at(-1)).toContain('no immutable field of its manifest has changed');
  expect((await t.until(Job, 'migrate')).metadata).toMatchObject({ uid });
});

it.each([
  ['updates a mutated Job', Job, jobOf, true],
  ['replaces a Pod', Pod, podOf, false],
] as const)('%s for a longer deadline', async (_, kind: AnyKind, build, keepsUid) => {
  const { spec, ...manifest } = build('1') as KubeObject & { spec: object };
  await using t = await start((seconds) => ({ ...manifest, spec: { ...spec, activeDeadlineSeconds: +seconds } }));
  await t.apply(site('60'));
  const { uid } = (await t.until(kind, 'migrate')).metadata;
  await t.apply(site('90'));
  const { metadata } = await t.until(kind, 'migrate', (child) => JSON.stringify(child).includes('Seconds":90'));
  expect(metadata.uid === uid).toBe(keepsUid);
});
