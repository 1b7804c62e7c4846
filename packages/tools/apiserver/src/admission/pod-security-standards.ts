/**
 * The Pod Security Standards `baseline` and `restricted`: each check reports one violation, in Kubernetes' wording.
 *
 * @see https://kubernetes.io/docs/concepts/security/pod-security-standards/
 */
import type { JsonObject } from '../store/kube-object.ts';
import type { JsonValue } from '../schema/schema-node.ts';
import { objectAt, objectsAt, textAt } from '../store/read-member.ts';

export type SecurityLevel = 'privileged' | 'baseline' | 'restricted';

/** A pod, or the template of one. */
export interface SecuredPod {
  readonly spec: JsonObject;
  readonly annotations: Readonly<Record<string, string>>;
}

export interface SecurityFinding {
  readonly reason: string;
  readonly detail: string;
}

type Check = (pod: SecuredPod, containers: readonly JsonObject[]) => SecurityFinding | undefined;

interface LevelCheck {
  /** `baseline only`: `restricted` has a stricter check for the same fields. */
  readonly level: 'baseline' | 'baseline only' | 'restricted';
  /** The first minor version whose standard has it. */
  readonly since?: number;
  readonly check: Check;
}

/** The pod's violations, in Kubernetes' order. */
export function securityFindings(pod: SecuredPod, level: SecurityLevel, minor: number): SecurityFinding[] {
  if (level === 'privileged') return [];
  const containers = ['initContainers', 'containers', 'ephemeralContainers'].flatMap((list) =>
    objectsAt(pod.spec, list),
  );
  return checks.flatMap(({ level: of, since = 0, check }) => {
    const applies = level === 'restricted' ? of !== 'baseline only' : of !== 'restricted';
    return applies && minor >= since ? (check(pod, containers) ?? []) : [];
  });
}

// --- wording ------------------------------------------------------------------------------------------------------

function quoted(values: readonly string[]): string {
  return values.map((value) => JSON.stringify(value)).join(', ');
}

function counted(word: string, values: readonly unknown[]): string {
  return values.length === 1 ? word : `${word}s`;
}

function named(containers: readonly JsonObject[]): string {
  return `${counted('container', containers)} ${quoted(containers.map((container) => textAt(container, 'name')))}`;
}

function distinct(values: readonly string[]): string[] {
  return [...new Set(values)].toSorted();
}

function texts(value: JsonValue | undefined): string[] {
  return Array.isArray(value) ? value.map(String) : [];
}

// --- building blocks ----------------------------------------------------------------------------------------------

const contextOf = (owner: JsonObject): JsonObject => objectAt(owner, 'securityContext');

/** A check that reports the containers for which `isBad` holds. */
const containersThat =
  (reason: string, must: string, isBad: (context: JsonObject) => boolean): Check =>
  (_pod, containers) => {
    const bad = containers.filter((container) => isBad(contextOf(container)));
    return bad.length === 0 ? undefined : { reason, detail: `${named(bad)} must ${must}` };
  };

/** The pod itself and containers that set something forbidden. */
function setters(
  { spec }: SecuredPod,
  containers: readonly JsonObject[],
  isBad: (context: JsonObject) => boolean,
): string {
  const bad = containers.filter((container) => isBad(contextOf(container)));
  return [...(isBad(contextOf(spec)) ? ['pod'] : []), ...(bad.length === 0 ? [] : [named(bad)])].join(' and ');
}

/** Skips Linux-only checks for Windows pods. */
const onLinux =
  (check: Check): Check =>
  (pod, containers) =>
    objectAt(pod.spec, 'os')['name'] === 'windows' ? undefined : check(pod, containers);

/** Root inside a user namespace isn't root outside. */
const inHostUsers =
  (check: Check): Check =>
  (pod, containers) =>
    pod.spec['hostUsers'] === false ? undefined : check(pod, containers);

// --- checks -------------------------------------------------------------------------------------------------------

const appArmorPrefix = 'container.apparmor.security.beta.kubernetes.io/';
const isSafeProfile = (type: string): boolean => type === 'RuntimeDefault' || type === 'Localhost';

const appArmorProfile: Check = (pod, containers) => {
  const type = (context: JsonObject): string => textAt(objectAt(context, 'appArmorProfile'), 'type');
  const isBad = (context: JsonObject): boolean => type(context) !== '' && !isSafeProfile(type(context));
  const annotations = Object.entries(pod.annotations)
    .filter(([key, value]) => key.startsWith(appArmorPrefix) && !/^($|runtime\/default$|localhost\/)/.test(value))
    .map(([key, value]) => `${key}=${JSON.stringify(value)}`)
    .toSorted();
  const contexts = [pod.spec, ...containers].map(contextOf).filter(isBad);
  const values = [...distinct(contexts.map(type)), ...annotations];
  if (values.length === 0) return undefined;
  const who = [setters(pod, containers, isBad), annotations.length === 0 ? '' : counted('annotation', annotations)];
  const detail = `${who.filter((one) => one !== '').join(' and ')} must not set AppArmor profile type to ${quoted(values)}`;
  return { reason: counted('forbidden AppArmor profile', values), detail };
};

const defaultCapabilities = new Set(
  'AUDIT_WRITE CHOWN DAC_OVERRIDE FOWNER FSETID KILL MKNOD NET_BIND_SERVICE SETFCAP SETGID SETPCAP SETUID SYS_CHROOT'.split(
    ' ',
  ),
);

function addedBeyond(allowed: ReadonlySet<string>, containers: readonly JsonObject[]): string {
  const added = (container: JsonObject): string[] =>
    texts(objectAt(contextOf(container), 'capabilities')['add']).filter((name) => !allowed.has(name));
  const bad = containers.filter((container) => added(container).length > 0);
  const names = quoted(distinct(bad.flatMap(added)));
  return bad.length === 0 ? '' : `${named(bad)} must not include ${names} in securityContext.capabilities.add`;
}

const baselineCapabilities: Check = (_pod, containers) => {
  const detail = addedBeyond(defaultCapabilities, containers);
  return detail === '' ? undefined : { reason: 'non-default capabilities', detail };
};

const restrictedCapabilities: Check = (_pod, containers) => {
  const keeping = containers.filter(
    (container) => !texts(objectAt(contextOf(container), 'capabilities')['drop']).includes('ALL'),
  );
  const drop = keeping.length === 0 ? '' : `${named(keeping)} must set securityContext.capabilities.drop=["ALL"]`;
  const details = [drop, addedBeyond(new Set(['NET_BIND_SERVICE']), containers)].filter((detail) => detail !== '');
  return details.length === 0 ? undefined : { reason: 'unrestricted capabilities', detail: details.join('; ') };
};

const hostNamespaces: Check = ({ spec }) => {
  const shared = ['hostNetwork', 'hostPID', 'hostIPC'].filter((name) => spec[name] === true);
  const detail = shared.map((name) => `${name}=true`).join(', ');
  return shared.length === 0 ? undefined : { reason: 'host namespaces', detail };
};

const hostPathVolumes: Check = ({ spec }) => {
  const names = objectsAt(spec, 'volumes')
    .filter((volume) => volume['hostPath'] !== undefined)
    .map((volume) => textAt(volume, 'name'));
  if (names.length === 0) return undefined;
  return { reason: 'hostPath volumes', detail: `${counted('volume', names)} ${quoted(names)}` };
};

const hostPorts: Check = (_pod, containers) => {
  const ports = (container: JsonObject): string[] =>
    objectsAt(container, 'ports').flatMap(({ hostPort }) =>
      typeof hostPort === 'number' && hostPort > 0 ? `${hostPort}` : [],
    );
  const bad = containers.filter((container) => ports(container).length > 0);
  const all = distinct(bad.flatMap(ports));
  if (bad.length === 0) return undefined;
  const verb = bad.length === 1 ? 'uses' : 'use';
  return { reason: 'hostPort', detail: `${named(bad)} ${verb} ${counted('hostPort', all)} ${all.join(', ')}` };
};

const probeHosts: Check = (_pod, containers) => {
  const hosts = (container: JsonObject): string[] => {
    const probes = ['livenessProbe', 'readinessProbe', 'startupProbe'].map((name) => objectAt(container, name));
    const hooks = ['postStart', 'preStop'].map((name) => objectAt(container, 'lifecycle', name));
    return [...probes, ...hooks]
      .flatMap((handler) => ['httpGet', 'tcpSocket'].map((name) => textAt(objectAt(handler, name), 'host')))
      .filter((host) => host !== '');
  };
  const bad = containers
    .filter((container) => hosts(container).length > 0)
    .toSorted((a, b) => (textAt(a, 'name') < textAt(b, 'name') ? -1 : 1));
  if (bad.length === 0) return undefined;
  const all = distinct(bad.flatMap(hosts));
  const what = counted('probe or lifecycle host', all);
  const detail = `${named(bad)} ${bad.length === 1 ? 'uses' : 'use'} ${what} ${quoted(all)}`;
  return { reason: 'probe or lifecycle host', detail };
};

const procMount: Check = (pod, containers) => {
  const type = (container: JsonObject): string => textAt(contextOf(container), 'procMount');
  const bad = containers.filter((container) => !['', 'Default'].includes(type(container)));
  const detail = `${named(bad)} must not set securityContext.procMount to ${quoted(distinct(bad.map(type)))}`;
  return bad.length === 0 ? undefined : { reason: 'procMount', detail };
};

const safeVolumes = new Set(
  'name configMap csi downwardAPI emptyDir ephemeral image persistentVolumeClaim projected secret'.split(' '),
);

const restrictedVolumes: Check = ({ spec }) => {
  const typeOf = (volume: JsonObject): string[] => Object.keys(volume).filter((name) => !safeVolumes.has(name));
  const bad = objectsAt(spec, 'volumes').filter((volume) => typeOf(volume).length > 0);
  if (bad.length === 0) return undefined;
  const names = bad.map((volume) => textAt(volume, 'name'));
  const types = distinct(bad.flatMap(typeOf));
  const verb = bad.length === 1 ? 'uses' : 'use';
  const detail = `${counted('volume', names)} ${quoted(names)} ${verb} ${counted('restricted volume type', types)} ${quoted(types)}`;
  return { reason: 'restricted volume types', detail };
};

const runAsNonRoot: Check = (pod, containers) => {
  const reason = 'runAsNonRoot != true';
  const who = setters(pod, containers, (context) => context['runAsNonRoot'] === false);
  if (who !== '') return { reason, detail: `${who} must not set securityContext.runAsNonRoot=false` };
  if (contextOf(pod.spec)['runAsNonRoot'] === true) return undefined;
  const silent = containers.filter((container) => contextOf(container)['runAsNonRoot'] !== true);
  if (silent.length === 0) return undefined;
  return { reason, detail: `pod or ${named(silent)} must set securityContext.runAsNonRoot=true` };
};

const runAsUser: Check = (pod, containers) => {
  const who = setters(pod, containers, (context) => context['runAsUser'] === 0);
  return who === '' ? undefined : { reason: 'runAsUser=0', detail: `${who} must not set runAsUser=0` };
};

const safeSeLinuxTypes = new Set(['', 'container_t', 'container_init_t', 'container_kvm_t', 'container_engine_t']);

const seLinuxOptions: Check = (pod, containers) => {
  const options = (context: JsonObject): JsonObject => objectAt(context, 'seLinuxOptions');
  const isBad = (context: JsonObject): boolean => {
    const { user = '', role = '' } = options(context);
    return !safeSeLinuxTypes.has(textAt(options(context), 'type')) || user !== '' || role !== '';
  };
  const bad = [pod.spec, ...containers].map(contextOf).filter(isBad).map(options);
  if (bad.length === 0) return undefined;
  const types = distinct(bad.map((one) => textAt(one, 'type')).filter((type) => !safeSeLinuxTypes.has(type)));
  const details = [
    ...(types.length === 0 ? [] : [`${counted('type', types)} ${quoted(types)}`]),
    ...['user', 'role']
      .filter((name) => bad.some((one) => textAt(one, name) !== ''))
      .map((name) => `${name} may not be set`),
  ];
  const detail = `${setters(pod, containers, isBad)} set forbidden securityContext.seLinuxOptions: ${details.join('; ')}`;
  return { reason: 'seLinuxOptions', detail };
};

const seccompType = (context: JsonObject): string => textAt(objectAt(context, 'seccompProfile'), 'type');

const baselineSeccomp: Check = (pod, containers) => {
  const isBad = (context: JsonObject): boolean => seccompType(context) !== '' && !isSafeProfile(seccompType(context));
  const who = setters(pod, containers, isBad);
  if (who === '') return undefined;
  const types = distinct([pod.spec, ...containers].map(contextOf).filter(isBad).map(seccompType));
  const detail = `${who} must not set securityContext.seccompProfile.type to ${quoted(types)}`;
  return { reason: 'seccompProfile', detail };
};

const restrictedSeccomp: Check = (pod, containers) => {
  const explicit = baselineSeccomp(pod, containers);
  if (explicit !== undefined || seccompType(contextOf(pod.spec)) !== '') return explicit;
  const silent = containers.filter((container) => seccompType(contextOf(container)) === '');
  if (silent.length === 0) return undefined;
  const detail = `pod or ${named(silent)} must set securityContext.seccompProfile.type to "RuntimeDefault" or "Localhost"`;
  return { reason: 'seccompProfile', detail };
};

const safeSysctls = new Set([
  'kernel.shm_rmid_forced',
  'net.ipv4.ip_local_port_range',
  'net.ipv4.ip_local_reserved_ports',
  'net.ipv4.ip_unprivileged_port_start',
  'net.ipv4.ping_group_range',
  'net.ipv4.tcp_fin_timeout',
  'net.ipv4.tcp_keepalive_intvl',
  'net.ipv4.tcp_keepalive_probes',
  'net.ipv4.tcp_keepalive_time',
  'net.ipv4.tcp_rmem',
  'net.ipv4.tcp_syncookies',
  'net.ipv4.tcp_wmem',
]);

const sysctls: Check = ({ spec }) => {
  const names = objectsAt(contextOf(spec), 'sysctls').map((sysctl) => textAt(sysctl, 'name'));
  const bad = names.filter((name) => !safeSysctls.has(name));
  return bad.length === 0 ? undefined : { reason: 'forbidden sysctls', detail: bad.join(', ') };
};

const windowsHostProcess: Check = (pod, containers) => {
  const who = setters(pod, containers, (context) => objectAt(context, 'windowsOptions')['hostProcess'] === true);
  const detail = `${who} must not set securityContext.windowsOptions.hostProcess=true`;
  return who === '' ? undefined : { reason: 'hostProcess', detail };
};

const checks: readonly LevelCheck[] = [
  {
    level: 'restricted',
    check: onLinux(
      containersThat(
        'allowPrivilegeEscalation != false',
        'set securityContext.allowPrivilegeEscalation=false',
        (context) => context['allowPrivilegeEscalation'] !== false,
      ),
    ),
  },
  { level: 'baseline', check: appArmorProfile },
  { level: 'baseline only', check: baselineCapabilities },
  { level: 'restricted', since: 22, check: onLinux(restrictedCapabilities) },
  { level: 'baseline', check: hostNamespaces },
  { level: 'baseline only', check: hostPathVolumes },
  { level: 'baseline', check: hostPorts },
  { level: 'baseline', since: 34, check: probeHosts },
  {
    level: 'baseline',
    check: containersThat(
      'privileged',
      'not set securityContext.privileged=true',
      (context) => context['privileged'] === true,
    ),
  },
  { level: 'baseline', check: inHostUsers(procMount) },
  { level: 'restricted', check: restrictedVolumes },
  { level: 'restricted', check: inHostUsers(runAsNonRoot) },
  { level: 'restricted', since: 23, check: inHostUsers(runAsUser) },
  { level: 'baseline', check: seLinuxOptions },
  { level: 'baseline only', check: baselineSeccomp },
  { level: 'restricted', since: 19, check: onLinux(restrictedSeccomp) },
  { level: 'baseline', check: sysctls },
  { level: 'baseline', check: windowsHostProcess },
];
