import { describe, expect, it } from 'vitest';
import type { KubeObject } from '../object/kube-object.ts';
import { withoutFields } from './field-conflicts.ts';

const withoutField = <T extends KubeObject>(desired: T, field: string): T => withoutFields(desired, [{ field }]);

const object = {
  apiVersion: 'v1',
  kind: 'Thing',
  metadata: { name: 'a', labels: { 'app.kubernetes.io/name': 'x', app: 'y' }, finalizers: ['f/a', 'f/b'] },
  spec: {
    replicas: 1,
    containers: [
      { name: 'app', image: 'i' },
      { name: 'b.c', image: 'j' },
    ],
    ports: [{ port: 80, p: 'TCP' }],
  },
};

describe('withoutFields', () => {
  it.each([
    { field: '.spec.replicas', lost: '"replicas":1,' },
    { field: '.metadata.labels.app.kubernetes.io/name', lost: '"app.kubernetes.io/name":"x",' },
    { field: '.metadata.labels.app', lost: ',"app":"y"' },
    { field: '.spec.containers[name="app"].image', lost: ',"image":"i"' },
    { field: '.spec.containers[name="b.c"]', lost: ',{"name":"b.c","image":"j"}' },
    { field: '.spec.ports[p="TCP",port=80].p', lost: ',"p":"TCP"' },
    { field: '.metadata.finalizers[="f/a"]', lost: '"f/a",' },
  ])('$field removes just that', ({ field, lost }) => {
    expect(JSON.stringify(withoutField(object, field))).toBe(JSON.stringify(object).replace(lost, ''));
  });

  it('one port number for two protocols is two items, even where one leaves the protocol to its default', () => {
    const ports = [{ port: 53 }, { port: 53, protocol: 'UDP' }];
    const without = (protocol: string): object =>
      withoutField({ ...object, spec: { ports } }, `.spec.ports[port=53,protocol="${protocol}"]`).spec;
    expect([without('UDP'), without('TCP')]).toEqual([{ ports: [ports[0]] }, { ports: [ports[1]] }]);
  });

  it.each(['.spec.none', '.spec.replicas.deeper', 'nonsense', '.spec.containers[name="zz"].image'])(
    'an unknown path %s changes nothing',
    (field) => {
      expect(withoutField(object, field)).toEqual(object);
    },
  );
});
