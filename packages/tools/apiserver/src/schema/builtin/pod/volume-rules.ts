/** core/v1 Volume: one source for each volume of a pod, and the sources that persistent volumes have, too. */
import { isJsonObject, type JsonObject } from '../../../store/kube-object.ts';
import { objectAt, objectsAt, textAt } from '../../../store/read-member.ts';
import {
  all,
  between,
  type Check,
  each,
  fields,
  isEmpty,
  type ObjectCheck,
  oneMember,
  oneOf,
  required,
  unique,
  unlessEmpty,
} from '../../rules/checks.ts';
import type { Place } from '../../rules/place.ts';
import {
  annotations,
  descendingPath,
  label,
  labels,
  pathWithoutBacksteps,
  subdomain,
  volumeFilePath,
} from '../../rules/text-checks.ts';
import { tokenLifetime } from '../access/token-rules.ts';
import { claimSpec } from '../storage/claim-rules.ts';
import { labelSelector } from '../selector-rules.ts';
import { downwardFile } from './environment-rules.ts';

const fileMode: Check = between(0, 0o777, 'must be a number between 0 and 0777 (octal), both inclusive');

const filePath: Check = (value, at) => {
  if (isEmpty(value)) at.required();
  else volumeFilePath(value, at);
};

/** core/v1 KeyToPath */
const keyToPath: Check = fields({ key: required(), path: filePath, mode: fileMode });

// --- disks and file systems, in pods and in persistent volumes --------------------------------------------------------

const hostPathTypes = [
  '',
  'BlockDevice',
  'CharDevice',
  'Directory',
  'DirectoryOrCreate',
  'File',
  'FileOrCreate',
  'Socket',
];

const partition = between(0, 255, 'must be between 1 and 255, inclusive');

/** An iSCSI name begins with its kind, which decides the rest. */
const iscsiName: Check = (name, at) => {
  if (typeof name !== 'string') return;
  const formats = [
    /^iqn\.\d{4}-\d{2}\.([A-Za-z0-9\-.]+)(:[^,;*&$|\s]+)$/,
    /^eui.[A-Za-z0-9]{16}$/,
    /^naa.[A-Za-z0-9]{32}$/,
  ];
  const kind = ['iqn', 'eui', 'naa'].findIndex((prefix) => name.startsWith(prefix));
  if (kind === -1) at.invalid(name, 'must be valid format starting with iqn, eui, or naa');
  else if (formats[kind]?.test(name) === false) at.invalid(name, 'must be valid format');
};

/** A secret of the pod's own namespace, or with a namespace where a persistent volume names it. */
const secretName = fields({ name: required() });

/** core/v1 FCVolumeSource */
const fibreChannel: ObjectCheck = (disk, at) => {
  const hasTargets = !isEmpty(disk['targetWWNs']);
  const place = at.field('targetWWNs');
  if (!hasTargets && isEmpty(disk['wwids'])) place.required('must specify either targetWWNs or wwids, but not both');
  if (!hasTargets) return;
  if (!isEmpty(disk['wwids'])) {
    place.invalid(disk['targetWWNs'], 'targetWWNs and wwids can not be specified simultaneously');
  }
  if (disk['lun'] === undefined) at.field('lun').required('lun is required if targetWWNs is specified');
  else between(0, 255)(disk['lun'], at.field('lun'));
};

const flexOptions: ObjectCheck = (volume, at) => {
  for (const key of Object.keys(objectAt(volume, 'options'))) {
    const domain = `.${(key.includes('/') ? key.slice(0, key.indexOf('/')) : key).toLowerCase()}`;
    if (!domain.endsWith('.kubernetes.io') && !domain.endsWith('.k8s.io')) continue;
    at.field('options').key(key).invalid(key, 'kubernetes.io and k8s.io namespaces are reserved');
  }
};

/** The name of a CSI driver: a domain of up to 63 characters. */
export const driverName: Check = (value, at) => {
  const name = typeof value === 'string' ? value : '';
  if (name === '') at.required();
  if (name.length > 63) at.tooLong(63);
  subdomain(name.toLowerCase(), at);
};

const azureDisk: ObjectCheck = ({ kind, diskURI }, at) => {
  if (kind === undefined || typeof diskURI !== 'string') return;
  const [prefix, form] =
    kind === 'Managed'
      ? [
          '/subscriptions/',
          '/subscriptions/{sub-id}/resourcegroups/{group-name}/providers/microsoft.compute/disks/{disk-id}',
        ]
      : ['https://', 'https://{account-name}.blob.core.windows.net/{container-name}/{disk-name}.vhd'];
  if (!diskURI.startsWith(prefix)) at.field('diskURI').notSupported(diskURI, [form]);
};

export const diskSources: Readonly<Record<string, Check>> = {
  hostPath: fields({ path: required(pathWithoutBacksteps), type: oneOf(...hostPathTypes) }),
  gcePersistentDisk: fields({ pdName: required(), partition }),
  awsElasticBlockStore: fields({ volumeID: required(), partition }),
  nfs: fields({
    server: required(),
    path: (value, at) => {
      required()(value, at);
      if (typeof value !== 'string' || !value.startsWith('/')) at.invalid(value ?? '', 'must be an absolute path');
    },
  }),
  iscsi: fields(
    {
      targetPortal: required(),
      iqn: required(iscsiName),
      lun: between(0, 255),
      initiatorName: (value, at) => iscsiName(value, at),
    },
    (disk, at) => {
      const isAuthenticated = disk['chapAuthDiscovery'] === true || disk['chapAuthSession'] === true;
      if (isAuthenticated && disk['secretRef'] === undefined) at.field('secretRef').required();
    },
  ),
  glusterfs: fields({ endpoints: required(), path: required() }),
  flocker: fields({}, ({ datasetName, datasetUUID }, at) => {
    if (isEmpty(datasetName) && isEmpty(datasetUUID)) at.required('one of datasetName and datasetUUID is required');
    if (!isEmpty(datasetName) && !isEmpty(datasetUUID)) {
      at.invalid('resource', 'datasetName and datasetUUID can not be specified simultaneously');
    }
    if (typeof datasetName === 'string' && datasetName.includes('/')) {
      at.field('datasetName').invalid(datasetName, "must not contain '/'");
    }
  }),
  rbd: fields({ monitors: required(), image: required() }),
  quobyte: fields({
    registry: required(undefined, 'must be a host:port pair or multiple pairs separated by commas'),
    volume: required(),
  }),
  cephfs: fields({ monitors: required() }),
  fc: fields({}, fibreChannel),
  flexVolume: fields({ driver: required() }, flexOptions),
  azureFile: fields({ secretName: required(), shareName: required() }),
  vsphereVolume: fields({ volumePath: required() }),
  photonPersistentDisk: fields({ pdID: required() }),
  portworxVolume: fields({ volumeID: required() }),
  azureDisk: fields(
    {
      diskName: required(),
      diskURI: required(),
      cachingMode: oneOf('None', 'ReadOnly', 'ReadWrite'),
      kind: oneOf('Dedicated', 'Managed', 'Shared'),
    },
    azureDisk,
  ),
  scaleIO: fields({ gateway: required(), system: required(), volumeName: required() }),
  storageos: fields({ volumeName: required(label), volumeNamespace: unlessEmpty(label), secretRef: secretName }),
  cinder: fields({ volumeID: required(), secretRef: secretName }),
};

// --- volumes that only pods have --------------------------------------------------------------------------------------

const downwardFiles: Check = (volume, at) => {
  if (!isJsonObject(volume)) return;
  fileMode(volume['defaultMode'], at.field('defaultMode'));
  for (const file of objectsAt(volume, 'items')) {
    filePath(file['path'], at.field('path'));
    fileMode(file['mode'], at.field('mode'));
    downwardFile(file, at);
  }
};

const trustBundle: ObjectCheck = ({ name, signerName, labelSelector: selector }, at) => {
  if (name !== undefined && signerName !== undefined) {
    at.invalid('', 'only one of name and signerName may be used');
  } else if (name === undefined && signerName === undefined) at.required('either name or signerName must be specified');
  else if (name !== undefined && selector !== undefined) {
    at.field('labelSelector').invalid(selector, 'labelSelector must be unset if name is specified');
  }
};

const namedFiles = fields({ name: required(), items: each(keyToPath) });

const projections: Readonly<Record<string, Check>> = {
  secret: namedFiles,
  configMap: namedFiles,
  downwardAPI: downwardFiles,
  serviceAccountToken: fields({ expirationSeconds: tokenLifetime }),
  clusterTrustBundle: fields({ path: filePath, labelSelector }, trustBundle),
  podCertificate: fields({ signerName: required(), keyType: required() }),
};

/** core/v1 ProjectedVolumeSource: files from several sources, each with a path of its own. */
const projected: Check = fields({ defaultMode: fileMode, sources: each(fields(projections)) }, (volume, at) => {
  const paths = new Set<string>();
  for (const [index, source] of objectsAt(volume, 'sources').entries()) {
    if (Object.keys(source).length > 1) {
      at.field('sources').index(index).forbidden('may not specify more than 1 volume type per source');
    }
    const token = source['serviceAccountToken'];
    if (isJsonObject(token)) filePath(token['path'], at.field('path'));
    uniquePaths(source, at, paths);
  }
});

function uniquePaths(source: JsonObject, at: Place, seen: Set<string>): void {
  for (const [kind, member] of Object.entries(source)) {
    if (!isJsonObject(member)) continue;
    const files = kind === 'clusterTrustBundle' ? [member] : objectsAt(member, 'items');
    for (const path of files.map((file) => textAt(file, 'path')).filter((text) => text !== '')) {
      const isNamed = kind === 'secret' || kind === 'configMap';
      if (seen.has(path)) at.invalid(isNamed ? textAt(member, 'name') : path, 'conflicting duplicate paths');
      seen.add(path);
    }
  }
}

/** An ephemeral volume's claim template may set only labels, annotations and the spec. */
const claimTemplate: Check = fields({ metadata: fields({ labels, annotations }), spec: claimSpec }, (template, at) => {
  for (const [name, value] of Object.entries(objectAt(template, 'metadata'))) {
    if (['labels', 'annotations', 'creationTimestamp'].includes(name) || isEmpty(value)) continue;
    at.field('metadata').field(name).forbidden('cannot be set');
  }
});

const podSources: Readonly<Record<string, Check>> = {
  emptyDir: fields({}, ({ sizeLimit }, at) => {
    if (typeof sizeLimit !== 'string' || !sizeLimit.startsWith('-')) return;
    at.field('sizeLimit').forbidden('SizeLimit field must be a valid resource quantity');
  }),
  ...diskSources,
  gitRepo: fields({ repository: required(), directory: descendingPath }),
  secret: fields({ secretName: required(), defaultMode: fileMode, items: each(keyToPath) }),
  persistentVolumeClaim: fields({ claimName: required() }),
  downwardAPI: downwardFiles,
  configMap: fields({ name: required(), defaultMode: fileMode, items: each(keyToPath) }),
  projected,
  csi: fields({ driver: driverName, nodePublishSecretRef: fields({ name: required(subdomain) }) }),
  ephemeral: fields({
    volumeClaimTemplate: (template, at) => (template === undefined ? at.required() : claimTemplate(template, at)),
  }),
  image: fields({ reference: required(), pullPolicy: oneOf('Always', 'IfNotPresent', 'Never') }),
};

export const volumeWording = {
  none: 'must specify a volume type',
  several: 'may not specify more than 1 volume type',
};

const volume: Check = fields({ name: required(label) }, oneMember(podSources, volumeWording));

/** core/v1 Volume list */
export const volumes: Check = all(each(volume), unique('name'));
