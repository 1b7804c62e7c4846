/**
 * Checks that an operator deletes and changes only its own objects. Each check runs an operator that selects one Check, named after the
 * check, and prefixes its ConfigMaps with that name. The ConfigMaps in the namespace `calm` are children without an owner reference.
 */
import { setTimeout as delay } from 'node:timers/promises';
import { ConfigMap } from '@k8sop/builders/kinds';
import { type Context, Manager, Operator } from '@k8sop/operator';
import { isRuntimeError, type KubeObject } from '@k8sop/runtime';
import type { RunningOperator } from '../../packages/internal/operator-core/test/running-operator.ts';
import type { Site } from './site.ts';
import { Check } from './subject.ts';

type Ctx = Context<typeof Check>;
type CheckOperator = Operator<typeof Check, never>;

const withinMs = 60_000;
const ownerLabel = 'k8sop.dev/owner-uid';

/** Each returns what it saw, as a sentence. */
export const ownershipChecks: Readonly<Record<string, (site: Site) => Promise<string>>> = {
  guarded: (site) => guardedDelete(new Scene(site, 'guarded')),
  prune: (site) => prune(new Scene(site, 'prune')),
  adoption: (site) => adoption(new Scene(site, 'adoption')),
  orphan: (site) => orphan(new Scene(site, 'orphan')),
  copy: (site) => copy(new Scene(site, 'copy')),
  restore: (site) => restore(new Scene(site, 'restore')),
  upgrade: (site) => upgrade(new Scene(site, 'upgrade')),
  recreated: (site) => recreated(new Scene(site, 'recreated')),
};

/** One Check and its ConfigMaps. The text of the Check lists its children; those whose name starts with `far` are in the other namespace. */
class Scene {
  readonly site: Site;
  readonly #name: string;
  readonly #at: { readonly namespace: string; readonly withinMs: number };

  constructor(site: Site, name: string) {
    this.site = site;
    this.#name = name;
    this.#at = { namespace: site.places.tried, withinMs };
  }

  /** Declares no kind of children. */
  bareOperator(reconcile: (ctx: Ctx) => Promise<void>, selected: string = this.#name): CheckOperator {
    const { tried, calm } = this.site.places;
    return Operator.for(Check)
      .reconcile(reconcile)
      .named('owner')
      .selector(`check=${selected}`)
      .namespaces(tried, calm)
      .withFinalizer();
  }

  /** Applies the listed children, calls `more`, and copies the text to the status. */
  operator(more: (ctx: Ctx) => Promise<void> = async () => {}, selected?: string): CheckOperator {
    const reconcile = async (ctx: Ctx): Promise<void> => {
      const { text } = ctx.resource.spec;
      for (const child of text.split(' ').filter(Boolean)) await ctx.apply(this.configMap(child));
      await more(ctx);
      await ctx.setStatus({ text });
    };
    return this.bareOperator(reconcile, selected).owns({ kind: ConfigMap, deletable: true });
  }

  run(operator: CheckOperator): RunningOperator {
    return this.site.run(new Manager({ name: this.#name }).add(operator).probes(false));
  }

  keyOf(child: string): { readonly name: string; readonly namespace: string } {
    const { tried, calm } = this.site.places;
    return { name: `${this.#name}-${child}`, namespace: child.startsWith('far') ? calm : tried };
  }

  configMap(child: string, { labels, annotations }: KubeObject['metadata'] = {}): KubeObject {
    const marks = { ...(labels && { labels }), ...(annotations && { annotations }) };
    return { apiVersion: 'v1', kind: 'ConfigMap', metadata: { ...this.keyOf(child), ...marks } };
  }

  get(child: string): Promise<KubeObject | undefined> {
    const { name, namespace } = this.keyOf(child);
    return this.site.objects.get(ConfigMap, name, { namespace });
  }

  /** Creates or changes the Check. */
  set(text: string): Promise<KubeObject> {
    const metadata = { namespace: this.#at.namespace, labels: { check: this.#name } };
    return this.site.objects.apply(Check.manifest(this.#name, { metadata, spec: { text } }));
  }

  /** As `set`, and waits until the operator has reconciled it. */
  async reconciled(text: string): Promise<KubeObject> {
    await this.set(text);
    return this.site.objects.until(Check, this.#name, ({ status }) => status?.text === text, this.#at);
  }

  /** Deletes the Check, and waits until the garbage collector has removed its own finalizer. */
  async delete(propagationPolicy: 'Background' | 'Orphan' = 'Background'): Promise<void> {
    const key = { name: this.#name, namespace: this.#at.namespace };
    const signal = AbortSignal.timeout(withinMs);
    await this.site.client.delete(Check, key, { propagationPolicy, signal });
    while ((await this.check())?.metadata.finalizers?.includes('orphan')) await delay(50, undefined, { signal });
  }

  check(): Promise<(KubeObject & { readonly status?: unknown }) | undefined> {
    return this.site.objects.get(Check, this.#name, this.#at);
  }

  untilGone(): Promise<void> {
    return this.site.objects.untilGone(Check, this.#name, this.#at);
  }

  /** @throws Error unless exactly the ConfigMaps marked `true` exist. */
  async expect(children: Readonly<Record<string, boolean>>): Promise<void> {
    for (const [child, exists] of Object.entries(children)) {
      if (((await this.get(child)) !== undefined) === exists) continue;
      throw new Error(`ConfigMap ${this.keyOf(child).name} ${exists ? 'was deleted' : 'was not deleted'}`);
    }
  }
}

async function guardedDelete(scene: Scene): Promise<string> {
  await scene.site.objects.apply(scene.configMap('theirs'));
  await using _operator = scene.run(
    scene.operator(async (ctx) => {
      if (ctx.resource.spec.text !== '') return;
      for (const child of ['ours', 'theirs']) await ctx.delete(ConfigMap, scene.keyOf(child).name, { owned: true });
    }),
  );
  await scene.reconciled('ours');
  await scene.reconciled('');
  await scene.expect({ ours: false, theirs: true });
  return "a guarded delete removed a child and left a user's object alone";
}

async function prune(scene: Scene): Promise<string> {
  await scene.site.objects.apply(scene.configMap('theirs'));
  await using _operator = scene.run(scene.operator((ctx) => ctx.prune(ConfigMap)));
  await scene.reconciled('kept dropped far');
  await scene.reconciled('kept');
  await scene.expect({ kept: true, dropped: false, far: false, theirs: true });
  return 'children that were no longer applied were pruned, and nothing else';
}

async function adoption(scene: Scene): Promise<string> {
  await using strict = scene.run(scene.operator());
  await scene.reconciled('');
  const { metadata } = await scene.site.objects.apply(scene.configMap('theirs'));
  await scene.set('theirs');
  await strict.log.logged(({ err }) => isRuntimeError(err, 'ADOPTION_REJECTED'));
  await strict.stop();
  if ((await scene.get('theirs'))?.metadata.resourceVersion !== metadata.resourceVersion)
    throw new Error('an object was changed with adoption off');
  await using adopting = scene.run(scene.operator().adoptExisting(true));
  await scene.reconciled('theirs');
  await adopting.log.logged(({ msg }) => msg.startsWith('adopted'));
  const events = { apiVersion: 'events.k8s.io/v1', kind: 'Event', plural: 'events', namespaced: true };
  const recorded = await scene.site.objects.list(events, { namespace: scene.site.places.tried });
  if (!recorded.some((event) => 'reason' in event && event.reason === 'Adopted'))
    throw new Error('an adoption left no event');
  return 'an existing object stayed untouched with adoption off; adopting it left an event';
}

async function orphan(scene: Scene): Promise<string> {
  const expectOrphaned = async (child: string): Promise<void> => {
    await scene.untilGone();
    await scene.expect({ [child]: true });
    if ((await scene.get(child))?.metadata.labels?.[ownerLabel] !== undefined)
      throw new Error('an orphaned child kept its owner label');
  };
  await using running = scene.run(scene.operator());
  await scene.reconciled('far-1');
  await scene.delete('Orphan');
  await expectOrphaned('far-1');

  await scene.reconciled('near far-2');
  await running.stop();
  await scene.delete('Orphan');
  await using _restarted = scene.run(scene.operator());
  await expectOrphaned('far-2');
  return 'an orphan deletion kept children in another namespace, also during an outage';
}

async function copy(scene: Scene): Promise<string> {
  await using _operator = scene.run(scene.operator((ctx) => ctx.prune(ConfigMap)));
  await scene.reconciled('far');
  await scene.site.objects.apply(scene.configMap('far-copy', (await scene.get('far'))?.metadata));
  await scene.reconciled('far near');
  await scene.delete();
  await scene.untilGone();
  await scene.expect({ far: false, 'far-copy': true });
  return 'a copy of a child survived pruning and the deletion of the owner';
}

async function restore(scene: Scene): Promise<string> {
  await using _operator = scene.run(scene.operator());
  await scene.reconciled('far');
  const backup = scene.configMap('far', (await scene.get('far'))?.metadata);
  await scene.delete();
  await scene.untilGone();
  await scene.site.objects.apply(backup);
  const { uid } = (await scene.reconciled('far')).metadata;
  if ((await scene.get('far'))?.metadata.labels?.[ownerLabel] !== uid)
    throw new Error('a restored child kept the old UID');
  return 'a restored owner with a new UID reclaimed its child, with adoption off';
}

async function upgrade(scene: Scene): Promise<string> {
  await using first = scene.run(scene.operator());
  await scene.reconciled('far');
  await first.stop();
  await using reselected = scene.run(scene.operator(undefined, 'none'));
  await reselected.log.logged(({ level, keys }) => level === 'warn' && String(keys).endsWith('/upgrade'));
  await reselected.stop();
  await using _second = scene.run(scene.bareOperator(async () => {}));
  await scene.delete();
  await scene.untilGone();
  await scene.expect({ far: false });
  return 'a stale finalizer was reported; a child of an undeclared kind went with its owner';
}

async function recreated(scene: Scene): Promise<string> {
  const begun = Promise.withResolvers<void>();
  const replaced = Promise.withResolvers<void>();
  const written = Promise.withResolvers<unknown>();
  const { uid } = (await scene.set('first')).metadata;
  const operator = Operator.for(Check).reconcile(async (ctx) => {
    if (ctx.resource.metadata.uid !== uid) return;
    begun.resolve();
    await replaced.promise;
    written.resolve(Promise.allSettled([ctx.setStatus({ text: 'of the first' })]));
    await written.promise;
  });
  await using running = scene.run(operator.selector('check=recreated').namespaces(scene.site.places.tried));
  try {
    await begun.promise;
    await delay(200); // the watch is opened after the list that started the reconcile
    scene.site.relay.stallWatches();
    await scene.delete();
    await scene.set('second');
  } finally {
    replaced.resolve();
  }
  await written.promise;
  await running.stop();
  if ((await scene.check())?.status !== undefined)
    throw new Error('a recreated object received the status of its predecessor');
  return 'while the watch lagged, a recreated object did not receive the old status';
}
