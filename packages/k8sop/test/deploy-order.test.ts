/** Seeded histories of releases, interruptions and failed rollouts. The invariants are checked after each commit of the API server. */
import { isDeepStrictEqual } from 'node:util';
import type { KubeObject } from '@k8sop/builders';
import type { V1ValidatingWebhookConfiguration } from '@k8sop/builders/k8s/admissionregistration.k8s.io/v1';
import type { V1CustomResourceDefinitionSpec } from '@k8sop/builders/k8s/apiextensions.k8s.io/v1';
import type { V1Pod, V1PodSpec } from '@k8sop/builders/k8s/core/v1';
import type { V1Role } from '@k8sop/builders/k8s/rbac.authorization.k8s.io/v1';
import { seededRandom } from '@k8sop/runtime';
import { expect, it } from 'vitest';
import { titleOf } from '../src/commands/deploy/cluster.ts';
import { isCrd, type Release } from '../src/commands/deploy/installation.ts';
import { inventoryLabel } from '../src/commands/deploy/inventory.ts';
import { release, simulatedCluster, stepsFor } from './deployer.ts';

/** `K8SOP_DEPLOY_SEEDS=300` runs more histories. */
const seeds = Array.from({ length: Number(process.env['K8SOP_DEPLOY_SEEDS'] ?? 4) }, (_, index) => index + 1);

/** The fields that the invariants read, of any kind. */
type Stored = KubeObject &
  Pick<V1Pod, 'status'> &
  Pick<V1Role, 'rules'> &
  Pick<V1ValidatingWebhookConfiguration, 'webhooks'> & { spec: V1PodSpec & V1CustomResourceDefinitionSpec };

const variable = (pod: Stored, name: string): string =>
  pod.spec.containers[0]?.env?.find((one) => one.name === name)?.value ?? '';
const electionOf = (pod: Stored): string =>
  variable(pod, 'ELECTION') || (variable(pod, 'K8SOP_WEBHOOK_NAME') ? 'lease' : 'none');
const webhooksOf = (objects: readonly Stored[]) => objects.flatMap(({ webhooks = [] }) => webhooks);
const versionsOf = (objects: readonly Stored[]) => objects.find(isCrd)?.spec.versions ?? [];

/** Endpoints copy the labels of their Service. */
const inventoryIn = (objects: readonly KubeObject[]): string[] =>
  objects
    .filter(({ kind, metadata }) => metadata.labels?.[inventoryLabel] && !kind.startsWith('Endpoint'))
    .map(titleOf)
    .sort();

/** `releases` has the manifests of each pod, by its variable `ID`. */
function violationsIn(objects: readonly Stored[], releases: ReadonlyMap<string, readonly Stored[]>): string[] {
  const pods = objects.filter(({ kind, status }) => kind === 'Pod' && status?.phase === 'Running');
  const elections = [...new Set(pods.map(electionOf))];
  const blocking = webhooksOf(objects).filter(({ failurePolicy }) => failurePolicy === 'Fail');
  const stored = versionsOf(objects).find(({ storage }) => storage)?.name;
  const needs = pods.flatMap((pod) => {
    const own = releases.get(variable(pod, 'ID')) ?? [];
    const field = variable(pod, 'FIELD');
    const rulesOf = (role: Stored) => objects.find((one) => titleOf(one) === titleOf(role))?.rules ?? [];
    return [
      ...blocking
        .filter(({ name }) => !webhooksOf(own).some((served) => served.name === name))
        .map(({ name }) => `a pod does not serve the webhook ${name}`),
      ...versionsOf(objects)
        .filter(({ name }) => versionsOf(own).some((known) => known.name === name))
        .filter(({ schema }) => JSON.stringify(schema).split(`"${field}":`).length !== 3) // in the spec, and in its items
        .map(() => `the CRD lacks the field ${field} of a pod`),
      ...own
        .filter((role) => role.rules?.some((rule) => !rulesOf(role).some((one) => isDeepStrictEqual(one, rule))))
        .map((role) => `${titleOf(role)} lacks a permission of a pod`),
      ...(versionsOf(own).some(({ name }) => name === stored) ? [] : [`a pod does not know ${stored}`]),
    ];
  });
  const writers = elections.length > 1 || (elections[0] === 'none' && pods.length > 1);
  const untrusted = blocking
    .filter(({ clientConfig }) => !clientConfig.caBundle)
    .map(({ name }) => `${name} has no caBundle`);
  return [...needs, ...untrusted, ...(writers ? [`two writers: ${elections.join(' and ')}`] : [])];
}

/** Returns the violations of the first round that has any, and then the history that led to them. */
async function runHistory(seed: number): Promise<readonly string[]> {
  const random = seededRandom(seed);
  const pick = <T>(...choices: T[]): T => choices[Math.floor(random.next() * choices.length)] as T;
  const state = new Map<string, Stored>();
  const releases = new Map<string, readonly Stored[]>();
  const violations = new Set<string>();
  const history: string[] = [];
  await using t = await simulatedCluster({
    onChange({ before, after }) {
      const title = titleOf((after ?? before) as Stored);
      if (after === undefined) state.delete(title);
      else state.set(title, after as Stored);
      for (const violation of violationsIn([...state.values()], releases)) violations.add(violation);
    },
  });
  t.api.simulate({ image: 'shop:1' }, { readyAfter: '3s', stopsAfter: '7s' });
  t.api.simulate({ image: 'shop:unready' }, { readyAfter: 'never' });
  t.api.simulate({ image: 'shop:missing' }, { pullFails: true });

  const generate = async (round: number, image: string) => {
    const env = {
      ID: `${round}`,
      ELECTION: pick('', 'lease', 'lease', 'other-lease', 'raft'),
      FIELD: pick('note', 'comment'),
      STORED: round >= firstWithV2 ? pick('v1', 'v2') : '',
      VALIDATE: pick('', 'true'),
      DEFAULT: pick('', 'true'),
      SECRETS: pick('', 'true'),
    };
    const options = { image, ...(env.ELECTION.endsWith('lease') && { replicas: pick(1, 2) }) };
    const next = await release(env, options);
    releases.set(env.ID, next.objects as Stored[]);
    history.push(JSON.stringify({ ...env, ...options }));
    return next;
  };
  const firstWithV2 = pick(1, 2, 3, 4, 5, 6);
  const interrupt = async (next: Release) => {
    const steps = await stepsFor(next, t.cluster);
    const count = pick(...steps.keys());
    history.push(`interrupted after ${count} of ${steps.length} steps`);
    await t.run(steps.slice(0, count));
  };

  for (let round = 0; round < 6; round += 2) {
    const abandoned = {
      interrupted: async () => interrupt(await generate(round, 'shop:1')),
      failed: async () =>
        expect(t.deploy(await generate(round, pick('shop:missing', 'shop:unready')))).rejects.toThrow(
          /ImagePullBackOff|--timeout/,
        ),
    };
    await pick(abandoned.interrupted, abandoned.interrupted, abandoned.failed)();
    const next = await generate(round + 1, 'shop:1');
    await interrupt(next);
    await t.deploy(next);

    if (!isDeepStrictEqual(inventoryIn([...state.values()]), inventoryIn(next.objects)))
      violations.add(`the inventory is ${inventoryIn([...state.values()]).join()}`);
    const writes = (await stepsFor(next, t.cluster)).filter(({ action }) => action !== 'await-ready');
    for (const { action, object } of writes) violations.add(`a second run would ${action} ${titleOf(object)}`);
    if (violations.size > 0) return [...violations, ...history];
  }
  return [];
}

it.each(seeds)('keeps one writer, and everything that each running pod needs, in history %i', async (seed) => {
  expect(await runHistory(seed)).toEqual([]);
});
