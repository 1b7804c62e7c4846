/** Warnings about pods and pod templates that are valid but probably unintended, in Kubernetes' wording. */
import { podTemplatePath } from '../../admission/pod-template-path.ts';
import type { JsonObject, KubeObject } from '../../store/kube-object.ts';
import { objectAt, objectsAt, textAt, textOf } from '../../store/read-member.ts';

type Warnings = (spec: JsonObject, path: string) => string[];

/** @param resource plural with group, such as `deployments.apps` */
export function podWarnings(resource: string, object: KubeObject): string[] {
  const template = podTemplatePath(resource);
  if (template === undefined) return [];
  const steps = [...template, 'spec'];
  const [spec, path] = [objectAt(object, ...steps), steps.join('.')];
  return checks.flatMap((check) => check(spec, path));
}

// --- deprecated fields --------------------------------------------------------------------------------------------

const oldLabels = new Map([
  ['beta.kubernetes.io/arch', 'deprecated since v1.14; use "kubernetes.io/arch" instead'],
  ['beta.kubernetes.io/os', 'deprecated since v1.14; use "kubernetes.io/os" instead'],
  ['failure-domain.beta.kubernetes.io/region', 'deprecated since v1.17; use "topology.kubernetes.io/region" instead'],
  ['failure-domain.beta.kubernetes.io/zone', 'deprecated since v1.17; use "topology.kubernetes.io/zone" instead'],
  ['beta.kubernetes.io/instance-type', 'deprecated since v1.17; use "node.kubernetes.io/instance-type" instead'],
]);

const oldVolumes = {
  gitRepo: 'deprecated in v1.11, and disabled by default in v1.33+',
  photonPersistentDisk: 'deprecated in v1.11, non-functional in v1.16+',
  scaleIO: 'deprecated in v1.16, non-functional in v1.22+',
  flocker: 'deprecated in v1.22, non-functional in v1.25+',
  storageos: 'deprecated in v1.22, non-functional in v1.25+',
  quobyte: 'deprecated in v1.22, non-functional in v1.25+',
  glusterfs: 'deprecated in v1.25, non-functional in v1.26+',
  cephfs: 'deprecated in v1.28, non-functional in v1.31+',
  rbd: 'deprecated in v1.28, non-functional in v1.31+',
};

const labels: Warnings = (spec, path) => [
  ...Object.keys(objectAt(spec, 'nodeSelector')).flatMap((name) => {
    const age = oldLabels.get(name);
    return age === undefined ? [] : [`${path}.nodeSelector[${name}]: ${age}`];
  }),
  ...objectsAt(spec, 'topologySpreadConstraints').flatMap(({ topologyKey, labelSelector }, index) => {
    const at = `${path}.topologySpreadConstraints[${index}]`;
    const age = oldLabels.get(textOf(topologyKey));
    return [
      ...(age === undefined ? [] : [`${at}.topologyKey: ${textOf(topologyKey)} is ${age}`]),
      ...(labelSelector === undefined ? [`${at}.labelSelector: ${selectsNothing}`] : []),
    ];
  }),
];

const volumes: Warnings = (spec, path) =>
  objectsAt(spec, 'volumes').flatMap((volume, index) =>
    Object.entries(oldVolumes).flatMap(([source, age]) => {
      const name = source === 'storageos' ? 'storageOS' : source;
      return volume[source] === undefined ? [] : [`${path}.volumes[${index}].${name}: ${age}`];
    }),
  );

// --- ineffective fields -------------------------------------------------------------------------------------------

const selectsNothing = 'a null labelSelector results in matching no pod';

const affinity: Warnings = (spec, path) => {
  if (spec['affinity'] === undefined) return [];
  return ['podAffinity', 'podAntiAffinity'].flatMap((kind) => {
    const [rules, at] = [objectAt(spec, 'affinity', kind), `${path}.affinity.${kind}`];
    const [must, should] = ['required', 'preferred'].map((word) => `${word}DuringSchedulingIgnoredDuringExecution`);
    const terms = [
      ...objectsAt(rules, must ?? '').map((term, index) => [term, `${at}.${must}[${index}]`] as const),
      ...objectsAt(rules, should ?? '').map((weighted, index) => {
        return [objectAt(weighted, 'podAffinityTerm'), `${at}.${should}[${index}].podAffinityTerm`] as const;
      }),
    ];
    return terms.flatMap(([term, place]) => {
      return term['labelSelector'] === undefined ? [`${place}.labelSelector: ${selectsNothing}`] : [];
    });
  });
};

const grace: Warnings = ({ terminationGracePeriodSeconds: seconds }, path) => {
  if (typeof seconds !== 'number' || seconds >= 0) return [];
  return [`${path}.terminationGracePeriodSeconds: must be >= 0; negative values are invalid and will be treated as 1`];
};

const pullSecrets: Warnings = (spec, path) => {
  const secrets = objectsAt(spec, 'imagePullSecrets').map((secret) => textAt(secret, 'name'));
  const at = (index: number): string => `${path}.imagePullSecrets[${index}].name`;
  return [
    ...secrets.flatMap((name, index) => {
      return secrets.indexOf(name) < index ? [`${at(index)}: duplicate name ${JSON.stringify(name)}`] : [];
    }),
    ...secrets.flatMap((name, index) => (name === '' ? [`${at(index)}: invalid empty name ""`] : [])),
  ];
};

const hostAliases: Warnings = (spec, path) => {
  const addresses = objectsAt(spec, 'hostAliases').map((alias) => textAt(alias, 'ip'));
  return addresses.flatMap((ip, index) => {
    if (addresses.indexOf(ip) === index) return [];
    return [`${path}.hostAliases[${index}].ip: duplicate ip ${JSON.stringify(ip)}`];
  });
};

// --- containers ---------------------------------------------------------------------------------------------------

const containers: Warnings = (spec, path) =>
  containersOf(spec, path).flatMap(([container, at]) => [
    ...fractionalBytes(container, at),
    ...hiddenVariables(container, at),
  ]);

function containersOf(spec: JsonObject, path: string): (readonly [JsonObject, string])[] {
  return ['initContainers', 'containers', 'ephemeralContainers'].flatMap((list) =>
    objectsAt(spec, list).map((container, index) => [container, `${path}.${list}[${index}]`] as const),
  );
}

/** In canonical quantities, only fractions have these suffixes. */
const fraction = /[mun]$/;

function fractionalBytes(container: JsonObject, at: string): string[] {
  return ['memory', 'ephemeral-storage'].flatMap((name) =>
    ['limits', 'requests'].flatMap((list) => {
      const text = textAt(objectAt(container, 'resources', list), name);
      if (!fraction.test(text)) return [];
      return [`${at}.resources.${list}[${name}]: fractional byte value "${text}" is invalid, must be an integer`];
    }),
  );
}

/** A later variable of the same name wins, unless it references the earlier one. */
function hiddenVariables(container: JsonObject, at: string): string[] {
  const seen = new Set<string>();
  return objectsAt(container, 'env').flatMap((variable, index) => {
    const [name, value] = [textAt(variable, 'name'), textAt(variable, 'value')];
    const earlier = `$(${name})`;
    const isHiding = seen.has(name) && (value === earlier || !value.includes(earlier));
    seen.add(name);
    if (!isHiding) return [];
    const detail = `hides previous definition of ${JSON.stringify(name)}, which may be dropped when using apply`;
    return [`${at}.env[${index}]: ${detail}`];
  });
}

interface NamedPort {
  readonly at: string;
  readonly port: JsonObject;
}

/** Ports of all containers, as they share one address. */
const ports: Warnings = (spec, path) => {
  const all = containersOf(spec, path).flatMap(([container, at]) =>
    objectsAt(container, 'ports').map((port, index): NamedPort => ({ at: `${at}.ports[${index}]`, port })),
  );
  if (all.length < 2) return [];
  const clashes = all.flatMap((one, index) =>
    all.slice(0, index).flatMap((other) => {
      const clash = clashOf(one.port, other.port);
      return clash === undefined ? [] : [`${one.at}: ${clash} port definition with ${other.at}`];
    }),
  );
  const names = all.flatMap(({ at, port }, index) => {
    const name = textAt(port, 'name');
    const first = all.slice(0, index).find((other) => name !== '' && other.port['name'] === name)?.at;
    if (first === undefined) return [];
    const detail = `duplicate port name ${JSON.stringify(name)} with ${first}`;
    return [`${at}: ${detail}, services and probes that select ports by name will use ${first}`];
  });
  return [...clashes, ...names];
};

function clashOf(one: JsonObject, other: JsonObject): string | undefined {
  const [protocol, otherProtocol] = [textAt(one, 'protocol') || 'TCP', textAt(other, 'protocol') || 'TCP'];
  if (one['containerPort'] !== other['containerPort'] || protocol !== otherProtocol) return undefined;
  const [host, otherHost] = [one['hostPort'] ?? 0, other['hostPort'] ?? 0];
  const [ip, otherIp] = [textAt(one, 'hostIP'), textAt(other, 'hostIP')];
  if (host === otherHost && ip === otherIp) return 'duplicate';
  if (host === 0 || otherHost === 0) return 'overlapping';
  return host === otherHost && (ip === '') !== (otherIp === '') ? 'dangerously ambiguous' : undefined;
}

/** In Kubernetes' order. */
const checks: readonly Warnings[] = [labels, volumes, hostAliases, pullSecrets, containers, ports, grace, affinity];
