/** The three programs of the Rust predecessor's README, ported line for line. None of them declares its children. */
import { Container, Deployment, Selector, Service } from '@k8sop/builders';
import { Event } from '@k8sop/builders/kinds';
import { Action, type Context, customResource, Operator, RaftConfig, RaftNodeManager, Type } from '@k8sop/operator';
import { expect, it, vi } from 'vitest';
import { testOperator } from '../test-operator.ts';

const WebApp = customResource({
  group: 'example.com',
  version: 'v1',
  kind: 'WebApp',
  spec: Type.Object({ image: Type.String(), replicas: Type.Integer({ minimum: 0 }) }),
});
const MyResource = customResource({
  group: 'example.com',
  version: 'v1',
  kind: 'MyResource',
  spec: Type.Object({}),
  status: Type.Object({ ready: Type.Boolean() }),
});

it('the Quick Start creates its Deployment and its Service', async () => {
  async function reconcile(ctx: Context<typeof WebApp>): Promise<Action> {
    const app = ctx.resource;
    await ctx.apply(
      new Deployment(ctx.name)
        .replicas(app.spec.replicas)
        .container(new Container('app').image(app.spec.image).port(80)),
    );
    await ctx.apply(new Service(ctx.name).port(80, 80).selector(new Selector().insert('app', ctx.name)));
    return Action.requeue('300s');
  }

  await using t = await testOperator(Operator.for(WebApp).reconcile(reconcile).withFinalizer());
  await t.apply(WebApp.manifest('shop', { spec: { image: 'nginx:1', replicas: 2 } }));
  expect((await t.until(Deployment, 'shop')).spec?.replicas).toBe(2);
  expect((await t.until(Service, 'shop')).spec?.selector).toEqual({ app: 'shop' });
});

async function reconcileMine(ctx: Context<typeof MyResource>): Promise<Action> {
  // Kubernetes accepts no Deployment without a container, so this line has one more call than in Rust.
  await ctx.apply(new Deployment('my-deploy').container(new Container('app', 'nginx:1')));
  await ctx.delete(Deployment, 'old-deploy');
  const deploy = await ctx.get(Deployment, 'my-deploy');
  await ctx.setStatus({ ready: deploy !== undefined });
  await ctx.event('Reconciled', 'Successfully reconciled resource');
  await ctx.warning('Issue', 'Something needs attention');
  return Action.requeue('300s');
}

it('the example of Context deletes an earlier child, sets the status and records both events', async () => {
  const earlier = async (ctx: Context<typeof MyResource>): Promise<void> =>
    void (await ctx.apply(new Deployment('old-deploy').container(new Container('app', 'nginx:1'))));
  const reconcile = vi.fn<(ctx: Context<typeof MyResource>) => Promise<Action | void>>(reconcileMine);
  await using t = await testOperator(Operator.for(MyResource).reconcile(reconcile.mockImplementationOnce(earlier)));
  await t.apply(MyResource.manifest('mine', { spec: {} }));
  await t.until(Deployment, 'old-deploy');
  await t.restart();
  await t.until(MyResource, 'mine', ({ status }) => status?.ready);
  await t.idle();
  expect((await t.list(Deployment)).map(({ metadata }) => metadata.name)).toEqual(['my-deploy']);
  expect((await t.list(Event)).map(({ reason }) => reason)).toEqual(expect.arrayContaining(['Reconciled', 'Issue']));
});

it('the program with leader election reconciles in a test', async () => {
  vi.stubEnv('POD_NAME', 'my-operator-0');
  const nodeId = RaftNodeManager.nodeIdFromHostname();
  const operator = Operator.for(MyResource)
    .reconcile(reconcileMine)
    .withLeaderElection(
      new RaftConfig('my-cluster').nodeId(nodeId).serviceName('my-operator-headless').namespace('default'),
    );

  await using t = await testOperator(operator);
  await t.apply(MyResource.manifest('mine', { spec: {} }));
  expect((await t.until(MyResource, 'mine', ({ status }) => status !== undefined)).status).toEqual({ ready: true });
});
