import { describe, expect, it } from 'vitest';
import type { KubeObject } from '../../object/kube-object.ts';
import { ownerUidLabel } from '../../object/owner-ref.ts';
import { type ChildScope, ownerMark, withOwner } from './child-ownership.ts';

function owner(namespace?: string): KubeObject {
  const metadata = { name: 'o', uid: 'u-1', ...(namespace === undefined ? {} : { namespace }) };
  return { apiVersion: 'example.com/v1', kind: 'Site', metadata };
}
function child(namespace?: string): KubeObject {
  const metadata = { name: 'c', ...(namespace === undefined ? {} : { namespace }) };
  return { apiVersion: 'v1', kind: 'ConfigMap', metadata };
}
const configMaps = { apiVersion: 'v1', kind: 'ConfigMap', plural: 'configmaps', namespaced: true };
const bare: ChildScope = { owns: [], namespaces: [] };
const full: ChildScope = { finalizer: 'site.example.com/finalizer', owns: [{ kind: configMaps }], namespaces: [] };
const kind = { apiVersion: 'example.com/v2', kind: 'Site', plural: 'sites', namespaced: true };

describe('ownership markers', () => {
  it.each([
    { what: 'same namespace', of: owner('a'), on: child('a') },
    { what: 'cluster-scoped owner, namespaced child', of: owner(), on: child('a') },
    { what: 'both cluster-scoped', of: owner(), on: child() },
  ])('$what: a controller reference, which matches in any version', ({ of, on }) => {
    const marked = withOwner(on, of, bare);
    expect(marked.metadata.ownerReferences).toMatchObject([{ uid: 'u-1', controller: true, blockOwnerDeletion: true }]);
    expect(ownerMark(marked, kind)).toEqual({ type: 'reference', name: 'o', uid: 'u-1' });
  });

  it.each([
    { what: 'another namespace', on: child('b') },
    { what: 'cluster-scoped child of a namespaced owner', on: child() },
  ])('$what: a label, and only if the child can be found when its owner is deleted', ({ on }) => {
    const marked = withOwner(on, owner('a'), full);
    expect(marked.metadata.ownerReferences).toBeUndefined();
    expect(marked.metadata.labels).toMatchObject({ [ownerUidLabel]: 'u-1' });
    expect(ownerMark(marked, kind)).toEqual({ type: 'label', uid: 'u-1' });
    expect(ownerMark({ ...marked, metadata: { ...marked.metadata, name: 'copy' } }, kind)).toBeUndefined();
    const { owns, namespaces } = full;
    const lacking: readonly (readonly [ChildScope, string])[] = [
      [{ owns, namespaces }, 'call .withFinalizer()'],
      [{ ...full, owns: [] }, 'declare its kind with .owns(ConfigMap)'],
      [{ ...full, owns: [{ kind: configMaps, labels: 'app=x' }] }, 'labels that .owns(ConfigMap) selects (app=x)'],
    ];
    for (const [scope, remedy] of lacking) {
      const error = { code: 'OWNER_SCOPE', message: expect.stringContaining(remedy) };
      expect(() => withOwner(on, owner('a'), scope)).toThrow(expect.objectContaining(error));
    }
  });

  it.each([
    ['a child in another namespace', child('b')],
    ['a cluster-scoped child of an undeclared kind', child()],
  ])('also reports the RBAC permission needed to delete %s', (_, on) => {
    const message = 'call .withFinalizer() and .owns({ kind: ConfigMap, deletable: true })';
    expect(() => withOwner(on, owner('a'), bare)).toThrow(message);
  });

  it('keeps references of other owners', () => {
    const other = { apiVersion: 'v1', kind: 'Pod', name: 'p', uid: 'u-2' };
    const with2 = { ...child('a'), metadata: { name: 'c', namespace: 'a', ownerReferences: [other] } };
    const marked = withOwner(withOwner(with2, owner('a'), bare), owner('a'), bare);
    expect(marked.metadata.ownerReferences?.map(({ uid }) => uid)).toEqual(['u-2', 'u-1']);
  });
});
