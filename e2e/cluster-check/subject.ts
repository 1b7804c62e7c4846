/** The operator that the check runs. It does in little what most operators do. */
import { ConfigMap } from '@k8sop/builders/kinds';
import { Action, type Context, customResource, LeaseElection, Manager, Operator } from '@k8sop/operator';
import { Type } from 'typebox';

export const Check = customResource({
  group: 'cluster-check.k8sop.dev',
  version: 'v1',
  kind: 'Check',
  spec: Type.Object({ text: Type.String() }),
  status: Type.Object({ text: Type.String() }),
});

/** The namespaces of a run. */
export interface Places {
  /** Where things go wrong. */
  readonly tried: string;
  /** Where they go on meanwhile; the operator's account and Lease are here, too. */
  readonly calm: string;
}

/** How soon a run follows the one before it, though nothing has changed. */
export const restlessMs = 500;
export const leaseSeconds = 3;
export const name = 'cluster-check';

export const farewellOf = (check: string): string => `${check}-farewell`;

/** Two controllers, so that one can go on while the other lacks something. `onRun` hears of each run. */
export function subject({ tried, calm }: Places, onRun: () => void = () => {}): Manager {
  const operator = new Operator(Check)
    .reconcile(async (ctx) => {
      onRun();
      return reconcile(ctx);
    })
    .onDelete(async (ctx) => {
      await ctx.apply(ConfigMap.manifest(farewellOf(ctx.name), { data: { text: 'gone' } }), { owned: false });
    })
    .owns({ kind: ConfigMap, deletable: true }); // the ownership checks share its service account
  return new Manager({ name })
    .add(operator.namespaces(tried))
    .add(operator.named('calm').namespaces(calm))
    .probes({ port: 0, host: '127.0.0.1' });
}

export function elected({ calm }: Places): LeaseElection {
  return new LeaseElection(name).namespace(calm).duration(`${leaseSeconds}s`);
}

async function reconcile(ctx: Context<typeof Check>): Promise<Action> {
  const { text } = ctx.resource.spec;
  await ctx.apply(ConfigMap.manifest(ctx.name, { data: { text } }));
  if (ctx.resource.status?.text !== text) await ctx.event('Followed', text);
  await ctx.setStatus({ text });
  return Action.requeue(`${restlessMs}ms`);
}
