/**
 * One `Lease` of coordination.k8s.io, changed by compare-and-swap only, and what one candidate knows of it.
 *
 * A holder may act for less time after it sent a renewal than others wait after they saw it: the two never meet, whatever the
 * difference between their wall clocks, which are never compared. A Lease that a user deletes is still its holder's for as long:
 * only a candidate that has just started, and never saw it, cannot know.
 */
import { isOvertaken, type KubeClient, type KubeObject, type ResourceKind } from '@k8sop/runtime';

/** Unless the holder says otherwise. */
export const defaultLeaseSeconds = 15;
const watchSeconds = 300;

interface LeaseObject extends KubeObject {
  readonly spec?: {
    readonly holderIdentity?: string;
    readonly leaseDurationSeconds?: number;
    readonly acquireTime?: string;
    readonly renewTime?: string;
    readonly leaseTransitions?: number;
  };
}

export const leases: ResourceKind<LeaseObject> = {
  apiVersion: 'coordination.k8s.io/v1',
  kind: 'Lease',
  plural: 'leases',
  namespaced: true,
} as ResourceKind<LeaseObject>;

/** The lease as this candidate holds it. */
export interface HeldLease {
  readonly uid: string;
  readonly term: number;
  readonly validUntilMs: number;
}

export interface LeaseRecordOptions {
  readonly client: Pick<KubeClient, 'get' | 'create' | 'jsonPatch' | 'watch'>;
  readonly namespace: string;
  readonly name: string;
  /** Unique to this process: a restarted one is another candidate. */
  readonly identity: string;
  /** How long others wait after they saw the record of this holder change last. It acts for two thirds of that. */
  readonly leaseSeconds: number;
  /** Monotonic milliseconds, for every decision. */
  readonly nowMs: () => number;
  /** Wall time, for people who read the object. */
  readonly wallMs: () => number;
}

export class LeaseRecord {
  readonly #options: LeaseRecordOptions;
  /** Another's record as it changed last. */
  #seen:
    | {
        readonly key: string;
        readonly resourceVersion: string | undefined;
        readonly holder: string;
        readonly leaseSeconds: number;
        readonly atMs: number;
      }
    | undefined;

  constructor(options: LeaseRecordOptions) {
    this.#options = options;
  }

  /** Who else held it when it was read last. */
  get holder(): string | undefined {
    return this.#seen?.holder;
  }

  /** Renews what is ours, takes what is free or abandoned. Undefined: another candidate holds it. @throws as the client does. */
  async attempt(signal: AbortSignal): Promise<HeldLease | undefined> {
    // A renewal whose answer was lost looks like another candidate's change: a second read tells.
    return (await this.#attemptOnce(signal)) ?? (await this.#attemptOnce(signal));
  }

  async #attemptOnce(signal: AbortSignal): Promise<HeldLease | undefined> {
    const { client, namespace, name, identity, nowMs } = this.#options;
    const found = await client.get(leases, { namespace, name }, { signal });
    const sentMs = nowMs();
    const holder = found === undefined ? this.#seen?.holder : found.spec?.holderIdentity;
    const isOthers = holder !== undefined && holder !== '' && holder !== identity;
    if (!isOthers) this.#seen = undefined;
    else if (!this.#abandoned(found, holder, sentMs)) return undefined;
    if (found === undefined) return this.#held(await this.#create(signal), sentMs);
    return this.#held(await this.#write(found, holder === identity ? 'renew' : 'take', signal), sentMs);
  }

  /** Gives it up, so that others need not wait. A record that is not ours stays as it is. */
  async release(signal: AbortSignal): Promise<boolean> {
    const { client, namespace, name, identity } = this.#options;
    const found = await client.get(leases, { namespace, name }, { signal });
    if (found?.spec?.holderIdentity !== identity) return false;
    return (await this.#write(found, 'release', signal)) !== undefined;
  }

  /**
   * Watches another's Lease. True once its holder has released it; false when the watch ended before.
   * @throws as the client does, such as where the role does not grant `watch`.
   */
  async released(signal: AbortSignal): Promise<boolean> {
    const { client, namespace, name } = this.#options;
    const { resourceVersion } = this.#seen ?? {};
    if (resourceVersion === undefined) return false;
    const scope = { namespace, fieldSelector: `metadata.name=${name}` };
    const stream = await client.watch(leases, { ...scope, resourceVersion, timeoutSeconds: watchSeconds, signal });
    for await (const events of stream) {
      if (events.some((event) => event.type === 'MODIFIED' && event.object.spec?.holderIdentity === '')) return true;
    }
    return false;
  }

  /** Whether the record stood still, or was gone, for as long as its holder said, by our own clock. */
  #abandoned(found: LeaseObject | undefined, holder: string, nowMs: number): boolean {
    const resourceVersion = found?.metadata.resourceVersion;
    const key = found === undefined ? 'gone' : `${found.metadata.uid}/${resourceVersion}`;
    const leaseSeconds = found?.spec?.leaseDurationSeconds ?? this.#seen?.leaseSeconds ?? defaultLeaseSeconds;
    if (this.#seen?.key !== key) this.#seen = { key, resourceVersion, holder, leaseSeconds, atMs: nowMs };
    return nowMs - this.#seen.atMs >= this.#seen.leaseSeconds * 1_000;
  }

  async #create(signal: AbortSignal): Promise<LeaseObject | undefined> {
    const { client, namespace, name, identity, leaseSeconds } = this.#options;
    const now = this.#microTime();
    const spec = {
      holderIdentity: identity,
      leaseDurationSeconds: leaseSeconds,
      acquireTime: now,
      renewTime: now,
      leaseTransitions: 1,
    };
    const lease = {
      apiVersion: leases.apiVersion,
      kind: leases.kind,
      metadata: { name, namespace },
      spec,
    } as LeaseObject;
    return await unlessChanged(client.create(leases, lease, { signal }));
  }

  async #write(
    found: LeaseObject,
    what: 'renew' | 'take' | 'release',
    signal: AbortSignal,
  ): Promise<LeaseObject | undefined> {
    const { client, namespace, name, identity, leaseSeconds } = this.#options;
    const now = this.#microTime();
    const transitions = found.spec?.leaseTransitions ?? 0;
    const spec = {
      ...found.spec,
      holderIdentity: what === 'release' ? '' : identity,
      leaseDurationSeconds: leaseSeconds,
      renewTime: now,
      leaseTransitions: what === 'take' ? transitions + 1 : transitions,
      ...(what === 'take' ? { acquireTime: now } : {}),
    };
    return await unlessChanged(
      client.jsonPatch(
        leases,
        { namespace, name },
        [
          { op: 'test', path: '/metadata/resourceVersion', value: found.metadata.resourceVersion },
          { op: 'add', path: '/spec', value: spec },
        ],
        { signal },
      ),
    );
  }

  #held(lease: LeaseObject | undefined, sentMs: number): HeldLease | undefined {
    if (lease === undefined) return undefined;
    const { uid = '' } = lease.metadata;
    const validUntilMs = sentMs + (this.#options.leaseSeconds * 2_000) / 3;
    return { uid, term: lease.spec?.leaseTransitions ?? 0, validUntilMs };
  }

  /** As the API writes it: six digits after the second. */
  #microTime(): string {
    return new Date(this.#options.wallMs()).toISOString().replace('Z', '000Z');
  }
}

/** Undefined: another was first. */
async function unlessChanged(writing: Promise<{ readonly object: LeaseObject }>): Promise<LeaseObject | undefined> {
  try {
    return (await writing).object;
  } catch (error) {
    if (isOvertaken(error)) return undefined;
    throw error;
  }
}
