import { describe, expect, it } from 'vitest';
import { managedPart } from './managed-part.ts';

const type = { apiVersion: 'v1', kind: 'Service' };
const spec = { type: 'ClusterIP', ports: [{ port: 80, protocol: 'TCP', targetPort: 80 }] };
const partOf = (...sets: readonly object[]): unknown => {
  const metadata = { name: 'a', uid: '1', managedFields: sets.map((fieldsV1) => ({ fieldsV1 })) };
  return managedPart({ ...type, metadata, spec } as never);
};

describe('the managed part of an object', () => {
  it('has the fields of all managers, and no defaults', () => {
    const port = { 'f:spec': { 'f:ports': { 'k:{"port":80,"protocol":"TCP"}': { '.': {}, 'f:port': {} } } } };
    expect(partOf(port)).toEqual({ ...type, metadata: { name: 'a' }, spec: { ports: [{ port: 80 }] } });
    expect(partOf(port, { 'f:spec': { 'f:type': {} } })).toMatchObject({ spec: { type: 'ClusterIP' } });
  });

  it('has the data of a Secret that was applied as stringData', () => {
    const metadata = { name: 'a', managedFields: [{ fieldsV1: { 'f:stringData': { 'f:level': {} } } }] };
    const data = { level: btoa('info') };
    expect(managedPart({ apiVersion: 'v1', kind: 'Secret', metadata, data } as never)).toMatchObject({ data });
  });

  it.each([
    [{ serviceAccountName: 'old', serviceAccount: 'old' }, 'old'],
    [{}, 'default'],
  ])('has the effective account of the pod spec %o, which nobody owns', (pod, serviceAccountName) => {
    const workload = { apiVersion: 'apps/v1', kind: 'Deployment', metadata: { name: 'a' } };
    expect(managedPart({ ...workload, spec: { template: { spec: pod } } } as never)).toEqual({
      ...workload,
      spec: { template: { spec: { serviceAccountName } } },
    });
  });

  it.each([
    ['None', { clusterIP: 'None' }],
    ['10.96.0.7', undefined],
  ])('shows whether a Service with the unowned clusterIP %s is headless', (clusterIP, expected) => {
    const service = { ...type, metadata: { name: 'a' } };
    expect(managedPart({ ...service, spec: { clusterIP } } as never)).toEqual({ ...service, spec: expected });
  });

  it('has only the name once the last managed field is removed', () => {
    expect(partOf()).toEqual({ ...type, metadata: { name: 'a' } });
  });
});
