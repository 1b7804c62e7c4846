import { customResource } from '@k8sop/builders/crd';
import { checkConversions } from '@k8sop/operator-tools/testing';
import { Type } from 'typebox';
import { expect, it, vi } from 'vitest';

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
const lost = (fields: string) => [[expect.stringContaining(`lose ${fields},`), { code: 'K8SOP_LOST_STATUS' }]];

it.each([
  ['warns of the fields that a returned status omits', () => ({}), [], lost('status.id, status.tags')],
  ['omits a status field in `dropped` from the warning', () => ({}), ['status.id'], lost('status.tags')],
  ['does not warn of a converted status', (status: object) => status, [], []],
])('checkConversions %s', (_, copy, dropped, warnings) => {
  using warn = vi.spyOn(process, 'emitWarning').mockReturnValue();
  checkConversions(kindWith(copy), { dropped });
  expect(warn.mock.calls).toEqual(warnings);
});
