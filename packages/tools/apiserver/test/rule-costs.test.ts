/**
 * CEL rules in CRDs, builder against server: the builder warns about exactly those that the server rejects for their
 * cost.
 */
import type { CustomResourceDefinition } from '@k8sop/builders/crd';
import { crdWarnings } from '@k8sop/builders/internal/crd';
import { describe, expect, it } from 'vitest';
import { crdRuleErrors } from '../src/cel/crd-rule-errors.ts';

const text = { type: 'string' };
const short = { type: 'string', maxLength: 20 };
const fields = {
  name: text,
  code: short,
  count: { type: 'integer' },
  on: { type: 'boolean' },
  size: { 'x-kubernetes-int-or-string': true },
  tags: { type: 'array', items: text },
  few: { type: 'array', items: short, maxItems: 10 },
  env: { type: 'object', additionalProperties: text },
  ports: {
    type: 'array',
    maxItems: 100,
    items: { type: 'object', properties: { port: { type: 'integer' }, name: text } },
  },
  all: {
    type: 'array',
    items: { type: 'object', properties: { name: text, on: { type: 'boolean' } }, required: ['name'] },
  },
};

const rules = [
  'true',
  'self.count > 0',
  'self.count + 1 <= 10 || !self.on',
  "self.name == 'x'",
  'self.name == self.code',
  "self.name.contains('x')",
  'self.name.contains(self.code)',
  'self.name.contains(self.name)',
  "self.name.startsWith('abc') && self.name.endsWith('z')",
  "self.name.matches('^[a-z]+$')",
  'self.name.matches(self.code)',
  'size(self.name) < 10 ? self.on : has(self.count)',
  'self.name.lowerAscii() == self.name',
  "self.name.split(',').size() < 3",
  '(self.name + self.code).size() > 3',
  "self.code in ['a', 'b', 'c']",
  'self.code in self.tags',
  "self.tags.exists(t, t == 'x')",
  'self.tags.all(t, t.size() < 5)',
  'self.tags.all(t, self.tags.exists(u, u == t))',
  'self.few.all(t, self.few.exists_one(u, u == t))',
  "self.few.filter(t, t != '').map(t, t.size()).sum() < 100",
  "self.env.all(k, k != 'x')",
  "'a' in self.env && self.env['a'] == self.name",
  'self.ports.all(p, p.port > 0 && p.port < 65536)',
  'self.ports.all(p, self.ports.filter(q, q.port == p.port).size() == 1)',
  'self.ports.all(p, self.ports.filter(q, q.name == p.name).size() == 1)',
  'self.all.all(a, a.on || size(a.name) > 0)',
  'self.all.all(a, self.all.exists_one(b, b.name == a.name))',
  'self.all.map(a, a.name).isSorted()',
  '[has(self.name), has(self.code)].filter(s, s).size() == 1',
  'type(self.size) == int ? self.size > 0 : self.size.matches("^[0-9]+%$")',
  'quantity(self.code).isGreaterThan(quantity("1"))',
];

/** Where the object with the fields is: at the top, in a short list, or in unbounded lists. */
const places: Readonly<Record<string, (schema: object) => object>> = {
  'in the spec': (schema) => schema,
  'in a short list': (items) => ({ type: 'array', maxItems: 20, items }),
  'in a list': (items) => ({ type: 'array', items }),
  'in lists of lists': (items) => ({ type: 'array', items: { type: 'array', items } }),
};

function definition(spec: object): CustomResourceDefinition {
  const schema = { openAPIV3Schema: { type: 'object', properties: { spec } } };
  return { spec: { versions: [{ name: 'v1', schema }] } } as unknown as CustomResourceDefinition;
}

describe.each(Object.entries(places))('%s', (_where, place) => {
  it.each(rules)('%s', (rule) => {
    const ruled = { type: 'object', properties: fields, 'x-kubernetes-validations': [{ rule }] };
    const crd = definition(place(ruled));
    const schema = crd.spec.versions[0]?.schema.openAPIV3Schema as never;
    const refusals = crdRuleErrors(schema, 'schema').map(({ detail }) => detail);
    expect(refusals.filter((detail) => !/budget|cost limit/.test(detail))).toEqual([]);
    expect(crdWarnings(crd).map(({ message }) => message)).toHaveLength(Math.min(1, refusals.length));
  });
});
