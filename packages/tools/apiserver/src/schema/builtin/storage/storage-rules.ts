/** Claims and volumes, and storage.k8s.io/v1: storage classes, CSI objects and attachments. */
import { sameJson } from '@k8sop/builders/internal/syntax';
import { isJsonObject, type JsonObject } from '../../../store/kube-object.ts';
import { objectAt, objectsAt, textAt, textOf } from '../../../store/read-member.ts';
import { canonicalJson } from '../../item-key.ts';
import { type Change, changes, immutable, mayNotChange } from '../../rules/change-checks.ts';
import {
  all,
  atLeast,
  type Check,
  each,
  fields,
  nonNegative,
  type ObjectCheck,
  oneOf,
  repeated,
  required,
  unique,
  unlessEmpty,
  withSpec,
} from '../../rules/checks.ts';
import type { RulesByKind } from '../../rules/kind-rules.ts';
import { nonNegativeQuantity } from '../../rules/quantity-checks.ts';
import { qualified, subdomain } from '../../rules/text-checks.ts';
import { tokenLifetime } from '../access/token-rules.ts';
import { driverName } from '../pod/volume-rules.ts';
import { labelSelector } from '../selector-rules.ts';
import { persistentVolumeClaim } from './claim-rules.ts';
import { persistentVolume } from './volume-rules.ts';

const provisioner: Check = required((value, at) => {
  if (typeof value === 'string') qualified(value.toLowerCase(), at);
});

const parameterLimit = 512;
const parameterLimitBytes = 256 * 1024;

const parameters: Check = (value, at) => {
  const entries = isJsonObject(value) ? Object.entries(value) : [];
  if (entries.length > parameterLimit) at.tooLong(parameterLimit);
  if (entries.some(([key]) => key === '')) at.invalid('', 'field can not be empty.');
  const size = entries.reduce((sum, [key, text]) => sum + key.length + textOf(text).length, 0);
  if (size > parameterLimitBytes) at.tooLong(parameterLimitBytes);
};

/** core/v1 TopologySelectorTerm list: no duplicate terms. */
const topologies: Check = (list, at) => {
  const terms = Array.isArray(list) ? list.filter((item) => isJsonObject(item)) : [];
  const requirement = fields({ values: required(unique()), key: (key, place) => qualified(key ?? '', place) });
  const isRepeated = repeated(terms.map(canonicalJson));
  for (const [index, term] of terms.entries()) {
    const place = at.index(index).field('matchLabelExpressions');
    all(each(requirement), unique('key'))(term['matchLabelExpressions'], place);
    if (isRepeated[index]) place.duplicate('');
  }
};

const storageClass: Check = fields({
  provisioner,
  parameters,
  reclaimPolicy: unlessEmpty(oneOf('Delete', 'Retain')),
  volumeBindingMode: required(oneOf('Immediate', 'WaitForFirstConsumer')),
  allowedTopologies: topologies,
});

const tokenRequests: ObjectCheck = (spec, at) => {
  const requests = objectsAt(spec, 'tokenRequests');
  const isRepeated = repeated(requests.map((request) => textAt(request, 'audience')));
  for (const [index, { audience = '', expirationSeconds }] of requests.entries()) {
    const place = at.field('tokenRequests').index(index);
    if (isRepeated[index]) place.field('audience').duplicate(audience);
    else tokenLifetime(expirationSeconds, place.field('expirationSeconds'));
  }
};

const csiDriverSpec: Check = fields(
  {
    fsGroupPolicy: oneOf('File', 'None', 'ReadWriteOnceWithFSType'),
    volumeLifecycleModes: (list, at) => {
      for (const mode of Array.isArray(list) ? list : []) oneOf('Persistent', 'Ephemeral')(mode, at);
    },
    nodeAllocatableUpdatePeriodSeconds: atLeast(10),
  },
  tokenRequests,
);

/** storage/v1 CSINodeDriver */
const nodeDriver: Check = fields(
  {
    name: driverName,
    nodeID: required((value, at) => {
      if (typeof value === 'string' && value.length > 192) at.invalid(value, 'must be 192 characters or less');
    }),
    allocatable: fields({ count: nonNegative }),
  },
  (driver, at) => {
    const keys = Array.isArray(driver['topologyKeys']) ? driver['topologyKeys'] : [];
    const isRepeated = repeated(keys);
    for (const [index, key] of keys.entries()) {
      if (key === '') at.required();
      if (isRepeated[index]) at.duplicate(key);
      qualified(key, at);
    }
  },
);

const nodeDriverChange: Change = (now, before, at) => {
  const drivers = objectsAt(objectAt(now, 'spec'), 'drivers');
  for (const old of objectsAt(objectAt(before, 'spec'), 'drivers')) {
    const driver = drivers.find(({ name }) => name === old['name']);
    if (driver !== undefined && !sameJson(driver, old)) at.field('CSINodeDriver').invalid(driver, 'field is immutable');
  }
};

const attachmentSource: ObjectCheck = (source, at) => {
  const { inlineVolumeSpec: inline, persistentVolumeName: name } = source;
  const detail = 'must specify exactly one of inlineVolumeSpec and persistentVolumeName';
  if (inline === undefined && name === undefined) at.required(detail);
  else if (inline !== undefined && name !== undefined) at.forbidden(detail);
  else if (name === '') at.field('persistentVolumeName').required('must specify non empty persistentVolumeName');
};

const volumeAttributesClass: Check = fields({ driverName: provisioner, parameters }, (object, at) => {
  const given = object['parameters'] as JsonObject | undefined;
  if (given === undefined) at.field('parameters').required('must contain at least one key/value pair');
});

const forbidsUpdates = (...names: readonly string[]): Change =>
  changes(...names.map((name) => mayNotChange(name, `updates to ${name} are forbidden.`)));

export const storageRules: RulesByKind = {
  PersistentVolumeClaim: persistentVolumeClaim,
  PersistentVolume: persistentVolume,
  'storage.k8s.io/StorageClass': {
    object: storageClass,
    update: changes(forbidsUpdates('parameters', 'provisioner', 'reclaimPolicy'), immutable('volumeBindingMode')),
  },
  'storage.k8s.io/CSIDriver': {
    object: withSpec(csiDriverSpec),
    update: immutable('spec.attachRequired', 'spec.volumeLifecycleModes'),
  },
  'storage.k8s.io/CSINode': {
    object: withSpec(fields({ drivers: all(each(nodeDriver), unique('name')) })),
    update: nodeDriverChange,
  },
  'storage.k8s.io/CSIStorageCapacity': {
    object: fields({
      nodeTopology: labelSelector,
      storageClassName: (value, at) => subdomain(value ?? '', at),
      capacity: nonNegativeQuantity,
    }),
    update: immutable('nodeTopology', 'storageClassName'),
  },
  'storage.k8s.io/VolumeAttachment': {
    object: withSpec(
      fields({
        attacher: driverName,
        source: fields({ persistentVolumeName: unlessEmpty(subdomain) }, attachmentSource),
        nodeName: (value, at) => subdomain(value ?? '', at),
      }),
    ),
    update: immutable('spec'),
  },
  'storage.k8s.io/VolumeAttributesClass': {
    object: volumeAttributesClass,
    update: forbidsUpdates('driverName', 'parameters'),
  },
};
