/** The manifests of an operator with webhooks. `e2e/test/webhooks.test.ts` applies them. */
import type { Manifests } from '@k8sop/builders';
import { LeaseElection, RaftConfig } from '@k8sop/operator';
import { expect, it } from 'vitest';
import { convertedDatabase, databaseOperator, DatabaseV2, guardedOperator } from '../fixtures/databases.ts';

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

it('leave certificates and caBundle to cert-manager, with permission to read one Secret and the CRD', async () => {
  const bundle = await operator.manifests({ name: 'db', namespace: 'ops', certificates: 'cert-manager' });
  const injected = { metadata: { annotations: { 'cert-manager.io/inject-ca-from': 'ops/db-webhooks-tls' } } };
  expect(find(bundle, 'CustomResourceDefinition', 'databases.example.com')).toMatchObject(injected);
  expect(find(bundle, 'MutatingWebhookConfiguration', 'db')).toMatchObject(injected);
  expect(find(bundle, 'Certificate', 'db-webhooks-tls')).toMatchObject({ spec: { dnsNames: ['db-webhooks.ops.svc'] } });
  expect(find(bundle, 'Role', 'db-webhooks')).toMatchObject({ rules: [{ verbs: ['get', 'list', 'watch'] }] });
  expect(find(bundle, 'ClusterRole', 'db-webhooks')).toMatchObject({
    rules: [{ resourceNames: ['databases.example.com'], verbs: ['get', 'list', 'watch'] }, readScaled],
  });
});

it('keep Raft as the election, and limit admission to the namespaces of the operator', async () => {
  const bundle = await operator
    .namespaces('a')
    .withLeaderElection(new RaftConfig('db').serviceName('db-peers'))
    .manifests();
  expect(JSON.stringify(find(bundle, 'StatefulSet', 'db'))).toContain('K8SOP_WEBHOOK_NAME');
  expect(find(bundle, 'MutatingWebhookConfiguration', 'db')).toMatchObject({
    metadata: { annotations: { 'admissions.enforcer/disabled': 'true' } }, // or AKS edits the selector
    webhooks: [
      { name: 'refresh.databases.example.com' },
      { namespaceSelector: { matchExpressions: [{ values: ['a'] }] } },
      { name: 'dry-run.databases.example.com' },
    ],
  });
});

it.each([{ webhookPort: 10_250 }, { env: { K8SOP_WEBHOOK_ADDRESS: ':10250' } }])(
  'move the listener, the container port and the NetworkPolicy together for %j',
  async (options) => {
    const bundle = await operator.manifests({ name: 'db', ...options });
    const container = {
      ports: expect.arrayContaining([{ name: 'webhooks', containerPort: 10_250 }]),
      env: expect.arrayContaining([{ name: 'K8SOP_WEBHOOK_ADDRESS', value: ':10250' }]),
    };
    expect(find(bundle, 'Deployment', 'db')).toMatchObject({
      spec: { template: { spec: { containers: [container] } } },
    });
    expect(find(bundle, 'Service', 'db-webhooks')).toMatchObject({ spec: { ports: [{ targetPort: 'webhooks' }] } });
    expect(find(bundle, 'NetworkPolicy', 'db-webhooks')).toMatchObject({
      spec: { ingress: [{ ports: [{ port: 10_250 }] }] },
    });
    expect(bundle.toYAML()).not.toContain('9443');
  },
);

it('let a process that is not root listen on port 443', async () => {
  const securityContext = {
    runAsNonRoot: true,
    sysctls: [{ name: 'net.ipv4.ip_unprivileged_port_start', value: '0' }],
  };
  expect(find(await operator.manifests({ name: 'db', webhookPort: 443 }), 'Deployment', 'db')).toMatchObject({
    spec: { template: { spec: { securityContext } } },
  });
});

it('with hostNetwork, resolve Services, pass Pod Security, and update without a spare node', async () => {
  const bundle = await operator.manifests({ name: 'db', hostNetwork: true });
  expect(find(bundle, 'Deployment', 'db')).toMatchObject({
    spec: {
      strategy: { rollingUpdate: { maxUnavailable: 1 } },
      template: { spec: { hostNetwork: true, dnsPolicy: 'ClusterFirstWithHostNet' } },
    },
  });
  expect(find(bundle, 'Namespace', 'db')).toMatchObject({
    metadata: { labels: { 'pod-security.kubernetes.io/enforce': 'privileged' } },
  });
});

it.each([
  [{ webhookPort: 0 }, 'webhookPort 0 must be an integer from 1 to 65535'],
  [{ webhookPort: 8081 }, "webhookPort 8081 is already the pods' port for probes"],
  [{ webhookPort: 10_250, hostNetwork: true }, 'webhookPort 10250 is reserved on a node'],
  [{ webhookPort: 10_250, env: { K8SOP_WEBHOOK_ADDRESS: ':8443' } }, '":8443" does not name the port'],
  [{ env: { K8SOP_WEBHOOK_ADDRESS: '8443' } }, '"8443" does not name the port'],
])('reject %j', async (options, message) => {
  await expect(operator.manifests(options)).rejects.toThrow(message);
});

it('keep each commonName within 64 bytes for the longest name', async () => {
  const raft = operator.withLeaderElection(new RaftConfig('db').serviceName('peers'));
  const bundle = await raft.manifests({ name: 'a'.repeat(52), certificates: 'cert-manager' });
  const names = JSON.stringify(bundle.objects).match(/(?<="commonName":")[^"]+/g);
  expect(names?.map(({ length }) => length)).toEqual([58, 64]);
});

it('are the same with the default Lease and with a LeaseElection of that name, and cause no warning', async () => {
  const warnings: string[] = [];
  const options = { name: 'db', namespace: 'ops', onWarning: (message: string) => warnings.push(message) };
  const implied = await operator.manifests(options);
  const named = await operator.withLeaderElection(new LeaseElection('db')).manifests(options);
  expect(warnings).toEqual([]);
  expect(named.objects).toEqual(implied.objects);
});

it('need a readiness probe', async () => {
  await expect(operator.probes(false).manifests()).rejects.toThrow(/webhooks need a readiness probe/);
});

it('do not mention webhooks for an operator that has none', async () => {
  expect((await databaseOperator(DatabaseV2).manifests()).toYAML()).not.toMatch(/webhook/i);
});
