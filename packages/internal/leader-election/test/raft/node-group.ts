/** In-process Raft nodes without an operator, which keep their membership ConfigMap in the embedded API server. */
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type NodeStatus, RaftConfig, RaftNodeManager } from '@k8sop/leader-election';
import { HttpKubeClient, openClusterAuth } from '@k8sop/runtime';
import { noMetrics, silentLogger, systemClock, systemRandom } from '@k8sop/runtime/internal';
import { vi } from 'vitest';
import { MembershipConfigMap, type StoredRecord } from '../../src/raft/bootstrap/membership-config-map.ts';
import { freePorts } from '../../../../raft-grpc/test/free-ports.ts';
import { scaleStatefulSet } from './scale-stateful-set.ts';
import { paths, TestCluster } from '../../../../tools/apiserver/test/harness/test-cluster.ts';

const waitMs = 40_000;

export class NodeGroup implements AsyncDisposable {
  readonly kube: TestCluster;
  readonly client: HttpKubeClient;
  readonly directory: string;
  readonly nodes: Map<number, RaftNodeManager> = new Map();
  /** The messages that the nodes passed to `onProblem`. */
  readonly problems: string[] = [];
  readonly #peers: Readonly<Record<number, string>>;
  readonly #name: string;

  private constructor(
    parts: Pick<NodeGroup, 'kube' | 'client' | 'directory'>,
    peers: Record<number, string>,
    name: string,
  ) {
    this.kube = parts.kube;
    this.client = parts.client;
    this.directory = parts.directory;
    this.#peers = peers;
    this.#name = name;
  }

  /** @param size the number of ordinals that may run. */
  static async open(size: number, name = 'group'): Promise<NodeGroup> {
    const kube = await TestCluster.start();
    const auth = await openClusterAuth({ kubeconfig: kube.kubeconfig });
    const ports = { clock: systemClock, random: systemRandom, logger: silentLogger, metrics: noMetrics };
    const client = new HttpKubeClient({ ...ports, auth, userAgent: 'nodes' });
    const addresses = (await freePorts(size)).map((port, ordinal) => [ordinal, `127.0.0.1:${port}`] as const);
    const directory = await mkdtemp(join(tmpdir(), 'k8sop-nodes-'));
    return new NodeGroup({ kube, client, directory }, Object.fromEntries(addresses), name);
  }

  config(ordinal: number, peers: Readonly<Record<number, string>> = this.#peers): RaftConfig {
    return new RaftConfig(this.#name).nodeId(ordinal).peers(peers).host('127.0.0.1').namespace('default');
  }

  /** Sets the replicas that bootstrap waits for. Without a StatefulSet these are all ordinals that may run. */
  async scale(replicas: number, start = 0): Promise<void> {
    await scaleStatefulSet(this.kube, { name: this.#name, replicas, start });
  }

  /** Replaces the StatefulSet with a new one, and leaves the membership ConfigMap. */
  async reinstall(replicas: number): Promise<void> {
    await this.kube.delete(`/apis/apps/v1/namespaces/default/statefulsets/${this.#name}`);
    const second = (): number => Math.floor(Date.now() / 1_000); // the resolution of `creationTimestamp`
    const deletedAt = second();
    await vi.waitUntil(() => second() > deletedAt, waitMs);
    await this.scale(replicas);
  }

  dataDir(ordinal: number): string {
    return join(this.directory, `${ordinal}`);
  }

  /** Creates a node without starting it. */
  make(ordinal: number, storage: 'memory' | 'level', config: RaftConfig = this.config(ordinal)): RaftNodeManager {
    const options = { onProblem: (message: string): void => void this.problems.push(message) };
    return storage === 'memory'
      ? RaftNodeManager.withMemory(config, options)
      : RaftNodeManager.withLevel(config, this.dataDir(ordinal), options);
  }

  /** Starts a node, which then bootstraps or joins the cluster. */
  async start(
    ordinal: number,
    storage: 'memory' | 'level' = 'level',
    config: RaftConfig = this.config(ordinal),
  ): Promise<RaftNodeManager> {
    const node = this.make(ordinal, storage, config);
    this.nodes.set(ordinal, node);
    await node.start();
    await node.bootstrapOrJoin({ client: this.client, signal: AbortSignal.timeout(waitMs) });
    return node;
  }

  node(ordinal: number): RaftNodeManager {
    const node = this.nodes.get(ordinal);
    if (node === undefined) throw new Error(`node ${ordinal} was never started`);
    return node;
  }

  /** Resolves when a node has reported a problem that contains `text`. */
  async problem(text: string): Promise<string> {
    return await vi.waitFor(() => {
      const found = this.problems.find((problem) => problem.includes(text));
      if (found === undefined) throw new Error(`no node said "${text}", but: ${this.problems.join('; ')}`);
      return found;
    }, waitMs);
  }

  /** Every state of the membership ConfigMap from now on, up to the first that satisfies `wanted`. */
  async recordsUntil(wanted: (record: StoredRecord['record']) => boolean): Promise<readonly StoredRecord['record'][]> {
    const records: StoredRecord['record'][] = [];
    await this.kube.until(
      paths.configmaps,
      (byName) => {
        const data = byName.get(`raft-${this.#name}`)?.['data'] as { readonly 'record.json'?: string } | undefined;
        if (data?.['record.json'] !== undefined)
          records.push(JSON.parse(data['record.json']) as StoredRecord['record']);
        const last = records.at(-1);
        return last !== undefined && wanted(last);
      },
      2 * waitMs,
    );
    return records;
  }

  async stop(ordinal: number): Promise<void> {
    const node = this.node(ordinal);
    this.nodes.delete(ordinal);
    await node.shutdown();
  }

  /** The ordinal that holds the lease, among the running nodes. */
  async leader(): Promise<number> {
    return await vi.waitFor(() => {
      const found = [...this.nodes].find(([, node]) => node.election.isLeader);
      if (found === undefined) throw new Error(`no node leads: ${this.#statuses()}; ${this.problems.join('; ')}`);
      return found[0];
    }, waitMs);
  }

  #statuses(): string {
    const of = ({ role, term, leader, revoked, leaseUntilMs }: NodeStatus): object => ({
      role,
      term,
      leader,
      revoked,
      leaseUntilMs,
    });
    return JSON.stringify([...this.nodes].map(([ordinal, node]) => [ordinal, of(node.status())]));
  }

  /** Waits until the leader's configuration has exactly these voters and learners. */
  async membership(voters: readonly number[], learners: readonly number[] = []): Promise<void> {
    const wanted = JSON.stringify({ voters, learners });
    await vi.waitFor(() => {
      const leading = [...this.nodes.values()].find((node) => node.election.isLeader);
      const isJoint = leading === undefined || leading.status().configuration.outgoing.length > 0;
      const members = isJoint ? [] : leading.cluster.members();
      const of = (role: string): number[] => members.filter((one) => one.role === role).map(({ ordinal }) => ordinal);
      const found = JSON.stringify({ voters: of('voter'), learners: of('learner') });
      if (found !== wanted) throw new Error(`membership is ${found}, not ${wanted}; ${this.problems.join('; ')}`);
    }, waitMs);
  }

  /** The content of the membership ConfigMap, once no change is pending. */
  async record(): Promise<StoredRecord['record']> {
    const records = new MembershipConfigMap(this.client, { namespace: 'default', clusterName: this.#name });
    return await vi.waitFor(async () => {
      const stored = await records.read(AbortSignal.timeout(waitMs));
      if (stored?.record.pendingVoters !== null) throw new Error('a change is pending');
      return stored.record;
    }, waitMs);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all([...this.nodes.values()].map((node) => node.shutdown()));
    await this.client[Symbol.asyncDispose]();
    await this.kube[Symbol.asyncDispose]();
    await rm(this.directory, { recursive: true, force: true });
  }
}
