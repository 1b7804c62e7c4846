/** An operator with one child of each kind whose defaults differ between versions. `VALIDATE` adds a webhook. */
import { ConfigMap, Container, CronJob, Deployment, Job, Service, StatefulSet } from '@k8sop/builders';
import { Condition, Conditions, customResource, LeaseElection, Operator } from '@k8sop/operator';
import { Type } from 'typebox';

export const Store = customResource({
  group: 'example.com',
  version: 'v1',
  kind: 'Store',
  spec: Type.Object({}),
  status: Type.Object({ conditions: Type.Optional(Conditions()) }),
});

const { VALIDATE } = process.env;
const claim = {
  metadata: { name: 'data' },
  spec: { accessModes: ['ReadWriteOnce' as const], resources: { requests: { storage: '1Gi' } } },
};

const reconciling = Operator.for(Store)
  .reconcile(async (ctx) => {
    const { name } = ctx;
    const container = new Container('app', 'store:1').port(80);
    const set = new StatefulSet(`${name}-db`).serviceName(name).container(container).toJSON();
    await ctx.apply({ ...set, spec: { ...set.spec, volumeClaimTemplates: [claim] } });
    await ctx.apply(new Deployment(name).container(container));
    await ctx.apply(new Job(`${name}-migrate`).container(container));
    await ctx.apply(new CronJob(`${name}-backup`).schedule('0 0 29 2 *').container(container));
    await ctx.apply(new Service(name).port(80, 80).selector({ app: name }));
    await ctx.apply(new ConfigMap(name).data('open', 'true'));
    await ctx.setCondition(Condition.ready(true, 'Applied'));
  })
  .owns(StatefulSet, Deployment, Job, CronJob, Service, ConfigMap)
  .withLeaderElection(new LeaseElection('stores'))
  .deployAs('stores');

export const operator = VALIDATE ? reconciling.validate(() => {}) : reconciling;
