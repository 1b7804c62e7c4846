/** The rules of `keep-rules.ts`, row by row. */
import { describe, expect, it } from 'vitest';
import type { KubeObject } from '../../object/kube-object.ts';
import { controllerRef, ownerLabelMarks } from '../../object/owner-ref.ts';
import {
  enclosingName,
  isKeptAfter,
  keepingPatch,
  reasonToStay,
  releasingPatch,
  unlabellingPatch,
} from './keep-rules.ts';

const owner = { apiVersion: 'example.com/v1', kind: 'Site', metadata: { namespace: 'home', name: 'shop', uid: 'u' } };
const object = (kind: string, metadata = {}): KubeObject => ({ apiVersion: 'v1', kind, metadata });
const map = (metadata = {}) => object('ConfigMap', { namespace: 'home', name: 'data', ...metadata });
const keep = { annotations: { 'k8sop.dev/keep': 'true' } };
const keptBy = (...managers: string[]) =>
  map({
    ...keep,
    managedFields: managers.map((manager) => ({
      manager,
      operation: 'Apply',
      fieldsV1: { 'f:metadata': { 'f:annotations': { 'f:k8sop.dev/keep': {} } } },
    })),
  });
const spec = { fieldManager: 'sites' };

describe('isKeptAfter', () => {
  it.each([
    ['the manifest has the annotation', map(keep), undefined, true],
    ['neither has the annotation', map(), map(), false],
    ['only an earlier manifest has set the annotation', map(), keptBy('sites'), false],
    ['a person has set the annotation', map(), keptBy('kubectl'), true],
    ['an earlier manifest and a person have set the annotation', map(), keptBy('sites', 'kubectl'), true],
  ])('when %s', (_name, manifest, live, isKept) => {
    expect(isKeptAfter(manifest, live, spec)).toBe(isKept);
  });
});

it.each([
  ['an ordinary child', map(), undefined],
  ['a kept child', map(keep), 'it has the annotation k8sop.dev/keep'],
  ['another Namespace', object('Namespace', { name: 'away' }), undefined],
  ['the Namespace default', object('Namespace', { name: 'default' }), 'Kubernetes never deletes it'],
  [
    "the owner's Namespace",
    object('Namespace', { name: 'home' }),
    'it holds this Site, so the two deletions would wait for each other',
  ],
  ['a ConfigMap named default', map({ name: 'default' }), undefined],
])('gives the reason why %s stays, if it does', (_name, child, reason) => {
  expect(reasonToStay(child, owner)).toBe(reason);
});

it.each([
  [{ apiVersion: 'v1', kind: 'Namespace' }, 'home'],
  [{ apiVersion: 'apiextensions.k8s.io/v1', kind: 'CustomResourceDefinition' }, 'sites.example.com'],
  [{ apiVersion: 'example.com/v1', kind: 'Namespace' }, undefined],
])('names the %j whose deletion would delete an object', (enclosing, name) => {
  const kind = { apiVersion: 'example.com/v1', kind: 'Site', plural: 'sites', namespaced: true };
  expect(enclosingName(enclosing, kind, owner)).toBe(name);
});

describe('the marks', () => {
  const { labels, annotations } = ownerLabelMarks(map(), owner);
  const partOf = { 'k8sop.dev/part-of': 'hash' };
  const referenced = map({ labels: partOf, annotations: {}, ownerReferences: [controllerRef(owner)] });
  const labelled = map({ labels: { ...labels, ...partOf }, annotations });
  const kept = map({ ...labelled.metadata, annotations: { ...annotations, ...keep.annotations } });
  const changesOf = (patch: ReturnType<typeof keepingPatch>) =>
    patch?.slice(1).map(({ op, path }) => `${op} ${path.replace(/^.*(\/|~1)/, '')}`);

  it.each([
    [
      'keeping replaces the reference with labels',
      keepingPatch(referenced, owner),
      ['add owner-uid', 'add child', 'add owner', 'add keep', 'replace ownerReferences'],
    ],
    ['keeping a kept child changes nothing', keepingPatch(kept, owner), undefined],
    ['a released child records its last owner', releasingPatch(kept, owner), ['remove owner-uid', 'remove part-of']],
    [
      'releasing another child leaves no label',
      releasingPatch(labelled, owner),
      ['remove owner-uid', 'remove child', 'remove part-of', 'remove owner'],
    ],
    [
      'releasing removes the reference',
      releasingPatch(referenced, owner),
      ['remove part-of', 'replace ownerReferences'],
    ],
    ['unlabelling leaves part-of', unlabellingPatch(labelled), ['remove owner-uid', 'remove child', 'remove owner']],
  ])('%s', (_name, patch, changes) => {
    expect(changesOf(patch)).toEqual(changes);
  });
});
