/**
 * The framework's guarantees, each checked on a cluster. Every check starts its own operator, and throws when the
 * guarantee is violated.
 */
import { setTimeout as delay } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { ConfigMap } from '@k8sop/builders/kinds';
import type { KubeObject } from '@k8sop/runtime';
import type { Line } from '../../packages/internal/operator-core/test/running-operator.ts';
import { nodeArguments } from '../harness/package-sources.ts';
import { quantilesOf } from '../harness/quantiles.ts';
import { Replica } from '../harness/replica.ts';
import { ownershipChecks } from './ownership.ts';
import type { Permission, Site } from './site.ts';
import { Check, farewellOf, leaseSeconds, requeueMs, subject } from './subject.ts';

const within = { withinMs: 20_000 };
/** The garbage collector discovers new kinds every 30 s. */
const untilCollected = { withinMs: 60_000 };
const outageMs = 3_000;
const reconcileLimitMs = 1_000;
const restMs = 2 * requeueMs;

interface Role extends KubeObject {
  readonly rules: readonly {
    readonly apiGroups: readonly string[];
    readonly resources: readonly string[];
    readonly verbs: readonly string[];
  }[];
}

/** Each returns what it saw, as a sentence. */
export const promises: Readonly<Record<string, (site: Site) => Promise<string>>> = {
  rights,
  repair,
  rest,
  outage,
  'take-over': takeOver,
  delete: deletion, // late, because the garbage collector has to discover the new kind first
  ...ownershipChecks,
};

/**
 * With one RBAC permission removed in a namespace, the operator logs it, works there as far as it can, and works fully
 * elsewhere.
 */
async function rights(site: Site): Promise<string> {
  const { places, manifests } = site;
  const role = manifests.find(({ kind, metadata }) => kind === 'Role' && metadata.namespace === places.tried) as Role;
  const all = permissionsOf(role);
  let named = 0;
  for (const [i, permission] of all.entries()) {
    await site.grant(without(role, permission), permission, false);
    try {
      named += (await continuesWithout(site, permission, `right-${i}`)) ? 1 : 0;
    } finally {
      await site.grant(role, permission, true);
    }
  }
  await using _operator = site.run(subject(places));
  for (const i of all.keys()) await reconciled(site, `right-${i}`, 'first');
  return `each of ${all.length} RBAC permissions was removed in turn: ${named} were needed and logged, and other work continued`;
}

/** Whether the operator logged the missing permission. */
async function continuesWithout(site: Site, permission: Permission, check: string): Promise<boolean> {
  const { places } = site;
  await using operator = site.run(subject(places));
  await create(site, check, places.calm);
  await create(site, check, places.tried);
  await reconciled(site, check, 'first', places.calm);
  const isNamed = (line: Line): boolean => names(line, permission);
  const done = reconciled(site, check, 'first');
  await Promise.race([operator.log.logged(isNamed), done]);
  if (permission.resource === 'events') await done;
  if (permission.resource === 'checks/status') await site.objects.until(ConfigMap, check, () => true, at(site));
  return operator.log.lines.some(isNamed);
}

async function repair(site: Site): Promise<string> {
  await using _operator = site.run(subject(site.places));
  await create(site, 'repair');
  const { metadata } = await reconciled(site, 'repair', 'first');
  const changedMs = performance.now();
  await site.objects.apply(
    ConfigMap.manifest('repair', { metadata: { namespace: site.places.tried }, data: { text: 'harmed' } }),
  );
  await reconciled(site, 'repair', 'first');
  const deletedMs = performance.now();
  await site.objects.delete(ConfigMap, 'repair', { namespace: site.places.tried });
  await site.objects.until(ConfigMap, 'repair', (child) => child.metadata.uid !== metadata.uid, at(site));
  const ms = [deletedMs - changedMs, performance.now() - deletedMs].map(Math.round);
  return `a changed child was repaired after ${ms[0]} ms, a deleted one recreated after ${ms[1]} ms`;
}

async function deletion(site: Site): Promise<string> {
  await using _operator = site.run(subject(site.places));
  await create(site, 'delete');
  await reconciled(site, 'delete', 'first');
  await site.objects.delete(Check, 'delete', { namespace: site.places.tried });
  await site.objects.untilGone(Check, 'delete', at(site));
  const farewell = await site.objects.get(ConfigMap, farewellOf('delete'), { namespace: site.places.tried });
  if (farewell === undefined) throw new Error('the object was deleted before .onDelete() had run');
  await site.objects.untilGone(ConfigMap, 'delete', { ...at(site), ...untilCollected });
  return 'a deleted object stayed until its finalizer had run, and its child was garbage-collected';
}

async function rest(site: Site): Promise<string> {
  const uids: (string | undefined)[] = [];
  await using _operator = site.run(subject(site.places, (check) => uids.push(check.metadata.uid)));
  await create(site, 'rest');
  await reconciled(site, 'rest', 'first');
  await untilEachIsRequeued(site, uids);
  const before = { reconciles: uids.length, requests: site.relay.requestCount };
  await delay(restMs);
  const reconciles = uids.length - before.reconciles;
  const sent = site.relay.requestCount - before.requests;
  if (reconciles === 0) throw new Error(`no reconcile within ${restMs} ms`);
  if (sent > 0) throw new Error(`${reconciles} reconciles with nothing to do sent ${sent} requests`);
  return `${reconciles} reconciles with nothing to do sent no request`;
}

/** A new process reads each ConfigMap once, also for the objects of earlier checks. `uids` gains an item with each reconcile. */
async function untilEachIsRequeued({ objects, places }: Site, uids: readonly (string | undefined)[]): Promise<void> {
  for (const namespace of [places.tried, places.calm]) {
    for (const { metadata } of await objects.list(Check, { namespace })) {
      while (uids.filter((uid) => uid === metadata.uid).length < 2) await delay(50);
    }
  }
}

async function outage(site: Site): Promise<string> {
  await using _operator = site.run(subject(site.places));
  await create(site, 'outage');
  await reconciled(site, 'outage', 'first');
  const changedMs = performance.now();
  await create(site, 'outage', site.places.tried, 'second');
  await reconciled(site, 'outage', 'second');
  const usualMs = performance.now() - changedMs; // a busy machine is not the operator's fault
  const delaysMs: number[] = [];
  for (const text of ['third', 'fourth', 'fifth']) delaysMs.push(await delayAfterOutage(site, text));
  const medianMs = quantilesOf(delaysMs).p50; // nor is one stall of the machine
  const seen = `after outages of ${outageMs / 1_000} s, changes were reconciled in ${delaysMs.join(', ')} ms`;
  if (medianMs > reconcileLimitMs + usualMs) throw new Error(`${seen}; the median's limit is ${reconcileLimitMs} ms`);
  return seen;
}

/** Milliseconds from the API server's return to the reconcile of a change that was made during its outage. */
async function delayAfterOutage(site: Site, text: string): Promise<number> {
  site.relay.cut();
  await create(site, 'outage', site.places.tried, text);
  await delay(outageMs);
  site.relay.mend();
  const backMs = performance.now();
  await reconciled(site, 'outage', text);
  return Math.round(performance.now() - backMs);
}

async function takeOver(site: Site): Promise<string> {
  const { places, kubeconfig } = site;
  const program = fileURLToPath(new URL('replica.ts', import.meta.url));
  const env = { KUBECONFIG: kubeconfig, K8SOP_PROBE_PORT: '0', TRIED: places.tried, CALM: places.calm };
  const command = [...nodeArguments, program];
  await using running = site.use(new AsyncDisposableStack()); // the survivor would reconcile the objects of later checks
  const replicas = [0, 1].map((ordinal) => running.use(new Replica({ ordinal, command, env })));
  for (const replica of replicas) replica.start();
  const leads = replicas.map((replica) => replica.logged(({ msg }) => msg === 'controller leads').then(() => replica));
  const leader = await Promise.race(leads);
  await create(site, 'take-over');
  await reconciled(site, 'take-over', 'first');
  leader.signal('SIGKILL');
  const killedMs = performance.now();
  await create(site, 'take-over', places.tried, 'second');
  await reconciled(site, 'take-over', 'second');
  const seconds = (performance.now() - killedMs) / 1_000;
  if (seconds > 3 * leaseSeconds) throw new Error(`the second replica took over after ${seconds.toFixed(1)} s`);
  return `the leader of two replicas was killed; with a Lease of ${leaseSeconds} s the standby took over after ${seconds.toFixed(1)} s`;
}

const at = ({ places }: Site, namespace = places.tried) => ({ ...within, namespace });

/** Creates or changes an object. */
async function create(site: Site, name: string, namespace = site.places.tried, text = 'first'): Promise<void> {
  await site.objects.apply(Check.manifest(name, { metadata: { namespace }, spec: { text } }));
}

/** The child, once it and the status match the spec. */
async function reconciled(site: Site, name: string, text: string, namespace?: string): Promise<KubeObject> {
  await site.objects.until(Check, name, ({ status }) => status?.text === text, at(site, namespace));
  return site.objects.until(ConfigMap, name, ({ data }) => data?.['text'] === text, at(site, namespace));
}

function permissionsOf({ rules }: Role): readonly Permission[] {
  return rules.flatMap(({ apiGroups, resources, verbs }) =>
    apiGroups.flatMap((group) => resources.flatMap((resource) => verbs.map((verb) => ({ group, resource, verb })))),
  );
}

function without(role: Role, { group, resource, verb }: Permission): Role {
  const rules = role.rules.map((rule) =>
    rule.apiGroups.includes(group) && rule.resources.includes(resource)
      ? { ...rule, verbs: rule.verbs.filter((other) => other !== verb) }
      : rule,
  );
  return { ...role, rules: rules.filter(({ verbs }) => verbs.length > 0) };
}

/** Whether a warning names the missing permission, as the server does. */
function names({ level, ...fields }: Line, { resource, verb }: Permission): boolean {
  const text = JSON.stringify(fields, (_, value: unknown) => (value instanceof Error ? value.message : value));
  return /warn|error/.test(level) && text.includes(`cannot ${verb} resource \\"${resource}\\"`);
}
