import { describe, expect, it } from 'vitest';
import { builtinResources, builtinSchema, definitionNames, definitionSchema } from './bundle.ts';
import type { SchemaNode } from './schema-node.ts';

function at(node: SchemaNode | undefined, ...path: string[]): SchemaNode | undefined {
  return path.reduce((found, step) => (step === '[]' ? found?.items : found?.properties?.get(step)), node);
}

describe('built-in resources', () => {
  it('cover 22 group-versions', () => {
    expect(new Set(builtinResources().map(({ group, version }) => `${group}/${version}`)).size).toBe(22);
  });

  it.each([
    { plural: 'pods', kind: 'Pod', shortNames: ['po'], categories: ['all'], namespaced: true, hasStatus: true },
    { plural: 'endpoints', kind: 'Endpoints', shortNames: ['ep'], categories: [], namespaced: true, hasStatus: false },
    { plural: 'namespaces', kind: 'Namespace', shortNames: ['ns'], categories: [], namespaced: false, hasStatus: true },
  ])('include $plural', (expected) => {
    expect(builtinResources().find(({ plural }) => plural === expected.plural)).toMatchObject(expected);
  });

  it('do not support deletecollection on namespaces', () => {
    expect(builtinResources().find(({ plural }) => plural === 'namespaces')?.verbs).not.toContain('deletecollection');
  });

  it('scale through autoscaling/v1', () => {
    const deployments = builtinResources().find(({ plural }) => plural === 'deployments');
    expect(deployments?.subresources.find(({ name }) => name === 'scale')).toEqual({
      name: 'scale',
      group: 'autoscaling',
      version: 'v1',
      kind: 'Scale',
      verbs: ['get', 'patch', 'update'],
    });
  });

  it.each(builtinResources().map((info) => [`${info.group}/${info.version} ${info.kind}`, info] as const))(
    'have a schema: %s',
    (_name, { group, version, kind }) => {
      expect(builtinSchema(group, version, kind)?.properties?.has('metadata')).toBe(true);
    },
  );
});

describe('built-in schemas', () => {
  const deployment = builtinSchema('apps', 'v1', 'Deployment');
  const podSpec = at(deployment, 'spec', 'template', 'spec');

  it('are compiled once', () => {
    expect(builtinSchema('apps', 'v1', 'Deployment')).toBe(deployment);
  });

  it.each([
    { path: ['containers'], listType: 'map', listMapKeys: ['name'], patchMergeKey: undefined },
    {
      path: ['containers', '[]', 'ports'],
      listType: 'map',
      listMapKeys: ['containerPort', 'protocol'],
      patchMergeKey: 'containerPort',
    },
    { path: ['tolerations'], listType: 'atomic', listMapKeys: [], patchMergeKey: undefined },
  ])('carry merge keys at $path', ({ path, ...expected }) => {
    expect(at(podSpec, ...path)).toMatchObject(expected);
  });

  it.each([
    { path: ['replicas'], type: 'integer', format: 'int32', emission: undefined },
    { path: ['paused'], type: 'boolean', format: undefined, emission: 'omit-zero' },
    { path: ['strategy'], type: 'object', emission: 'write-zero', patchStrategy: 'retainKeys' },
    { path: ['strategy', 'rollingUpdate', 'maxSurge'], intOrString: true },
    { path: ['selector'], mapType: 'atomic', typeName: 'meta.LabelSelector' },
  ])('type spec.$path', ({ path, ...expected }) => {
    expect(at(deployment, 'spec', ...path)).toMatchObject(expected);
  });

  it('find the type of recursive definitions', () => {
    const schema = definitionSchema('apiextensions.JSONSchemaProps');
    expect(at(schema, 'not', 'not')?.typeName).toBe('apiextensions.JSONSchemaProps');
  });

  it('are undefined for an unknown kind', () => {
    expect(builtinSchema('apps', 'v1', 'Gadget')).toBeUndefined();
    expect(builtinSchema('apps', 'v1beta1', 'Deployment')).toBeUndefined();
  });

  it('hold 59 associative lists, 16 sets, 33 map and struct markers and 41 quantities', () => {
    expect(markerCounts()).toEqual({ maps: 59, sets: 16, markers: 33, quantities: 41 });
  });
});

function markerCounts(): Record<string, number> {
  const fields = definitionNames().flatMap((name) => [...(definitionSchema(name)?.properties?.values() ?? [])]);
  const atomicTypes = definitionNames().filter((name) => definitionSchema(name)?.mapType === 'atomic');
  const atomicMaps = fields.filter((node) => node.mapType === 'atomic' && node.typeName === undefined);
  const granular = 2; // claimRef and allocatedResourceStatuses are marked, though granular
  const isQuantity = (node: SchemaNode | undefined): boolean => node?.format === 'quantity';
  return {
    maps: fields.filter(({ listType }) => listType === 'map').length,
    sets: fields.filter(({ listType }) => listType === 'set').length,
    markers: atomicTypes.length + atomicMaps.length + granular,
    quantities: fields.filter((n) => isQuantity(n) || isQuantity(n.additionalProperties) || isQuantity(n.items)).length,
  };
}
