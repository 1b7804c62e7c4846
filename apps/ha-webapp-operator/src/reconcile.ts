import { Container, Deployment, Selector, Service } from '@k8sop/builders';
import { Action, type HandlerContext } from '@k8sop/operator';
import { claimPort } from './ports.ts';
import type { WebApp } from './web-app.ts';

/** Runs on the leader only; a write is sent only while this replica leads. */
export async function reconcile(ctx: HandlerContext<typeof WebApp>): Promise<Action> {
  const { image, replicas } = ctx.resource.spec;
  const port = await claimPort(ctx);

  await ctx.apply(new Deployment(ctx.name).replicas(replicas).container(new Container('app').image(image).port(80)));

  // The status comes before the Service, so that a port in use is on record even if the table is restored from a backup.
  await ctx.setStatus({ image, port });
  await ctx.apply(new Service(ctx.name).port(port, 80).selector(new Selector().insert('app', ctx.name)));

  return Action.requeue('5m');
}
