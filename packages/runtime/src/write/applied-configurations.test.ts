import { expect, it } from 'vitest';
import type { ApplyRequest } from './object-writer.ts';
import type { KubeObject } from '../object/kube-object.ts';
import { configurationOf, AppliedConfigurations } from './applied-configurations.ts';

const { signal } = new AbortController();
const kind = { apiVersion: 'v1', kind: 'ConfigMap', plural: 'configmaps', namespaced: true };
const requestFor = (name: string): ApplyRequest<KubeObject> => ({
  kind,
  controller: 'test',
  fieldManager: 'test',
  signal,
  desired: { apiVersion: 'v1', kind: 'ConfigMap', metadata: { namespace: 'default', name } },
});

it('forgets what was said about objects that are gone, and remembers the others, however many come and go', () => {
  const living = new Set(['stays']);
  const statements = new AppliedConfigurations((_kind, { name }) => living.has(name));
  const say = (name: string): void => {
    const request = requestFor(name);
    statements.note(configurationOf(request), request, request.desired);
  };
  const names = Array.from({ length: 5_000 }, (_, i) => `goes-${i}`);
  for (const name of ['stays', ...names]) say(name);
  const known = ['stays', ...names].filter((name) => statements.has(configurationOf(requestFor(name))));
  expect(known[0]).toBe('stays');
  expect(known.length).toBeLessThanOrEqual(1_000);
});
