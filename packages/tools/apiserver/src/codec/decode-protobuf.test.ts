import { describe, expect, it } from 'vitest';
import { decodeBody, protobufType } from './decode-body.ts';
import { decodeProtobuf } from './decode-protobuf.ts';
import { bodyOf, type Message } from '../../test/fixtures/protobuf-message.ts';

describe('an object in protobuf', () => {
  it.each<[what: string, type: [apiVersion: string, kind: string], message: Message, object: object]>([
    [
      'strings, maps and an empty time',
      ['v1', 'ConfigMap'],
      {
        1: { 1: 'a', 8: {}, 11: [{ 1: 'x', 2: 'y' }] },
        2: [
          { 1: 'k', 2: 'v' },
          { 1: '__proto__', 2: 'w' },
        ],
      },
      {
        metadata: { name: 'a', creationTimestamp: null, labels: { x: 'y' } },
        data: JSON.parse('{"k":"v","__proto__":"w"}'),
      },
    ],
    [
      'times, bytes and negative numbers',
      ['v1', 'Secret'],
      { 1: { 8: { 1: 1_000_000_000 }, 10: -1 }, 2: [{ 1: 'k', 2: 'v' }] },
      { metadata: { creationTimestamp: '2001-09-09T01:46:40Z', deletionGracePeriodSeconds: -1 }, data: { k: 'dg==' } },
    ],
    [
      'microseconds',
      ['coordination.k8s.io/v1', 'Lease'],
      { 2: { 4: { 1: 1_000_000_000, 2: 12_345_678 } } },
      { spec: { renewTime: '2001-09-09T01:46:40.012345Z' } },
    ],
    [
      'quantities, and fields of embedded messages',
      ['v1', 'Pod'],
      { 2: { 1: [{ 1: 'd', 2: { 2: { 1: 'Memory', 2: { 1: '1Gi' } } } }] } },
      { spec: { volumes: [{ name: 'd', emptyDir: { medium: 'Memory', sizeLimit: '1Gi' } }] } },
    ],
    [
      'an IntOrString',
      ['policy/v1', 'PodDisruptionBudget'],
      { 2: { 1: { 1: 0, 2: 2 }, 3: { 1: 1, 3: '50%' } } },
      { spec: { minAvailable: 2, maxUnavailable: '50%' } },
    ],
    [
      'lists in maps',
      ['authorization.k8s.io/v1', 'SubjectAccessReview'],
      { 2: { 5: [{ 1: 'scopes', 2: { 1: ['a', 'b'] } }] } },
      { spec: { extra: { scopes: ['a', 'b'] } } },
    ],
    ['DeleteOptions, in any group', ['apps/v1', 'DeleteOptions'], { 4: 'Orphan' }, { propagationPolicy: 'Orphan' }],
    [
      'an object without its unknown field',
      ['v1', 'ConfigMap'],
      { 1: { 1: 'a' }, 99: 'new' },
      { metadata: { name: 'a' } },
    ],
  ])('decodes %s', (_, [apiVersion, kind], message, object) => {
    expect(decodeProtobuf(bodyOf(apiVersion, kind, message))).toEqual({ apiVersion, kind, ...object });
  });

  it('decodes the union types of JSONSchemaProps', () => {
    const text = { 5: 'string' };
    const schema = {
      8: { 1: '{"a":1}' },
      20: [{ 1: '"x"' }, { 1: 'null' }],
      24: { 2: [text, {}] },
      29: [{ 1: 'list', 2: { 24: { 1: text } } }],
      30: { 1: true },
      32: [
        { 1: 'a', 2: { 2: ['b', 'c'] } },
        { 1: 'd', 2: { 1: text } },
      ],
      33: { 1: false, 2: text },
    };
    const version = { 1: 'v1', 4: { 1: schema }, 5: { 1: {} } };
    const body = bodyOf('apiextensions.k8s.io/v1', 'CustomResourceDefinition', { 2: { 7: [version] } });
    expect(decodeProtobuf(body)).toMatchObject({
      spec: {
        versions: [
          {
            subresources: { status: {} },
            schema: {
              openAPIV3Schema: {
                default: { a: 1 },
                enum: ['x', null],
                items: [{ type: 'string' }, {}],
                properties: { list: { items: { type: 'string' } } },
                additionalProperties: true,
                dependencies: { a: ['b', 'c'], d: { type: 'string' } },
                additionalItems: { type: 'string' },
              },
            },
          },
        ],
      },
    });
  });
});

function attempt(body: Buffer): unknown {
  try {
    return decodeProtobuf(body);
  } catch (error) {
    return error;
  }
}

describe('an invalid body', () => {
  const body = bodyOf('v1', 'ConfigMap', { 1: { 1: 'a' }, 2: [{ 1: 'k', 2: 'v' }] });

  it.each([
    ['JSON', Buffer.from('{}'), 'expected prefix [107 56 115 0]'],
    ['an unknown kind', bodyOf('v1', 'Boat', {}), 'no kind "Boat" is registered for version "v1"'],
    ['a number for a string', bodyOf('v1', 'ConfigMap', { 1: { 1: 7 } }), 'expected a string or a message'],
    ['a string for a number', bodyOf('v1', 'ConfigMap', { 1: { 7: 'x' } }), 'expected a number'],
  ])('is rejected: %s', (_, bytes, reason) => {
    expect(() => decodeProtobuf(bytes)).toThrow(reason);
  });

  it('never decodes to the whole object when it is truncated', () => {
    const whole = decodeProtobuf(body);
    for (let length = 0; length < body.length; length++) {
      expect(attempt(body.subarray(0, length))).not.toEqual(whole);
    }
  });

  it('is rejected when it nests too deeply', () => {
    let schema: Message = {};
    for (let depth = 0; depth < 1_100; depth++) schema = { 28: schema };
    const version = { 4: { 1: schema } };
    const deep = bodyOf('apiextensions.k8s.io/v1', 'CustomResourceDefinition', { 2: { 7: [version] } });
    expect(() => decodeProtobuf(deep)).toThrow('exceeded max depth');
  });

  it('is rejected when embedded JSON nests too deeply', () => {
    const raw = `${'['.repeat(1_100)}${']'.repeat(1_100)}`;
    const revision = bodyOf('apps/v1', 'ControllerRevision', { 2: { 1: raw } });
    expect(decodeBody(revision, protobufType)).toMatchObject({ ok: false, message: 'exceeded max depth' });
  });
});
