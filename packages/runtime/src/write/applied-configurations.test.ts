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

it('evicts the entries of deleted objects and keeps the others, however many are created and deleted', () => {
  const existing = new Set(['stays']);
  const configurations = new AppliedConfigurations((_kind, { name }) => existing.has(name));
  const apply = (name: string): void => {
    const request = requestFor(name);
    configurations.note(configurationOf(request), request, request.desired);
  };
  const names = Array.from({ length: 5_000 }, (_, i) => `goes-${i}`);
  for (const name of ['stays', ...names]) apply(name);
  const known = ['stays', ...names].filter((name) => configurations.last(configurationOf(requestFor(name)).subject));
  expect(known[0]).toBe('stays');
  expect(known.length).toBeLessThanOrEqual(1_000);
});

it('records the response to a request even if its resourceVersion is lower, as after a restore of etcd', () => {
  const configurations = new AppliedConfigurations(() => true);
  const request = requestFor('page');
  const configuration = configurationOf(request);
  for (const resourceVersion of ['900', '5']) {
    configurations.doubt(configuration.subject);
    expect(configurations.last(configuration.subject)).toBeUndefined();
    const metadata = { ...request.desired.metadata, uid: 'a', resourceVersion };
    configurations.note(configuration, request, { ...request.desired, metadata });
    expect(configurations.last(configuration.subject)).toMatchObject({ resourceVersion });
  }
});
