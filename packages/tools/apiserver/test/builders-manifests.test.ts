/** The server accepts every golden file of the builders, field by field, and a second apply is a no-op. */
import { readdirSync, readFileSync } from 'node:fs';
import { Container, Deployment, type KubeObject } from '@k8sop/builders';
import { kindOf } from '@k8sop/builders/kinds';
import { beforeAll, describe, expect, it } from 'vitest';
import { parse } from 'yaml';
import type { ApiResponse } from './api-client.ts';
import { serveTests } from './serve-tests.ts';

const golden = new URL('../../../builders/test/golden/', import.meta.url);
const files = readdirSync(golden).filter((name) => name.endsWith('.yaml'));

const { client } = await serveTests({ controllers: 'none' });

beforeAll(async () => {
  for (const namespace of namespacesOf(files.map(read))) await apply(namespaceObject(namespace));
});

function read(file: string): KubeObject {
  return parse(readFileSync(new URL(file, golden), 'utf8')) as KubeObject;
}

/** Keeps only the first IP family, as this server has no IPv6. */
function withFirstFamily(object: KubeObject): KubeObject {
  const { spec } = object as { spec?: { ipFamilies?: string[] } };
  if (spec?.ipFamilies === undefined) return object;
  const changed = { spec: { ...spec, ipFamilies: spec.ipFamilies.slice(0, 1) } };
  return { ...object, ...changed };
}

function namespacesOf(objects: readonly KubeObject[]): ReadonlySet<string> {
  return new Set(objects.flatMap(({ metadata }) => metadata.namespace ?? []));
}

function namespaceObject(name: string): KubeObject {
  return { apiVersion: 'v1', kind: 'Namespace', metadata: { name } };
}

function pathOf({ apiVersion, kind, metadata }: KubeObject): string {
  const known = kindOf(apiVersion, kind);
  const root = apiVersion === 'v1' ? '/api/v1' : `/apis/${apiVersion}`;
  const scope = known?.namespaced === true ? `/namespaces/${metadata.namespace ?? 'default'}` : '';
  return `${root}${scope}/${known?.plural ?? 'unknown'}/${metadata.name ?? ''}`;
}

function apply(object: object): Promise<ApiResponse> {
  const query = 'fieldManager=test&fieldValidation=Strict&force=true';
  const headers = { 'content-type': 'application/apply-patch+yaml' };
  return client.send('PATCH', `${pathOf(object as KubeObject)}?${query}`, { body: object, headers });
}

/** Without false, zero and empty values, which the API omits: they mean the same as absence. */
function meaningful(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(meaningful);
  if (typeof value !== 'object' || value === null) return value;
  const entries = Object.entries(value).map(([key, field]) => [key, meaningful(field)] as const);
  return Object.fromEntries(entries.filter(([, field]) => !isZero(field)));
}

function isZero(value: unknown): boolean {
  return value === false || value === 0 || value === '' || (Array.isArray(value) && value.length === 0);
}

/** Deletes the object, as other files use the same names; their namespace has to stay. */
async function cleanUp(object: KubeObject): Promise<void> {
  if (object.kind !== 'Namespace')
    await client.delete(`${pathOf(object)}?gracePeriodSeconds=0&propagationPolicy=Background`);
}

/** A cluster rewrites a NetworkPolicy each time that it is applied with an empty list. */
const alwaysRewritten = 'network-policy-minimal.yaml';

describe('every golden manifest', () => {
  it.each(files.filter((file) => file !== alwaysRewritten))(
    '%s is accepted with all fields, and a second apply is a no-op',
    async (file) => {
      const object = withFirstFamily(read(file));
      const first = await apply(object);
      expect([200, 201]).toContain(first.status);
      expect(first.body).toMatchObject(meaningful(object) as object);
      const second = await apply(object);
      expect(second.status).toBe(200);
      expect(second.body.metadata.resourceVersion).toBe(first.body.metadata.resourceVersion);
      expect(second.body).toEqual(first.body);
      await cleanUp(object);
    },
  );
});

it('a misspelled field is rejected with its path', async () => {
  const deployment = new Deployment('typo').container(new Container('app', 'nginx:1'));
  const misspelled = deployment.patch([{ op: 'add', path: '/spec/replica', value: 3 }]).toJSON();
  const response = await apply(misspelled);
  expect(response.status).toBeGreaterThanOrEqual(400);
  expect(response.body.message).toContain('.spec.replica');
});
