/**
 * The *restricted* Pod Security Standard, which the lint rule `pod-security-restricted` checks. `.restricted()` sets the fields
 * that it requires. This is the standard of Kubernetes 1.37.
 *
 * @see https://kubernetes.io/docs/concepts/security/pod-security-standards/#restricted
 */
import { readAt } from '../edit/field-path.ts';
import type {
  V1Container,
  V1LifecycleHandler,
  V1PodSecurityContext,
  V1PodSpec,
  V1SecurityContext,
} from '../gen/core/v1.ts';

const volumeTypes = new Set(
  'configMap csi downwardAPI emptyDir ephemeral image persistentVolumeClaim projected secret'.split(' '),
);

const safeSysctls = new Set([
  'kernel.shm_rmid_forced',
  'net.ipv4.ip_local_port_range',
  'net.ipv4.ip_unprivileged_port_start',
  'net.ipv4.tcp_syncookies',
  'net.ipv4.ping_group_range',
  'net.ipv4.ip_local_reserved_ports',
  'net.ipv4.tcp_keepalive_time',
  'net.ipv4.tcp_fin_timeout',
  'net.ipv4.tcp_keepalive_intvl',
  'net.ipv4.tcp_keepalive_probes',
  'net.ipv4.tcp_rmem',
  'net.ipv4.tcp_wmem',
  'net.ipv4.tcp_slow_start_after_idle',
  'net.ipv4.tcp_notsent_lowat',
]);

const selinuxTypes = new Set(['container_t', 'container_init_t', 'container_kvm_t', 'container_engine_t']);

const appArmorPrefix = 'container.apparmor.security.beta.kubernetes.io/';

/** Receives the path of a forbidden field, and the fix. */
type Deny = (path: string, message: string) => void;

/** Reports what Pod Security admission at level *restricted* would deny; `path` is that of `spec`. */
export function checkRestrictedPod(spec: Partial<V1PodSpec>, path: string, deny: Deny): void {
  checkPod(spec, path, deny);
  for (const list of ['initContainers', 'containers', 'ephemeralContainers'] as const) {
    for (const [index, container] of (spec[list] ?? []).entries()) {
      checkContainer(container, `${path}.${list}[${index}]`, spec, deny);
    }
  }
}

/** The same for the annotations of the pod whose spec is at `podPath` of `owner`. */
export function checkRestrictedAnnotations(owner: object, podPath: string, deny: Deny): void {
  const keys = [...podPath.split('.').slice(0, -1), 'metadata', 'annotations'];
  for (const [key, profile] of Object.entries(readAt(owner, keys) ?? {})) {
    if (!key.startsWith(appArmorPrefix) || /^($|runtime\/default$|localhost\/)/.test(String(profile ?? ''))) continue;
    deny(`${keys.join('.')}[${key}]`, 'must be runtime/default or localhost/PROFILE');
  }
}

function checkPod(spec: Partial<V1PodSpec>, path: string, deny: Deny): void {
  for (const field of ['hostNetwork', 'hostPID', 'hostIPC'] as const) {
    if (spec[field] === true) deny(`${path}.${field}`, 'shares a namespace of the host; remove it');
  }
  spec.volumes?.forEach(({ name, ...sources }, index) => {
    for (const type of Object.keys(sources)) {
      if (!volumeTypes.has(type)) deny(`${path}.volumes[${index}]`, `volume ${name} of type ${type} is not allowed`);
    }
  });
  spec.securityContext?.sysctls?.forEach(({ name }, index) => {
    if (!safeSysctls.has(name)) deny(`${path}.securityContext.sysctls[${index}]`, `${name} is not a safe sysctl`);
  });
  checkIdentity(spec.securityContext ?? {}, `${path}.securityContext`, spec, deny);
}

/** In a user namespace, the root of a container is not the root of the node. */
export function mayRunAsRoot({ hostUsers }: Partial<V1PodSpec>): boolean {
  return hostUsers === false;
}

/** The settings that neither a pod nor a container may have. */
function checkIdentity(
  context: V1PodSecurityContext & V1SecurityContext,
  path: string,
  spec: Partial<V1PodSpec>,
  deny: Deny,
): void {
  if (!mayRunAsRoot(spec)) {
    if (context.runAsNonRoot === false) deny(`${path}.runAsNonRoot`, 'must be true');
    if (context.runAsUser === 0) deny(`${path}.runAsUser`, 'user 0 is root');
  }
  if (context.seccompProfile?.type === 'Unconfined') {
    deny(`${path}.seccompProfile.type`, 'must be RuntimeDefault or Localhost');
  }
  if (context.appArmorProfile?.type === 'Unconfined') {
    deny(`${path}.appArmorProfile.type`, 'must be RuntimeDefault or Localhost');
  }
  const { type, user, role } = context.seLinuxOptions ?? {};
  if (type && !selinuxTypes.has(type)) {
    deny(`${path}.seLinuxOptions.type`, `must be one of ${[...selinuxTypes].join(', ')}`);
  }
  if (user || role) deny(`${path}.seLinuxOptions`, 'may have neither user nor role');
}

function checkContainer(container: V1Container, path: string, spec: Partial<V1PodSpec>, deny: Deny): void {
  const pod = spec.securityContext ?? {};
  const context = container.securityContext ?? {};
  const here = `${path}.securityContext`;
  if (context.privileged === true) deny(`${here}.privileged`, 'must not be true');
  if (context.allowPrivilegeEscalation !== false) deny(`${here}.allowPrivilegeEscalation`, 'must be false');
  checkIdentity(context, here, spec, deny);
  if ((context.runAsNonRoot ?? pod.runAsNonRoot) === undefined && !mayRunAsRoot(spec))
    deny(`${here}.runAsNonRoot`, 'must be true');
  if ((context.seccompProfile ?? pod.seccompProfile)?.type === undefined) {
    deny(`${here}.seccompProfile`, 'must be RuntimeDefault or Localhost');
  }
  checkCapabilities(context.capabilities ?? {}, `${here}.capabilities`, deny);
  if (context.procMount !== undefined && context.procMount !== 'Default') deny(`${here}.procMount`, 'must be Default');
  container.ports?.forEach(({ hostPort }, index) => {
    if (hostPort !== undefined && hostPort !== 0)
      deny(`${path}.ports[${index}].hostPort`, 'host ports are not allowed');
  });
  const { livenessProbe, readinessProbe, startupProbe, lifecycle } = container;
  const handlers: Readonly<Record<string, V1LifecycleHandler | undefined>> = {
    livenessProbe,
    readinessProbe,
    startupProbe,
    'lifecycle.postStart': lifecycle?.postStart,
    'lifecycle.preStop': lifecycle?.preStop,
  };
  for (const [name, handler] of Object.entries(handlers)) {
    for (const action of ['httpGet', 'tcpSocket'] as const) {
      if (handler?.[action]?.host) deny(`${path}.${name}.${action}.host`, 'must not set host; remove it');
    }
  }
}

function checkCapabilities(
  { add = [], drop = [] }: { readonly add?: readonly string[]; readonly drop?: readonly string[] },
  path: string,
  deny: Deny,
): void {
  if (!drop.includes('ALL')) deny(`${path}.drop`, 'must contain ALL');
  for (const capability of add) {
    if (capability !== 'NET_BIND_SERVICE')
      deny(`${path}.add`, `${capability} is not allowed; only NET_BIND_SERVICE is`);
  }
}
