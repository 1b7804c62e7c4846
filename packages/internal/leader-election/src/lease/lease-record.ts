/**
 * One `Lease` of coordination.k8s.io, changed by compare-and-swap only, and what one candidate knows about it.
 *
 * The holder acts for two thirds of the duration after it sent a renewal. Other candidates wait the whole duration after they saw it.
 * So two never act together, and wall clocks are never compared. If a user deletes or empties the Lease, the holder may still
 * be acting, so others wait just as long. The exception is a candidate that starts after a deletion and never saw the Lease.
 *
 * Only a holder's proven death shortens the wait: its successor in the same pod releases the Lease for it. A new process cannot tell
 * that Lease from an old copy which a user has restored since the last renewal, so that is a second exception.
 */
import { type Clock, isStatusError, type KubeClient, type KubeObject, type ResourceKind } from '@k8sop/runtime';
import { isOvertaken } from '@k8sop/runtime/internal';
import { withinLimit } from '../within-limit.ts';
import type { HolderIdentity } from './holder-identity.ts';
import { type LeaseTiming, leaseTiming } from './lease-timing.ts';

/** A release empties the holder and sets this duration, as client-go does. No holder uses it. */
const releasedSeconds = 1;
const releasedSpec: LeaseSpec = { holderIdentity: '', leaseDurationSeconds: releasedSeconds };
const watchSeconds = 300;
/** `leaseTransitions` is an int32. No term can follow this one, so it is not remembered, and a deletion of the Lease starts anew. */
const lastTerm = 2 ** 31 - 1;

interface LeaseSpec {
  readonly holderIdentity?: string;
  readonly leaseDurationSeconds?: number;
  readonly acquireTime?: string;
  readonly renewTime?: string;
  readonly leaseTransitions?: number;
}

interface LeaseObject extends KubeObject {
  readonly spec?: LeaseSpec;
}

export const leases: ResourceKind<LeaseObject> = {
  apiVersion: 'coordination.k8s.io/v1',
  kind: 'Lease',
  plural: 'leases',
  namespaced: true,
} as ResourceKind<LeaseObject>;

/** The Lease as this candidate holds it. */
export interface HeldLease {
  readonly uid: string;
  readonly term: number;
  readonly validUntilMs: number;
}

/** `standby`: another candidate holds the Lease. `predecessor-released`: this candidate has released it for a dead holder. */
export type AttemptResult =
  | { readonly type: 'held'; readonly held: HeldLease }
  | { readonly type: 'standby' }
  | { readonly type: 'predecessor-released'; readonly predecessor: string };

export interface LeaseTarget extends HolderIdentity {
  readonly namespace: string;
  readonly name: string;
  /** How long others wait after they last saw this holder renew. */
  readonly leaseSeconds: number;
}

export interface LeaseRecordOptions extends LeaseTarget {
  readonly client: Pick<KubeClient, 'get' | 'create' | 'jsonPatch' | 'watch'>;
  /** Monotonic time decides everything. Wall time is only written to the object. */
  readonly clock: Clock;
}

/** One call at a time. Methods throw as the client does. */
export class LeaseRecord {
  readonly #options: LeaseRecordOptions;
  readonly #timing: LeaseTiming;
  /** The result of this candidate's last write, while it is the holder as far as it knows. */
  #written: LeaseObject | undefined;
  /** The Lease as last read while another candidate may hold it, and when its spec last changed. */
  #seen:
    | {
        readonly key: string;
        readonly resourceVersion: string | undefined;
        readonly holder: string;
        readonly leaseSeconds: number;
        readonly atMs: number;
      }
    | undefined;
  /** Until when this candidate may act after its last write. */
  #validUntilMs = 0;
  /** The highest term that this candidate has seen. It outlasts an edit or a deletion of the Lease, so that fencing tokens never fall. */
  #term = 0;
  #lastWallMs = 0;

  constructor(options: LeaseRecordOptions) {
    this.#options = options;
    this.#timing = leaseTiming(options.leaseSeconds);
  }

  /** The other holder at the last read. */
  get holder(): string | undefined {
    return this.#seen?.holder;
  }

  /** Renews our Lease, acquires one that is released or expired, or releases that of a dead predecessor. */
  async attempt(): Promise<AttemptResult> {
    const renewed = this.#written && (await this.#hold(this.#written, {}));
    // A write whose response was lost looks like another candidate's change, until the Lease is read again.
    const result = renewed ?? (await this.#readAndWrite()) ?? (await this.#readAndWrite());
    // The renewal thread can write between each read and its patch. That is not a loss of the Lease.
    if (result === undefined && this.#written !== undefined) throw new Error('other writes overtook each renewal');
    return result ?? { type: 'standby' };
  }

  /** Gives the Lease up, so that others need not wait. False: it is not ours, and stays unchanged. */
  async release(): Promise<boolean> {
    let lease = this.#written;
    while (lease === undefined || (await this.#patch(lease, releasedSpec)) === undefined) {
      const found = await this.#read();
      if (found === undefined || !this.#isOurs(found)) return false;
      if (found.metadata.resourceVersion === lease?.metadata.resourceVersion) return false; // rejected for another reason
      lease = found;
    }
    this.#written = undefined;
    return true;
  }

  /**
   * Watches another candidate's Lease. True once it is released; false if the watch ends first.
   * @throws any error of the request, for example if the role does not grant `watch`.
   */
  async released(signal: AbortSignal): Promise<boolean> {
    const { resourceVersion } = this.#seen ?? {};
    if (resourceVersion === undefined) return false;
    for await (const events of await this.#watch(resourceVersion, signal)) {
      if (events.some((event) => event.type === 'MODIFIED' && isFree(event.object))) return true;
    }
    return false;
  }

  /** Whether a watch of the Lease works. The replicas share one role, so a standby's watch then works too. */
  async canWatch(): Promise<boolean> {
    const opened = new AbortController();
    try {
      await this.#limited((limit) => this.#watch('0', AbortSignal.any([limit, opened.signal])));
      return true;
    } catch {
      return false;
    } finally {
      opened.abort();
    }
  }

  #watch(resourceVersion: string, signal: AbortSignal) {
    const { client, namespace, name } = this.#options;
    const scope = { namespace, fieldSelector: `metadata.name=${name}` };
    return client.watch(leases, { ...scope, resourceVersion, timeoutSeconds: watchSeconds, signal });
  }

  /** Undefined: nothing was written. */
  async #readAndWrite(): Promise<AttemptResult | undefined> {
    const found = await this.#read();
    const term = this.#noteTerm(found);
    if (found !== undefined && this.#isOurs(found)) return await this.#hold(found, { leaseTransitions: term });
    this.#written = undefined;
    if (found !== undefined && this.#isHolderDead(found)) return await this.#releasePredecessor(found);
    const mayBeHeld = found === undefined ? this.#seen !== undefined : !isFree(found);
    if (mayBeHeld && !this.#hasExpired(found)) return undefined;
    return await this.#hold(found, { acquireTime: this.#microTime(), leaseTransitions: term + 1 });
  }

  #noteTerm(lease: LeaseObject | undefined): number {
    this.#term = Math.max(this.#term === lastTerm ? 0 : this.#term, lease?.spec?.leaseTransitions ?? 0);
    return this.#term;
  }

  /** For a Lease that is not ours. One with an earlier term is a restored copy, and the latest holder may be alive. */
  #isHolderDead({ spec }: LeaseObject): boolean {
    const { predecessorPrefix } = this.#options;
    const isLatest = (spec?.leaseTransitions ?? 0) === this.#term;
    return isLatest && predecessorPrefix !== undefined && spec?.holderIdentity?.startsWith(predecessorPrefix) === true;
  }

  /** Acquiring it instead would let a container in a crash loop keep the Lease from a healthy standby. */
  async #releasePredecessor(found: LeaseObject): Promise<AttemptResult | undefined> {
    const released = await this.#patch(found, releasedSpec);
    return released && { type: 'predecessor-released', predecessor: found.spec?.holderIdentity ?? '' };
  }

  /** Also if a user emptied the holder or the whole spec, and no candidate has acquired the Lease since. */
  #isOurs({ metadata, spec }: LeaseObject): boolean {
    if (spec?.holderIdentity) return spec.holderIdentity === this.#options.identity;
    const written = this.#written;
    const isSameTerm =
      spec?.leaseTransitions === undefined
        ? this.#options.clock.nowMs() < this.#validUntilMs
        : spec.leaseTransitions === written?.spec?.leaseTransitions;
    return metadata.uid === written?.metadata.uid && isSameTerm && !isFree({ spec: spec ?? {} });
  }

  /** Whether the spec was unchanged, or the Lease gone, for its whole duration by our own clock. Metadata may change meanwhile. */
  #hasExpired(found: LeaseObject | undefined): boolean {
    const nowMs = this.#options.clock.nowMs();
    const seen = this.#seen;
    const key = JSON.stringify([found?.metadata.uid, found?.spec]);
    this.#seen = {
      key,
      resourceVersion: found?.metadata.resourceVersion,
      holder: found?.spec?.holderIdentity || (seen?.holder ?? ''),
      leaseSeconds: found?.spec?.leaseDurationSeconds ?? seen?.leaseSeconds ?? this.#options.leaseSeconds,
      atMs: seen?.key === key ? seen.atMs : nowMs,
    };
    return nowMs - this.#seen.atMs >= this.#seen.leaseSeconds * 1_000;
  }

  /** One write that makes this candidate the holder. Undefined: the Lease is no longer `found`. */
  async #hold(found: LeaseObject | undefined, change: LeaseSpec): Promise<AttemptResult | undefined> {
    const { clock, identity, leaseSeconds } = this.#options;
    const spec = { holderIdentity: identity, leaseDurationSeconds: leaseSeconds, ...change };
    const sentMs = clock.nowMs();
    const lease = await (found === undefined ? this.#create(spec) : this.#patch(found, spec));
    if (lease === undefined) return undefined;
    this.#written = lease;
    this.#seen = undefined;
    this.#validUntilMs = sentMs + this.#timing.validMs;
    const held = { uid: lease.metadata.uid ?? '', term: this.#noteTerm(lease), validUntilMs: this.#validUntilMs };
    return { type: 'held', held };
  }

  #read(): Promise<LeaseObject | undefined> {
    const { client, namespace, name } = this.#options;
    return this.#limited((signal) => client.get(leases, { namespace, name }, { signal }));
  }

  #create(change: LeaseSpec): Promise<LeaseObject | undefined> {
    const { client, namespace, name } = this.#options;
    const spec = { ...change, renewTime: this.#microTime() };
    const lease = { apiVersion: leases.apiVersion, kind: leases.kind, metadata: { name, namespace }, spec };
    return this.#unlessChanged(undefined, (signal) => client.create(leases, lease, { signal }));
  }

  async #patch(found: LeaseObject, change: LeaseSpec): Promise<LeaseObject | undefined> {
    const { client, namespace, name } = this.#options;
    const operations = [
      { op: 'test', path: '/metadata/resourceVersion', value: found.metadata.resourceVersion },
      { op: 'add', path: '/spec', value: { ...found.spec, ...change, renewTime: this.#microTime() } },
    ] as const;
    try {
      return await this.#unlessChanged(found, (signal) =>
        client.jsonPatch(leases, { namespace, name }, operations, { signal }),
      );
    } catch (error) {
      if (isStatusError(error, 404)) return undefined; // deleted
      throw error;
    }
  }

  /** Undefined: another write came first, so the Lease is no longer `found`. */
  async #unlessChanged(
    found: LeaseObject | undefined,
    write: (signal: AbortSignal) => Promise<{ readonly object: LeaseObject }>,
  ): Promise<LeaseObject | undefined> {
    try {
      return (await this.#limited(write)).object;
    } catch (error) {
      if (!isOvertaken(error)) throw error;
      if (error.code === 409) return undefined;
      // A failed `test` of a patch and an invalid Lease both get 422.
      const current = await this.#read();
      if (current?.metadata.resourceVersion === found?.metadata.resourceVersion) throw error;
      return undefined;
    }
  }

  #limited<T>(request: (signal: AbortSignal) => Promise<T>): Promise<T> {
    return withinLimit({ clock: this.#options.clock, limitMs: this.#timing.requestLimitMs }, request);
  }

  /** In the API's format, with six decimals. Never the same twice, so that every renewal changes the spec. */
  #microTime(): string {
    this.#lastWallMs = Math.max(Math.floor(this.#options.clock.wallMs()), this.#lastWallMs + 1);
    return new Date(this.#lastWallMs).toISOString().replace('Z', '000Z');
  }
}

/** Whether the Lease was released. An empty spec proves nothing: a user may have emptied it under its holder. */
function isFree({ spec = {} }: Pick<LeaseObject, 'spec'>): boolean {
  return !spec.holderIdentity && spec.leaseDurationSeconds === releasedSeconds;
}
