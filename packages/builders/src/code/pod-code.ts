/** The calls common to all kinds with pods: containers, volumes, pod settings, labels. */
import type {
  V1PodSecurityContext,
  V1PodSpec,
  V1PodTemplateSpec,
  V1Toleration,
  V1TopologySpreadConstraint,
  V1Volume,
} from '../gen/core/v1.ts';
import type { KubeObject } from '../kinds/kind.ts';
import { containerCode, duration, filled, profile } from './container-code.ts';
import { exact } from './exact.ts';
import { type Argument, Expression } from './expression.ts';

/** Adds the calls for the template's pods. */
export function withPods(code: Expression, { spec }: V1PodTemplateSpec): Expression {
  if (spec === undefined) return code;
  const settings = code
    .call('serviceAccount', spec.serviceAccountName)
    .callEach(spec.imagePullSecrets, 'imagePullSecret', ({ name }) => [name])
    .callEach(Object.entries(spec.nodeSelector ?? {}), 'nodeSelector', (entry) => entry)
    .callEach(spec.tolerations, 'toleration', (toleration) => [tolerationOptions(toleration)])
    .call('affinity', spec.affinity)
    .callEach(spec.topologySpreadConstraints, 'topologySpread', spreadArguments)
    .call('priorityClass', spec.priorityClassName)
    .callEach(spec.hostAliases, 'hostAlias', ({ ip, hostnames }) => [ip, hostnames])
    .call('enableServiceLinks', spec.enableServiceLinks)
    .call('hostPID', spec.hostPID)
    .call('hostIPC', spec.hostIPC)
    .call('hostNetwork', spec.hostNetwork)
    .call('dnsPolicy', spec.dnsPolicy)
    .call('terminationGracePeriod', duration(spec.terminationGracePeriodSeconds))
    .call('automountToken', spec.automountServiceAccountToken)
    .call('podSecurityContext', spec.securityContext && securityCode(spec.securityContext));
  return withContainers(settings, spec).callEach(spec.volumes, 'volume', (volume) => [volumeCode(volume)]);
}

function withContainers(code: Expression, { initContainers, containers }: V1PodSpec): Expression {
  const first = (initContainers ?? []).reduce((before, container) => {
    const { restartPolicy, ...sidecar } = container;
    return restartPolicy === 'Always'
      ? before.call('sidecar', containerCode(sidecar))
      : before.call('initContainer', containerCode(container));
  }, code);
  return first.callEach(containers, 'container', (container) => [containerCode(container)]);
}

/** Adds the labels that object and pods have beyond those that follow from the selector. */
export function withPodLabels(
  code: Expression,
  object: KubeObject,
  template: V1PodTemplateSpec,
  derived: Readonly<Record<string, string>>,
): Expression {
  const { labels: ofPods = {}, annotations } = template.metadata ?? {};
  const own = without(object.metadata.labels ?? {}, derived);
  const ofObject = without(own, ofPods);
  const shared = without(own, ofObject);
  return code
    .call('labels', filled(shared))
    .call('workloadLabels', filled(ofObject))
    .call('podLabels', filled(without(ofPods, { ...derived, ...shared })))
    .call('podAnnotations', annotations);
}

function without(
  labels: Readonly<Record<string, string>>,
  taken: Readonly<Record<string, string>>,
): Readonly<Record<string, string>> {
  return Object.fromEntries(Object.entries(labels).filter(([key, value]) => taken[key] !== value));
}

/** Selectors with expressions are left out: the comparison with the original adds them. */
function spreadArguments(constraint: V1TopologySpreadConstraint): readonly Argument[] {
  const { topologyKey, labelSelector, maxSkew, whenUnsatisfiable, ...rest } = constraint;
  const options = {
    maxSkew: maxSkew === 1 ? undefined : maxSkew,
    whenUnsatisfiable: whenUnsatisfiable === 'DoNotSchedule' ? undefined : whenUnsatisfiable,
    selector: labelSelector?.matchExpressions === undefined ? labelSelector?.matchLabels : undefined,
    ...rest,
  };
  return [topologyKey, filled(options)];
}

function tolerationOptions({ tolerationSeconds, ...rest }: V1Toleration): object {
  return { ...rest, ...filled({ tolerationSeconds: duration(tolerationSeconds) }) };
}

function securityCode(context: V1PodSecurityContext): Expression {
  const code = new Expression('PodSecurityContext')
    .call('runAsNonRoot', context.runAsNonRoot)
    .call('runAsUser', context.runAsUser)
    .call('runAsGroup', context.runAsGroup)
    .call('fsGroup', context.fsGroup)
    .call('fsGroupChangePolicy', context.fsGroupChangePolicy)
    .callWith('supplementalGroups', context.supplementalGroups)
    .callEach(context.sysctls, 'sysctl', ({ name, value }) => [name, value])
    .call('seccomp', profile(context.seccompProfile));
  return exact(code, context);
}

/** Volumes of kinds without a factory, or with settings that it does not accept, stay plain objects. */
function volumeCode(volume: V1Volume): Expression {
  const { name, emptyDir, secret, configMap, persistentVolumeClaim: claim, hostPath, nfs } = volume;
  const make = (maker: string, ...args: readonly Argument[]): Expression => {
    return exact(new Expression(`Volume.${maker}`, [name, ...args]), volume);
  };
  if (emptyDir?.medium === 'Memory') return make('emptyDirMemory', filled({ sizeLimit: emptyDir.sizeLimit }));
  if (emptyDir !== undefined) return make('emptyDir', filled({ sizeLimit: emptyDir.sizeLimit }));
  if (secret !== undefined) return make('secret', secret.secretName, filesOptions(secret));
  if (configMap !== undefined) return make('configMap', configMap.name, filesOptions(configMap));
  if (claim !== undefined) return make('pvc', claim.claimName, filled({ readOnly: claim.readOnly }));
  if (hostPath !== undefined) return make('hostPath', hostPath.path, filled({ type: hostPath.type }));
  if (nfs !== undefined) return make('nfs', nfs.server, nfs.path, filled({ readOnly: nfs.readOnly }));
  return new Expression('Volume.from', [volume]);
}

function filesOptions(files: {
  readonly items?: readonly { readonly key: string; readonly path: string }[];
  readonly defaultMode?: number;
  readonly optional?: boolean;
}): object | undefined {
  const { items, defaultMode, optional } = files;
  return filled({
    items: items?.length ? Object.fromEntries(items.map(({ key, path }) => [key, path])) : undefined,
    defaultMode: defaultMode === undefined ? undefined : `0${defaultMode.toString(8)}`,
    optional,
  });
}
