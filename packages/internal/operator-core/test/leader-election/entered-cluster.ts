/** The nodes of one entrance, with everything that they report. Several such clusters may run concurrently. */
import { AsyncLocalStorage } from 'node:async_hooks';
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import type { RaftConfig } from '@k8sop/leader-election';
import { NodeGroup } from '@k8sop/leader-election/test-support';
import { nodeIdOf } from '@k8sop/raft-core';
import { backupDataDirectory, restoreDataDirectory } from '@k8sop/raft-level';
import { vi } from 'vitest';
import { freePorts } from '../../../../raft-grpc/test/free-ports.ts';
import type { EnteredNode, Entrance } from './entrances.ts';

/** The cluster whose code is running, and so the source of a process warning that names no node. */
const source = new AsyncLocalStorage<EnteredCluster>();
const waiting = { timeout: 120_000, interval: 50 };
let clusterCount = 0;

export class EnteredCluster implements AsyncDisposable {
  readonly group: NodeGroup;
  readonly #entrance: Entrance;
  readonly #isInMemory: boolean;
  readonly #running = new Map<number, EnteredNode>();
  readonly #started: EnteredNode[] = [];
  readonly #reports: string[] = [];
  readonly #onWarning = ({ name, message }: Error): void => {
    if (name === 'MaxListenersExceededWarning') return; // many operators share this process
    const named = /^(group\d+)-\d/.exec(message)?.[1];
    const isOurs = named === undefined ? source.getStore() === this : named === this.group.config(0).name;
    if (isOurs) this.#reports.push(message);
  };

  private constructor(entrance: Entrance, group: NodeGroup, isInMemory: boolean) {
    this.group = group;
    this.#entrance = entrance;
    this.#isInMemory = isInMemory;
    process.on('warning', this.#onWarning);
  }

  /** Starts the `size` nodes of a new cluster. */
  static async start(entrance: Entrance, size: number, storage: 'disk' | 'memory' = 'disk'): Promise<EnteredCluster> {
    clusterCount += 1;
    const group = await NodeGroup.open(size, `group${clusterCount}`);
    const cluster = new EnteredCluster(entrance, group, storage === 'memory');
    await cluster.group.scale(size);
    await cluster.start(...Array(size).keys());
    return cluster;
  }

  /** The process warnings, the operators' warnings, and the error of each start that failed. */
  get reports(): readonly string[] {
    return [...this.#reports, ...this.#started.flatMap((node) => node.logged?.() ?? [])];
  }

  async start(...ordinals: readonly number[]): Promise<void> {
    await Promise.all(ordinals.map((ordinal) => this.startWith(ordinal, (config) => config)));
  }

  async startWith(ordinal: number, change: (config: RaftConfig) => RaftConfig): Promise<void> {
    const timed = this.group.config(ordinal).electionTimeout('500ms').heartbeat('50ms');
    const config = change(this.#isInMemory ? timed : timed.dataDir(this.group.dataDir(ordinal)));
    const failed = ({ code, message }: NodeJS.ErrnoException): undefined => {
      if (code !== 'RAFT_STOPPED') this.#reports.push(`the start failed: ${code}: ${message}`);
    };
    const node = await source.run(this, () => this.#entrance.start(config, this.group)).catch(failed);
    if (node === undefined) return;
    node.running.catch(failed);
    this.#running.set(ordinal, node);
    this.#started.push(node);
  }

  /** Restarts each other leader, which transfers leadership, until this node leads. */
  async leadWith(ordinal: number): Promise<void> {
    for (let leader = await this.write('paid'); leader !== ordinal; leader = await this.write('paid')) {
      await this.stop(leader);
      await this.start(leader);
    }
  }

  /** Scales the StatefulSet, and passes the number to each manager. */
  async scale(count: number): Promise<void> {
    await this.group.scale(count);
    for (const node of this.#running.values()) node.followReplicas?.(count);
  }

  /** Starts a node at an address that only its own list of peers has. */
  async startElsewhere(ordinal: number, directory: string = this.group.dataDir(ordinal)): Promise<void> {
    const [port] = await freePorts(1);
    const peers = { ...this.group.config(0).settings().peers, [ordinal]: `127.0.0.1:${port}` };
    await this.startWith(ordinal, (config) => config.peers(peers).dataDir(directory));
  }

  async stop(...ordinals: readonly number[]): Promise<void> {
    const nodes = ordinals.map((ordinal) => this.node(ordinal));
    for (const ordinal of ordinals) this.#running.delete(ordinal);
    await source.run(this, () => Promise.all(nodes.map((node) => node.stop())));
  }

  node(ordinal: number): EnteredNode {
    const node = this.#running.get(ordinal);
    if (node === undefined) throw new Error(`node ${ordinal} does not run`);
    return node;
  }

  /** Resolves with the ordinal of the node that acknowledged the write. */
  async write(value: string): Promise<number> {
    return await this.#onLeader((node, ordinal) => node.write(Buffer.from(value)).then(() => ordinal));
  }

  async writeOn(ordinal: number, value: unknown): Promise<void> {
    await source.run(this, () => this.node(ordinal).write(value as Uint8Array));
  }

  async read(): Promise<string | undefined> {
    const value = await this.#onLeader((node) => node.read());
    return value && Buffer.from(value).toString();
  }

  /** Resolves with the matching reports as soon as there is one. */
  async reported(pattern: RegExp): Promise<readonly string[]> {
    return await vi.waitFor(() => {
      const found = this.reports.filter((report) => pattern.test(report));
      if (found.length === 0) throw new Error(`no report matches ${pattern}: ${this.reports.join('\n')}`);
      return found;
    }, waiting);
  }

  async wipe(...ordinals: readonly number[]): Promise<void> {
    for (const ordinal of ordinals) await rm(this.group.dataDir(ordinal), { recursive: true });
  }

  /** Replaces the directory of a stopped node with a restored backup of it. */
  async restore(ordinal: number): Promise<void> {
    const paths = { directory: this.group.dataDir(ordinal), file: join(this.group.directory, 'backup') };
    await backupDataDirectory(paths);
    await this.wipe(ordinal);
    await restoreDataDirectory({ ...paths, id: nodeIdOf(ordinal) });
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.stop(...this.#running.keys());
    await this.group[Symbol.asyncDispose]();
    process.off('warning', this.#onWarning);
  }

  /** Tries every node until one succeeds, as a client does. */
  async #onLeader<T>(call: (node: EnteredNode, ordinal: number) => Promise<T>): Promise<T> {
    const attempt = (): Promise<T> => Promise.any([...this.#running].map(([ordinal, node]) => call(node, ordinal)));
    return await vi.waitFor(() => source.run(this, attempt), waiting);
  }
}
