import { customResource } from '@k8sop/builders/crd';
import { checkConversions } from '@k8sop/operator-tools/testing';
import { Type } from 'typebox';
import { expect, it } from 'vitest';

const spec = Type.Object({});
const common = { id: Type.Optional(Type.String()), tags: Type.Optional(Type.Record(Type.String(), Type.String())) };

/** `phase` becomes `ready`, which rewrites its value on purpose. `copy` selects the other fields. */
const kindWith = (copy: (status: object) => object) =>
  customResource({
    group: 'example.com',
    version: 'v2',
    kind: 'Database',
    spec,
    status: Type.Object({ ...common, ready: Type.Boolean() }),
    versions: {
      v1: {
        spec,
        status: Type.Object({ ...common, phase: Type.String() }),
        up: ({ status }) => ({ spec: {}, status: status && { ...copy(status), ready: status.phase === 'Up' } }),
        down: ({ status }) => ({
          spec: {},
          status: status && { ...copy(status), phase: status.ready ? 'Up' : 'Down' },
        }),
      },
    },
  });

it.each([
  [[], 'status.id, status.tags'],
  [['status.id'], 'status.tags'],
])('checkConversions rejects the status fields that are lost and not in dropped: %j', (dropped, fields) => {
  expect(() =>
    checkConversions(
      kindWith(() => ({})),
      { dropped },
    ),
  ).toThrow(`lose ${fields},`);
});

it('checkConversions accepts a converted status', () => {
  expect(() => checkConversions(kindWith((status) => status))).not.toThrow();
});
