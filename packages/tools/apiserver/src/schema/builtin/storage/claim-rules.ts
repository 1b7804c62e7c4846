/** core/v1 PersistentVolumeClaim */
import { sameJson } from '@k8sop/builders/internal/syntax';
import type { JsonObject } from '../../../store/kube-object.ts';
import { objectAt, textAt, textOf } from '../../../store/read-member.ts';
import { type Change, changes, immutable } from '../../rules/change-checks.ts';
import {
  all,
  type Check,
  fields,
  isEmpty,
  type ObjectCheck,
  oneOf,
  required,
  unlessEmpty,
  withSpec,
} from '../../rules/checks.ts';
import type { KindRules } from '../../rules/kind-rules.ts';
import { compareAmounts, nonNegativeQuantity, positiveQuantity } from '../../rules/quantity-checks.ts';
import { label, subdomain } from '../../rules/text-checks.ts';
import { labelSelector } from '../selector-rules.ts';

const modes = ['ReadOnlyMany', 'ReadWriteMany', 'ReadWriteOnce', 'ReadWriteOncePod'];

/** Access modes of claims and volumes: ReadWriteOncePod excludes all others. */
export const accessModes: Check = (list, at) => {
  if (!Array.isArray(list)) return;
  for (const mode of list) oneOf(...modes)(mode, at);
  if (
    list.includes('ReadWriteOncePod') &&
    list.some((mode) => mode !== 'ReadWriteOncePod' && modes.includes(textOf(mode)))
  ) {
    at.forbidden('may not use ReadWriteOncePod with other access modes');
  }
};

export const volumeMode: Check = oneOf('Block', 'Filesystem');

/** The data source of a claim; without a group it can only be another claim. */
const dataSource = fields({ name: required(), kind: required(), apiGroup: unlessEmpty(subdomain) }, (source, at) => {
  const kind = textAt(source, 'kind');
  if (textAt(source, 'apiGroup') !== '' || kind === 'PersistentVolumeClaim') return;
  at.invalid(kind, "must be 'PersistentVolumeClaim' when referencing the default apiGroup");
});

const oneDataSource: ObjectCheck = ({ dataSource: source, dataSourceRef: reference }, at) => {
  if (source === undefined || reference === undefined) return;
  const { namespace, ...local } = reference as JsonObject;
  if (!isEmpty(namespace)) at.invalid({}, 'may not be specified when dataSourceRef.namespace is specified');
  else if (!sameJson(source, local)) at.invalid({}, 'must match dataSourceRef');
};

const requestedStorage: ObjectCheck = (spec, at) => {
  const { storage } = objectAt(spec, 'resources', 'requests');
  const place = at.field('resources').key('storage');
  if (storage === undefined) place.required();
  else positiveQuantity('must be greater than zero')(storage, place);
};

export const claimSpec: Check = fields(
  {
    accessModes: required(accessModes, 'at least 1 access mode is required'),
    selector: labelSelector,
    storageClassName: unlessEmpty(subdomain),
    volumeMode,
    dataSource,
    dataSourceRef: all(dataSource, fields({ namespace: unlessEmpty(label) })),
    volumeAttributesClassName: unlessEmpty(subdomain),
  },
  requestedStorage,
  oneDataSource,
);

/** A claim is bound once, and only a bound one may be expanded. */
const specChange: Change = (now, before, at) => {
  const [spec, old] = [objectAt(now, 'spec'), objectAt(before, 'spec')];
  if (!sameJson(restoredSpec(now, before), old)) {
    const detail =
      'spec is immutable after creation except resources.requests and volumeAttributesClassName for bound claims';
    at.field('spec').forbidden(detail);
  }
  const [size, oldSize] = [spec, old].map((part) => objectAt(part, 'resources', 'requests')['storage']);
  if (compareAmounts(size, oldSize) >= 0) return;
  if (compareAmounts(size, objectAt(before, 'status', 'capacity')['storage']) > 0) return;
  const place = at.field('spec.resources.requests.storage');
  place.forbidden('field can not be less than status.capacity');
};

/** The new spec, with all that may change in the state of `before` put back to what it was. */
function restoredSpec(now: JsonObject, before: JsonObject): JsonObject {
  const [spec, old] = [objectAt(now, 'spec'), objectAt(before, 'spec')];
  const free = textAt(old, 'volumeName') === '' ? ['volumeName'] : [];
  if (old['storageClassName'] === undefined) free.push('storageClassName');
  const isBound = textAt(objectAt(before, 'status'), 'phase') === 'Bound';
  if (isBound && spec['volumeAttributesClassName'] !== undefined) free.push('volumeAttributesClassName');
  const restored = restoreFields(spec, old, free);
  if (!isBound) return restored;
  const [resources, oldResources] = [objectAt(spec, 'resources'), objectAt(old, 'resources')];
  const requests = restoreFields(objectAt(resources, 'requests'), objectAt(oldResources, 'requests'), ['storage']);
  return { ...restored, resources: { ...resources, requests } };
}

function restoreFields(object: JsonObject, before: JsonObject, names: readonly string[]): JsonObject {
  const restored = { ...object };
  for (const name of names) {
    const value = before[name];
    if (value === undefined) delete restored[name];
    else restored[name] = value;
  }
  return restored;
}

const attributesClassChange: Change = (now, before, at) => {
  const [name, old] = [now, before].map((claim) => objectAt(claim, 'spec')['volumeAttributesClassName']);
  if (old === undefined || (name !== undefined && name !== '')) return;
  const target = name === undefined ? 'nil' : 'an empty string';
  if (name !== old) {
    at.field('spec.volumeAttributesClassName').forbidden(`update from non-nil value to ${target} is forbidden`);
  }
};

const volumeModeChange: Change = (now, before, at) => {
  immutable('volumeMode')(objectAt(now, 'spec'), objectAt(before, 'spec'), at);
};

export const persistentVolumeClaim: KindRules = {
  object: withSpec(claimSpec),
  update: changes(specChange, volumeModeChange, attributesClassChange),
  status: (now, _before, at) => {
    const capacity = objectAt(now, 'status', 'capacity');
    for (const [name, amount] of Object.entries(capacity)) {
      nonNegativeQuantity(amount, at.field('status.capacity').key(name));
    }
  },
};
