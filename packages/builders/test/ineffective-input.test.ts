/** Input that Kubernetes accepts, and that restricts nothing. */
import { type TSchema, Type } from 'typebox';
import { describe, expect, it } from 'vitest';
import { customResource, IntOrString, PodTemplate, Quantity } from '../src/crd/index.ts';
import {
  Deployment,
  Labels,
  Namespace,
  NetworkPolicyIngress,
  strict,
  ValidatingAdmissionPolicy,
  Webhook,
} from '../src/index.ts';
import { captureWarnings } from './process-warnings.ts';

function warningsOf(build: () => unknown): string[] {
  const warnings = captureWarnings();
  strict();
  build();
  return warnings;
}

describe('a keyword on a whole union, intersection or type list', () => {
  const define = (field: TSchema): unknown =>
    customResource({ group: 'example.com', version: 'v1', kind: 'Site', spec: Type.Object({ field }) });
  const a = Type.Object({ a: Type.String() });
  const b = Type.Object({ b: Type.String() });

  it.each<[string, TSchema]>([
    ['maximum', Type.Union([Type.Integer(), Type.Null()], { maximum: 5 })],
    ['pattern', Type.Union([Type.Integer(), Type.String()], { pattern: '%$' })],
    ['not', Type.Union([Type.String(), Type.Null()], { not: { enum: ['a'] } })],
    ['maxProperties', Type.Union([a, b], { maxProperties: 1 })],
    ['required', Type.Union([a, b], { required: ['a'] })],
    ['additionalProperties', Type.Intersect([a, b], { additionalProperties: true })],
    ['enum', Type.Unsafe({ type: ['string', 'null'], enum: ['a', null] })],
  ])('warns that the CRD drops %s', (keyword, field) => {
    expect(warningsOf(() => define(field))).toEqual([expect.stringContaining(`spec.field: the CRD drops ${keyword} `)]);
  });

  it.each<[string, TSchema]>([
    ['a limit on a member', Type.Union([Type.Integer({ maximum: 5 }), Type.Null()], { default: 1, description: 'a' })],
    ['a repeated limit', Type.Union([Type.Number({ exclusiveMinimum: 0 }), Type.Null()], { exclusiveMinimum: 0 })],
    ['a limit on literals', Type.Union([Type.Literal('a'), Type.Literal('b')], { maxLength: 10 })],
    ['the format of an int-or-string', Type.Union([Type.Integer(), Type.String()], { format: 'int-or-string' })],
    ['a closed intersection', Type.Intersect([a, b], { additionalProperties: false, required: ['b'] })],
    ['an open intersection', Type.Intersect([a, b], { 'x-kubernetes-preserve-unknown-fields': true })],
    ['limits beside a type list', Type.Unsafe({ type: ['string', 'null'], maxLength: 3, not: { enum: ['a'] } })],
    [
      'the types of Kubernetes',
      Type.Object({ a: IntOrString({ maximum: 5 }), b: Quantity(), c: PodTemplate({ strict: true }) }),
    ],
  ])('does not warn of %s', (_name, field) => {
    expect(warningsOf(() => define(field))).toEqual([]);
  });

  it('does not advise moving maxProperties from a member to the union', () => {
    const limited = Type.Object({ c: Type.String() }, { maxProperties: 1 });
    expect(() => define(Type.Union([a, limited]))).toThrow('cannot be kept; check the value with .validate()');
  });
});

describe('an admission rule', () => {
  const hook = new Webhook('a.example.com').service('a', 'a');
  const policy = new ValidatingAdmissionPolicy('a').validation('false');

  it.each([
    ['apps', 'Deployment', 'resource "Deployment"'],
    ['apps/v1', 'deployments', 'API group "apps/v1"'],
    ['core', 'pods', 'API group "core"'],
    ['v1', 'pods', 'API group "v1"'],
  ])('warns that group %j with resource %j never matches', (group, resource, named) => {
    const expected = [expect.stringContaining(named)];
    expect(warningsOf(() => hook.rule(['CREATE'], group, [resource]).toJSON())).toEqual(expected);
    expect(warningsOf(() => policy.rule(['CREATE'], group, [resource]).toJSON())).toEqual(expected);
  });

  it.each([
    [[''], 'pods/exec'],
    [['*'], '*/*'],
    [['core.example.com'], 'deployments'],
    [['', 'core'], 'pods'],
  ])('does not warn of groups %j with resource %j', (apiGroups, resource) => {
    const rule = { apiGroups, apiVersions: ['v1'], operations: ['CREATE'], resources: [resource] };
    expect(warningsOf(() => hook.set('rules', [rule]).toJSON())).toEqual([]);
  });
});

describe('a builder as a selector', () => {
  const rule = new NetworkPolicyIngress();

  it('warns that a Deployment or a Namespace selects everything', () => {
    const expected = [expect.stringContaining('selects everything')];
    expect(warningsOf(() => rule.fromPodSelector(new Deployment('a') as never).toJSON())).toEqual(expected);
    expect(warningsOf(() => rule.fromNamespaceSelector(new Namespace('a') as never).toJSON())).toEqual(expected);
  });

  it('does not warn of Labels, or of a label named unchecked', () => {
    const labels = { unchecked: 'true' };
    expect(warningsOf(() => rule.fromPodSelector(new Labels(labels)).fromPodSelector(labels).toJSON())).toEqual([]);
  });
});
