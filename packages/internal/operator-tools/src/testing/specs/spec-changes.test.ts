import { BuiltIn, JobTemplate, type StructuralSchema } from '@k8sop/builders/crd';
import { Pod } from '@k8sop/builders/kinds';
import { describe, expect, it } from 'vitest';
import { specChanges } from './spec-changes.ts';

const text = { type: 'string' } as const;
const changesOf = (field: unknown, x: unknown, required: string[] = ['x']) =>
  specChanges(x === undefined ? {} : { x }, { type: 'object', properties: { x: field as StructuralSchema }, required })
    .changes;
const valuesOf = (field: unknown, x: unknown) => changesOf(field, x).map(({ to }) => Object(to).x as unknown);
const word = expect.stringMatching(/^[a-z]{5}$/) as string;

describe('the changes of a spec', () => {
  it.each([
    { schema: { type: 'boolean' }, from: true, to: [false] },
    { schema: { ...text, enum: ['a', 'b', 'c'] }, from: 'b', to: ['a', 'c'] },
    { schema: { type: 'integer' }, from: 3, to: [4, 2, 0, -1] },
    { schema: { type: 'integer', minimum: 1, maximum: 9 }, from: 3, to: [4, 2, 1, 9] },
    { schema: { type: 'integer', minimum: 1, maximum: 65_535 }, from: 80, to: [81, 79, 1] },
    { schema: text, from: 'db:1.09-slim', to: ['db:1.10-slim', word] },
    { schema: { ...text, pattern: '^[1-9]Gi$' }, from: '9Gi', to: [expect.stringMatching(/^[1-8]Gi$/)] },
    { schema: { type: 'array', items: { ...text, enum: ['a', 'b'] } }, from: ['a'], to: [['a', 'b'], [], ['b']] },
    {
      schema: { type: 'object', additionalProperties: { type: 'boolean' } },
      from: { a: true },
      to: [{ a: true, extra: true }, {}, { a: false }],
    },
  ])('change $from to $to', ({ schema, from, to }) => {
    expect(valuesOf(schema, from)).toEqual(to);
  });

  it('add and remove an optional field, and never set its default', () => {
    expect(changesOf({ type: 'boolean' }, true, []).map(({ title }) => title)).toEqual([
      'spec.x: true → false',
      'spec.x: true → no value',
    ]);
    expect(changesOf({ type: 'boolean', default: true }, undefined, []).map(({ title }) => title)).toEqual([
      'spec.x: no value → false',
    ]);
  });

  it('vary a field of an absent object from a spec that has the object', () => {
    const backup = {
      type: 'object',
      required: ['on'],
      properties: { on: { type: 'boolean' }, keep: { ...text, enum: ['all'] } },
    };
    expect(changesOf(backup, undefined, []).map(({ field, from, to }) => [field, from, to])).toEqual([
      ['spec.x', {}, { x: { on: true } }],
      ['spec.x.on', { x: { on: true } }, { x: { on: false } }],
      ['spec.x.keep', { x: { on: true } }, { x: { on: true, keep: 'all' } }],
    ]);
  });

  it('name the nested fields that have no other value', () => {
    const db: StructuralSchema = {
      type: 'object',
      required: ['engine'],
      properties: { engine: { ...text, enum: ['pg'] } },
    };
    const { fields, changes } = specChanges(
      { db: { engine: 'pg' } },
      { type: 'object', required: ['db'], properties: { db } },
    );
    expect({ fields, changes }).toEqual({ fields: ['spec.db', 'spec.db.engine'], changes: [] });
  });

  it('vary an embedded Kubernetes type in a few places, with values that Kubernetes accepts', () => {
    expect(changesOf(BuiltIn(Pod, 'spec.containers[].resources'), undefined, []).map(({ value }) => value)).toEqual([
      '{"requests":{"cpu":"50m"}}',
      '{"requests":{"cpu":"1000"}}',
    ]);
    const containers = [{ name: 'a', image: 'a:1', args: ['x'], ports: [{ containerPort: 80 }] }];
    const changes = changesOf(JobTemplate(), { spec: { template: { spec: { containers } } } });
    expect(changes.map(({ field, isEmbedded }) => [field, isEmbedded])).toEqual(
      Array.from({ length: 6 }, () => ['spec.x', true]),
    );
    expect(changes.map(({ title }) => title)).toContain('spec.x.spec.template.spec.containers[].image: "a:1" → "a:2"');
  });
});
