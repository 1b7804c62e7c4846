import { describe, expect, it } from 'vitest';
import type { JsonPatchOperation } from '../../client/kube-client.ts';
import { StatusError } from '../../client/status-error.ts';
import type { KubeObject } from '../../object/kube-object.ts';
import { unelectedLeadership } from '../../leadership-gate.ts';
import {
  defaultFinalizer,
  ensureFinalizer,
  type FinalizerPorts,
  maxFinalizerAttempts,
  releaseFinalizer,
} from './finalizer-writes.ts';
import { addFinalizerPatch, removeFinalizerPatch } from './finalizer-patch.ts';

const kind = { apiVersion: 'example.com/v1', kind: 'Site', plural: 'sites', namespaced: true };
const name = 'site.example.com/finalizer';
const options = {
  controller: 'sites',
  signal: new AbortController().signal,
  fence: unelectedLeadership,
};

function site(finalizers?: readonly string[], more: object = {}): KubeObject {
  const metadata = { name: 'a', namespace: 'n', uid: 'u', resourceVersion: '5', ...more };
  return {
    apiVersion: kind.apiVersion,
    kind: kind.kind,
    metadata: finalizers === undefined ? metadata : { ...metadata, finalizers },
  };
}

type Live = KubeObject | undefined;

/** Ports whose server rejects the first `rejections` patches and then returns `live`. */
function ports(rejections: number, live: Live | (() => Live)): FinalizerPorts & { patches: JsonPatchOperation[][] } {
  const patches: JsonPatchOperation[][] = [];
  const shown = (): Live => (typeof live === 'function' ? live() : live);
  return {
    patches,
    client: { get: async () => shown() as never },
    writer: {
      jsonPatch: async (_kind, _key, operations) => {
        patches.push([...operations]);
        if (patches.length <= rejections) throw new StatusError('test failed', { code: 422, reason: 'Invalid' });
        return shown() as never;
      },
    },
  };
}

describe('patches of the finalizer list (RFC 6902)', () => {
  it('guards an absent list by the resourceVersion', () => {
    expect(addFinalizerPatch(site(), name)).toEqual([
      { op: 'test', path: '/metadata/resourceVersion', value: '5' },
      { op: 'add', path: '/metadata/finalizers', value: [name] },
    ]);
  });

  it('adds the selector annotation with the finalizer, and removes both', () => {
    const mark = { op: 'add', path: '/metadata/annotations', value: { [name]: 'a=b' } };
    expect(addFinalizerPatch(site(), name, 'a=b')).toEqual([...(addFinalizerPatch(site(), name) as object[]), mark]);
    const marked = site([name], { annotations: { [name]: 'a=b' } });
    expect(addFinalizerPatch(marked, name, 'other')).toBeUndefined();
    expect(removeFinalizerPatch(marked, name)?.at(-1)).toEqual({
      op: 'remove',
      path: '/metadata/annotations/site.example.com~1finalizer',
    });
  });

  it('tests the list it appends to', () => {
    expect(addFinalizerPatch(site(['a/b']), name)).toEqual([
      { op: 'test', path: '/metadata/finalizers', value: ['a/b'] },
      { op: 'add', path: '/metadata/finalizers/-', value: name },
    ]);
  });

  it('tests the UID and the entry it removes', () => {
    expect(removeFinalizerPatch(site(['a/b', name]), name)).toEqual([
      { op: 'test', path: '/metadata/uid', value: 'u' },
      { op: 'test', path: '/metadata/finalizers/1', value: name },
      { op: 'remove', path: '/metadata/finalizers/1' },
    ]);
  });

  it('sends nothing when there is nothing to do', () => {
    expect(addFinalizerPatch(site([name]), name)).toBeUndefined();
    expect(removeFinalizerPatch(site(), name)).toBeUndefined();
  });
});

describe('conflicts', () => {
  it('rebuilds the patch from the live object', async () => {
    const server = ports(1, site(['x/y']));
    await ensureFinalizer(server, kind, site(['a/b']), name, options);
    expect(server.patches.map(([first]) => first)).toEqual([
      { op: 'test', path: '/metadata/finalizers', value: ['a/b'] },
      { op: 'test', path: '/metadata/finalizers', value: ['x/y'] },
    ]);
  });

  it('fails with FINALIZER_CONTENDED after five attempts', async () => {
    let version = 5;
    const server = ports(Number.POSITIVE_INFINITY, () => site([`x/y${version++}`]));
    await expect(ensureFinalizer(server, kind, site(['a/b']), name, options)).rejects.toMatchObject({
      code: 'FINALIZER_CONTENDED',
    });
    expect(server.patches).toHaveLength(maxFinalizerAttempts);
  });

  it.each([
    { what: 'a deleted object', live: undefined },
    { what: 'a recreated object', live: site(['x/y'], { uid: 'other' }) },
    { what: 'an object being deleted', live: site(['x/y'], { deletionTimestamp: '2026-01-01T00:00:00Z' }) },
  ])('does not add to $what', async ({ live }) => {
    expect(await ensureFinalizer(ports(1, live), kind, site(['a/b']), name, options)).toBeUndefined();
  });

  it("throws the server's error if there was no concurrent write: the object itself is rejected", async () => {
    const server = ports(Number.POSITIVE_INFINITY, site(['a/b']));
    const rejected = ensureFinalizer(server, kind, site(['a/b']), name, options);
    await expect(rejected).rejects.toMatchObject({ code: 422, message: 'test failed' });
    expect(server.patches).toHaveLength(1);
  });

  it.each([
    { what: 'a deleted object', details: { name: 'a' }, settled: { status: 'fulfilled', value: undefined } },
    { what: 'a kind that is not served', details: {}, settled: { status: 'rejected', reason: { code: 404 } } },
  ])('treats a 404 as deleted only if it is about the object itself: $what', async ({ details, settled }) => {
    const missing = new StatusError('not found', { code: 404, reason: 'NotFound', details });
    const { client } = ports(0, site([name]));
    const writer = { jsonPatch: () => Promise.reject(missing) };
    const release = releaseFinalizer({ client, writer }, kind, site([name]), name, options);
    expect(await Promise.allSettled([release])).toMatchObject([settled]);
  });

  it('succeeds if the entry to remove is already absent', async () => {
    const server = ports(1, site(['x/y']));
    expect(await releaseFinalizer(server, kind, site([name]), name, options)).toEqual(site(['x/y']));
    expect(server.patches).toHaveLength(1);
  });
});

it('has a default name derived from kind and group', () => {
  expect(defaultFinalizer(kind)).toBe('site.example.com/finalizer');
});
