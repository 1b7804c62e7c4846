/** What a deployment of an operator leaves open, and how that is filled in. */
import { RuntimeError } from '@k8sop/runtime';
import { isDns1035Label, isDnsLabel } from '@k8sop/builders/syntax';
import type { ElectionNeeds } from '../leader-election/election.ts';
import type { DeployedSpec } from '../operator-settings.ts';

export interface DeployOptions {
  /**
   * Name of the workload, its account and its roles.
   * @default that of its election, else such as 'webapp-operator', or 'webapp-dns-operator' with `.named('dns')`
   */
  readonly name?: string;
  /** Image of the pods. @default the name, with the tag `latest` */
  readonly image?: string;
  /** An existing namespace for the pods. @default a new one with the operator's name, which the manifests create */
  readonly namespace?: string;
  /**
   * How many pods there are.
   * @default 3 with `RaftConfig`, 2 with `LeaseElection`, 1 without an election, where more would work against each other
   */
  readonly replicas?: number;
  /**
   * Where replicas with `RaftConfig` get their certificates: from the Secret `<name>-tls`, which you create, or from cert-manager.
   * @default 'secret'
   */
  readonly certificates?: 'secret' | 'cert-manager';
  /** Leaves user and group ids to OpenShift, which takes them from the namespace's range and refuses others. @default false */
  readonly openshift?: boolean;
  /** Also a PodMonitor and alerts, for a cluster with the Prometheus operator. @default false */
  readonly monitoring?: boolean;
}

export interface Deployment {
  readonly name: string;
  readonly image: string;
  readonly namespace: string;
  /** The manifests make the namespace. */
  readonly ownNamespace: boolean;
  readonly replicas: number;
  readonly certificates: 'secret' | 'cert-manager';
  readonly openshift: boolean;
}

/** @throws RuntimeError `OPTION_INVALID` naming the option and its fix. */
export function resolveDeployment(
  options: DeployOptions,
  { kind, label }: Pick<DeployedSpec, 'kind' | 'label'>,
  election: ElectionNeeds | undefined,
): Deployment {
  const subject = label === undefined ? kind.kind : `${kind.kind}-${label}`;
  const name = options.name ?? election?.name ?? `${subject.toLowerCase()}-operator`;
  const namespace = options.namespace ?? election?.namespace ?? name;
  const {
    replicas = { raft: 3, lease: 2, none: 1 }[election?.by ?? 'none'],
    certificates = 'secret',
    openshift = false,
  } = options;
  if (name.length > 52 || !isDns1035Label(name)) {
    throw invalid(`name ${JSON.stringify(name)} must have at most 52 of a-z, 0-9 and "-", and begin with a letter`);
  }
  if (!isDnsLabel(namespace)) {
    throw invalid(`namespace ${JSON.stringify(namespace)} must have at most 63 of a-z, 0-9 and inner "-"`);
  }
  if (options.image !== undefined && !/^\S+$/.test(options.image)) {
    throw invalid(`image ${JSON.stringify(options.image)} must have no blanks, as in "registry.example.com/shop:1"`);
  }
  if (election?.namespace !== undefined && election.namespace !== namespace) {
    throw invalid(
      `namespace ${JSON.stringify(namespace)} differs from the election's, ${JSON.stringify(election.namespace)}; leave one out`,
    );
  }
  if (!Number.isInteger(replicas) || replicas < 1)
    throw invalid(`replicas ${replicas} must be an integer of at least 1`);
  if (replicas > 1 && election === undefined) {
    throw invalid(`replicas ${replicas} need an election, or all of them write; call .withLeaderElection(…)`);
  }
  return {
    name,
    namespace,
    replicas,
    certificates,
    openshift,
    image: options.image ?? `${name}:latest`,
    ownNamespace: options.namespace === undefined && election?.namespace === undefined,
  };
}

function invalid(message: string): RuntimeError {
  return new RuntimeError('OPTION_INVALID', `manifests: ${message}`);
}
