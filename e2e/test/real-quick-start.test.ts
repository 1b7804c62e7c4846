/** The Quick Start of the Rust predecessor, which declares no children, and a policy that gains egress rules. */
import { Container, Deployment, NetworkPolicy, Selector, Service } from '@k8sop/builders';
import { Action, type Context, customResource, Operator, Type } from '@k8sop/operator';
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { ApiClient } from '../../packages/tools/apiserver/test/harness/api-client.ts';
import { RunningOperator } from '../../packages/internal/operator-core/test/running-operator.ts';
import { sharedControlPlane } from '../harness/shared-control-plane.ts';

const WebApp = customResource({
  group: 'quick-start.example.com',
  version: 'v1',
  kind: 'WebApp',
  spec: Type.Object({ image: Type.String(), replicas: Type.Integer({ minimum: 0 }) }),
});

async function reconcile(ctx: Context<typeof WebApp>): Promise<Action> {
  const app = ctx.resource;
  await ctx.apply(
    new Deployment(ctx.name).replicas(app.spec.replicas).container(new Container('app').image(app.spec.image).port(80)),
  );
  await ctx.apply(new Service(ctx.name).port(80, 80).selector(new Selector().insert('app', ctx.name)));
  return Action.requeue('300s');
}

const namespace = 'quick-start';
const webApps = `/apis/${WebApp.apiVersion}/namespaces/${namespace}/webapps`;
const deployments = `/apis/apps/v1/namespaces/${namespace}/deployments`;
const services = `/api/v1/namespaces/${namespace}/services`;
const policies = `/apis/networking.k8s.io/v1/namespaces/${namespace}/networkpolicies`;

describe('on a real control plane', { timeout: 120_000 }, () => {
  const resources = new AsyncDisposableStack();
  let api: ApiClient;
  let kubeconfig: string;

  beforeAll(async () => {
    const plane = resources.use(await sharedControlPlane());
    kubeconfig = plane.kubeconfig;
    api = resources.use(new ApiClient(plane.access));
    await api.create('/api/v1/namespaces', { apiVersion: 'v1', kind: 'Namespace', metadata: { name: namespace } });
    await api.create('/apis/apiextensions.k8s.io/v1/customresourcedefinitions', WebApp.crd().toJSON());
    const shop = WebApp.manifest('shop', { spec: { image: 'nginx:1', replicas: 0 } });
    await vi.waitFor(() => api.create(webApps, shop), { timeout: 60_000 });
  }, 180_000);
  afterAll(() => resources.disposeAsync(), 60_000);

  // The test ends long before the requeue, so only a watch can restore the child.
  it('the Quick Start creates its Deployment and its Service, and restores a deleted one', async () => {
    const operator = Operator.for(WebApp).reconcile(reconcile).withFinalizer();
    await using _running = RunningOperator.launch(kubeconfig, operator.probes(false));
    for (const children of [deployments, services, deployments]) {
      const uid = (await api.until(children, (all) => all.has('shop'))).get('shop')?.metadata.uid;
      await api.delete(`${children}/shop`);
      const restored = await api.until(children, (all) => ![undefined, uid].includes(all.get('shop')?.metadata.uid));
      expect(restored.get('shop')?.metadata).toMatchObject({ ownerReferences: [{ kind: 'WebApp', name: 'shop' }] });
    }
  });

  it('ctx.apply enforces the egress rules that a policy gains, unless someone has set its policyTypes', async () => {
    const egress = [{ ports: [{ port: 443 }] }];
    const steps = async (ctx: Context<typeof WebApp>): Promise<void> => {
      const typesAfter = async (spec: object) =>
        (await ctx.apply(NetworkPolicy.manifest('shop', { spec: { podSelector: {}, ...spec } }))).spec?.policyTypes;
      expect(await typesAfter({})).toEqual(['Ingress']);
      expect(await typesAfter({ egress })).toEqual(['Ingress', 'Egress']);
      expect(await typesAfter({ egress: [] })).toEqual(['Ingress', 'Egress']);
      await api.patch(`${policies}/shop`, { spec: { policyTypes: ['Ingress'] } });
      await expect(typesAfter({ egress })).rejects.toThrow('has set spec.policyTypes without Egress');
    };
    const ended = Promise.withResolvers<void>();
    let first: Promise<void> | undefined;
    const operator = Operator.for(WebApp)
      .owns(NetworkPolicy)
      .reconcile((ctx) => (first ??= steps(ctx).then(ended.resolve, ended.reject)));
    await using _running = RunningOperator.launch(kubeconfig, operator.probes(false));
    await ended.promise;
  });
});
