/**
 * The Lease `k8sop-deploy-NAME`, which lets one command at a time change an installation. A waiting command measures the expiry on its own
 * clock, so the clocks of two machines need not agree.
 */
import { randomUUID } from 'node:crypto';
import { hostname } from 'node:os';
import type { KubeObject } from '@k8sop/builders';
import { Lease } from '@k8sop/builders/kinds';
import { isStatusError, sleep } from '@k8sop/runtime';
import { CommandError } from '../command-error.ts';
import { printable } from '../terminal.ts';
import { type Cluster, ignoring, keyOf, titleOf } from './cluster.ts';
import type { InstallationName } from './inventory.ts';

type LockLease = ReturnType<typeof Lease.manifest>;

const leaseSeconds = 15;
const renewMs = 4_000;
const pollMs = 1_000;
/** Enough for a usual rollout. A longer queue belongs into the CI system, which keeps the order of the releases. */
const maxWaitMs = 60_000;
const releaseTimeoutMs = 5_000;

export class DeployLock implements AsyncDisposable {
  readonly #cluster: Cluster;
  readonly #lease: LockLease;
  readonly #identity: string;
  readonly #disposed = new AbortController();
  /** Undefined without permission for the Lease. */
  #held: KubeObject | undefined;

  /** `command` names the holder to others, such as `k8sop uninstall`. */
  constructor({ name, namespace }: InstallationName, command: string, cluster: Cluster) {
    this.#cluster = cluster;
    this.#lease = Lease.manifest(`k8sop-deploy-${name}`, { metadata: { namespace } });
    this.#identity = `${command} (host ${hostname()}, pid ${process.pid}, run ${randomUUID().slice(0, 8)})`;
  }

  /** Resolves with false if the namespace does not exist. @throws CommandError `DEPLOY_LOCKED` */
  async acquire(): Promise<boolean> {
    try {
      this.#held = await this.#waitForLease();
    } catch (error) {
      if (isStatusError(error, 404)) return false;
      this.#continueIfForbidden(error);
    }
    void this.#keepRenewed().catch(() => {}); // `assertHeld` reports a lost Lease
    return true;
  }

  /** Renews the Lease, so no other command starts within its duration. @throws CommandError `DEPLOY_OVERTAKEN` */
  async assertHeld(signal: AbortSignal = this.#cluster.signal): Promise<void> {
    if (this.#held === undefined) return;
    const renew = (options: { signal: AbortSignal }) => {
      const test = { op: 'test', path: '/spec/holderIdentity', value: this.#identity } as const;
      const add = { op: 'add', path: '/spec/renewTime', value: this.#now() } as const;
      return this.#cluster.client.jsonPatch(Lease, keyOf(this.#lease), [test, add], options);
    };
    await this.#cluster.request(renew, signal).catch((cause: unknown) => {
      if (!isStatusError(cause, 404) && !isStatusError(cause, 422)) return this.#continueIfForbidden(cause);
      const message = `this command lost the ${titleOf(this.#lease)}, so another one may have changed the installation; check which release should run, and deploy that`;
      throw new CommandError('DEPLOY_OVERTAKEN', message, { cause });
    });
  }

  /** Also after Ctrl-C. If the request fails, the Lease expires. */
  async [Symbol.asyncDispose](): Promise<void> {
    this.#disposed.abort();
    if (this.#held === undefined) return;
    const options = { uid: this.#held.metadata.uid ?? '', signal: AbortSignal.timeout(releaseTimeoutMs) };
    await this.#cluster.client.delete(Lease, keyOf(this.#lease), options).catch(() => {});
  }

  async #waitForLease(): Promise<KubeObject> {
    const cluster = this.#cluster;
    const { clock, print } = cluster.session;
    const startMs = clock.nowMs();
    let seen = { version: '', sinceMs: startMs, holder: '' };
    for (;;) {
      const found = (await cluster.get(this.#lease)) ?? (await this.#create());
      if (found === undefined) continue;
      const { metadata, spec } = found;
      if (spec?.holderIdentity === this.#identity) return found;
      const holder = printable(`${spec?.holderIdentity}, since ${spec?.acquireTime?.replace(/\.\d+/, '')}`);
      if (holder !== seen.holder) print('wait', `for ${holder}`);
      // The holder could not renew the Lease during an outage.
      const version = `${metadata.resourceVersion} ${cluster.outageCount}`;
      const isRenewed = version !== seen.version;
      if (isRenewed && holder === seen.holder && clock.nowMs() - startMs >= maxWaitMs) {
        const message = `${holder}, holds the ${titleOf(found)}, so nothing was changed; wait until it has finished, or stop it`;
        throw new CommandError('DEPLOY_LOCKED', message);
      }
      if (isRenewed) seen = { version, sinceMs: clock.nowMs(), holder };
      if (clock.nowMs() - seen.sinceMs < leaseSeconds * 1_000) await sleep(clock, pollMs, { signal: cluster.signal });
      else {
        const unchanged = { uid: metadata.uid ?? '', resourceVersion: metadata.resourceVersion ?? '' };
        const remove = (options: { signal: AbortSignal }) =>
          cluster.client.delete(Lease, keyOf(found), { ...unchanged, ...options });
        await cluster.request(remove).catch(ignoring(409));
      }
    }
  }

  /** Resolves with undefined if the Lease exists by now. */
  async #create(): Promise<LockLease | undefined> {
    const spec = { holderIdentity: this.#identity, leaseDurationSeconds: leaseSeconds, acquireTime: this.#now() };
    const created = this.#cluster.request((options) =>
      this.#cluster.client.create(Lease, { ...this.#lease, spec }, options),
    );
    return (await created.catch(ignoring(409)))?.object as LockLease | undefined;
  }

  async #keepRenewed(): Promise<void> {
    const { signal } = this.#disposed;
    while (this.#held !== undefined) {
      await sleep(this.#cluster.session.clock, renewMs, { signal });
      await this.assertHeld(signal);
    }
  }

  #continueIfForbidden(error: unknown): void {
    if (!isStatusError(error, 403)) throw error;
    this.#held = undefined;
    this.#cluster.session.warn(
      `cannot hold the ${titleOf(this.#lease)} (forbidden), so a concurrent deploy would not wait; grant get, create, patch and delete on leases there`,
    );
  }

  #now(): string {
    return new Date(this.#cluster.session.clock.wallMs()).toISOString().replace('Z', '000Z');
  }
}
