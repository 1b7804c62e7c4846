/** What `k8sop deploy` waits for: the Lease of another command, the API server, and pods that stay ready. */
import type { KubeObject } from '@k8sop/builders';
import { isCrd } from '@k8sop/builders/internal';
import { Deployment, Event, Lease, Node, Pod, StatefulSet } from '@k8sop/builders/kinds';
import { describe, expect, it } from 'vitest';
import { type Release } from '../src/commands/installation/installation.ts';
import { checkedRollout } from '../src/commands/installation/preflight.ts';
import type { Crd } from '../src/commands/installation/refusals.ts';
import type { Step } from '../src/commands/installation/rollout-steps.ts';
import { applyAll, release, signal, simulatedCluster, stepsFor } from './deployer.ts';

const key = { namespace: 'shop', name: 'shop' };
const lease = { ELECTION: 'lease' };
const afterFirstWrite = { writes: 1, seconds: 0 };

async function installed(env: Record<string, string> = lease): ReturnType<typeof simulatedCluster> {
  const t = await simulatedCluster({ tokens: { token: { name: 'dev' } } });
  await t.deploy(await release(env));
  t.lines.length = 0;
  return t;
}

describe('the exit code 0', () => {
  it('is denied to a release that crashes after it was ready, with the way back', async () => {
    await using t = await installed();
    t.api.simulate({ image: 'shop:2' }, { runsFor: '7s', exitCode: 3 });
    await expect(t.deploy(await release(lease, { image: 'shop:2' }))).rejects.toMatchObject({
      code: 'DEPLOY_POD_FAILED',
      message: expect.stringMatching(/^the pod shop-\S+ .*\n.*exited with code 3[^]*k8sop deploy --image shop:1$/),
    });
  });

  it('needs a new pod to hold the Lease of the election', async () => {
    await using t = await installed();
    const spec = { holderIdentity: 'laptop_1' };
    await applyAll([Lease.manifest('shop', { metadata: { namespace: 'shop' }, spec })], t.cluster);
    await expect(t.deploy(await release(lease, { image: 'shop:2' }))).rejects.toThrow(
      'no new pod has acquired the Lease shop/shop, which laptop holds',
    );
  });

  it("names the leader whose identity has its pod's lock", async () => {
    await using t = await installed();
    const [name] = (await t.cluster.list(Pod)).map(({ metadata }) => metadata.name);
    const spec = { holderIdentity: `${name}_${'0'.repeat(32)}_${crypto.randomUUID()}` };
    await applyAll([Lease.manifest('shop', { metadata: { namespace: 'shop' }, spec })], t.cluster);
    await t.deploy(await release(lease));
    expect(t.lines.join('\n')).toContain(`; ${name} leads`);
  });

  it('comes with a warning if old pods terminate on an unreachable node', async () => {
    await using t = await installed();
    const [{ spec } = {}] = await t.cluster.list(Pod);
    await applyAll([Node.manifest('spare')], t.cluster);
    const status = { conditions: [{ type: 'Ready', status: 'Unknown' }] };
    await t.cluster.client.mergePatch(
      Node,
      { name: String(spec?.nodeName) },
      { status },
      { subresource: 'status', signal },
    );
    await t.deploy(await release(lease, { image: 'shop:2' }));
    expect(t.lines.at(-1)).toMatch(
      /^warning: the pod shop-\S+ is still terminating, because its node \S+ is unreachable/,
    );
  });

  it('comes with a warning if the tag is installed already', async () => {
    await using t = await installed();
    await t.deploy(await release(lease));
    expect(t.lines[0]).toContain('shop:1 is installed already, and nodes do not pull the same tag again');
  });
});

it('records the last image that ran as the previous one, and never that of a failed release', async () => {
  await using t = await installed();
  t.api.simulate({ image: 'shop:2' }, { runsFor: '7s', exitCode: 1 });
  await expect(t.deploy(await release(lease, { image: 'shop:2' }))).rejects.toThrow('--image shop:1');
  await expect(t.deploy(await release(lease, { image: 'shop:2' }))).rejects.toThrow('--image shop:1');
  await t.deploy(await release({ ELECTION: 'raft' }, { image: 'shop:3' }));
  expect(t.lines.at(-1)).toBe('previous shop:1');
  const [{ metadata } = { metadata: {} }]: readonly Pick<KubeObject, 'metadata'>[] = await t.cluster.list(StatefulSet);
  expect(metadata.annotations).toEqual({
    'k8sop.dev/applied-as': 'StatefulSet/shop/shop',
    'k8sop.dev/previous-image': 'shop:1',
  });
});

it('takes an image whose pods run for the previous one, although no command has verified it', async () => {
  await using t = await installed();
  const metadata = { annotations: { 'k8sop.dev/unverified-image': 'true' } }; // as after kubectl rollout undo
  await t.cluster.client.mergePatch(Deployment, key, { metadata }, { signal });
  t.api.simulate({ image: 'shop:2' }, { pullFails: true });
  await expect(t.deploy(await release(lease, { image: 'shop:2' }))).rejects.toThrow('k8sop deploy --image shop:1');
});

it('prints a wait that lasts once, and the old image as the way back from a resumed rollout', async () => {
  await using t = await installed();
  const next = await release({ VALIDATE: 'true' }, { image: 'shop:2' });
  t.api.inject(
    { resource: 'validatingwebhookconfigurations.admissionregistration.k8s.io', verb: 'list' },
    { status: 403 },
  ); // no caBundle
  await expect(t.deploy(next)).rejects.toThrow('k8sop deploy --image shop:1');
  expect(t.lines.filter((line) => line.startsWith('wait'))).toEqual([
    'wait ValidatingWebhookConfiguration shop has no caBundle',
  ]);
  await expect(t.deploy(next)).rejects.toThrow('k8sop deploy --image shop:1');
});

it('replaces the pods if only an annotation of the service account changes', async () => {
  await using t = await installed();
  const names = new Set<string | undefined>();
  for (const role of ['reader', 'writer']) {
    await t.deploy(await release(lease, { serviceAccountAnnotations: { 'example.com/role': role } }));
    for (const { metadata } of await t.cluster.list(Pod)) names.add(metadata.name);
  }
  expect(names.size).toBe(4);
});

it('replaces the pods if a variable from a ConfigMap changes the manifests', async () => {
  const options = { env: {}, envFrom: [{ configMapRef: { name: 'watch' } }] };
  const releases = await Promise.all(['a', 'a', 'b'].map((WATCH) => release({ WATCH }, options)));
  const [first, same, other] = releases.map(({ workload }) => workload.spec.template);
  expect(same).toEqual(first);
  expect(other).not.toEqual(first);
});

it('waits through an outage, and through the denials of an API server that has just started', async () => {
  await using t = await installed();
  const command = t.start(await release(lease, { image: 'shop:2' }));
  command.at(afterFirstWrite, () => {
    t.api.inject({ resource: 'deployments.apps' }, { status: 403, times: 2 });
    t.api.inject({ resource: 'deployments.apps' }, { drop: 'before', times: 20 });
  });
  await t.finish(command);
  expect(t.lines[0]).toMatch(/^warning: the API server is unavailable .*; waiting for it$/);
});

describe('at the timeout', () => {
  it('explains the pod that is pending, and not the warning of a healthy pod', async () => {
    await using t = await installed();
    const [[node], [pod]] = [await t.cluster.list(Node), await t.cluster.list(Pod)];
    const taints = [{ key: 'dedicated', effect: 'NoSchedule' }];
    await t.cluster.client.mergePatch(Node, { name: String(node?.metadata.name) }, { spec: { taints } }, { signal });
    const involvedObject = { kind: 'Pod', namespace: 'shop', name: String(pod?.metadata.name) };
    const probe = { type: 'Warning', reason: 'Unhealthy', lastTimestamp: '2099-01-01T00:00:00Z', involvedObject };
    await applyAll([Event.manifest('probe', { metadata: { namespace: 'shop' }, ...probe })], t.cluster);
    await expect(t.deploy(await release(lease, { image: 'shop:2' }))).rejects.toThrow(
      /2 old pods remain\nthe pod shop-\S+ is pending: .*taint.*\nCorrect the cause/,
    );
  });

  it('does not advise going back if the API server is unavailable', async () => {
    await using t = await installed();
    const command = t.start(await release(lease, { image: 'shop:2' }));
    command.at(afterFirstWrite, () => t.api.inject({ resource: 'deployments.apps' }, { status: 503 }));
    await expect(t.finish(command)).rejects.toMatchObject({
      code: 'DEPLOY_UNREACHABLE',
      message: expect.stringMatching(/^after 120 s \(--timeout\), the API server is unavailable .*to continue$/),
    });
  });
});

it.each([
  [
    lease,
    Deployment,
    { paused: true },
    'is paused; to resume it, run:\n  kubectl rollout resume deployment shop --namespace shop',
  ],
  [
    { ELECTION: 'raft' },
    StatefulSet,
    { updateStrategy: { rollingUpdate: { partition: 2 } } },
    'is paused by its updateStrategy',
  ],
])('rejects a paused workload of %j before it writes', async (env, kind, spec, message) => {
  await using t = await installed(env);
  await t.cluster.client.mergePatch(kind as typeof Deployment, key, { spec }, { signal });
  const command = t.start(await release(env, { image: 'shop:2' }));
  await expect(t.finish(command)).rejects.toThrow(message);
  expect(command.writes).toEqual([]);
});

describe('one deploy at a time:', () => {
  it('the second stops after a minute, and names the first', async () => {
    await using t = await installed();
    t.api.simulate({ image: 'shop:2' }, { readyAfter: '40s' });
    const first = t.start(await release(lease, { image: 'shop:2' }));
    const next = await release(lease, { image: 'shop:3' });
    const second = new Promise((resolve) => first.at(afterFirstWrite, () => resolve(t.start(next).ended)));
    await t.finish(first);
    expect(await second).toMatchObject({
      code: 'DEPLOY_LOCKED',
      message: expect.stringMatching(/^k8sop deploy \(host .*, pid \d+.* holds the Lease shop\/k8sop-deploy-shop/),
    });
    expect(await t.cluster.list(Lease, { namespace: 'shop' })).toEqual([]);
  });

  it('the Lease of a killed command delays the next by less than 20 s', async () => {
    await using t = await installed();
    const next = await release(lease, { image: 'shop:2' });
    const killed = t.start(next);
    killed.at(afterFirstWrite, () => killed.kill());
    await expect(t.finish(killed)).rejects.toThrow('killed');
    const [startMs, command] = [t.api.clock.nowMs(), t.start(next)];
    const wroteMs = new Promise<number>((resolve) => command.at(afterFirstWrite, () => resolve(t.api.clock.nowMs())));
    await t.finish(command);
    expect((await wroteMs) - startMs).toBeGreaterThanOrEqual(15_000);
    expect((await wroteMs) - startMs).toBeLessThan(20_000);
  });

  it('a command that has lost the Lease writes nothing more', async () => {
    await using t = await installed();
    const command = t.start(await release(lease, { image: 'shop:2' }));
    command.at(afterFirstWrite, () => t.api.inject({ resource: 'leases.coordination.k8s.io' }, { status: 404 }));
    await expect(t.finish(command)).rejects.toMatchObject({ code: 'DEPLOY_OVERTAKEN' });
    expect(command.writes).toHaveLength(1);
  });

  it('without permission for the Lease, both warn, and the overtaken one removes nothing', async () => {
    await using t = await installed();
    t.api.deny('dev', [{ resources: ['leases.coordination.k8s.io'] }]);
    t.api.simulate({ image: 'shop:2' }, { readyAfter: 'never' });
    const first = t.start(await release({ ...lease, WATCH: 'default' }, { image: 'shop:2' }));
    const next = await release(lease, { image: 'shop:3' });
    const second = new Promise((resolve) => first.at({ writes: 1, seconds: 20 }, () => resolve(t.start(next).ended)));
    await expect(t.finish(first)).rejects.toThrow('somebody else has changed the pods of Deployment shop/shop');
    expect(await second).toBeUndefined();
    expect(first.writes.filter((write) => write.startsWith('delete'))).toEqual([]);
    expect(t.lines.filter((line) => line.startsWith('warning: cannot hold the Lease'))).toHaveLength(2);
  });
});

/** The waits for the pods, and the steps of a CRD with its versions. `*` marks the storage version. */
function crdStep({ action, object }: Step): readonly string[] {
  const { versions, conversion } = (object as Partial<Crd>).spec ?? {};
  if (versions === undefined) return action === 'await-ready' ? [action] : [];
  const names = versions.map(({ name, storage }) => (storage ? `${name}*` : name)).sort();
  return [`${action} ${names.join()} ${conversion?.strategy ?? 'None'}`];
}

it('adds a first conversion after the old pods, and stores the new version once the conversion has its caBundle', async () => {
  await using t = await simulatedCluster();
  await t.deploy(await release({ VALIDATE: 'true' }));
  const next = await release({ VALIDATE: 'true', STORED: 'v2' });
  const steps = (await stepsFor(next, t.cluster)).flatMap(crdStep);
  expect(steps).toEqual([
    'apply v1* None',
    'await-ready',
    'apply v1*,v2 Webhook',
    'await-ca-bundle v1*,v2 Webhook',
    'await-ready',
    'apply v1,v2* Webhook',
  ]);
  await t.deploy(next);
  expect(await stepsFor(next, t.cluster)).toHaveLength(1);
});

/** A release whose CRD names the conversion webhook of another program. */
async function withForeignConversion(rest: object = {}): Promise<Release> {
  const next = await release({ STORED: 'v1' });
  const clientConfig = { service: { namespace: 'old', name: 'hooks' }, ...rest };
  const conversion = { strategy: 'Webhook', webhook: { conversionReviewVersions: ['v1'], clientConfig } };
  const objects = next.objects.map((one) =>
    isCrd(one) ? { ...one, spec: { ...(one as Crd).spec, conversion } } : one,
  );
  return { ...next, objects };
}

it("does not hold back another program's conversion", async () => {
  await using t = await simulatedCluster();
  await t.deploy(await release({}));
  const steps = await stepsFor(await withForeignConversion(), t.cluster);
  expect(steps.flatMap(crdStep)).toEqual(['apply v1*,v2 Webhook', 'await-ready']);
});

it("keeps the caBundle that kubectl applied for another program's conversion", async () => {
  await using t = await simulatedCluster();
  const caBundle = btoa('installed');
  await applyAll((await withForeignConversion({ caBundle })).objects.filter(isCrd), t.cluster);
  const { results } = await checkedRollout(await withForeignConversion(), t.cluster, false);
  expect([...results].find(([title]) => title.endsWith('shops.shop.example.com'))?.[1]).toMatchObject({
    spec: { conversion: { webhook: { clientConfig: { caBundle } } } },
  });
});
