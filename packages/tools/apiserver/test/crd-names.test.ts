import { expect, it } from 'vitest';
import type { ApiResponse } from './api-client.ts';
import { serveTests } from './serve-tests.ts';

const definitions = '/apis/apiextensions.k8s.io/v1/customresourcedefinitions';
const { api, client } = await serveTests();

interface Names {
  readonly plural: string;
  readonly singular?: string;
  readonly kind: string;
  readonly listKind?: string;
  readonly shortNames?: readonly string[];
}

function define(group: string, names: Names): Promise<ApiResponse> {
  const schema = { openAPIV3Schema: { type: 'object' } };
  return client.create(definitions, {
    apiVersion: 'apiextensions.k8s.io/v1',
    kind: 'CustomResourceDefinition',
    metadata: { name: `${names.plural}.${group}` },
    spec: { group, scope: 'Cluster', names, versions: [{ name: 'v1', served: true, storage: true, schema }] },
  });
}

/** `NamesAccepted=False/KindConflict …`, and which names are accepted. */
async function statusOf(name: string): Promise<{ conditions: string[]; acceptedNames: unknown }> {
  const { status } = (await client.get(`${definitions}/${name}`)).body;
  const { conditions, acceptedNames } = status as { conditions: Record<string, string>[]; acceptedNames: unknown };
  return {
    conditions: conditions.map(({ type, status: value, reason, message }) => `${type}=${value}/${reason} ${message}`),
    acceptedNames,
  };
}

const served = [
  'NamesAccepted=True/NoConflicts no conflicts found',
  'Established=True/InitialNamesAccepted the initial names have been accepted',
];
const boat: Names = { plural: 'boats', kind: 'Boat', shortNames: ['bt', 'bo'] };

it.each<[what: string, names: Names, reason: string, acceptedNames: object]>([
  [
    'plural',
    { plural: 'bt', kind: 'Bit' },
    'PluralConflict "bt" is already in use',
    { plural: '', singular: 'bit', kind: 'Bit', listKind: 'BitList' },
  ],
  [
    'singular',
    { plural: 'ships', singular: 'boat', kind: 'Ship' },
    'SingularConflict "boat" is already in use',
    { plural: 'ships', kind: 'Ship', listKind: 'ShipList' },
  ],
  [
    'short name',
    { plural: 'ships', kind: 'Ship', shortNames: ['boats', 'sh', 'bo'] },
    'ShortNamesConflict ["boats" is already in use, "bo" is already in use]',
    { plural: 'ships', singular: 'ship', kind: 'Ship', listKind: 'ShipList' },
  ],
  [
    'kind',
    { plural: 'ships', singular: 'ship', kind: 'Boat', listKind: 'Ships' },
    'KindConflict "Boat" is already in use',
    { plural: 'ships', singular: 'ship', kind: '', listKind: 'Ships' },
  ],
  [
    'kind of lists',
    { plural: 'ships', kind: 'Ship', listKind: 'BoatList' },
    'ListKindConflict "BoatList" is already in use',
    { plural: 'ships', singular: 'ship', kind: 'Ship' },
  ],
])(
  'does not serve a CRD whose %s conflicts with that of another, until that one is deleted',
  async (what, names, reason, accepted) => {
    const group = `${what.replaceAll(' ', '-')}.example.com`;
    const objects = `/apis/${group}/v1/${names.plural}`;
    await define(group, boat);
    await define(group, names);
    expect(await statusOf(`${names.plural}.${group}`)).toEqual({
      conditions: [`NamesAccepted=False/${reason}`, 'Established=False/NotAccepted not all names are accepted'],
      acceptedNames: accepted,
    });
    expect((await client.get(objects)).status).toBe(404);
    await client.delete(`${definitions}/boats.${group}`);
    expect(await statusOf(`${names.plural}.${group}`)).toMatchObject({ conditions: served, acceptedNames: names });
    expect((await client.get(objects)).status).toBe(200);
  },
);

it('accepts one name in two groups, and one for a kind and a resource', async () => {
  await define('one.example.com', boat);
  await define('two.example.com', boat);
  await define('two.example.com', { plural: 'ships', kind: 'Bt', singular: 'ship' });
  expect((await statusOf('boats.two.example.com')).conditions).toEqual(served);
  expect((await statusOf('ships.two.example.com')).conditions).toEqual(served);
});

it('serves an established CRD under its old names while the new ones are in use', async () => {
  const group = 'renamed.example.com';
  const ships = `${definitions}/ships.${group}`;
  await define(group, boat);
  await define(group, { plural: 'ships', kind: 'Ship', shortNames: ['sh'] });
  await client.merge(ships, { spec: { names: { shortNames: ['bt'] } } });
  expect(await statusOf(`ships.${group}`)).toMatchObject({
    conditions: ['NamesAccepted=False/ShortNamesConflict "bt" is already in use', served[1]],
    acceptedNames: { shortNames: ['sh'] },
  });
  const { resources } = (await client.get(`/apis/${group}/v1`)).body;
  expect(resources).toContainEqual(expect.objectContaining({ name: 'ships', shortNames: ['sh'] }));
  await client.merge(`${definitions}/boats.${group}`, { spec: { names: { shortNames: ['bo'] } } });
  expect(await statusOf(`ships.${group}`)).toMatchObject({ conditions: served, acceptedNames: { shortNames: ['bt'] } });
});

it('deletes a CRD that was never served', async () => {
  const group = 'unserved.example.com';
  await define(group, boat);
  await define(group, { plural: 'ships', kind: 'Boat' });
  await client.delete(`${definitions}/ships.${group}`);
  expect((await client.get(`${definitions}/ships.${group}`)).status).toBe(404);
  expect((await statusOf(`boats.${group}`)).conditions).toEqual(served);
});

it('restores the accepted names with a snapshot', async () => {
  const group = 'restored.example.com';
  const ships = `/apis/${group}/v1/ships`;
  await define(group, boat);
  await define(group, { plural: 'ships', kind: 'Boat' });
  await client.get(ships);
  const before = api.snapshot();
  await client.delete(`${definitions}/boats.${group}`);
  expect((await client.get(ships)).status).toBe(200);
  api.restore(before);
  expect((await client.get(ships)).status).toBe(404);
  expect((await client.get(`/apis/${group}/v1/boats`)).status).toBe(200);
  await client.delete(`${definitions}/boats.${group}`);
  expect((await client.get(ships)).status).toBe(200);
});
