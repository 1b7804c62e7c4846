/** The pure conversion, and the checks of `k8sop/testing`. */
import { customResource, Quantity } from '@k8sop/operator';
import { checkConversions } from '@k8sop/operator/testing';
import { Type } from 'typebox';
import { describe, expect, it } from 'vitest';
import { conversionFailureOf } from '../src/webhooks/conversion/conversion-marks.ts';
import { Converter, type VersionedObject } from '../src/webhooks/conversion/converter.ts';
import { convertedDatabase } from './fixtures/databases.ts';

const [v1, v2] = ['example.com/v1', 'example.com/v2'];
const databases = new Converter(convertedDatabase());

function object(apiVersion: string, content: object, metadata: object = {}): VersionedObject {
  return { apiVersion, kind: 'Database', metadata: { name: 'db', ...metadata }, ...content };
}

const fast = object(v2, {
  spec: { storage: { size: '1Gi', class: 'fast' }, replicas: 1 },
  status: { replicas: 1, volume: 'a' },
});

describe('a round trip', () => {
  it.each([
    ['fields of v2', fast, v1],
    ['fields of v1', object(v1, { spec: { size: 1, replicas: 1, legacy: 'x' } }, { annotations: { a: 'b' } }), v2],
    ['an object without spec', object(v2, { status: { volume: 'a' } }), v1],
    ['a partial spec', object(v2, { spec: { storage: { class: 'fast' } } }), v1],
    ['an empty spec', object(v1, { spec: {} }), v2],
  ])('keeps %s', (_, original, other) => {
    expect(databases.convert(databases.convert(original, other), original.apiVersion)).toEqual(original);
  });

  it('stores only the difference, and no annotation without one', () => {
    expect(databases.convert(fast, v1).metadata.annotations).toEqual({
      'k8sop.dev/conversion': '{"v2":{"fields":{"storage":{"fields":{"class":{"value":"fast"}}}}}}',
    });
    expect(databases.convert(object(v1, { spec: { size: 1, replicas: 1 } }), v2).metadata).toEqual({ name: 'db' });
  });

  it('keeps an edit made in between', () => {
    const edited = { ...databases.convert(fast, v1), spec: { size: '2Gi', replicas: 3 } };
    expect(databases.convert(edited, v2).spec).toEqual({ storage: { size: '2Gi', class: 'fast' }, replicas: 3 });
  });

  it('takes no status from the annotations of a stale manifest', () => {
    const stale = databases.convert(fast, v1);
    const { status } = databases.convert({ ...fast, status: { volume: 'b' } }, v1);
    expect(databases.convert({ ...stale, status }, v2).status).toEqual({ volume: 'b' });
  });

  it.each([
    'not JSON',
    '[]',
    '{"v2":7}',
    '{"v2":{"fields":null}}',
    '{"v2":{"fields":{"storage":{"fields":{"class":{"value":5}}}}}}',
    '{"v2":{"fields":{"unknown":{"value":1},"__proto__":{"value":{"script":"x"}}}}}',
    '{"v2":{"fields":{"replicas":{"value":9}}}}',
  ])('ignores the annotation %s', (text) => {
    const given = object(v1, { spec: { size: 1, replicas: 1 } }, { annotations: { 'k8sop.dev/conversion': text } });
    expect(databases.convert(given, v2)).toStrictEqual(object(v2, { spec: { storage: { size: 1 }, replicas: 1 } }));
  });

  it('leaves out and marks what exceeds the limit of annotations', () => {
    const large = object(v2, { spec: { storage: { size: 1 }, replicas: 1, script: 'x'.repeat(300_000) } });
    expect(databases.convert(large, v1).metadata.annotations).toEqual({ 'k8sop.dev/conversion-incomplete': 'v2' });
  });
});

const port = { name: Type.Optional(Type.String()), port: Type.Integer() };
const Gateway = customResource({
  group: 'example.com',
  version: 'v2',
  kind: 'Gateway',
  spec: Type.Object({
    host: Type.String(),
    port: Type.Integer(),
    routes: Type.Array(Type.Object({ ...port, tls: Type.Optional(Type.Boolean()) })),
  }),
  versions: {
    v1: {
      spec: Type.Object({ address: Type.String({ pattern: '^[a-z]*:[1-9]$' }), routes: Type.Array(Type.Object(port)) }),
      up: ({ spec: { address, routes } }) => ({
        spec: { host: address.split(':')[0] ?? '', port: Number(address.split(':')[1]), routes },
      }),
      down: ({ spec }) => ({ spec: { address: `${spec.host.toLowerCase()}:${spec.port}`, routes: spec.routes } }),
    },
    v3: {
      spec: Type.Object({ host: Type.String(), zone: Type.Optional(Type.String()) }),
      up: ({ spec: { host } }) => ({ spec: { host, port: 1, routes: [] } }),
      down: ({ spec: { host } }) => ({ spec: { host } }),
    },
  },
});
const gateways = new Converter(Gateway);

describe('list items edited in the other version', () => {
  const [a, b, c] = [{ name: 'a', port: 1 }, { name: 'b', port: 2 }, { port: 3 }];
  const routes = [{ ...a, tls: true }, b, { ...c, tls: false }];
  const view = gateways.convert(object(v2, { spec: { host: 'h', port: 1, routes } }), v1);

  it.each([
    ['reordered', [c, b, a], [false, undefined, true]],
    ['removed', [b, c], [undefined, false]],
    ['inserted and changed', [{ port: 9 }, { ...a, port: 8 }, b, c], [undefined, true, undefined, false]],
    ['changed without a name', [a, b, { port: 4 }], [true, undefined, false]],
    ['replaced by another name', [{ name: 'z', port: 1 }, b, c], [undefined, undefined, false]],
  ])('keep their own fields when %s', (_, edited, tls) => {
    const { spec } = gateways.convert({ ...view, spec: { address: 'h:1', routes: edited } }, v2);
    expect(spec).toEqual({ host: 'h', port: 1, routes: edited.map((route, index) => ({ ...route, tls: tls[index] })) });
  });
});

it('keeps the fields of a third version', () => {
  const third = object('example.com/v3', { spec: { host: 'h', zone: 'z' } });
  expect(gateways.convert(gateways.convert(third, v1), 'example.com/v3')).toEqual(third);
});

describe('a partial object', () => {
  it.each([
    [v2, v1, {}, undefined],
    [v2, v1, { spec: { port: 1 } }, {}],
    [v2, v1, { spec: { host: 'h', port: 1 } }, { address: 'h:1' }],
    [v2, v1, { spec: { routes: [{ name: 'a' }] } }, { routes: [{ name: 'a' }] }],
    [v2, v1, { spec: { host: 'h', port: 1, routes: null } }, { address: 'h:1' }],
    [v2, v1, { spec: null }, undefined],
    [v1, v2, { spec: { routes: [] } }, { routes: [] }],
  ])('gains no field: %s to %s, %j', (from, to, content, spec) => {
    expect(gateways.convert(object(from, content), to).spec).toEqual(spec);
  });

  it('fails its apply if the conversion throws, since a stand-in would remove applied fields', () => {
    const partial = object(v1, { spec: { size: '13Gi' } }, { resourceVersion: '5' });
    expect(() => databases.convert(partial, v2)).toThrow(/partial Database of a server-side apply.*unlucky size/);
  });
});

describe('an object whose conversion throws', () => {
  const unlucky = object(v1, { spec: { size: '13Gi', replicas: 1 }, status: { replicas: 1 } });
  const standIn = databases.convert(unlucky, v2);

  it('becomes a stand-in without spec that converts back', () => {
    expect(standIn.spec).toBeUndefined();
    expect(conversionFailureOf(standIn)).toBe('cannot convert Database from v1 to example.com/v2: unlucky size');
    expect(databases.convert(standIn, v1)).toEqual(unlucky);
  });

  it('is recovered from its stand-in by a corrected release', () => {
    const corrected = new Converter(convertedDatabase({ unlucky: '' }));
    expect(corrected.convert(standIn, v2).spec).toEqual({ storage: { size: '13Gi' }, replicas: 1 });
  });

  it('cannot carry an invalid spec past the schema', () => {
    const annotations = { 'k8sop.dev/conversion-failed': '{"version":"v1","spec":{"size":"huge"}}' };
    const converted = databases.convert(object(v2, {}, { annotations }), v1);
    expect(converted.spec).toBeUndefined();
    expect(converted.metadata.annotations).toHaveProperty(['k8sop.dev/conversion-incomplete']);
  });
});

describe('checkConversions', () => {
  type Spec = Record<string, any>; // oxlint-disable-line no-explicit-any -- each row breaks the types in its own way
  const item = { id: Type.Integer() };
  const kindWith = (up: (spec: Spec) => Spec, down: (spec: Spec) => Spec) =>
    customResource({
      group: 'example.com',
      version: 'v2',
      kind: 'Cache',
      spec: Type.Object({
        size: Quantity(),
        note: Type.Optional(Type.String()),
        disks: Type.Array(Type.Object({ ...item, fast: Type.Optional(Type.Boolean()) })),
      }),
      versions: {
        v1: {
          spec: Type.Object({
            size: Quantity(),
            note: Type.Optional(Type.String()),
            disks: Type.Array(Type.Object(item)),
          }),
          up: ({ spec }) => ({ spec: up(spec) as never }),
          down: ({ spec }) => ({ spec: down(spec) as never }),
        },
      },
    });
  const same = (spec: Spec): Spec => spec;
  const withoutNote = (spec: Spec): Spec => ({ ...spec, note: undefined });
  const unique = (spec: Spec): Spec => ({
    ...spec,
    disks: spec['disks'].filter(({ fast }: Spec) => fast !== true),
  });

  it('accepts lossless conversions, and fields that are dropped on purpose', () => {
    expect(() => checkConversions(kindWith(same, same))).not.toThrow();
    expect(() => checkConversions(convertedDatabase({ unlucky: '' }), { dropped: ['spec.legacy'] })).not.toThrow();
  });

  it('prints the smallest object that loses a field', () => {
    expect(() => checkConversions(kindWith(withoutNote, same))).toThrow(
      /v1 → v2: up and down lose spec\.note.*\n {2}smallest v1 object: {"spec":{"disks":\[\],"note":"","size":\d}}$/,
    );
  });

  it.each([
    ['a throw', (spec: Spec) => ({ ...spec, note: spec['note'].trim() }), same, /throws TypeError/],
    ['an invalid result', (spec: Spec) => ({ ...spec, size: 'big' }), same, /up returns an invalid object: spec\.size/],
    ['a loss after an edit', same, unique, /v2 → v1: editing spec\.disks\[\]\.id in v1 loses spec\.disks/],
  ])('reports %s', (_, up, down, message) => {
    expect(() => checkConversions(kindWith(up, down))).toThrow(message);
  });
});
