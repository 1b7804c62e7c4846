/** The operator that `k8sop new` copies. */
import { Deployment, Service } from '@k8sop/builders';
import { customResource, Operator, Type } from '@k8sop/operator';
import { testOperator } from '@k8sop/operator/testing';
import { expect, it } from 'vitest';
import { reconcile } from '../../apps/webapp-operator/src/operator.ts';

/** What the template creates for `shop`, once its author has renamed the kind. */
async function childrenOf(kind: string) {
  const open = Type.Object({}, { 'x-kubernetes-preserve-unknown-fields': true });
  const Kind = customResource({ group: 'example.com', version: 'v1', kind, spec: open, status: open });
  await using t = await testOperator(
    Operator.for(Kind)
      .reconcile(reconcile as never)
      .owns(Deployment, Service),
  );
  await t.apply(Kind.manifest('shop', { spec: { image: 'shop:1', replicas: 1 } }));
  const [service, deployment] = [await t.until(Service, 'shop'), await t.until(Deployment, 'shop')];
  return { selector: service.spec?.selector ?? {}, pods: deployment.spec?.template.metadata?.labels };
}

it("two operators from the template do not select each other's pods, although their objects share a name", async () => {
  const [web, database] = [await childrenOf('WebApp'), await childrenOf('Database')];
  expect(web.pods).toMatchObject(web.selector);
  expect(database.pods).not.toMatchObject(web.selector);
});
