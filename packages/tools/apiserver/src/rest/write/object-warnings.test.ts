import { describe, expect, it } from 'vitest';
import type { KubeObject } from '../../store/kube-object.ts';
import { objectWarnings } from './object-warnings.ts';

const warnings = (qualifiedName: string, next: KubeObject, old?: KubeObject): string[] =>
  objectWarnings({ qualifiedName, custom: undefined }, next, old);

describe('a Secret for TLS', () => {
  const pem = (type: string): string => `# mine\n-----BEGIN ${type}-----\nYQ==\n-----END ${type}-----\n`;
  const secret = (type: string, certificate: string, key: string): KubeObject => {
    const [crt, secretKey] = [certificate, key].map((text) => Buffer.from(text).toString('base64')) as [string, string];
    return { apiVersion: 'v1', kind: 'Secret', metadata: {}, type, data: { 'tls.crt': crt, 'tls.key': secretKey } };
  };

  it.each([
    ['x', 'x', ['tls: failed to find any PEM data in certificate input']],
    [pem('CERTIFICATE'), '', ['tls: failed to find any PEM data in key input']],
    [pem('CERTIFICATE'), pem('PRIVATE KEY'), []],
  ])('should hold PEM data: %j and %j', (certificate, key, found) => {
    const next = secret('kubernetes.io/tls', certificate, key);
    expect(warnings('secrets', next)).toEqual(found);
    expect(warnings('secrets', next, next)).toEqual(found);
    expect(warnings('secrets', secret('Opaque', certificate, key))).toEqual([]);
  });
});

it('an Ingress should name its class in the spec', () => {
  const annotations = { 'kubernetes.io/ingress.class': 'nginx' };
  const ingress = { apiVersion: 'networking.k8s.io/v1', kind: 'Ingress', metadata: { annotations }, spec: {} };
  const found = (next: KubeObject, old?: KubeObject): string[] => warnings('ingresses.networking.k8s.io', next, old);
  expect(found(ingress)).toEqual([
    `annotation "kubernetes.io/ingress.class" is deprecated, please use 'spec.ingressClassName' instead`,
  ]);
  expect(found(ingress, ingress)).toEqual([]);
  expect(found({ ...ingress, spec: { ingressClassName: 'nginx' } })).toEqual([]);
  expect(found({ ...ingress, metadata: {} })).toEqual([]);
});
