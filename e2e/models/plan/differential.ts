/** Plans an upgrade on a real control plane, rolls it out there, and compares the plan with the damage. */
import { setTimeout as delay } from 'node:timers/promises';
import { isDeepStrictEqual } from 'node:util';
import { PersistentVolumeClaim } from '@k8sop/builders/kinds';
import type { KubeObject } from '@k8sop/operator';
import {
  ClusterReader,
  isDisruptive,
  needsOfBoth,
  operatorNeeds,
  type Plan,
  serverDryRun,
  simulate,
  withoutBaseline,
} from '@k8sop/operator/internal/plan';
import { type AnyKind, HttpKubeClient, isStatusError, openClusterAuth } from '@k8sop/runtime';
import type { Pair } from './changes.ts';
import { type Damage, damageBetween, failingWrites, readState, siteId, siteIn, type State } from './damage.ts';
import { apply, type Cluster, denialOf, Installation } from './real-cluster.ts';
import { backupKind, operatorOf } from './release.ts';

export interface Comparison {
  readonly damage: readonly Damage[];
  /** By the options of the plan, such as `--server-dry-run`. */
  readonly plans: Readonly<Record<string, Plan>>;
  /** False all-clears, false alarms for equal releases, and plans that moved a resource version. */
  readonly violations: readonly string[];
}

export async function openCluster(kubeconfig: string, signal: AbortSignal): Promise<Cluster & AsyncDisposable> {
  const auth = await openClusterAuth({ kubeconfig });
  const client = new HttpKubeClient({ auth });
  const cluster = { auth, client, signal, [Symbol.asyncDispose]: () => client[Symbol.asyncDispose]() };
  for (const name of ['fixed', 'growing']) {
    const content = { provisioner: 'example.com/disk', allowVolumeExpansion: name === 'growing' };
    await apply(cluster, { apiVersion: 'storage.k8s.io/v1', kind: 'StorageClass', metadata: { name }, ...content });
  }
  return cluster;
}

export async function compare(cluster: Cluster, pair: Pair): Promise<Comparison> {
  await using installation = new Installation(cluster, pair.name);
  const site = siteOf(pair);
  const { before, plans, faults } = await planWhileInstalled(cluster, installation, pair, site);
  const damage = await rollOut(cluster, installation, pair, site, before);
  const violations = Object.entries(plans).flatMap(([options, { findings }]) => {
    const warned = findings
      .filter(({ action }) => isDisruptive(action) || action === 'unknown')
      .map(({ subject }) => `${subject?.kind} ${subject?.name}`);
    return damage
      .filter(({ objects }) => !objects.some((id) => warned.includes(id)))
      .map(({ objects, what }) => `${options} gave an all-clear, but ${objects[0]} ${what}`);
  });
  return { damage, plans, violations: [...faults, ...violations] };
}

function siteOf({ name: namespace, changes }: Pair): KubeObject {
  const isV2 = changes.some(({ appliedIn }) => appliedIn === 'v2');
  const spec = isV2 ? { host: 'shop.example', keepDays: 90 } : { domain: 'shop.example' };
  const owner = !isV2 && changes.some(({ next }) => next.withoutField === 'owner') ? { owner: 'ada' } : {};
  const apiVersion = `${namespace}.example.com/${isV2 ? 'v2' : 'v1'}`;
  return { apiVersion, kind: 'Site', metadata: { name: 'shop', namespace }, spec: { ...spec, ...owner } } as KubeObject;
}

async function planWhileInstalled(cluster: Cluster, installation: Installation, pair: Pair, site: KubeObject) {
  const { client, signal } = cluster;
  const namespace = pair.name;
  for (const name of [namespace, ...(pair.installed.backups ? [`${namespace}-backups`] : [])])
    await apply(cluster, { apiVersion: 'v1', kind: 'Namespace', metadata: { name } });
  await apply(cluster, { apiVersion: 'v1', kind: 'ServiceAccount', metadata: { name: 'default', namespace } });
  await using installed = await installation.rollOut(pair.installed);
  const problem =
    (await denialOf(() => apply(cluster, site, { kind: siteIn(site.apiVersion) }), 60)) ??
    (await installed.reconcile())?.error;
  if (problem !== undefined) throw new Error(`the installed release of ${namespace} fails`, { cause: problem });
  if (pair.installed.backups !== undefined) await createBackup(cluster, namespace);
  if (pair.installed.storage !== undefined) {
    const status = { phase: 'Bound', capacity: { storage: pair.installed.storage.size } };
    const options = { subresource: 'status', signal };
    await client.mergePatch(PersistentVolumeClaim, { namespace, name: 'shop' }, { status }, options);
  }
  await installation.add(pair.changes.flatMap((change) => change.cluster?.(namespace) ?? []));
  const before = await readState(cluster, namespace);
  const [old, next] = [operatorOf(namespace, pair.installed), operatorOf(namespace, pair.next)];
  const needs = needsOfBoth(await operatorNeeds(next), await operatorNeeds(old));
  const snapshot = await new ClusterReader(client, { source: 'real', signal }).snapshot(needs);
  const options = { horizonMs: 600_000, startMs: Date.now() };
  const dryRun = serverDryRun(cluster.auth, needs.workload, signal);
  const plain = await simulate(next, snapshot, options);
  const plans: Record<string, Plan> = { plan: plain };
  plans['plan --server-dry-run'] = await simulate(next, snapshot, { ...options, dryRun });
  const faults: string[] = [];
  // Without a schedule, the plan of the installed release is empty.
  if (pair.installed.schedule) {
    const baseline = await simulate(old, snapshot, options);
    plans['plan --baseline'] = withoutBaseline(plain, baseline);
    const equal = withoutBaseline(await simulate(old, snapshot, options), baseline);
    if (equal.disruptive) faults.push('plan --baseline finds equal releases disruptive');
  }
  const isUntouched = isDeepStrictEqual(await readState(cluster, namespace), before);
  return { before, plans, faults: isUntouched ? faults : [...faults, 'a plan has changed an object of the cluster'] };
}

async function rollOut(
  cluster: Cluster,
  installation: Installation,
  { name, installed, next }: Pair,
  site: KubeObject,
  before: State,
): Promise<readonly Damage[]> {
  const rolledOut = await installation.rollOut(next).catch((error: unknown) => {
    if (!isStatusError(error, 422)) throw error;
    return error.message;
  });
  if (typeof rolledOut === 'string') {
    return [{ objects: [`CustomResourceDefinition sites.${name}.example.com`], what: `is rejected: ${rolledOut}` }];
  }
  await using release = rolledOut;
  const failure = await release.reconcile();
  const after = await readState(cluster, name);
  const damage = [...damageBetween(before, after), ...(await failingWrites(cluster, site, before, after))];
  if (failure !== undefined) {
    const objects = [failure.writing, siteId].filter(Boolean);
    return [...damage, { objects, what: `fails in the reconcile: ${String(failure.error)}` }];
  }
  const current = after.sites[0] ?? site;
  if (
    current.metadata.finalizers &&
    (await isStuck(cluster, siteIn(current.apiVersion), { namespace: name, name: 'shop' }))
  )
    damage.push({ objects: [siteId], what: 'cannot be deleted' });
  if (installed.backups && (await isStuck(cluster, backupKind(name), backupKey(name))))
    damage.push({ objects: ['Backup nightly'], what: 'cannot be deleted' });
  return damage;
}

const backupKey = (namespace: string) => ({ namespace: `${namespace}-backups`, name: 'nightly' });

/** Resolves when the running release has set its finalizer. */
async function createBackup(cluster: Cluster, namespace: string): Promise<void> {
  const [kind, metadata] = [backupKind(namespace), backupKey(namespace)];
  const backup = { apiVersion: kind.apiVersion, kind: kind.kind, metadata, spec: {} };
  for (let looks = 0; looks < 300; looks++) {
    if ((await apply(cluster, backup, { kind })).metadata.finalizers !== undefined) return;
    await delay(200, undefined, { signal: cluster.signal });
  }
  throw new Error(`the installed release of ${namespace} sets no finalizer on its Backup`);
}

/** Deletes the object, and returns whether it still exists after some seconds. */
async function isStuck(
  { client, signal }: Cluster,
  kind: AnyKind,
  key: { namespace: string; name: string },
): Promise<boolean> {
  await client.delete(kind, key, { signal });
  for (let looks = 0; looks < 50; looks++) {
    if ((await client.get(kind, key, { signal })) === undefined) return false;
    await delay(200, undefined, { signal });
  }
  return true;
}
