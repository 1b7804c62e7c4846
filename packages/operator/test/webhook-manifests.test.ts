/** The manifests of an operator with webhooks. `e2e/test/webhooks.test.ts` applies them. */
import type { Manifests } from '@k8sop/builders';
import { RaftConfig } from '@k8sop/operator';
import { expect, it } from 'vitest';
import { convertedDatabase, databaseOperator, DatabaseV2, guardedOperator } from './fixtures/databases.ts';

const operator = guardedOperator(convertedDatabase());
const readScaled = { resources: ['databases'], verbs: ['get'] };
const find = ({ objects }: Manifests, kind: string, name: string): unknown =>
  objects.find((object) => object.kind === kind && object.metadata.name === name);

it('imply two replicas with a Lease, open the port, and hold no caBundle', async () => {
  const bundle = await operator.manifests({ name: 'db' });
  const ports = expect.arrayContaining([{ name: 'webhooks', containerPort: 9443 }]);
  expect(find(bundle, 'Deployment', 'db')).toMatchObject({
    spec: {
      replicas: 2,
      strategy: { rollingUpdate: { maxUnavailable: 0 } },
      template: { spec: { containers: [{ ports }] } },
    },
  });
  expect(JSON.stringify(find(bundle, 'Role', 'db-lease'))).toContain('"resourceNames":["db"]');
  expect(find(bundle, 'NetworkPolicy', 'db-webhooks')).toMatchObject({
    spec: { ingress: [{ ports: [{ port: 9443 }] }] },
  });
  expect(bundle.toYAML()).not.toMatch(/caBundle:|publishNotReadyAddresses/);
  expect(bundle.lint().filter(({ severity }) => severity === 'error')).toEqual([]);
});

it('grant permissions on named objects only, except to read what /scale changes', async () => {
  const bundle = await operator.manifests({ name: 'db' });
  const rules = ['Role', 'ClusterRole'].flatMap(
    (kind) => (find(bundle, kind, 'db-webhooks') as { rules: object[] }).rules,
  );
  const names = [['db-webhooks-tls'], ['databases.example.com'], ['db'], ['db']];
  expect(rules).toMatchObject([...names.map((resourceNames) => ({ resourceNames })), readScaled]);
});

it('leave certificates and caBundle to cert-manager, with permission to read one Secret', async () => {
  const bundle = await operator.manifests({ name: 'db', namespace: 'ops', certificates: 'cert-manager' });
  const injected = { metadata: { annotations: { 'cert-manager.io/inject-ca-from': 'ops/db-webhooks-tls' } } };
  expect(find(bundle, 'CustomResourceDefinition', 'databases.example.com')).toMatchObject(injected);
  expect(find(bundle, 'MutatingWebhookConfiguration', 'db')).toMatchObject(injected);
  expect(find(bundle, 'Certificate', 'db-webhooks-tls')).toMatchObject({ spec: { dnsNames: ['db-webhooks.ops.svc'] } });
  expect(find(bundle, 'Role', 'db-webhooks')).toMatchObject({ rules: [{ verbs: ['get', 'list', 'watch'] }] });
  expect(find(bundle, 'ClusterRole', 'db-webhooks')).toMatchObject({ rules: [readScaled] });
});

it('keep Raft as the election, and limit admission to the namespaces of the operator', async () => {
  const bundle = await operator
    .namespaces('a')
    .withLeaderElection(new RaftConfig('db').serviceName('db-peers'))
    .manifests();
  expect(JSON.stringify(find(bundle, 'StatefulSet', 'db'))).toContain('K8SOP_WEBHOOK_NAME');
  expect(find(bundle, 'MutatingWebhookConfiguration', 'db')).toMatchObject({
    webhooks: [{ namespaceSelector: { matchExpressions: [{ values: ['a'] }] } }],
  });
});

it('need a readiness probe', async () => {
  await expect(operator.probes(false).manifests()).rejects.toThrow(/webhooks need a readiness probe/);
});

it('do not mention webhooks for an operator that has none', async () => {
  expect((await databaseOperator(DatabaseV2).manifests()).toYAML()).not.toMatch(/webhook/i);
});
