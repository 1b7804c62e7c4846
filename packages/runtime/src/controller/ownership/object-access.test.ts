/** The rows of the table in `object-access.ts`. Invariant `one-access-check`. */
import { expect, it } from 'vitest';
import type { KubeObject } from '../../object/kube-object.ts';
import { controllerRef, ownerLabelMarks } from '../../object/owner-ref.ts';
import { kindsIn } from '../contract/kinds-in.ts';
import { accessTo, type Actor } from './object-access.ts';

const kind = { apiVersion: 'example.com/v1', kind: 'Site', plural: 'sites', namespaced: true };
const spec = { kind, fieldManager: 'sites' };
const site = (name: string, metadata = {}): KubeObject => ({
  apiVersion: kind.apiVersion,
  kind: 'Site',
  metadata: { namespace: 'home', name, uid: `uid-${name}`, ...metadata },
});
const map = (metadata = {}): KubeObject => ({
  apiVersion: 'v1',
  kind: 'ConfigMap',
  metadata: { namespace: 'home', name: 'data', uid: 'uid-data', ...metadata },
});
const [owner, other] = [site('shop'), site('blog')];
const ownedBy = (object: KubeObject) => ({ ownerReferences: [controllerRef(object)] });
const applied = {
  managedFields: [{ manager: 'sites', operation: 'Apply', fieldsV1: { 'f:metadata': { 'f:ownerReferences': {} } } }],
};
function releasedBy(object: KubeObject): KubeObject {
  const { labels, annotations } = ownerLabelMarks(map(), object);
  return map({
    labels: { 'k8sop.dev/child': labels['k8sop.dev/child'] },
    annotations: { ...annotations, 'k8sop.dev/keep': 'true' },
  });
}

const child = { write: true, relation: 'owned', takeOver: 'all', delete: true, prune: true };
const reclaimed = { write: true, relation: 'reclaimed', takeOver: 'all', delete: false, prune: false };
const adopted = { ...reclaimed, relation: 'adopted' };
const notOurs = { ...reclaimed, relation: undefined, takeOver: 'applied' };
const taken = { ...notOurs, takeOver: 'none', holder: { name: 'Site blog' } };
const restored = map(ownedBy(site('shop', { uid: 'earlier' })));

it.each<[string, KubeObject, Partial<Actor>, object]>([
  ['writes, deletes and prunes a child', map({ ...ownedBy(owner), ...applied }), {}, child],
  ["does not prune another controller's child", map(ownedBy(owner)), {}, { ...child, prune: false }],
  ['takes over only the status of the reconciled object', owner, {}, { ...notOurs, takeOver: 'status' }],
  ['reclaims a restored child', restored, { goneOwners: new Set(['earlier']) }, reclaimed],
  ['reclaims an object that the controller has marked', map(applied), {}, reclaimed],
  ['does not reclaim that object in kindsIn', map(applied), { spec: { ...spec, ownedGroups: [kindsIn('')] } }, notOurs],
  ['reclaims a former child', map(), { formerChildren: { has: () => true } }, reclaimed],
  ['reclaims its own released child', releasedBy(owner), {}, reclaimed],
  ["takes another's released child for a manifest that keeps", releasedBy(other), { keeps: true }, reclaimed],
  ["leaves another's released child otherwise", releasedBy(other), {}, notOurs],
  ['adopts an object without an owner', map(), { mayTake: 'any' }, adopted],
  ['does not adopt with adoption off', map(), {}, notOurs],
  ['takes nothing for an apply with { owned: false }', map(applied), { mayTake: undefined }, notOurs],
  [
    'adopts an object whose owner is gone',
    map(ownedBy(other)),
    { mayTake: 'any', goneOwners: new Set(['uid-blog']) },
    adopted,
  ],
  ['may set fields of an object with another owner', map(ownedBy(other)), { mayTake: 'any' }, taken],
  [
    'does not write our child of another owner',
    map({ ...ownedBy(other), ...applied }),
    { mayTake: 'any' },
    { ...taken, write: false },
  ],
  [
    'does not own an orphaned child again',
    map(applied),
    { owner: site('shop', { deletionTimestamp: 'now' }) },
    { ...notOurs, relation: 'orphaned' },
  ],
])('%s', (_name, object, actor, access) => {
  expect(accessTo(object, { spec, owner, mayTake: 'own', ...actor })).toMatchObject(access);
});
