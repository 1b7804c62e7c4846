/** core/v1 EnvVar and EnvFromSource, and the references to fields of the pod that volumes use, too. */
import { isJsonObject } from '../../../store/kube-object.ts';
import { textAt } from '../../../store/read-member.ts';
import { dns1123Subdomain, qualifiedName } from '../../name-rules.ts';
import { all, type Check, each, fields, isEmpty, type ObjectCheck, required, unlessEmpty } from '../../rules/checks.ts';
import { key, named, subdomain } from '../../rules/text-checks.ts';

/** Names of variables may hold any printable character but `=`. */
const variableName: Check = named((name) =>
  /^[ -<>-~]+$/.test(name)
    ? []
    : ["a valid environment variable name must consist only of printable ASCII characters other than '='"],
);

const podFields = [
  'metadata.name',
  'metadata.namespace',
  'metadata.uid',
  'spec.nodeName',
  'spec.serviceAccountName',
  'status.hostIP',
  'status.hostIPs',
  'status.podIP',
  'status.podIPs',
];

/** Fields that a downward API volume can project. */
const fixedPodFields = [
  'metadata.annotations',
  'metadata.labels',
  'metadata.name',
  'metadata.namespace',
  'metadata.uid',
];

const knownFields = new Set([
  ...podFields,
  ...fixedPodFields,
  'spec.restartPolicy',
  'spec.schedulerName',
  'status.phase',
]);

/** core/v1 ObjectFieldSelector: `metadata.labels['app']` or one of the named fields. */
function fieldReference(supported: readonly string[]): Check {
  return fields({}, (reference, at) => {
    const [version, path] = [textAt(reference, 'apiVersion'), textAt(reference, 'fieldPath')];
    const place = at.field('fieldPath');
    if (version === '') {
      at.field('apiVersion').required();
      return;
    }
    if (path === '') {
      place.required();
      return;
    }
    const [, base = path, subscript] = /^([^[]+)\['(.*)'\]$/.exec(path) ?? [];
    if (version !== 'v1') place.invalid(path, `error converting fieldPath: unsupported pod version: ${version}`);
    else if (subscript !== undefined && (base === 'metadata.labels' || base === 'metadata.annotations')) {
      const name = base === 'metadata.annotations' ? subscript.toLowerCase() : subscript;
      for (const problem of qualifiedName(name)) at.invalid(name, problem);
    } else if (subscript !== undefined) {
      place.invalid(path, 'error converting fieldPath: field label does not support subscript');
    } else if (!knownFields.has(path)) {
      place.invalid(path, `error converting fieldPath: field label not supported: ${path}`);
    } else if (!supported.includes(path)) place.notSupported(path, supported);
  });
}

const containerAmounts = [
  'limits.cpu',
  'limits.ephemeral-storage',
  'limits.memory',
  'requests.cpu',
  'requests.ephemeral-storage',
  'requests.memory',
];

const sizes = ['1', '1k', '1M', '1G', '1T', '1P', '1E', '1Ki', '1Mi', '1Gi', '1Ti', '1Pi', '1Ei'];

/** The divisors allowed for a resource, and its name in messages. */
const units: readonly { readonly resource: RegExp; readonly name: string; readonly divisors: readonly string[] }[] = [
  { resource: /\.cpu$/, name: 'cpu', divisors: ['1m', '1'] },
  { resource: /\.memory$/, name: 'memory', divisors: sizes },
  { resource: /\.ephemeral-storage$/, name: 'local ephemeral storage', divisors: sizes },
  { resource: /\.hugepages-/, name: 'hugepages', divisors: sizes },
];

const divisor: ObjectCheck = (reference, at) => {
  const [resource, given] = [textAt(reference, 'resource'), textAt(reference, 'divisor')];
  const unit = units.find((candidate) => candidate.resource.test(resource));
  if (unit === undefined || given === '' || given === '0' || unit.divisors.includes(given)) return;
  const listed = unit.name === 'cpu' ? '1m and 1' : sizes.join(', ');
  const detail = `only divisor's values ${listed} are supported with the ${unit.name} resource`;
  at.field('divisor').invalid(resource, detail);
};

/** core/v1 ResourceFieldSelector; files in volumes must name their container. */
function amountReference(isInVolume: boolean): Check {
  return fields({}, (reference, at) => {
    const resource = textAt(reference, 'resource');
    if (isInVolume && textAt(reference, 'containerName') === '') at.field('containerName').required();
    else if (resource === '') at.field('resource').required();
    else if (!containerAmounts.includes(resource) && !/^(requests|limits)\.hugepages-/.test(resource)) {
      at.field('resource').notSupported(resource, containerAmounts);
    }
    divisor(reference, at);
  });
}

/** One key of a ConfigMap or Secret. */
const keyReference = fields({ name: (name, at) => subdomain(name ?? '', at), key: required(key) });

const sources: Readonly<Record<string, Check>> = {
  fieldRef: fieldReference(podFields),
  resourceFieldRef: amountReference(false),
  configMapKeyRef: keyReference,
  secretKeyRef: keyReference,
  fileKeyRef: fields({ volumeName: required(), path: required(), key: required() }),
};

const oneSource: ObjectCheck = (variable, at) => {
  const source = variable['valueFrom'];
  if (source === undefined) return;
  const count = typeof source === 'object' && source !== null ? Object.keys(source).length : 0;
  const place = at.field('valueFrom');
  if (count === 0) {
    const detail =
      'must specify one of: `fieldRef`, `resourceFieldRef`, `configMapKeyRef`, `secretKeyRef` or `fileKeyRef`';
    place.invalid('', detail);
  } else if (!isEmpty(variable['value'])) place.invalid('', 'may not be specified when `value` is not empty');
  else if (count > 1) place.invalid('', 'may not have more than one field specified at a time');
};

export const environment: Check = each(fields({ name: required(variableName), valueFrom: fields(sources) }, oneSource));

/** The name of a ConfigMap or Secret whose every key becomes a variable. */
const sourceName = fields({
  name: required((name, at) => {
    const text = typeof name === 'string' && name.endsWith('-') ? `${name.slice(0, -1)}a` : name;
    if (typeof text === 'string') for (const problem of dns1123Subdomain(text)) at.invalid(name, problem);
  }),
});

const sourcesOfAllKeys = each(
  fields({ prefix: unlessEmpty(variableName), configMapRef: sourceName, secretRef: sourceName }),
);

/** Kubernetes reports a missing or second source at the list, not at its item. */
const oneSourceOfAllKeys: Check = (list, at) => {
  for (const item of Array.isArray(list) ? list : []) {
    const count = isJsonObject(item) ? Object.keys(item).filter((name) => name !== 'prefix').length : 0;
    if (count === 0) at.invalid('', 'must specify one of: `configMapRef` or `secretRef`');
    if (count > 1) at.invalid('', 'may not have more than one field specified at a time');
  }
};

export const environmentSources: Check = all(sourcesOfAllKeys, oneSourceOfAllKeys);

/** core/v1 DownwardAPIVolumeFile apart from its path. Errors of its references are reported at the volume. */
export const downwardFile: ObjectCheck = (file, at) => {
  const { fieldRef, resourceFieldRef } = file;
  if (fieldRef !== undefined) {
    fieldReference(fixedPodFields)(fieldRef, at.field('fieldRef'));
    if (resourceFieldRef !== undefined) {
      at.invalid('resource', 'fieldRef and resourceFieldRef can not be specified simultaneously');
    }
  } else if (resourceFieldRef === undefined) at.required('one of fieldRef and resourceFieldRef is required');
  else amountReference(true)(resourceFieldRef, at.field('resourceFieldRef'));
};
