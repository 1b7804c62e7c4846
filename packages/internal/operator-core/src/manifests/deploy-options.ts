/** The options of `operator.manifests()`, and how they combine with the operator's own settings. */
import type {
  V1Affinity,
  V1EnvFromSource,
  V1EnvVar,
  V1LocalObjectReference,
  V1ResourceRequirements,
  V1Toleration,
  V1Volume,
  V1VolumeMount,
} from '@k8sop/builders/k8s/core/v1';
import { parseQuantity } from '@k8sop/builders/internal/quantity';
import { isDns1035Label, isDnsLabel, isDnsSubdomain, isQualifiedName } from '@k8sop/builders/internal/syntax';
import type { CertificateSource } from '@k8sop/leader-election';
import { RuntimeError } from '@k8sop/runtime';
import type { Contributor } from '@k8sop/runtime/internal';
import { defaultProbePort, type DeployedSpec, type ProcessSettings } from '../operator-settings.ts';
import { defaultName } from '../workload-name.ts';

/** Options of `.manifests()`: the image, the namespace and the settings of the pods. */
export interface DeployOptions {
  /**
   * Name of the workload, its service account and its roles.
   * @default the name of `.deployAs()`, otherwise that of the leader election, otherwise such as 'webapp-operator', or
   * 'webapp-dns-operator' with `.named('dns')`
   *
   * @example
   * name: 'webapps'
   */
  readonly name?: string;
  /**
   * Image of the pods.
   * @default the name, with the tag `latest`
   *
   * @example
   * image: 'registry.example.com/webapps:1.0.0'
   */
  readonly image?: string;
  /**
   * An existing namespace for the pods.
   * @default a new one with the operator's name, which the manifests create
   *
   * @example
   * namespace: 'operators'
   */
  readonly namespace?: string;
  /**
   * Number of pods. More than one needs `.withLeaderElection()`, unless the operator consists of webhooks alone.
   * @default 3 with `RaftConfig`, 2 with `LeaseElection` or webhooks, otherwise 1
   *
   * @example
   * replicas: 5
   */
  readonly replicas?: number;
  /**
   * Source of the Raft peers' certificates: `secret` (you create the Secret `<name>-tls`), `managed` (the replicas do), or `cert-manager`,
   * which then also issues the webhooks' certificates. Otherwise the operator manages those itself.
   * @default that of `RaftConfig`: 'managed', or 'secret' with `.tls()`
   *
   * @example
   * certificates: 'cert-manager'
   */
  readonly certificates?: CertificateSource;
  /**
   * The cluster's DNS domain, for the names in generated certificates.
   * @default that of `RaftConfig`, otherwise 'cluster.local'
   *
   * @example
   * clusterDomain: 'cluster.example'
   */
  readonly clusterDomain?: string;
  /**
   * With `RaftConfig`: the size of each replica's volume.
   * @default '1Gi'
   *
   * @example
   * volumeSize: '2Gi'
   */
  readonly volumeSize?: string;
  /**
   * With `RaftConfig`: the StorageClass of the volumes.
   * @default the cluster's default class
   *
   * @example
   * storageClass: 'fast'
   */
  readonly storageClass?: string;
  /**
   * The pods' port for webhooks. Private GKE clusters admit only 10250 and 443 from the control plane.
   * @default 9443
   *
   * @example
   * webhookPort: 10250
   */
  readonly webhookPort?: number;
  /**
   * Runs the pods in their node's network, for a control plane that cannot reach pods, such as EKS with another CNI. Each pod then needs
   * its own node, and its namespace the Pod Security level `privileged`.
   * @default false
   *
   * @example
   * hostNetwork: true
   */
  readonly hostNetwork?: boolean;
  /**
   * Omits user and group ids, because OpenShift assigns them from the namespace's range.
   * @default false
   *
   * @example
   * openshift: true
   */
  readonly openshift?: boolean;
  /**
   * Adds a PodMonitor and alerts for the Prometheus operator, and a Grafana dashboard.
   * @default false
   *
   * @example
   * monitoring: true
   */
  readonly monitoring?: boolean;
  /**
   * Labels by which Prometheus selects the PodMonitor and the alerts. Implies `monitoring`.
   *
   * @example
   * monitoringLabels: { release: 'prometheus' }
   */
  readonly monitoringLabels?: Readonly<Record<string, string>>;
  /**
   * Environment variables, as a record or as in a container. One with the name of a generated variable replaces it.
   *
   * @example
   * env: { K8SOP_LOG_LEVEL: 'debug' }
   */
  readonly env?: Readonly<Record<string, string>> | readonly V1EnvVar[];
  /**
   * Secrets and ConfigMaps whose keys become environment variables.
   *
   * @example
   * envFrom: [{ secretRef: { name: 'registry' } }]
   */
  readonly envFrom?: readonly V1EnvFromSource[];
  /**
   * Replaces the container's resources.
   * @default requests of 100m CPU and 128Mi (250m and 256Mi with `RaftConfig`), and a limit of 512Mi
   *
   * @example
   * resources: { requests: { cpu: '250m', memory: '512Mi' }, limits: { memory: '1Gi' } }
   */
  readonly resources?: V1ResourceRequirements;
  /**
   * Labels that a node must have to run the pods.
   *
   * @example
   * nodeSelector: { 'kubernetes.io/arch': 'amd64' }
   */
  readonly nodeSelector?: Readonly<Record<string, string>>;
  /**
   * Node taints that the pods tolerate.
   *
   * @example
   * tolerations: [{ key: 'dedicated', value: 'operators', effect: 'NoSchedule' }]
   */
  readonly tolerations?: readonly V1Toleration[];
  /**
   * Node and pod affinity of the pods.
   *
   * @example
   * affinity: {
   *   podAntiAffinity: {
   *     requiredDuringSchedulingIgnoredDuringExecution: [{ topologyKey: 'kubernetes.io/hostname', labelSelector: { matchLabels: { app: 'db' } } }],
   *   },
   * }
   */
  readonly affinity?: V1Affinity;
  /**
   * Secrets with registry credentials.
   *
   * @example
   * imagePullSecrets: [{ name: 'registry' }]
   */
  readonly imagePullSecrets?: readonly V1LocalObjectReference[];
  /**
   * Annotations of the pods.
   *
   * @example
   * podAnnotations: { 'example.com/team': 'shop' }
   */
  readonly podAnnotations?: Readonly<Record<string, string>>;
  /**
   * Annotations of the service account, as for a cloud identity.
   *
   * @example
   * serviceAccountAnnotations: { 'eks.amazonaws.com/role-arn': 'arn:aws:iam::111122223333:role/webapps' }
   */
  readonly serviceAccountAnnotations?: Readonly<Record<string, string>>;
  /**
   * Volumes in addition to the generated ones.
   *
   * @example
   * extraVolumes: [{ name: 'scratch', emptyDir: { sizeLimit: '100Mi' } }]
   */
  readonly extraVolumes?: readonly V1Volume[];
  /**
   * Mounts in addition to the generated ones. The root file system is read-only.
   *
   * @example
   * extraVolumeMounts: [{ name: 'scratch', mountPath: '/scratch' }]
   */
  readonly extraVolumeMounts?: readonly V1VolumeMount[];
  /**
   * Receives each warning about applying the manifests. `k8sop manifests` prints them.
   *
   * @example
   * onWarning: (message) => console.warn(message)
   */
  readonly onWarning?: (message: string) => void;
}

/** The options with their defaults, and the operator's settings that affect its pods. */
export interface Deployment extends DeployOptions {
  readonly name: string;
  readonly image: string;
  readonly namespace: string;
  /** The manifests create the namespace. */
  readonly ownNamespace: boolean;
  readonly replicas: number;
  readonly certificates: CertificateSource;
  readonly openshift: boolean;
  readonly hostNetwork: boolean;
  readonly monitoring: boolean;
  readonly env: readonly V1EnvVar[];
  /** Undefined if the kubelet cannot reach a probe server. */
  readonly probePort: number | undefined;
  readonly drainTimeoutMs: number | undefined;
}

type Defaults = NonNullable<Contributor['defaults']>;

/** Container ports, probes and the NetworkPolicy are generated from the calls, so these variables would contradict them. */
const portVariables: Readonly<Record<string, string>> = {
  K8SOP_PROBE_PORT: '.probes({ port })',
  K8SOP_RAFT_PORT: '.port() of RaftConfig',
};

/** @throws RuntimeError `OPTION_INVALID` naming the option and its fix. */
export function resolveDeployment(
  options: DeployOptions,
  spec: Pick<DeployedSpec, 'kind' | 'label'>,
  election: Contributor | undefined,
  others: readonly Contributor[],
  { probes = {}, drainTimeoutMs }: ProcessSettings,
  reconciles: boolean,
): Deployment {
  const defaultOf = <K extends keyof Defaults>(option: K): Defaults[K] =>
    [election, ...others].map((part) => part?.defaults?.[option]).find((value) => value !== undefined);
  const name = options.name ?? defaultOf('name') ?? defaultName(spec);
  const required = defaultOf('namespace');
  const namespace = options.namespace ?? required ?? name;
  const {
    // Replicas that reconcile need an election, so only it can ask for more than one.
    replicas = (reconciles ? election?.defaults?.replicas : defaultOf('replicas')) ?? 1,
    certificates = defaultOf('certificates') ?? 'secret',
    openshift = false,
    hostNetwork = false,
    monitoring = options.monitoringLabels !== undefined,
  } = options;
  if (name.length > 52 || !isDns1035Label(name)) {
    throw invalid(`name ${JSON.stringify(name)} must have at most 52 of a-z, 0-9 and "-", and begin with a letter`);
  }
  if (!isDnsLabel(namespace)) {
    throw invalid(`namespace ${JSON.stringify(namespace)} must have at most 63 of a-z, 0-9 and inner "-"`);
  }
  if (options.image !== undefined && !/^\S+$/.test(options.image)) {
    throw invalid(
      `image ${JSON.stringify(options.image)} must not contain whitespace, as in "registry.example.com/shop:1"`,
    );
  }
  if (required !== undefined && required !== namespace) {
    throw invalid(
      `namespace ${JSON.stringify(namespace)} differs from the leader election's, ${JSON.stringify(required)}; omit one of them`,
    );
  }
  if (!Number.isInteger(replicas) || replicas < 1)
    throw invalid(`replicas ${replicas} must be an integer of at least 1`);
  if (replicas > 1 && election === undefined && reconciles) {
    throw invalid(
      `replicas ${replicas} need .withLeaderElection(…), which adds standbys and rolling updates; call it, or use 1 replica`,
    );
  }
  if (!['secret', 'managed', 'cert-manager'].includes(certificates)) {
    throw invalid(`certificates ${JSON.stringify(certificates)} must be "secret", "managed" or "cert-manager"`);
  }
  if (options.clusterDomain !== undefined && !isDnsSubdomain(options.clusterDomain)) {
    throw invalid(`clusterDomain ${JSON.stringify(options.clusterDomain)} must be a DNS name, as in "cluster.local"`);
  }
  for (const [key, value] of Object.entries(options.monitoringLabels ?? {})) {
    if (isQualifiedName(key) && (value === '' || (isQualifiedName(value) && !value.includes('/')))) continue;
    throw invalid(
      `monitoring label ${JSON.stringify(`${key}=${value}`)} is invalid; write it as in "release=prometheus"`,
    );
  }
  const isReachable = probes !== false && !/^(localhost|127\.[\d.]+|::1)$/.test(probes.host ?? '');
  if (monitoring && !isReachable) {
    throw invalid(
      'monitoring needs a probe port that Prometheus can reach; remove .probes(false) or its loopback host',
    );
  }
  // A free port cannot be declared in a pod, so the variable, which overrides the call, fixes it.
  const isAnyPort = isReachable && probes.port === 0;
  const fixedPort = isAnyPort ? [{ name: 'K8SOP_PROBE_PORT', value: String(defaultProbePort) }] : [];
  return {
    ...options,
    monitoring,
    env: [...fixedPort, ...variablesOf(options.env)],
    probePort: isReachable ? probes.port || defaultProbePort : undefined,
    drainTimeoutMs,
    name,
    namespace,
    replicas,
    certificates,
    openshift,
    hostNetwork,
    image: options.image ?? `${name}:latest`,
    ownNamespace: options.namespace === undefined && required === undefined,
  };
}

function assertVolumeSize(volumeSize: string): void {
  const setting = `volumeSize ${JSON.stringify(volumeSize)}`;
  const size = parseQuantity(String(volumeSize));
  if (size === undefined || size.amount <= 0n) throw invalid(`${setting} must be a positive quantity, as in "2Gi"`);
  const bytes = Number(size.amount) * 10 ** size.exponent;
  if (bytes < 1e6) throw invalid(`${setting} is less than 1M (${bytes} bytes); use Mi or Gi, as in "500Mi"`);
}

/** @throws RuntimeError `OPTION_INVALID` */
export function assertVolume({ volumeSize, storageClass }: DeployOptions, hasVolumes: boolean): void {
  if (!hasVolumes && (volumeSize ?? storageClass) !== undefined) {
    throw invalid('volumeSize and storageClass need RaftConfig, because only its pods have volumes; omit them');
  }
  if (volumeSize !== undefined) assertVolumeSize(volumeSize);
  if (storageClass !== undefined && !isDnsSubdomain(storageClass)) {
    throw invalid(
      `storageClass ${JSON.stringify(storageClass)} must name a StorageClass; omit it for the default class`,
    );
  }
}

function variablesOf(env: DeployOptions['env'] = []): readonly V1EnvVar[] {
  const variables: readonly V1EnvVar[] = Array.isArray(env)
    ? env
    : Object.entries(env).map(([name, value]) => ({ name, value }));
  for (const { name } of variables) {
    if (Object.hasOwn(portVariables, name))
      throw invalid(`env ${name} cannot be set; call ${portVariables[name]} instead`);
  }
  return variables;
}

function invalid(message: string): RuntimeError {
  return new RuntimeError('OPTION_INVALID', `manifests: ${message}`);
}
