/** Denials by an admission policy, which have the code 422 unless its author chose another reason. */
import { Container, Deployment } from '@k8sop/builders';
import { customResource } from '@k8sop/builders/crd';
import { LeaseElection } from '@k8sop/leader-election';
import { Operator } from '@k8sop/operator-core';
import { Type } from 'typebox';
import { expect, it } from 'vitest';
import { RunningOperator } from '../running-operator.ts';
import { paths, TestCluster } from '../../../../tools/apiserver/test/harness/test-cluster.ts';

const Site = customResource({
  group: 'example.com',
  version: 'v1',
  kind: 'Site',
  spec: Type.Object({ image: Type.String() }),
});
const sites = '/apis/example.com/v1/namespaces/default/sites';
const registration = '/apis/admissionregistration.k8s.io/v1';

const operator = Operator.for(Site)
  .reconcile(async (ctx) => {
    const container = new Container('site').image(ctx.resource.spec.image);
    await ctx.apply(new Deployment(ctx.name).container(container), { onImmutable: 'replace' });
  })
  .owns(Deployment)
  .uses(Deployment, ['delete'])
  .probes({ port: 0, host: '127.0.0.1' });

async function deny(
  cluster: TestCluster,
  rule: { readonly apiGroups: string[]; readonly resources: string[]; readonly operations: string[] },
): Promise<string> {
  const resourceRules = [{ apiVersions: ['*'], ...rule }];
  const validations = [{ expression: 'false', message: 'change freeze' }];
  const spec = { matchConstraints: { resourceRules }, validations };
  await cluster.create(`${registration}/validatingadmissionpolicies`, { metadata: { name: 'freeze' }, spec });
  const binding = { policyName: 'freeze', validationActions: ['Deny'] };
  const bindings = `${registration}/validatingadmissionpolicybindings`;
  await cluster.create(bindings, { metadata: { name: 'freeze' }, spec: binding });
  return `${bindings}/freeze`;
}

it('a child that a policy protects is not replaced, and changes soon after the policy allows it', async () => {
  await using cluster = await TestCluster.start();
  await cluster.create(paths.crds, Site.crd().toJSON());
  await using running = await RunningOperator.start(cluster, operator);
  await cluster.create(sites, Site.manifest('a', { spec: { image: 'one' } }));
  const before = (await cluster.until(paths.deployments, (all) => all.has('a'))).get('a');
  const binding = await deny(cluster, { apiGroups: ['apps'], resources: ['deployments'], operations: ['UPDATE'] });
  await cluster.patch(`${sites}/a`, { spec: { image: 'two' } });
  await running.log.logged(({ err }) => String(err).includes('change freeze'));
  await cluster.delete(binding);
  const isChanged = (all: ReadonlyMap<string, object>): boolean => JSON.stringify(all.get('a')).includes('"two"');
  const after = (await cluster.until(paths.deployments, isChanged, 10_000)).get('a');
  expect(after?.metadata.uid).toBe(before?.metadata.uid);
});

it('a Lease that a policy denies is reported in readiness, and not mistaken for that of another replica', async () => {
  await using cluster = await TestCluster.start();
  await cluster.create(paths.crds, Site.crd().toJSON());
  const apiGroups = ['coordination.k8s.io'];
  await deny(cluster, { apiGroups, resources: ['leases'], operations: ['CREATE', 'UPDATE'] });
  const electing = operator.withLeaderElection(new LeaseElection('sites').namespace('default'));
  await using running = RunningOperator.launch(cluster.kubeconfig, electing);
  await running.log.logged(({ msg }) => msg === 'lease: request failed; retrying');
  const { status, text } = await running.probe('/readyz?verbose');
  expect(status).not.toBe(200);
  expect(text).toContain('change freeze');
});
