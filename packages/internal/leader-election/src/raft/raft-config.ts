/**
 * Raft leader election among the operator's replicas, described fluently. Immutable; nothing happens before the operator runs.
 */
import { join } from 'node:path';
import { namePatterns } from '@k8sop/builders/internal/syntax';
import { clusterDomainFrom, parsePodName } from '@k8sop/discovery-dns';
import { nodeIdOf, RaftError } from '@k8sop/raft-core';
import { isLoopback, TlsConfig } from '@k8sop/raft-grpc/internal/tls-config';
import type { Duration } from '@k8sop/runtime';
import { parseDuration } from '@k8sop/runtime/internal';
import type { CertificateSource, Election, ElectionNeeds, ElectionPorts, OpenElection } from '../election.ts';
import { readRaftEnvironment } from '../env.ts';
import { assertSettings } from './settings/assert-settings.ts';
import type { RaftSettings } from './settings/raft-settings.ts';

const defaultPort = 8080;

interface Choices {
  readonly clusterName: string;
  readonly ordinal?: number;
  readonly serviceName?: string;
  readonly namespace?: string;
  readonly clusterDomain?: string;
  readonly host?: string;
  readonly port?: number;
  readonly dataDir?: string;
  readonly onCorruptStorage?: 'rejoin' | 'stop';
  readonly tls?: TlsConfig;
  readonly certificates?: CertificateSource;
  readonly electionTimeoutMs?: number;
  readonly heartbeatMs?: number;
  readonly takeoverGraceMs?: number;
  readonly maxVoters?: number;
  readonly peers?: Readonly<Record<number, string>>;
  readonly bootstrap?: 'record' | 'expect';
}

/**
 * For `.withLeaderElection()`: three or more replicas elect their leader with Raft. Each call returns a new configuration.
 *
 * @example
 * const election = new RaftConfig('webapp').serviceName('webapp-raft');
 * const operator = Operator.for(WebApp).reconcile(reconcile).withLeaderElection(election);
 */
export class RaftConfig implements Election {
  declare readonly '~election': true;
  /** `k8sop-manifests check` reports the discarded calls of a class with this mark. Never present at run time. */
  declare protected readonly '~immutable': true;
  #choices: Choices;

  /**
   * Describes the Raft cluster `clusterName`, whose membership ConfigMap is `raft-<clusterName>`. A deployed cluster must keep its name.
   */
  constructor(clusterName: string) {
    // A dot is allowed wherever a dash is.
    if (!namePatterns.dnsLabel.test(clusterName.replaceAll('.', '-')) || clusterName.length > 200) {
      throw invalid(`clusterName "${clusterName}" is not a valid name: use at most 200 of a-z, 0-9, "-" and "."`);
    }
    this.#choices = { clusterName };
  }

  /**
   * Sets this replica's ordinal, 0 for the first. Each replica needs another one, so omit the call in a StatefulSet.
   * @default from the host name, as in `my-operator-0`
   *
   * @example
   * const election = new RaftConfig('webapp').serviceName('webapp-raft').nodeId(0);
   */
  nodeId(ordinal: number): RaftConfig {
    if (!Number.isSafeInteger(ordinal) || ordinal < 0)
      throw invalid(`nodeId ${ordinal} is not an ordinal: use an integer of at least 0`);
    return this.#with({ ordinal });
  }

  /**
   * Names the headless Service through which the replicas find each other. It is required unless you call `.peers()`.
   *
   * The generated StatefulSet names this Service in an immutable field, so keep the name once you have deployed.
   *
   * @example
   * const election = new RaftConfig('webapp').serviceName('webapp-raft');
   */
  serviceName(serviceName: string): RaftConfig {
    return this.#with({ serviceName });
  }

  /**
   * Sets the namespace of the Service and of the membership ConfigMap.
   * @default `POD_NAMESPACE`, else the service account's namespace, else 'default'
   *
   * @example
   * const election = new RaftConfig('webapp').serviceName('webapp-raft').namespace('operators');
   */
  namespace(namespace: string): RaftConfig {
    return this.#with({ namespace });
  }

  /**
   * Sets the port to which peers connect, or 0 for any free one. With DNS discovery, all replicas need the same port.
   * @default 8080
   *
   * @example
   * const election = new RaftConfig('webapp').serviceName('webapp-raft').port(7000);
   */
  port(port: number): RaftConfig {
    return this.#with({ port });
  }

  /**
   * Sets the address on which this replica listens for its peers.
   * @default all addresses; without a choice of TLS, this replica's address in `.peers()` if all of them are on loopback
   *
   * @example
   * const election = new RaftConfig('webapp').serviceName('webapp-raft').host('127.0.0.1');
   */
  host(host: string): RaftConfig {
    return this.#with({ host });
  }

  /**
   * Stores the log and `ctx.replicated` in this directory, which must be on a volume of the pod's own. `K8SOP_RAFT_DATA_DIR` takes
   * precedence.
   *
   * Without a directory, a restart makes the replica a new member, and each write to `ctx.replicated` throws.
   * @default none: memory storage
   *
   * @example
   * const election = new RaftConfig('webapp').serviceName('webapp-raft').dataDir('/var/lib/raft');
   */
  dataDir(dataDir: string): RaftConfig {
    return this.#with({ dataDir });
  }

  /**
   * Decides what a replica does with a corrupt data directory. `rejoin` quarantines the files, and joins as a new member. `stop` leaves
   * them, and the replica does not start.
   * @default 'rejoin'
   *
   * @example
   * const election = new RaftConfig('webapp').serviceName('webapp-raft').onCorruptStorage('stop');
   */
  onCorruptStorage(action: 'rejoin' | 'stop'): RaftConfig {
    return this.#with({ onCorruptStorage: action });
  }

  /**
   * Sets how the peers authenticate each other.
   *
   * With `TlsConfig.disabled()`, anything that reaches the port can vote.
   * @default mTLS with the files in `K8SOP_RAFT_TLS_DIR`, as the generated manifests set it. With neither, a replica starts only on loopback
   *
   * @example
   * const election = new RaftConfig('webapp').serviceName('webapp-raft').tls(
   *   TlsConfig.mtls({ certFile: 'tls/tls.crt', keyFile: 'tls/tls.key', caFile: 'tls/ca.crt' }),
   * );
   */
  tls(tls: TlsConfig): RaftConfig {
    return this.#with({ tls });
  }

  /**
   * Decides where the manifests get the peers' certificates. With `managed`, the replicas issue and renew them, and never start without
   * mTLS. With `secret`, you create and renew the Secret `<name>-tls`.
   * @default 'managed', or 'secret' with `.tls()`
   *
   * @example
   * const election = new RaftConfig('webapp').serviceName('webapp-raft').certificates('secret');
   *
   * @remarks
   * The option `certificates` of `manifests()` takes precedence.
   */
  certificates(source: CertificateSource): RaftConfig {
    return this.#with({ certificates: source });
  }

  /**
   * Sets how long the others wait for a silent leader before they may elect another: 100 ms to 10 s, in steps of 10 ms.
   *
   * A shorter timeout makes failover faster, but slow disks or networks then cause more elections.
   * @default '150ms'
   *
   * @example
   * const election = new RaftConfig('webapp').serviceName('webapp-raft').electionTimeout('500ms');
   */
  electionTimeout(timeout: Duration): RaftConfig {
    return this.#with({ electionTimeoutMs: parseDuration(timeout, '.electionTimeout()') });
  }

  /**
   * Sets how often the leader sends a heartbeat: at least 20 ms, and at most a quarter of the election timeout.
   * @default '30ms'
   *
   * @example
   * const election = new RaftConfig('webapp').serviceName('webapp-raft').heartbeat('20ms');
   */
  heartbeat(interval: Duration): RaftConfig {
    return this.#with({ heartbeatMs: parseDuration(interval, '.heartbeat()') });
  }

  /**
   * Sets how long a new leader waits before its first write. Each failover takes that much longer.
   *
   * If the wait is at least `.writeTimeout()`, nothing that the API server accepted from the last leader is carried out after that write.
   * @default '0ms'
   *
   * @example
   * const election = new RaftConfig('webapp').serviceName('webapp-raft').takeoverGrace('2s');
   */
  takeoverGrace(grace: Duration): RaftConfig {
    return this.#with({ takeoverGraceMs: parseDuration(grace, '.takeoverGrace()') });
  }

  /**
   * Sets how many replicas vote at most: 1, 3, 5 or 7. Further replicas are learners, which can replace a voter. A single voter tolerates
   * no failure.
   * @default 5
   *
   * @example
   * const election = new RaftConfig('webapp').serviceName('webapp-raft').maxVoters(3);
   */
  maxVoters(count: number): RaftConfig {
    if (!Number.isInteger(count) || count < 1 || count > 7 || count % 2 === 0) {
      throw invalid(
        `maxVoters ${count} is not 1, 3, 5 or 7: an even number needs a larger quorum and tolerates no more failures`,
      );
    }
    return this.#with({ maxVoters: count });
  }

  /**
   * Sets the cluster domain, with which a replica looks up its peers and verifies their certificates. `K8SOP_CLUSTER_DOMAIN` takes
   * precedence.
   * @default the search list of `resolv.conf`, else 'cluster.local'
   *
   * @example
   * const election = new RaftConfig('webapp').serviceName('webapp-raft').clusterDomain('cluster.example');
   */
  clusterDomain(domain: string): RaftConfig {
    return this.#with({ clusterDomain: domain });
  }

  /**
   * Gives the `host:port` of each ordinal instead of DNS, for development and tests. `K8SOP_RAFT_PEERS` takes precedence.
   *
   * @example
   * const election = new RaftConfig('webapp').nodeId(0).peers({ 0: '127.0.0.1:7000', 1: '127.0.0.1:7001', 2: '127.0.0.1:7002' });
   */
  peers(peers: Readonly<Record<number, string>>): RaftConfig {
    return this.#with({ peers });
  }

  /**
   * Decides which `RaftNodeManager` bootstraps the cluster. With `record`, it is the node that creates the membership ConfigMap. With
   * `expect`, it is the lowest node, once all peers have reported that they are empty.
   *
   * Use `expect` only for development and outside of Kubernetes: a cluster that has lost everything begins again with the first generation.
   * @default 'record'
   *
   * @example
   * const election = new RaftConfig('webapp').serviceName('webapp-raft').bootstrap('expect');
   */
  bootstrap(by: 'record' | 'expect'): RaftConfig {
    return this.#with({ bootstrap: by });
  }

  /** The cluster's name, as given to the constructor. */
  get name(): string {
    return this.#choices.clusterName;
  }

  /**
   * Returns what the operator's manifests must provide for this election. The operator calls it. @throws `RAFT_INVALID_OPTION` without a
   * service
   * @internal
   */
  needs(): ElectionNeeds {
    const { clusterName: name, namespace, serviceName: service, port = defaultPort, tls } = this.#choices;
    const { certificates = tls === undefined ? 'managed' : 'secret' } = this.#choices;
    const clusterDomain = this.#choices.clusterDomain ?? clusterDomainFrom(''); // this machine's resolv.conf is not the pod's
    if (service === undefined)
      throw invalid('call .serviceName(…) with a name for the headless Service of the replicas');
    return { by: 'raft', name, namespace, service, port, clusterDomain, tls, certificates };
  }

  /**
   * Opens the storage and starts this replica's node. The operator calls it. @throws `RAFT_INVALID_OPTION`, `POD_NAME_INVALID`,
   * `DNS_NAME_INVALID`, `STORAGE_*`.
   * @internal
   */
  async open(ports: ElectionPorts): Promise<OpenElection> {
    const settings = this.settings();
    const { tlsSecret: secretName } = readRaftEnvironment();
    if (secretName === undefined || settings.tls.mode === 'disabled') {
      const { openRaftElection } = await import('./operator/raft-election.ts');
      return await openRaftElection(settings, ports);
    }
    const { openWithManagedCertificates } = await import('./operator/managed-certificates.ts');
    return await openWithManagedCertificates(settings, { secretName, files: settings.tls.files }, ports);
  }

  /**
   * Returns the checked settings, with the defaults and the environment's values filled in.
   * @throws `RAFT_INVALID_OPTION` naming the call that is missing or contradicts another; `POD_NAME_INVALID`, `DNS_NAME_INVALID`.
   * @internal
   */
  settings(): RaftSettings {
    const environment = readRaftEnvironment();
    const choices = this.#choices;
    const peers = environment.peers ?? choices.peers;
    const pod =
      choices.ordinal === undefined || peers === undefined ? podOf(environment.hostname, choices.ordinal) : undefined;
    const ordinal = choices.ordinal ?? pod?.ordinal ?? 0;
    if (peers === undefined && choices.serviceName === undefined) {
      throw invalid('call .serviceName(…) with the headless Service of the StatefulSet, or .peers(…) without one');
    }
    const hasTlsChoice = (choices.tls ?? environment.tlsDir) !== undefined;
    const settings: RaftSettings = {
      clusterName: choices.clusterName,
      id: nodeIdOf(ordinal),
      set: pod?.set ?? choices.clusterName,
      service: choices.serviceName ?? choices.clusterName,
      namespace: choices.namespace ?? environment.namespace,
      clusterDomain: environment.clusterDomain ?? choices.clusterDomain ?? clusterDomainFrom(environment.resolvConf),
      host: choices.host ?? (hasTlsChoice ? undefined : loopbackHost(peers, ordinal)),
      port: environment.port ?? choices.port ?? ownPort(peers, ordinal) ?? defaultPort,
      dataDir: environment.dataDir ?? choices.dataDir,
      onCorruptStorage: choices.onCorruptStorage ?? 'rejoin',
      tls: choices.tls ?? tlsIn(environment.tlsDir),
      hasManagedCertificates: choices.certificates === 'managed' || environment.tlsSecret !== undefined,
      electionTimeoutMs: choices.electionTimeoutMs ?? 150,
      heartbeatMs: choices.heartbeatMs ?? 30,
      takeoverGraceMs: choices.takeoverGraceMs ?? 0,
      maxVoters: choices.maxVoters ?? 5,
      bootstrap: choices.bootstrap ?? 'record',
      peers,
    };
    if (settings.tls.mode !== 'mtls' && settings.hasManagedCertificates) {
      throw invalid(
        'managed certificates need mTLS: remove .tls(…), and set K8SOP_RAFT_TLS_DIR to a writable directory and K8SOP_RAFT_TLS_SECRET to the name of a Secret, as k8sop manifests does',
      );
    }
    assertSettings(settings);
    if (!hasTlsChoice && !isLoopback(settings.host)) {
      throw invalid(
        'the peers have no certificates, so anyone who reaches the peer port could act as a replica: deploy the output of k8sop manifests, or set K8SOP_RAFT_TLS_DIR to a directory with tls.crt, tls.key and ca.crt. A cluster that runs in plaintext needs .tls(TlsConfig.disabled()) for a rolling update',
      );
    }
    return settings;
  }

  #with(change: Partial<Choices>): RaftConfig {
    const next = new RaftConfig(this.name);
    next.#choices = { ...this.#choices, ...change };
    return next;
  }
}

/** The files of a Secret of type `kubernetes.io/tls`, with the CA beside them. */
function tlsIn(directory: string | undefined): TlsConfig {
  if (directory === undefined) return TlsConfig.disabled();
  const file = (name: string): string => join(directory, name);
  return TlsConfig.mtls({ certFile: file('tls.crt'), keyFile: file('tls.key'), caFile: file('ca.crt') });
}

/** The pod's set and ordinal; a node id that was given makes an odd host name acceptable. */
function podOf(hostname: string, ordinal: number | undefined): { set: string; ordinal: number } {
  try {
    return parsePodName(hostname);
  } catch (error) {
    if (ordinal === undefined) throw error;
    return { set: hostname, ordinal };
  }
}

/** This node's host, if all peers are on loopback. On that host alone, a node with other peers would be cut off from them. */
function loopbackHost(peers: Readonly<Record<number, string>> | undefined, ordinal: number): string | undefined {
  const hostOf = (address: string | undefined): string | undefined => address?.replaceAll(/^\[|\]?:\d+$/g, '');
  return Object.values(peers ?? {})
    .map(hostOf)
    .every(isLoopback)
    ? hostOf(peers?.[ordinal])
    : undefined;
}

/** The port at which the peers expect this node. */
function ownPort(peers: Readonly<Record<number, string>> | undefined, ordinal: number): number | undefined {
  const port = Number(/:(\d+)$/.exec(peers?.[ordinal] ?? '')?.[1]);
  return Number.isInteger(port) ? port : undefined;
}

function invalid(message: string): RaftError {
  return new RaftError('RAFT_INVALID_OPTION', `raft: ${message}`);
}
