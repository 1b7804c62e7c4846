/**
 * A whole cluster: API server, replicas, and the oracle that watches them. Everything it starts stops with it, even
 * when it is interrupted or fails halfway through `open`.
 */
import { cp, mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { operatorName } from '@k8sop/app-ha-webapp-operator/src/names.ts';
import { WebApp } from '@k8sop/app-ha-webapp-operator/src/web-app.ts';
import type { MembershipRecord } from '../../packages/internal/leader-election/src/raft/bootstrap/membership-config-map.ts';
import { scaleStatefulSet } from '../../packages/internal/leader-election/test/raft/scale-stateful-set.ts';
import { freePorts } from '../../packages/raft-grpc/test/free-ports.ts';
import { ApiClient, type Thing } from '../../packages/tools/apiserver/test/harness/api-client.ts';
import { type ApiProcess, startApiProcess } from './api-process.ts';
import { type ClusterDns, startClusterDns } from './cluster-dns.ts';
import type { Network } from './network.ts';
import { nodeArguments } from './package-sources.ts';
import { type LogLine, Replica } from './replica.ts';
import { SmallDisk } from './small-disk.ts';

export interface StageOptions {
  /** Ordinals that may ever run. @default 3 */
  readonly replicas?: number;
  /** The operator's program, absolute. @default webapp-replica.ts */
  readonly program?: string;
  /** Options of Node for each replica. @default none */
  readonly nodeOptions?: readonly string[];
  /** Without it the replicas keep nothing across a restart. @default true */
  readonly disk?: boolean;
  readonly env?: Readonly<Record<string, string>>;
  /** Each replica in a namespace of its own, with a disk that can be full, and with DNS. @default all on loopback */
  readonly network?: Network | undefined;
  /**
   * Each restart gives a replica another address, which DNS serves this much later, in ms. Needs a network. @default
   * addresses stay
   */
  readonly dnsLagMs?: number | undefined;
  readonly signal: AbortSignal;
  readonly onLine?: (line: LogLine) => void;
  /** How long a wait for a replica's log line may take. @default 90 s */
  readonly logLimitMs?: number;
}

const configMaps = '/api/v1/namespaces/default/configmaps';
const statefulSets = '/apis/apps/v1/namespaces/default/statefulsets';
const recordName = `raft-${operatorName}`;
const crds = '/apis/apiextensions.k8s.io/v1/customresourcedefinitions';

export class Stage implements AsyncDisposable {
  readonly directory: string;
  readonly server: ApiProcess;
  readonly api: ApiClient;
  readonly replicas: readonly Replica[];
  readonly signal: AbortSignal;
  readonly #options: StageOptions;
  readonly #peers: string;
  readonly #dns: ClusterDns | undefined;
  readonly #disks: readonly SmallDisk[];
  readonly #resources: AsyncDisposableStack;
  readonly #wiped = new Set<string>();

  private constructor(
    parts: Pick<Stage, 'directory' | 'server' | 'api' | 'replicas'>,
    { peers, dns, disks }: Surroundings,
    options: StageOptions,
    resources: AsyncDisposableStack,
  ) {
    this.directory = parts.directory;
    this.server = parts.server;
    this.api = parts.api;
    this.replicas = parts.replicas;
    this.signal = options.signal;
    this.#peers = peers;
    this.#dns = dns;
    this.#disks = disks;
    this.#options = options;
    this.#resources = resources;
  }

  /** The server runs and knows the custom resource; no replica runs yet. */
  static async open(options: StageOptions): Promise<Stage> {
    const { replicas: count = 3, signal } = options;
    await using opened = new AsyncDisposableStack();
    const directory = await mkdtemp(join(tmpdir(), 'k8sop-ha-'));
    opened.defer(() => rm(directory, { recursive: true, force: true }));
    const server = await startApiProcess({ host: options.network?.apiHost, signal });
    opened.defer(() => server.stop());
    const api = opened.use(new ApiClient(server.access, signal));
    await writeFile(join(directory, 'kubeconfig'), server.kubeconfig, { mode: 0o600 });
    await api.create(crds, WebApp.crd());
    await api.until(crds, (byName) => established(byName.get('webapps.example.com')));
    const surroundings = await surround(opened, { directory, count, network: options.network });
    const replicas = Array.from(
      { length: count },
      (_, ordinal) => new Replica(replicaOptions(ordinal, surroundings.peers, directory, options)),
    );
    opened.defer(async () => void (await Promise.all(replicas.map((replica) => replica[Symbol.asyncDispose]()))));
    return new Stage({ directory, server, api, replicas }, surroundings, options, opened.move());
  }

  /** The path of the administrator's kubeconfig. */
  get kubeconfig(): string {
    return join(this.directory, 'kubeconfig');
  }

  replica(ordinal: number): Replica {
    const replica = this.replicas[ordinal];
    if (replica === undefined) throw new Error(`there is no replica ${ordinal}`);
    return replica;
  }

  /** Only on a stage with a network. */
  get network(): Network {
    const { network } = this.#options;
    if (network === undefined) throw new Error('this stage has no network that could be cut');
    return network;
  }

  /** Only on a stage with a network. */
  get dns(): ClusterDns {
    if (this.#dns === undefined) throw new Error('this stage has no DNS');
    return this.#dns;
  }

  /** Only on a stage with a network. */
  disk(ordinal: number): SmallDisk {
    const disk = this.#disks[ordinal];
    if (disk === undefined) throw new Error(`replica ${ordinal} has no disk of its own`);
    return disk;
  }

  /** The replica that logged that it is the leader, under the highest term that any of them knows. */
  get leader(): Replica | undefined {
    let newest: { replica: Replica; term: number } | undefined;
    for (const replica of this.replicas) {
      if (!replica.running) continue;
      const role = replica.lines.findLast(({ msg }) => msg === 'raft: role changed');
      const term = Number(role?.['term'] ?? -1);
      if (role?.['role'] === 'leader' && term > (newest?.term ?? -1)) newest = { replica, term };
    }
    return newest?.replica;
  }

  /** The leader, as soon as there is one. */
  async awaitLeader(): Promise<Replica> {
    for (;;) {
      this.signal.throwIfAborted();
      const { leader } = this;
      if (leader !== undefined) return leader;
      await new Promise((again) => setTimeout(again, 10));
    }
  }

  /** The port of each replica for its peers. */
  get peerPorts(): number[] {
    return this.#peers.split(',').map((peer) => Number(peer.split(':')[1]));
  }

  start(...ordinals: readonly number[]): void {
    for (const ordinal of ordinals) this.replica(ordinal).start();
  }

  async kill(...ordinals: readonly number[]): Promise<void> {
    await Promise.all(ordinals.map((ordinal) => this.replica(ordinal).stop('SIGKILL')));
  }

  /** Starts these replicas and waits until each is ready. */
  async startAll(ordinals: readonly number[] = this.replicas.map(({ ordinal }) => ordinal)): Promise<void> {
    this.start(...ordinals);
    await Promise.all(ordinals.map((ordinal) => this.replica(ordinal).ready(this.signal)));
  }

  /** After a replica has exited: starts it and waits until it is ready. Without a disk it is a new member. */
  async restart(ordinal: number): Promise<void> {
    await this.startAgain(ordinal);
    await this.replica(ordinal).ready(this.signal);
  }

  /** As `restart`, but does not wait until it is ready. */
  async startAgain(ordinal: number): Promise<void> {
    const replica = this.replica(ordinal);
    const { dnsLagMs } = this.#options;
    await replica.ended();
    if (dnsLagMs !== undefined) this.dns.move(`${operatorName}-${ordinal}`, this.network.move(ordinal), dnsLagMs);
    if (this.#options.disk === false) await this.wipe(ordinal);
    replica.start();
  }

  /**
   * Resolves when that many vote and none of them is a replica that was wiped since: until then the loss of one more
   * may be the loss of the quorum.
   */
  awaitVoters(count: number, generation?: number): Promise<MembershipRecord> {
    return this.record(
      (record) =>
        record.voters.length === count &&
        record.generation === (generation ?? record.generation) &&
        !record.voters.some(({ uuid }) => this.#wiped.has(uuid)),
    );
  }

  /** The content of the membership ConfigMap, once no change is pending and the condition holds. */
  async record(wanted: (record: MembershipRecord) => boolean = () => true): Promise<MembershipRecord> {
    const byName = await this.api.until(configMaps, (found) => {
      const record = recordOf(found.get(recordName));
      return record?.pendingVoters === null && wanted(record);
    });
    return recordOf(byName.get(recordName)) as MembershipRecord;
  }

  async deleteMembershipConfigMap(): Promise<void> {
    await this.api.delete(`${configMaps}/${recordName}`);
  }

  /** Sets the StatefulSet's replicas and first ordinal. The caller starts and stops the processes. */
  async scale(replicas: number, { from: start = 0 } = {}): Promise<void> {
    await scaleStatefulSet(this.api, { name: operatorName, replicas, start });
  }

  /** Reports in the StatefulSet's status how many pods exist. */
  async reportPods(replicas: number): Promise<void> {
    const path = `${statefulSets}/${operatorName}`;
    const observedGeneration = (await this.api.get(path))?.metadata.generation;
    await this.api.patch(`${path}/status`, { status: { replicas, observedGeneration } });
  }

  dataDirectory(ordinal: number): string {
    return dataDirectory(this.directory, ordinal);
  }

  /** Deletes the data of a stopped replica. */
  async wipe(ordinal: number): Promise<void> {
    const voters = votersOf(await this.api.get(`${configMaps}/${recordName}`));
    const wiped = voters.find(({ id }) => id === ordinal + 1);
    if (wiped !== undefined) this.#wiped.add(wiped.uuid);
    await rm(this.dataDirectory(ordinal), { recursive: true, force: true });
  }

  async copyData(from: number, to: string): Promise<void> {
    await mkdir(to, { recursive: true });
    await cp(this.dataDirectory(from), to, { recursive: true });
  }

  /** Another process with the name and the peers of a replica, on its own data and port; stops with the stage. */
  async cloneOf(ordinal: number, dataDir: string): Promise<Replica> {
    const [port = 0] = await freePorts(1);
    const options = replicaOptions(ordinal, this.#peers, this.directory, this.#options);
    const own = { K8SOP_RAFT_DATA_DIR: dataDir, K8SOP_RAFT_PORT: String(port), K8SOP_RAFT_PEERS: this.#peers };
    const env = { ...options.env, ...own };
    return this.#resources.use(new Replica({ ...options, env }));
  }

  /** Kills the replicas, then stops the server. Idempotent. */
  async [Symbol.asyncDispose](): Promise<void> {
    await this.#resources.disposeAsync();
  }
}

interface Surroundings {
  /** As in `K8SOP_RAFT_PEERS`. */
  readonly peers: string;
  readonly dns: ClusterDns | undefined;
  readonly disks: readonly SmallDisk[];
}

const raftPort = 8080;

interface Place {
  readonly directory: string;
  readonly count: number;
  readonly network: Network | undefined;
}

/** Ports on loopback; with a network DNS, the default port, and a disk each. */
async function surround(opened: AsyncDisposableStack, { directory, count, network }: Place): Promise<Surroundings> {
  if (network === undefined) {
    const ports = await freePorts(count);
    return { peers: ports.map((port, ordinal) => `${ordinal}=127.0.0.1:${port}`).join(','), dns: undefined, disks: [] };
  }
  const ordinals = Array.from({ length: count }, (_, ordinal) => ordinal);
  const addresses = new Map(ordinals.map((ordinal) => [`${operatorName}-${ordinal}`, network.peerHost(ordinal)]));
  const dns = opened.use(await startClusterDns(addresses, network.apiHost));
  const disks: SmallDisk[] = [];
  for (const ordinal of ordinals) disks.push(opened.use(await SmallDisk.mount(diskDirectory(directory, ordinal))));
  const peers = ordinals.map((ordinal) => `${ordinal}=${network.peerHost(ordinal)}:${raftPort}`).join(',');
  return { peers, dns, disks };
}

function replicaOptions(
  ordinal: number,
  peers: string,
  directory: string,
  { program, nodeOptions = [], disk = true, env = {}, network, onLine, logLimitMs }: StageOptions,
): ConstructorParameters<typeof Replica>[0] {
  const own = fileURLToPath(new URL('webapp-replica.ts', import.meta.url));
  return {
    ordinal,
    command: [...nodeOptions, ...nodeArguments, program ?? own],
    logLimitMs,
    env: {
      KUBECONFIG: join(directory, 'kubeconfig'),
      K8SOP_PROBE_PORT: '0',
      POD_NAME: `${operatorName}-${ordinal}`,
      POD_NAMESPACE: 'default',
      KUBERNETES_SERVICE_HOST: '127.0.0.1', // as in a pod; KUBECONFIG takes precedence
      ...(network === undefined ? { K8SOP_RAFT_PEERS: peers } : {}),
      ...(disk ? { K8SOP_RAFT_DATA_DIR: dataDirectory(directory, ordinal) } : {}),
      ...env,
    },
    ...(network === undefined ? {} : { prefix: network.prefix(ordinal), probeHost: network.probeHost(ordinal) }),
    ...(onLine === undefined ? {} : { onLine }),
  };
}

const diskDirectory = (directory: string, ordinal: number): string => join(directory, `disk-${ordinal}`);

const dataDirectory = (directory: string, ordinal: number): string => join(diskDirectory(directory, ordinal), 'data');

/** The ConfigMap's only key holds the record of the cluster. */
function recordOf(configMap: Thing | undefined): MembershipRecord | undefined {
  const [text] = Object.values(configMap?.data ?? {});
  return text === undefined ? undefined : (JSON.parse(text) as MembershipRecord);
}

function votersOf(configMap: Thing | undefined): MembershipRecord['voters'] {
  return recordOf(configMap)?.voters ?? [];
}

function established(crd: Thing | undefined): boolean {
  const status = crd?.['status'] as { conditions?: { type: string; status: string }[] } | undefined;
  return status?.conditions?.some(({ type, status: value }) => type === 'Established' && value === 'True') === true;
}
