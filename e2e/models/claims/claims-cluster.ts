/** What the HA sample's handlers see: WebApps, a cache that lags, and `ctx.replicated`. Each change checks the guarantees of the ports. */
import { portsInUse } from '@k8sop/app-ha-webapp-operator/src/ports.ts';
import type { WebApp } from '@k8sop/app-ha-webapp-operator/src/web-app.ts';
import type { ObjectOf } from '@k8sop/operator';

export type App = ObjectOf<typeof WebApp>;
type Apps = ReadonlyMap<string, App>;

/** The sample has broken a guarantee. */
export class Violation extends Error {}

export class ClaimsCluster {
  store = new Map<string, Uint8Array>();
  /** The cache shows this revision. */
  cachedRevision = 0;
  readonly #revisions: Apps[] = [new Map()];

  get revision(): number {
    return this.#revisions.length - 1;
  }

  get live(): Apps {
    return this.#revisions[this.revision] as Apps;
  }

  get cached(): Apps {
    return this.#revisions[this.cachedRevision] as Apps;
  }

  create(name: string): void {
    const metadata = { namespace: 'default', name, uid: `uid-${this.revision}` };
    this.#write({ metadata, spec: { image: 'nginx:1', replicas: 1 } } as App);
  }

  /** The finalizer keeps the WebApp until `onDelete` has run. */
  markDeleted(app: App): void {
    this.#write({ ...app, metadata: { ...app.metadata, deletionTimestamp: '2026-01-01T00:00:00Z' } });
  }

  remove({ metadata }: App): void {
    this.#revisions.push(new Map([...this.live].filter(([, app]) => app.metadata.uid !== metadata.uid)));
  }

  /** The live WebApp with the uid of `app`. */
  current({ metadata }: App): App | undefined {
    return [...this.live.values()].find((app) => app.metadata.uid === metadata.uid);
  }

  writePort(app: App, port: number | undefined, resourceVersion?: string): void {
    const current = this.current(app);
    if (current === undefined) throw new Error('not found');
    if (resourceVersion !== undefined && resourceVersion !== current.metadata.resourceVersion)
      throw new Error('conflict');
    if (current.status?.port === port) return;
    if (current.status?.port !== undefined) throw new Violation('a port in use has changed');
    this.#write({ ...current, status: { port } } as App);
  }

  compareAndSwap(key: string, expected: Uint8Array | undefined, value: Uint8Array | undefined): boolean {
    if (this.store.get(key)?.join() !== expected?.join()) return false;
    if (value === undefined) this.store.delete(key);
    else this.store.set(key, value);
    return true;
  }

  #write(app: App): void {
    const metadata = { ...app.metadata, resourceVersion: `${this.revision + 1}` };
    this.#revisions.push(new Map(this.live).set(metadata.name as string, { ...app, metadata }));
    const remaining = [...this.live.values()].filter((each) => each.metadata.deletionTimestamp === undefined);
    const ports = remaining.flatMap(portsInUse);
    if (new Set(ports).size < ports.length) throw new Violation('two WebApps have the same port');
  }
}
