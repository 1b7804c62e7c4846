/**
 * Replicas of an operator in this process, without their thread: real nodes, disks, sockets and commands, on the embedded API server.
 * A test can intercept each step of a restore.
 */
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { PassThrough, Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { type Clock, type KubeClient } from '@k8sop/runtime';
import { systemClock } from '@k8sop/runtime/internal';
import { vi } from 'vitest';
import { freePorts } from '../../../../raft-grpc/test/free-ports.ts';
import { runRaft } from '../../src/command/run-raft.ts';
import { MembershipConfigMap, type MembershipRecord } from '../../src/raft/bootstrap/membership-config-map.ts';
import { discardAdvice } from '../../src/raft/bootstrap/recovery-advice.ts';
import { KubernetesMembership } from '../../src/raft/kubernetes/kubernetes-membership.ts';
import { encodeCommand } from '../../src/raft/protocol/kv-command.ts';
import { RaftConfig } from '../../src/raft/raft-config.ts';
import { KvStateMachine } from '../../src/raft/node/kv-state-machine.ts';
import { localNode } from '../../src/raft/node/local-node.ts';
import { NodeOnDisk } from '../../src/raft/node/node-on-disk.ts';
import { serveControl } from '../../src/raft/restore/control-server.ts';

export const patience = { timeout: 90_000, interval: 25 };

/** Runs one step of a replica: a method of its node, or `get` or `jsonPatch` of its client. */
export type Interceptor = (step: string, run: () => Promise<unknown>, args: readonly unknown[]) => Promise<unknown>;

/** What a reconcile would have seen when a lease was granted. */
export interface Grant {
  readonly generation: number;
  readonly term: number;
  readonly state: Readonly<Record<string, string>>;
}

/** The lifecycle checks five times as often. All limits on elapsed time stay. */
const eagerClock: Clock = {
  ...systemClock,
  setTimer: (delayMs, callback) => systemClock.setTimer(delayMs > 2_000 ? delayMs : delayMs / 5, callback),
};

let clusterCount = 0;

export class RestorableCluster implements AsyncDisposable {
  readonly name: string = `restorable-${++clusterCount}`;
  readonly grants: Grant[] = [];
  /** Log lines and problems, with their fields as JSON. */
  readonly lines: string[] = [];
  readonly configMap: MembershipConfigMap;
  memoryLimitBytes = 0;
  /** By ordinal. */
  readonly interceptors: Map<number, Interceptor> = new Map();
  readonly #client: KubeClient;
  readonly #directory: string;
  readonly #peers: Readonly<Record<number, string>>;
  readonly #running = new Map<number, { readonly onDisk: NodeOnDisk; readonly stop: () => Promise<void> }>();

  private constructor(client: KubeClient, directory: string, ports: readonly number[]) {
    this.#client = client;
    this.#directory = directory;
    this.#peers = Object.fromEntries(ports.map((port, ordinal) => [ordinal, `127.0.0.1:${port}`]));
    this.configMap = new MembershipConfigMap(client, { namespace: 'default', clusterName: this.name });
  }

  /** Resolves once all replicas vote. */
  static async start(client: KubeClient, size: number): Promise<RestorableCluster> {
    const directory = await mkdtemp(join(tmpdir(), 'k8sop-restore-'));
    const cluster = new RestorableCluster(client, directory, await freePorts(size));
    await cluster.start(...Array.from({ length: size }, (_, ordinal) => ordinal));
    await cluster.formed(1, size);
    return cluster;
  }

  dataDir(ordinal: number): string {
    return join(this.#directory, `${ordinal}`);
  }

  async start(...ordinals: readonly number[]): Promise<void> {
    await Promise.all(ordinals.map((ordinal) => this.#start(ordinal)));
  }

  /** As a crash: the replica transfers nothing, and none of its later steps runs. */
  async kill(...ordinals: readonly number[]): Promise<void> {
    const stops = ordinals.flatMap((ordinal) => this.#running.get(ordinal)?.stop() ?? []);
    for (const ordinal of ordinals) this.#running.delete(ordinal);
    await Promise.all(stops);
  }

  /**
   * Starts a majority of the replicas again on empty disks, and resolves once no replica knows a leader. Until its election timeout, a
   * survivor rejects a recovery, and a surviving leader still replicates its log.
   */
  async loseMajority(...ordinals: readonly number[]): Promise<void> {
    await this.kill(...ordinals);
    for (const ordinal of ordinals) await rm(this.dataDir(ordinal), { recursive: true });
    await this.start(...ordinals);
    const leaderIds = () => [...this.#running.values()].map(({ onDisk }) => onDisk.node.status()?.leaderId);
    await vi.waitUntil(() => leaderIds().every((id) => id === 0), patience);
  }

  /** Resolves once every running replica has applied the write. */
  async put(key: string, value: string | Uint8Array): Promise<void> {
    const command = encodeCommand({ op: 'put', key, value: Buffer.from(value) });
    const commit = await vi.waitFor(async () => {
      const { node } = this.#replica(await this.leader());
      await node.propose(command, {});
      return node.driver.status().commit;
    }, patience);
    const applied = (): number[] => [...this.#running.values()].map(({ onDisk }) => onDisk.node.status()?.applied ?? 0);
    await vi.waitUntil(() => applied().every((index) => index >= commit), patience);
  }

  async leader(): Promise<number> {
    const leads = () => [...this.#running].find(([, { onDisk }]) => onDisk.node.status()?.role === 'leader');
    const [ordinal] = await vi.waitUntil(leads, patience);
    return ordinal;
  }

  /** The next lease that is granted or renewed. */
  async nextGrant(): Promise<Grant> {
    const count = this.grants.length;
    return await vi.waitUntil(() => this.grants[count], patience);
  }

  /** The membership ConfigMap, once no change is pending and the condition holds. */
  async record(wanted: (record: MembershipRecord) => boolean = () => true): Promise<MembershipRecord> {
    return await vi
      .waitUntil(async () => {
        const { record } = (await this.configMap.read(AbortSignal.timeout(patience.timeout))) ?? {};
        return record?.pendingVoters === null && wanted(record) && record;
      }, patience)
      .catch((cause: unknown) => {
        throw new Error(`the ConfigMap did not get there. The log:\n${this.lines.slice(-20).join('\n')}`, { cause });
      });
  }

  /** The membership ConfigMap, once that generation has that many voters. */
  formed(generation: number, voters: number): Promise<MembershipRecord> {
    return this.record((found) => found.generation === generation && found.voters.length === voters);
  }

  /** As a person who edits the ConfigMap, or a restore of etcd. */
  async overwrite(record: MembershipRecord): Promise<void> {
    const signal = AbortSignal.timeout(patience.timeout);
    await vi.waitUntil(async () => {
      const stored = await this.configMap.read(signal);
      return stored && (await this.configMap.swap(stored, record, signal));
    }, patience);
  }

  async deleteConfigMap(): Promise<void> {
    const configMaps = { apiVersion: 'v1', kind: 'ConfigMap', plural: 'configmaps', namespaced: true };
    const signal = AbortSignal.timeout(patience.timeout);
    await this.#client.delete(configMaps, { namespace: 'default', name: `raft-${this.name}` }, { signal });
  }

  async logged(excerpt: string): Promise<string> {
    return await vi.waitUntil(() => this.lines.find((line) => line.includes(excerpt)), patience);
  }

  async backup(): Promise<Buffer> {
    const directory = this.dataDir(await this.leader());
    const { code, stdout, err } = await runCommand(['backup', directory]);
    if (code !== 0) throw new Error(err);
    return stdout;
  }

  /** `k8sop-raft restore`, or without a backup `recover --keep-state`. */
  restore(
    ordinal: number,
    backup?: Uint8Array | Readable,
    flags: readonly string[] = ['--accept-data-loss'],
  ): Promise<CommandResult> {
    const command = backup === undefined ? ['recover', '--keep-state'] : ['restore'];
    return runCommand([...command, '--data-dir', this.dataDir(ordinal), ...flags], backup);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.kill(...this.#running.keys());
    await rm(this.#directory, { recursive: true, force: true });
  }

  #replica(ordinal: number): NodeOnDisk {
    const running = this.#running.get(ordinal);
    if (running === undefined) throw new Error(`replica ${ordinal} does not run`);
    return running.onDisk;
  }

  async #start(ordinal: number): Promise<void> {
    const config = new RaftConfig(this.name).nodeId(ordinal).peers(this.#peers).host('127.0.0.1').namespace('default');
    const settings = { ...config.settings(), dataDir: this.dataDir(ordinal) };
    const stop = new AbortController();
    const { signal } = stop;
    const map = new KvStateMachine();
    const note = (message: string, fields = {}): void => void this.lines.push(`${message} ${JSON.stringify(fields)}`);
    const onDisk: NodeOnDisk = await NodeOnDisk.open(
      settings,
      {
        stateMachine: map,
        leadership: {
          lease: ({ term }) =>
            void this.grants.push({ generation: node.driver.identity.generation, term, state: stateOf(map) }),
          revoke: (term) => queueMicrotask(() => node.reconcilerStopped(term)),
        },
        problem: note,
        failed: (error) => note(error.message),
        record: (change) => membership.recordVoters(change, signal),
      },
      signal,
    );
    const { node } = onDisk;
    const steps = new Set<Promise<unknown>>();
    const intercepted = <T extends object>(target: T): T =>
      new Proxy(target, {
        get:
          (_, step: string) =>
          async (...args: unknown[]) => {
            const run = async (): Promise<unknown> => {
              const result = Reflect.apply(target[step as keyof T] as () => unknown, target, args);
              const ended: Promise<unknown> = Promise.allSettled([result]).then(() => steps.delete(ended));
              steps.add(ended);
              return await result;
            };
            signal.throwIfAborted();
            return await (this.interceptors.get(ordinal)?.(step, run, args) ?? run());
          },
      });
    const membership: KubernetesMembership = new KubernetesMembership({
      node: intercepted(localNode(node, settings, signal)),
      restores: { node: intercepted(onDisk), memoryLimitBytes: () => this.memoryLimitBytes },
      client: intercepted(this.#client),
      storage: node.storage,
      holdsState: () => true,
      settings,
      clock: eagerClock,
      signal,
      recoveryAdvice: discardAdvice,
      confirmVoters: (voters) => node.confirmVoters(voters),
      found: (replicas) => node.setReplicas(replicas),
      denied: note,
      doing: () => {},
      log: (_level, message, fields) => note(message, fields),
    });
    const { restore } = membership;
    const control = restore && (await serveControl({ ...settings, node: onDisk, restore, clock: eagerClock }));
    membership.run().catch((error: Error) => note(error.message));
    this.#running.set(ordinal, {
      onDisk,
      stop: async () => {
        stop.abort(new Error('the replica was killed'));
        control?.[Symbol.dispose]();
        await Promise.all(steps);
        await node[Symbol.asyncDispose]();
      },
    });
  }
}

/** Long values are shown by their length. */
function stateOf(map: KvStateMachine): Record<string, string> {
  const listing = map.list('');
  if (listing === 'tooLarge') return { keys: `${map.size.keys}` };
  const shown = (value: Uint8Array): string =>
    value.byteLength > 100 ? `${value.byteLength} B` : Buffer.from(value).toString();
  return Object.fromEntries(listing.map(([key, value]) => [key, shown(value)]));
}

export interface CommandResult {
  readonly code: number;
  readonly out: string;
  readonly err: string;
  readonly stdout: Buffer;
}

export async function runCommand(
  args: readonly string[],
  input: Uint8Array | Readable = Buffer.alloc(0),
): Promise<CommandResult> {
  let [out, err] = ['', ''];
  const stdin = input instanceof Readable ? input : Readable.from([input]);
  const stdout = new PassThrough();
  const written = buffer(stdout);
  const code = await runRaft(args, { out: (text) => (out += text), err: (text) => (err += text) }, { stdin, stdout });
  stdout.end();
  return { code, out, err, stdout: await written };
}
