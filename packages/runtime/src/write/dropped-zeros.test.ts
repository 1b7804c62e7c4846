import { expect, it } from 'vitest';
import { StatusError } from '../client/status-error.ts';
import type { KubeObject } from '../object/kube-object.ts';
import { DroppedZerosError, explainDroppedZeros } from './dropped-zeros.ts';
import type { ApplyRequest } from './object-writer.ts';

const kind = { apiVersion: 'example.com/v1', kind: 'Disk', plural: 'disks', namespaced: true };
const rejection = new StatusError('spec is immutable', { code: 422, reason: 'Invalid' });

function explain(applied: object, stored: object, owned: object, error: unknown = rejection): unknown {
  const type = { apiVersion: kind.apiVersion, kind: kind.kind };
  const entry = { manager: 'us', operation: 'Apply', apiVersion: kind.apiVersion, fieldsV1: { 'f:spec': owned } };
  const desired = { ...type, metadata: { name: 'a' }, spec: applied };
  const live = { ...type, metadata: { name: 'a', managedFields: [entry] }, spec: stored } as KubeObject;
  return explainDroppedZeros(error, { kind, desired, fieldManager: 'us' } as unknown as ApplyRequest<KubeObject>, live);
}

const leaf = { 'f:a': {} };
const keyed = { 'f:a': { 'k:{"name":"ours"}': { '.': {}, 'f:name': {}, 'f:b': {} } } };

it.each([
  ['false', { a: false }, {}, leaf, 'spec.a'],
  ['0', { a: 0 }, {}, leaf, 'spec.a'],
  ['an empty string', { a: '' }, {}, leaf, 'spec.a'],
  ['an empty list', { a: [] }, {}, leaf, 'spec.a'],
  ['a map of zero values', { a: { b: false } }, {}, { 'f:a': { 'f:b': {} } }, 'spec.a'],
  ['false in an atomic list', { a: [{ b: 1, c: false }] }, { a: [{ b: 1 }] }, leaf, 'spec.a.0.c'],
  [
    '0 in a shared list',
    { a: [{ name: 'ours', b: 0 }] },
    { a: [{ name: 'x' }, { name: 'ours' }] },
    keyed,
    'spec.a.1.b',
  ],
])('names the field of a dropped %s', (_what, applied, stored, owned, field) => {
  const error = explain(applied, stored, owned);
  expect(error).toBeInstanceOf(DroppedZerosError);
  expect(error).toMatchObject({ code: 422, reason: 'Invalid', message: expect.stringContaining(`(${field})`) });
});

it.each([
  ['nothing differs', { a: false }, { a: false }, leaf],
  ['the stored value is another', { a: false }, { a: true }, leaf],
  ['the stored value is null', { a: false }, { a: null }, leaf],
  ['the missing value is not zero', { a: 1 }, {}, leaf],
  ['the zero value is new', { a: 1, b: false }, { a: 1 }, leaf],
  ['another value differs too', { a: 2, b: false }, { a: 1 }, { ...leaf, 'f:b': {} }],
  ['the manifest also removes a field', { a: false }, { b: 1 }, { ...leaf, 'f:b': {} }],
  ['an atomic list gains an item', { a: [{ b: false }, { b: false }] }, { a: [{}] }, leaf],
])('keeps the rejection if %s', (_why, applied, stored, owned) => {
  expect(explain(applied, stored, owned)).toBe(rejection);
});

it("keeps a webhook's denial", () => {
  const denial = new StatusError('admission webhook "a" denied the request', { code: 422, reason: 'Invalid' });
  expect(explain({ a: false }, {}, leaf, denial)).toBe(denial);
});

it('keeps the rejection for a new empty entry of an atomic map, which no webhook drops', () => {
  const type = { apiVersion: 'v1', kind: 'Pod' };
  const entry = {
    manager: 'us',
    operation: 'Apply',
    apiVersion: 'v1',
    fieldsV1: { 'f:spec': { 'f:nodeSelector': {} } },
  };
  const desired = { ...type, metadata: { name: 'a' }, spec: { nodeSelector: { zone: 'a', worker: '' } } };
  const live = { ...type, metadata: { name: 'a', managedFields: [entry] }, spec: { nodeSelector: { zone: 'a' } } };
  const request = { desired, fieldManager: 'us' } as unknown as ApplyRequest<KubeObject>;
  expect(explainDroppedZeros(rejection, request, live as KubeObject)).toBe(rejection);
});

it.each([
  ['an empty list, which the API server omits', {}, {}, { initContainers: [] }],
  ['empty labels, which others have filled', { labels: {} }, { 'f:metadata': { 'f:labels': {} } }, {}],
])('names a dropped value beside %s', (_what, metadata, ownedMetadata, spec) => {
  const type = { apiVersion: 'v1', kind: 'Pod' };
  const fieldsV1 = { ...ownedMetadata, 'f:spec': { 'f:automountServiceAccountToken': {} } };
  const managedFields = [{ manager: 'us', operation: 'Apply', apiVersion: 'v1', fieldsV1 }];
  const desired = { ...type, metadata, spec: { ...spec, automountServiceAccountToken: false } };
  const live = { ...type, metadata: { labels: { team: 'a' }, managedFields }, spec: {} };
  const request = { desired, fieldManager: 'us' } as unknown as ApplyRequest<KubeObject>;
  const message = expect.stringContaining('(spec.automountServiceAccountToken)');
  expect(explainDroppedZeros(rejection, request, live as KubeObject)).toMatchObject({ message });
});
