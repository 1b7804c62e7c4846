/** Part of the bench `namespaces`: the operator, which writes one ConfigMap into each namespace in the form that the spec names. */
import { ConfigMap } from '@k8sop/builders/kinds';
import { LeaseElection, type Logger, Operator } from '@k8sop/operator';
import { Mirror, type Reconciled } from './namespaces-mirror.ts';

const [kubeconfig = ''] = process.argv.slice(2);
const logger: Logger = { debug() {}, info() {}, warn: console.error, error: console.error, child: () => logger };

process.once('disconnect', () => process.exit(0));
await Operator.for(Mirror)
  .reconcile(async (ctx) => {
    const { form, namespaces, value } = ctx.resource.spec;
    const copies = Array.from({ length: namespaces }, (_, index) =>
      ConfigMap.manifest(ctx.name, { metadata: { namespace: `team-${index}`, labels: { value } }, data: { value } }),
    );
    if (form === 'applyAll') await ctx.applyAll(copies);
    else for (const copy of copies) await ctx.apply(copy);
    await ctx.prune(ConfigMap);
    process.send?.({ value } satisfies Reconciled);
  })
  .owns({ kind: ConfigMap, deletable: true })
  .withLeaderElection(new LeaseElection('mirrors'))
  .probes(false)
  .logger(logger)
  .run({ kubeconfig });
