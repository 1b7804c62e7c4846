/** The namespaces, kinds and objects of one run, as its user sees them. Runs share a cluster, so each has names of its own. */
import { randomBytes } from 'node:crypto';
import { ConfigMap, CustomResourceDefinition, Namespace, Role } from '@k8sop/builders/kinds';
import { customResource, EmbeddedResource } from '@k8sop/operator';
import { type AnyKind, isStatusError, type KubeObject } from '@k8sop/runtime';
import { Type } from 'typebox';
import { keyOf, keyTextOf, type ObjectKey } from '../../../../packages/runtime/src/object/object-key.ts';
import { controllerRef } from '../../../../packages/runtime/src/object/owner-ref.ts';
import type { ModelCluster } from '../programs/model-cluster.ts';
import type { Change, Child, Owner } from './history.ts';

type DefinedKind = AnyKind & { crd(): { toJSON(): KubeObject } };

export const Bundle: DefinedKind = customResource({
  group: 'kinds.example.com',
  version: 'v1',
  kind: 'Bundle',
  spec: Type.Object({ objects: Type.Array(EmbeddedResource()) }),
});
const plain = { version: 'v1', spec: Type.Object({}) };
const Zone: DefinedKind = customResource({ ...plain, group: 'zones.example.com', kind: 'Zone', scope: 'Cluster' });
const keepAnnotation = 'k8sop.dev/keep';
const user = { fieldManager: 'kubectl', force: true, signal: new AbortController().signal };

export class BundleWorld {
  readonly id: string = `k${randomBytes(4).toString('hex')}`;
  readonly namespaces: Readonly<Record<Child['place'], string>> = { home: `${this.id}-home`, away: `${this.id}-away` };
  readonly kinds: Readonly<Record<Child['kind'], AnyKind>>;
  readonly #gadget: DefinedKind = customResource({ ...plain, group: `${this.id}.example.com`, kind: 'Gadget' });
  readonly #cluster: ModelCluster;
  readonly #specs = new Map<Owner, readonly Child[]>();
  /** For each child that has been in a spec: whether it has been in every spec since. */
  readonly #isListed = new Map<string, boolean>();
  /** The addresses of the children that a person has tried to annotate. */
  readonly #keptByHand = new Set<string>();

  constructor(cluster: ModelCluster) {
    this.#cluster = cluster;
    this.kinds = { ConfigMap, Role, Gadget: this.#gadget, Zone };
  }

  async start(): Promise<void> {
    for (const kind of [Bundle, Zone]) await this.#install(kind);
    for (const name of Object.values(this.namespaces)) {
      await this.#cluster.user.create(Namespace, { apiVersion: 'v1', kind: 'Namespace', metadata: { name } }, user);
    }
  }

  /** Whether a spec has ever dropped this child, written as in `configmaps shop/a-1`. */
  mayBeDeleted(address: string): boolean {
    return this.#isListed.get(address) === false;
  }

  /** Whether an annotation has reached the child depends on the timing of the run. */
  mayBeKeptByHand(object: KubeObject): boolean {
    return this.#keptByHand.has(this.#addressOf(object));
  }

  /** `plural` and `key` are those of a write. */
  child(plural: string, key: ObjectKey): Promise<KubeObject | undefined> {
    const kind = Object.values(this.kinds).find((one) => one.plural === plural) as AnyKind;
    return this.#cluster.user.get(kind, key, user).catch(() => undefined);
  }

  owner(name: string): Promise<KubeObject | undefined> {
    return this.#cluster.user.get(Bundle, { namespace: this.namespaces.home, name }, user);
  }

  /** A change of an object that does not exist is left out. */
  async perform(change: Change): Promise<void> {
    await this.#perform(change).catch((error: unknown) => {
      if (!isStatusError(error, 404)) throw error;
    });
  }

  /** Repeats the edits that have reached an owner while it was being deleted. */
  async recreateOwners(): Promise<void> {
    for (const [owner, children] of this.#specs) {
      if ((await this.owner(owner)) === undefined) await this.#perform({ type: 'edit', owner, children });
    }
  }

  /** What the specs ask for, in the form of `summaryOf`. */
  wanted(): readonly string[] {
    const children = [...this.#specs].flatMap(([owner, spec]) => spec.map((child) => this.#manifest(owner, child)));
    const bundles = [...this.#specs.keys()].map((owner) => this.#bundle(owner));
    return [...bundles, ...children].map(summaryOf).toSorted();
  }

  /**
   * The owners and their children. The cluster has no garbage collector, so the objects that it would delete are listed apart. Released
   * children are left out.
   */
  async objects(): Promise<Record<'present' | 'collected', readonly KubeObject[]>> {
    const all = await this.#all();
    const uids = new Set(all.map(({ metadata }) => metadata.uid));
    const isCollected = ({ metadata }: KubeObject): boolean =>
      (metadata.ownerReferences ?? []).some(({ uid }) => !uids.has(uid));
    const isReleased = (object: KubeObject): boolean =>
      isKept(object) &&
      !object.metadata.ownerReferences?.length &&
      !uids.has(object.metadata.labels?.['k8sop.dev/owner-uid']);
    return {
      present: all.filter((object) => !isCollected(object) && !isReleased(object)),
      collected: all.filter(isCollected),
    };
  }

  async #all(): Promise<readonly KubeObject[]> {
    const query = { ...user, labelSelector: `run=${this.id}` };
    const lists = [Bundle, ...Object.values(this.kinds)].map((kind) =>
      this.#cluster.user.listPage(kind, query).then(
        ({ items }) => items,
        (error: unknown) => (isStatusError(error, 404) ? [] : Promise.reject(error as Error)),
      ),
    );
    return (await Promise.all(lists)).flat().filter(({ metadata }) => !metadata.name?.startsWith('copy-'));
  }

  /** As backup tools do, it keeps labels and annotations, and writes the references under a field manager of its own. */
  async #restore(name: Owner): Promise<void> {
    const client = this.#cluster.user;
    const old = await this.owner(name);
    if (old === undefined || old.metadata.deletionTimestamp !== undefined) return;
    const { uid: oldUid, labels, annotations, finalizers } = old.metadata;
    const children = (await this.#all()).filter(
      ({ metadata }) =>
        metadata.namespace === this.namespaces.home &&
        (metadata.ownerReferences?.[0]?.uid ?? metadata.labels?.['k8sop.dev/owner-uid']) === oldUid,
    );
    await client.mergePatch(Bundle, keyOf(old), { metadata: { finalizers: null } }, user);
    await client.delete(Bundle, keyOf(old), user);
    const metadata = { ...keyOf(old), labels, annotations, finalizers };
    const { object } = await client.create(Bundle, { ...old, metadata } as KubeObject, user);
    const patch = { metadata: { ownerReferences: [controllerRef(object)] } };
    for (const child of children)
      await client.mergePatch(this.#kindOf(child), keyOf(child), patch, { ...user, fieldManager: 'restore' });
  }

  async #keepByHand(manifest: KubeObject): Promise<void> {
    this.#keptByHand.add(this.#addressOf(manifest));
    const { present } = await this.objects();
    const isDeleting = present.some(({ metadata }) => metadata.deletionTimestamp !== undefined);
    if (isDeleting || !present.some((object) => this.#addressOf(object) === this.#addressOf(manifest))) return;
    const patch = { metadata: { annotations: { [keepAnnotation]: 'true' } } };
    await this.#cluster.user.mergePatch(this.#kindOf(manifest), keyOf(manifest), patch, user);
  }

  #kindOf({ kind }: KubeObject): AnyKind {
    return this.kinds[kind as Child['kind']] ?? Bundle;
  }

  #addressOf(object: KubeObject): string {
    return `${this.#kindOf(object).plural} ${keyTextOf(object)}`;
  }

  async #perform(change: Change): Promise<unknown> {
    const client = this.#cluster.user;
    if (change.type === 'installCrd') return this.#install(this.#gadget);
    if (change.type === 'removeCrd') return this.#removeCrd();
    if (change.type === 'edit') {
      this.#specs.set(change.owner, change.children);
      this.#noteSpecs();
      const spec = { objects: change.children.map((child) => this.#manifest(change.owner, child)) };
      return client.apply(Bundle, { ...this.#bundle(change.owner), spec } as KubeObject, user);
    }
    if (change.type === 'delete') {
      this.#specs.delete(change.owner);
      this.#noteSpecs();
      return client.delete(Bundle, keyOf(this.#bundle(change.owner)), user);
    }
    if (change.type === 'restore') return this.#restore(change.owner);
    if (!('child' in change)) return undefined;
    const kind = this.kinds[change.child.kind];
    const manifest = this.#manifest(change.owner, change.child);
    const key = keyOf(manifest);
    if (change.type === 'deleteChild') return client.delete(kind, key, user);
    if (change.type === 'keepChild') return this.#keepByHand(manifest);
    if (change.type === 'editChild')
      return client.mergePatch(kind, key, { metadata: { labels: { value: 'drift' } } }, user);
    const { labels = {}, annotations = {} } = (await client.get(kind, key, user))?.metadata ?? {};
    const copy = { ...manifest, metadata: { ...key, name: `copy-${key.name}`, labels, annotations } };
    // Not even the operator's own field manager makes a copy a child.
    return client.apply(kind, copy, { ...user, fieldManager: 'bundles.kinds.example.com' });
  }

  #noteSpecs(): void {
    const addresses = [...this.#specs].flatMap(([owner, children]) =>
      children.map((child) => this.#addressOf(this.#manifest(owner, child))),
    );
    for (const known of this.#isListed.keys()) if (!addresses.includes(known)) this.#isListed.set(known, false);
    for (const address of addresses) if (!this.#isListed.has(address)) this.#isListed.set(address, true);
  }

  #bundle(name: Owner): KubeObject {
    const metadata = { namespace: this.namespaces.home, name, labels: { run: this.id } };
    return { apiVersion: Bundle.apiVersion, kind: Bundle.kind, metadata };
  }

  #manifest(owner: Owner, { kind, place, number, value, keep, moves }: Child): KubeObject {
    const { apiVersion, namespaced } = this.kinds[kind];
    const scope = namespaced ? { namespace: this.namespaces[place] } : {};
    const name = `${moves ? 'moved' : owner}-${number}-${this.id}`;
    const annotations = keep ? { annotations: { [keepAnnotation]: 'true' } } : {};
    const metadata = { ...scope, name, labels: { run: this.id, value }, ...annotations };
    return { apiVersion, kind, metadata, ...(kind === 'Gadget' || kind === 'Zone' ? { spec: {} } : {}) };
  }

  async #install(kind: DefinedKind): Promise<void> {
    const client = this.#cluster.user;
    if (await client.serves(kind, user)) return;
    await client.apply(CustomResourceDefinition as AnyKind, kind.crd().toJSON(), user);
    while (!(await client.serves(kind, user))) await this.#cluster.delivery(1);
  }

  async #removeCrd(): Promise<void> {
    const client = this.#cluster.user;
    await client.delete(CustomResourceDefinition, { name: `gadgets.${this.id}.example.com` }, user);
    while (await client.serves(this.#gadget, user)) await this.#cluster.delivery(1);
  }
}

export function isKept({ metadata }: KubeObject): boolean {
  return metadata.annotations?.[keepAnnotation] === 'true';
}

export function summaryOf({ kind, metadata: { namespace = '', name, labels, deletionTimestamp } }: KubeObject): string {
  return `${kind} ${namespace}/${name} ${deletionTimestamp === undefined ? (labels?.['value'] ?? '') : 'terminating'}`;
}
