/** The builders' lint and the server validate CRDs and their patterns independently, and must agree. */
import { manifests } from '@k8sop/builders';
import { checkCrd, type CustomResourceDefinition } from '@k8sop/builders/crd';
import { valueProblem } from '@k8sop/builders/internal/crd';
import * as fc from 'fast-check';
import { RE2JS } from 're2js';
import { describe, expect, it } from 'vitest';
import { serveTests } from './serve-tests.ts';

const { client } = await serveTests();

const text = { type: 'string' };
const preserving = { 'x-kubernetes-preserve-unknown-fields': true };
const intOrString = { 'x-kubernetes-int-or-string': true };
const embedded = { type: 'object', 'x-kubernetes-embedded-resource': true, ...preserving };
const rule = (validation: object): object => ({ ...text, maxLength: 9, 'x-kubernetes-validations': [validation] });

function crdWith(spec: object, version: object = {}): CustomResourceDefinition {
  const schema = { openAPIV3Schema: { type: 'object', properties: { spec } } };
  return {
    apiVersion: 'apiextensions.k8s.io/v1',
    kind: 'CustomResourceDefinition',
    metadata: { name: 'things.example.com' },
    spec: {
      group: 'example.com',
      scope: 'Namespaced',
      names: { kind: 'Thing', plural: 'things' },
      versions: [{ name: 'v1', served: true, storage: true, schema, ...version } as never],
    },
  };
}

describe('lint accepts a CRD if and only if the server does', () => {
  it.each<[spec: object, code: number, version?: object]>([
    [{ type: 'boolean', ...preserving }, 201],
    [{ type: 'array', items: text, ...preserving }, 201],
    [{ ...text, ...intOrString }, 201],
    [{ type: 'object', additionalProperties: false }, 201],
    [{ type: 'object', additionalProperties: true, properties: { a: text } }, 201],
    [{ type: 'object', additionalProperties: text, properties: {} }, 201],
    [{ ...text, enum: [], description: null, default: null }, 201],
    [{ ...embedded, properties: { metadata: { type: 'object', properties: { namespace: text } } } }, 201],
    [rule({ rule: 'self != ""\n' }), 201],
    [rule({ rule: 'self != ""', message: 'empty\n' }), 201],
    [
      {
        type: 'object',
        'x-kubernetes-map-type': 'atomic',
        maxProperties: 1,
        additionalProperties: rule({ rule: 'self == oldSelf' }),
      },
      201,
    ],
    [{ type: 'object', ...preserving, oneOf: [{ properties: { a: { minLength: 1 } } }] }, 201],
    [{ type: 'array', items: preserving, 'x-kubernetes-list-type': 'set' }, 201],
    [text, 201, { subresources: { scale: { specReplicasPath: '.spec.a', statusReplicasPath: '.status.a' } } }],
    [{ type: 'object', 'x-kubernetes-preserve-unknown-fields': false }, 422],
    [{ ...intOrString, ...preserving }, 422],
    [{ ...text, pattern: '(a' }, 422],
  ])('%j: %i', async (spec, code, version) => {
    const crd = crdWith(spec, version);
    const { status } = await client.create('/apis/apiextensions.k8s.io/v1/customresourcedefinitions?dryRun=All', crd);
    const errors = manifests(crd)
      .lint()
      .filter(({ severity }) => severity === 'error');
    expect([status, errors.length === 0]).toEqual([code, code === 201]);
  });
});

describe('patterns', () => {
  const tokens = String.raw`a b K é . ^ $ | * + ? *? {2} {1,2} {0,} {,2} { ( ) ) (?: (?i) (?-i) (?s) (?m) (?i: [ [^ ] ] - [a-c] [[:upper:]] [:^alpha:] \d \W \s \pL \P{Lu} \p{Greek} \A \z \b \B \Q \E \. \n \x61 \x{e9} \141 \1 \y (?=`;
  const patterns = fc.array(fc.constantFrom(...tokens.split(' ')), { maxLength: 7 }).map((parts) => parts.join(''));
  const texts = fc.array(fc.string({ unit: fc.constantFrom(...'abAkKéÉλ1.- \n'.split('')), maxLength: 4 }), {
    minLength: 5,
  });

  /** Whether each string matches, or `undefined` for an invalid pattern. */
  function byServer(pattern: string, values: readonly string[]): boolean[] | undefined {
    try {
      const compiled = RE2JS.compile(pattern);
      return values.map((value) => compiled.matcher(value).find());
    } catch {
      return undefined;
    }
  }

  function byBuilders(pattern: string, values: readonly string[]): boolean[] | undefined {
    if (checkCrd(crdWith({ ...text, pattern })).length > 0) return undefined;
    return values.map((value) => valueProblem(value, { type: 'string', pattern }) === undefined);
  }

  it("mean the same to the builders as to the server's RE2 engine", async () => {
    const property = fc.property(patterns, texts, (pattern, values) => {
      expect(byBuilders(pattern, values)).toEqual(byServer(pattern, values));
    });
    await fc.assert(property, { numRuns: 2000 });
  });

  it('are matched without backtracking', () => {
    expect(byBuilders('^([a-z]+)*$', [`${'a'.repeat(200)}!`])).toEqual([false]);
  });
});
