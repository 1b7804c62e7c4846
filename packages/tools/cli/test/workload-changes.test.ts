/** What `k8sop deploy` shows of its own workload, and which changes count as lost settings. */
import { Deployment, Namespace, ServiceAccount } from '@k8sop/builders/kinds';
import type { DeployOptions } from '@k8sop/operator';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { checkedRollout } from '../src/commands/installation/preflight.ts';
import { workloadChanges } from '../src/commands/installation/deploy/workload-changes.ts';
import { applyAll, release, signal, type SimulatedCluster, simulatedCluster } from './deployer.ts';

const settings = {
  replicas: 3,
  env: { TOKEN: 'hunter2' },
  envFrom: [{ secretRef: { name: 'api' } }],
  imagePullSecrets: [{ name: 'registry' }],
  extraVolumes: [{ name: 'tls', emptyDir: {} }],
  tolerations: [{ key: 'dedicated', operator: 'Exists' }],
  podAnnotations: { 'example.com/key': 'hunter2' },
  serviceAccountAnnotations: { 'example.com/role': 'shop' },
  resources: { limits: { memory: '2Gi' } },
} satisfies DeployOptions;
const code = { ELECTION: 'lease', VALIDATE: 'true' };
let t: SimulatedCluster;

beforeAll(async () => {
  t = await simulatedCluster({ workloads: false });
  await applyAll((await release(code, settings)).objects, t.cluster);
});
afterAll(() => t[Symbol.asyncDispose]());

async function linesFor(options: object, env: Record<string, string> = code, force = false): Promise<string[]> {
  const rollout = await checkedRollout(await release(env, { ...settings, ...options }), t.cluster, force);
  return workloadChanges(rollout).map(({ text, isLoss }) => `${isLoss ? 'loses ' : ''}${text}`);
}

it.each([
  [{}, []],
  [{ image: 'shop:2', replicas: 4 }, ['replicas: 3 → 4', 'image: shop:1 → shop:2']],
  [{ env: { TOKEN: 'swordfish', MORE: 'swordfish' } }, ['env TOKEN changed', 'env MORE added']],
  [{ env: { TOKEN: '' } }, ['loses env TOKEN removed']],
  [{ env: [{ name: 'TOKEN', valueFrom: { secretKeyRef: { name: 'api', key: 'token' } } }] }, ['env TOKEN changed']],
  [{ extraVolumes: undefined }, ['loses volumes[tls] removed']],
  [{ podAnnotations: { 'example.com/key': 'swordfish' } }, ['pod annotation example.com/key changed']],
  [{ replicas: undefined, env: {} }, ['loses replicas: 3 → 2', 'loses env TOKEN removed']],
  [
    { envFrom: undefined, imagePullSecrets: undefined },
    ['loses envFrom[secret/api] removed', 'loses imagePullSecrets[registry] removed'],
  ],
  [
    { tolerations: undefined, podAnnotations: undefined },
    ['loses pod annotation example.com/key removed', 'loses tolerations[dedicated] removed'],
  ],
  [{ serviceAccountAnnotations: undefined }, ['loses ServiceAccount annotation example.com/role removed']],
  [{ resources: { limits: { memory: '512Mi' } } }, ['loses resources.limits.memory: 2Gi → 512Mi']],
])('shows %o as %j', async (options, lines) => {
  expect(await linesFor(options)).toEqual(lines);
});

it('counts no field that follows from the code as a lost setting', async () => {
  const options = { ...settings, extraVolumes: [], name: 'raft' };
  await applyAll((await release({ ELECTION: 'raft', VALIDATE: 'true' }, options)).objects, t.cluster);
  const lines = await linesFor(options, { ELECTION: 'lease' });
  expect(lines).toEqual(expect.arrayContaining(['kind: StatefulSet → Deployment', 'volumes[tls] removed']));
  expect(lines.filter((line) => line.startsWith('loses'))).toEqual([]);
});

it('loses no setting if the replicas copy the Secret that they have mounted', async () => {
  const options = { ...settings, extraVolumes: [], name: 'mounted' };
  await applyAll((await release({ ELECTION: 'raft' }, { ...options, certificates: 'secret' })).objects, t.cluster);
  const lines = await linesFor(options, { ELECTION: 'raft' });
  expect(lines).toContain('env K8SOP_RAFT_TLS_SECRET added');
  expect(lines.filter((line) => line.startsWith('loses'))).toEqual([]);
});

it('loses no setting if a chosen election replaces the default Lease', async () => {
  const options = { ...settings, name: 'single', replicas: 1 };
  await applyAll((await release({}, options)).objects, t.cluster);
  expect(await linesFor(options, { ELECTION: 'lease' })).toEqual(['env K8SOP_LEASE removed']);
});

it('shows the limit that --force-conflicts resets', async () => {
  const path = '/spec/template/spec/containers/0/resources/limits/memory';
  const [key, options] = [
    { namespace: 'shop', name: 'shop' },
    { fieldManager: 'kubectl-set', signal },
  ];
  await t.cluster.client.jsonPatch(Deployment, key, [{ op: 'replace', path, value: '4Gi' }], options);
  expect(await linesFor({}, code, true)).toEqual(['loses resources.limits.memory: 4Gi → 2Gi']);
});

it("leaves somebody else's namespace alone, and shows what their service account would lose", async () => {
  const account = ServiceAccount.manifest('team', {
    metadata: { namespace: 'team' },
    imagePullSecrets: [{ name: 'registry' }],
  });
  await applyAll([Namespace.manifest('team'), account], t.cluster);
  const rollout = await checkedRollout(await release({ NAME: 'team' }), t.cluster, false);
  expect(rollout.steps.map(({ object }) => object.kind)).not.toContain('Namespace');
  expect(workloadChanges(rollout)).toEqual([
    { text: 'ServiceAccount team/team: imagePullSecrets[registry] removed', isLoss: true },
  ]);
});
