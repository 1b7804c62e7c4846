/** Containers, their probes, resources and security settings as builder calls. */
import type {
  V1Container,
  V1ContainerPort,
  V1EnvFromSource,
  V1EnvVar,
  V1Probe,
  V1ResourceRequirements,
  V1SeccompProfile,
  V1SecurityContext,
  V1VolumeMount,
} from '../gen/core/v1.ts';
import { exact } from './exact.ts';
import { type Argument, Expression } from './expression.ts';

/** `new Container(…)…`. */
export function containerCode(container: V1Container): Expression {
  const start = new Expression('Container', [container.name, container.image])
    .call('imagePullPolicy', container.imagePullPolicy)
    .call('command', container.command)
    .call('args', container.args)
    .call('workingDir', container.workingDir);
  const named = (container.ports ?? []).reduce(withPort, start);
  const variables = container.env?.every(hasCall) === true ? container.env : []; // otherwise an edit sets them all
  const filledIn = (container.envFrom ?? []).reduce(withEnvironment, variables.reduce(withVariable, named));
  const code = (container.volumeMounts ?? [])
    .reduce(withMount, filledIn)
    .call('resources', filled(container.resources ?? {}) && resourcesCode(container.resources ?? {}))
    .call('livenessProbe', container.livenessProbe && probeCode(container.livenessProbe))
    .call('readinessProbe', container.readinessProbe && probeCode(container.readinessProbe))
    .call('startupProbe', container.startupProbe && probeCode(container.startupProbe))
    .call('securityContext', container.securityContext && securityCode(container.securityContext))
    .call('lifecycle', container.lifecycle)
    .call('restartPolicy', container.restartPolicy)
    .callIf(container.stdin === true, 'stdin')
    .callIf(container.tty === true, 'tty');
  return exact(code, container);
}

function withPort(code: Expression, { containerPort, name, ...rest }: V1ContainerPort): Expression {
  const options = filled(rest);
  return name === undefined
    ? code.call('port', containerPort, options)
    : code.call('namedPort', name, containerPort, options);
}

function hasCall({ value, valueFrom }: V1EnvVar): boolean {
  return valueFrom === undefined ? value !== undefined : valueFrom.fieldRef?.apiVersion === undefined;
}

function withVariable(code: Expression, { name, value, valueFrom }: V1EnvVar): Expression {
  const { secretKeyRef: secret, configMapKeyRef: config, fieldRef, resourceFieldRef: resource } = valueFrom ?? {};
  if (secret !== undefined) return code.call('envFromSecret', name, secret.name, secret.key, optional(secret));
  if (config !== undefined) return code.call('envFromConfigMap', name, config.name, config.key, optional(config));
  if (fieldRef !== undefined) return code.call('envFromField', name, fieldRef.fieldPath);
  if (resource !== undefined) {
    const { resource: measured, ...options } = resource;
    return code.call('envFromResource', name, measured, filled(options));
  }
  return code.call('env', name, value ?? '');
}

function withEnvironment(code: Expression, { prefix, secretRef, configMapRef }: V1EnvFromSource): Expression {
  const source = secretRef ?? configMapRef;
  const method = secretRef === undefined ? 'envAllFromConfigMap' : 'envAllFromSecret';
  return code.call(method, source?.name, filled({ prefix, optional: source?.optional }));
}

function withMount(code: Expression, { name, mountPath, readOnly, ...rest }: V1VolumeMount): Expression {
  return code.call(readOnly === true ? 'volumeMountReadonly' : 'volumeMount', name, mountPath, filled(rest));
}

function optional({ optional: may }: { readonly optional?: boolean }): object | undefined {
  return may === undefined ? undefined : { optional: may };
}

function resourcesCode(resources: V1ResourceRequirements): Expression {
  const { requests = {}, limits = {} } = resources;
  let code = new Expression('Resources');
  for (const name of ['cpu', 'memory'] as const) {
    const [request, limit] = [requests[name], limits[name]];
    if (request !== undefined && limit !== undefined) code = code.call(name, request, limit);
    else code = code.call(`${name}Request`, request).call(`${name}Limit`, limit);
  }
  for (const name of Object.keys(requests)) if (!isBasic(name)) code = code.call('request', name, requests[name]);
  for (const name of Object.keys(limits)) if (!isBasic(name)) code = code.call('limit', name, limits[name]);
  return exact(
    code.callEach(resources.claims, 'claim', ({ name }) => [name]),
    resources,
  );
}

function isBasic(resource: string): boolean {
  return resource === 'cpu' || resource === 'memory';
}

function probeCode(probe: V1Probe): Expression {
  const code = checkCode(probe)
    ?.call('initialDelay', duration(probe.initialDelaySeconds))
    .call('period', duration(probe.periodSeconds))
    .call('timeout', duration(probe.timeoutSeconds))
    .call('successThreshold', probe.successThreshold)
    .call('failureThreshold', probe.failureThreshold)
    .call('terminationGracePeriod', duration(probe.terminationGracePeriodSeconds));
  return exact(code ?? new Expression('Probe.from', [probe]), probe);
}

function checkCode({ httpGet, tcpSocket, exec, grpc }: V1Probe): Expression | undefined {
  if (httpGet !== undefined) {
    const { path = '/', port, scheme, host, httpHeaders } = httpGet;
    const headers = httpHeaders && Object.fromEntries(httpHeaders.map(({ name, value }) => [name, value]));
    return new Expression('Probe.http', [path, port, filled({ scheme, host, headers })]);
  }
  if (tcpSocket !== undefined) return new Expression('Probe.tcp', [tcpSocket.port, filled({ host: tcpSocket.host })]);
  if (exec !== undefined) return new Expression('Probe.exec', [exec.command ?? []]);
  return grpc === undefined ? undefined : new Expression('Probe.grpc', [grpc.port, filled({ service: grpc.service })]);
}

function securityCode(context: V1SecurityContext): Expression {
  const code = new Expression('SecurityContext')
    .call('runAsNonRoot', context.runAsNonRoot)
    .call('runAsUser', context.runAsUser)
    .call('runAsGroup', context.runAsGroup)
    .call('readOnlyRootFilesystem', context.readOnlyRootFilesystem)
    .call('allowPrivilegeEscalation', context.allowPrivilegeEscalation)
    .call('privileged', context.privileged)
    .call('seccomp', profile(context.seccompProfile))
    .callWith('dropCapabilities', context.capabilities?.drop)
    .callWith('addCapabilities', context.capabilities?.add);
  return exact(code, context);
}

/** A security profile as builders accept it. */
export function profile(value: V1SeccompProfile | undefined): Argument {
  return value?.type === 'Localhost' ? { localhost: value.localhostProfile } : value?.type;
}

/** Seconds as a duration string: `30s`, `5m`, `1h`. */
export function duration(seconds: number | undefined): string | undefined {
  if (seconds === undefined) return undefined;
  if (seconds >= 3600 && seconds % 3600 === 0) return `${seconds / 3600}h`;
  return seconds >= 60 && seconds % 60 === 0 ? `${seconds / 60}m` : `${seconds}s`;
}

/** The options that are given; undefined if there are none. */
export function filled(options: object): object | undefined {
  const entries = Object.entries(options).filter(([, value]) => value !== undefined);
  return entries.length === 0 ? undefined : Object.fromEntries(entries);
}
