import { customResource, type HandlerContext, Operator, Type } from '@k8sop/operator';
import { Container, Deployment } from '@k8sop/builders';

export const WebApp = customResource({
  group: 'example.com',
  version: 'v1',
  kind: 'WebApp',
  spec: Type.Object({ image: Type.String(), replicas: Type.Integer({ minimum: 0 }) }),
});

async function reconcile(ctx: HandlerContext<typeof WebApp>): Promise<void> {
  const { image, replicas } = ctx.resource.spec;
  const pods = { app: ctx.name, kind: ctx.resource.kind }; // other kinds may use that name too
  const app = new Container('app', image);
  await ctx.apply(new Deployment(ctx.name).selector(pods).replicas(replicas).container(app));
}

export const operator = Operator.for(WebApp)
  .reconcile(reconcile) // runs for each WebApp that changes
  .owns(Deployment); // watch the Deployments, repair them, and grant the permissions
