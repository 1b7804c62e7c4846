/** Common errors of operator authors: each is logged with its fix, and affects nothing else. */
import { ConfigMap } from '@k8sop/builders';
import { Action, type Context, type ObjectKey } from '@k8sop/runtime';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { webApp, WebApp } from '../fixtures/web-app.ts';
import { type Line, RunningOperator } from '../running-operator.ts';
import { Tally } from '../tally.ts';
import { paths, TestCluster } from '../../../../tools/apiserver/test/harness/test-cluster.ts';
import { webApps } from '../web-apps.ts';

type Ctx = Context<typeof WebApp>;

let cluster: TestCluster;
beforeEach(async () => {
  const tokens = { 'admin-token': { name: 'admin', groups: ['system:masters'] }, 'op-token': { name: 'op' } };
  cluster = await TestCluster.start({ tokens });
});
afterEach(() => cluster[Symbol.asyncDispose]());

const configMap = (name: string, labels: object): object => ({
  apiVersion: 'v1',
  kind: 'ConfigMap',
  metadata: { name, labels },
});

const threwFor =
  (object: string) =>
  ({ msg, key }: Line): boolean =>
    msg === 'a change handler threw' && key === object;

const tellsOfEvents = ({ level, msg }: Line): boolean => level === 'warn' && msg.startsWith('event not recorded');

/** Fails for the ConfigMap `broken`, forgets the namespace for `astray`. */
function careless(name: string | undefined): ObjectKey[] {
  if (name === 'broken') throw new Error('no such label');
  return name === 'astray' ? [{ name: 'a' }] : [{ namespace: 'default', name: 'a' }];
}

function replicasOrThrow({ spec }: { readonly spec: { readonly replicas: number } }): string[] {
  if (spec.replicas === 0) throw new Error('cannot index nothing');
  return [String(spec.replicas)];
}

describe('an author error', () => {
  it('a CRD without status subresource: setStatus reports what the CRD lacks', async () => {
    const crd = WebApp.crd().toJSON();
    const versions = crd.spec.versions.map(({ subresources: _none, ...version }) => version);
    await cluster.create(paths.crds, { ...crd, spec: { ...crd.spec, versions } });
    await using running = await RunningOperator.start(
      cluster,
      webApps((ctx) => ctx.setStatus({ note: 'fine' })),
    );
    await cluster.create(paths.webapps, webApp('a'));
    const { err } = await running.log.logged(({ msg }) => msg === 'reconcile failed');
    expect(String(err)).toContain('WebApp has no status subresource');
  });

  it('an invalid Date: the failed reconcile names the call', async () => {
    await cluster.create(paths.crds, WebApp.crd().toJSON());
    await using running = await RunningOperator.start(
      cluster,
      webApps(async (ctx) => ctx.requeueAt(new Date('soon'))),
    );
    await cluster.create(paths.webapps, webApp('a'));
    const { err } = await running.log.logged(({ msg }) => msg === 'reconcile failed');
    expect(String(err)).toContain('ctx.requeueAt(): Invalid Date is not a time; give a valid Date');
  });

  it('an object that is mutated while it is being applied: its state at the call is written', async () => {
    await cluster.create(paths.crds, WebApp.crd().toJSON());
    const handler = async (ctx: Ctx): Promise<Action> => {
      const data = { key: 'first' };
      const shared = { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'shared' }, data };
      const applied = ctx.apply({ ...shared, toJSON: () => shared });
      data.key = 'second';
      await applied;
      return Action.awaitChange();
    };
    await using running = await RunningOperator.start(cluster, webApps(handler).owns(ConfigMap));
    await cluster.create(paths.webapps, webApp('a'));
    await expect.poll(() => cluster.get(`${paths.configmaps}/shared`)).toMatchObject({ data: { key: 'first' } });
    expect(running.log.lines.filter(({ msg }) => msg === 'reconcile failed')).toEqual([]);
  });

  it('a map function that throws or returns an invalid key: readiness fails until it works again', async () => {
    await cluster.create(paths.crds, WebApp.crd().toJSON());
    const runs = new Tally<string>();
    const operator = webApps(async (ctx) => {
      runs.add(ctx.name);
      return Action.awaitChange();
    }).watches(ConfigMap, ({ object }) => careless(object.metadata.name));
    await using running = await RunningOperator.start(cluster, operator);
    await cluster.create(paths.webapps, webApp('a'));
    await runs.atLeast(1);
    await cluster.create(paths.configmaps, configMap('broken', {}));
    await running.log.logged(threwFor('default/broken'));
    expect((await running.probe('/readyz')).text).toContain('the map function of watches(ConfigMap) threw');
    await cluster.create(paths.configmaps, configMap('astray', {}));
    const { err } = await running.log.logged(threwFor('default/astray'));
    expect(String(err)).toContain('name a WebApp by { namespace, name }');
    await cluster.create(paths.configmaps, configMap('fine', {}));
    await runs.atLeast(2);
    expect((await running.probe('/readyz')).status).toBe(200);
    expect((await running.probe('/metrics')).text).toMatch(/k8sop_handler_errors_total\{kind="ConfigMap"\} 2/);
  });

  it('an index function that throws: the object is still reconciled', async () => {
    await cluster.create(paths.crds, WebApp.crd().toJSON());
    const runs = new Tally<string>();
    const operator = webApps(async (ctx) => {
      runs.add(`${ctx.name} ${ctx.resource.spec.replicas}`);
      return Action.awaitChange();
    }).index('replicas', replicasOrThrow);
    await cluster.create(paths.webapps, webApp('listed', 'nginx:1', 0));
    await using running = await RunningOperator.start(cluster, operator);
    await cluster.create(paths.webapps, webApp('watched', 'nginx:1', 0));
    await runs.atLeast(2);
    await cluster.patch(`${paths.webapps}/listed`, { spec: { replicas: 2 } });
    expect((await runs.atLeast(3)).at(-1)).toBe('listed 2');
    expect(running.log.lines.filter(({ msg }) => msg.startsWith('an index function threw'))).toHaveLength(1);
  });

  it('missing permission to create events: logged once, and reconciles continue', async () => {
    await cluster.create(paths.crds, WebApp.crd().toJSON());
    cluster.api.deny('op', [{ resources: ['events.events.k8s.io'], verbs: ['create'] }]);
    const runs = new Tally<string>();
    const operator = webApps(async (ctx) => {
      await ctx.event('Seen', 'hello');
      runs.add(ctx.name);
      return Action.awaitChange();
    });
    await using running = RunningOperator.launch(await cluster.writeKubeconfig('op'), operator);
    await cluster.create(paths.webapps, webApp('a'));
    await cluster.create(paths.webapps, webApp('b'));
    await runs.atLeast(2);
    const told = running.log.lines.filter(tellsOfEvents);
    expect(told).toHaveLength(1);
    expect(String(told[0]?.['err'])).toContain('events');
    expect(told[0]?.['remedy']).toContain('grant the operator `create`');
  });

  it('is not assumed when an event fails with a 500: the warning has no advice about RBAC', async () => {
    await cluster.create(paths.crds, WebApp.crd().toJSON());
    cluster.api.inject({ resource: 'events.events.k8s.io', verb: 'create' }, { status: 500 });
    await using running = await RunningOperator.start(
      cluster,
      webApps((ctx) => ctx.event('Seen', 'hello')),
    );
    await cluster.create(paths.webapps, webApp('a'));
    expect(await running.log.logged(tellsOfEvents)).not.toHaveProperty('remedy');
  });
});
