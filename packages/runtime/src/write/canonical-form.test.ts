import { expect, it } from 'vitest';
import { isStoredAs } from './canonical-form.ts';

const pod = { apiVersion: 'v1', kind: 'Pod' };
const policy = { apiVersion: 'networking.k8s.io/v1', kind: 'NetworkPolicy' };
const custom = { apiVersion: 'example.com/v1', kind: 'Pod' };

// Invariant `own-evidence`.
it.each([
  [true, 'a false that the API server omits', pod, 'spec.hostNetwork', false, undefined],
  [true, 'an empty list', pod, 'spec.tolerations', [], undefined],
  [true, 'null', pod, 'spec.hostUsers', null, undefined],
  [true, 'a quantity', pod, 'spec.overhead.cpu', '0.5', '500m'],
  [true, 'a fixed default', policy, 'spec.ingress.0.ports', [{ port: 53 }], [{ port: 53, protocol: 'TCP' }]],
  [true, 'empty annotations of a custom resource', custom, 'metadata.annotations', {}, undefined],
  [false, 'an empty map in a custom resource', custom, 'spec.nodeSelector', {}, undefined],
  [false, 'a false that the API server keeps', pod, 'spec.hostUsers', false, undefined],
  [
    false,
    'a 0 that the API server keeps, in an atomic list',
    pod,
    'spec.tolerations',
    [{ tolerationSeconds: 0 }],
    [{}],
  ],
  [false, 'an empty selector', policy, 'spec.ingress.0.from', [{ podSelector: {} }], [{}]],
  [
    false,
    'another value than the default',
    policy,
    'spec.ingress.0.ports',
    [{ port: 53 }],
    [{ port: 53, protocol: 'UDP' }],
  ],
  [false, 'a further item', policy, 'spec.ingress', [{}], [{}, {}]],
  [false, 'a string that looks like a quantity', pod, 'spec.hostname', '1024Mi', '1Gi'],
  [false, 'a false in a custom resource', custom, 'spec.hostNetwork', false, undefined],
])('returns %s for %s', (expected, _why, kind, path, applied, stored) => {
  expect(isStoredAs(kind, path.split('.'), applied, stored)).toBe(expected);
});
