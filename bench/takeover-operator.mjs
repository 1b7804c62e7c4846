/**
 * Part of the bench `takeover`: the quick start's operator with an election, which logs when it has reconciled every object.
 * JavaScript, so that the process is what a user runs: the built package, nothing stripped or compiled at start.
 */
import { load } from './clone.mjs';

const [clone = '', election, objects] = process.argv.slice(2);
const { Container, customResource, Deployment, LeaseElection, Operator, RaftConfig, Selector, Service, Type } =
  await load(clone);

const spec = Type.Object({ image: Type.String(), replicas: Type.Integer({ minimum: 0 }) });
const WebApp = customResource({ group: 'example.com', version: 'v1', kind: 'WebApp', spec });
const reconciled = new Set();

async function reconcile(ctx) {
  const { image, replicas } = ctx.resource.spec;
  await ctx.apply(new Deployment(ctx.name).replicas(replicas).container(new Container('app').image(image).port(80)));
  await ctx.apply(new Service(ctx.name).port(80, 80).selector(new Selector().insert('app', ctx.name)));
  if (!reconciled.has(ctx.name) && reconciled.add(ctx.name).size === Number(objects)) ctx.log.info('all reconciled');
}

await Operator.for(WebApp)
  .reconcile(reconcile)
  .owns(Deployment, Service)
  .withLeaderElection(election === 'raft' ? new RaftConfig('webapp') : new LeaseElection('webapp'))
  .run();
