/** Certificates that cert-manager issues: a dedicated CA, and one certificate for all replicas. */
import type { KubeObject } from '@k8sop/builders';

/** `names` are DNS names that the certificate is for. */
export function certificatesOf(name: string, namespace: string, names: readonly string[]): readonly KubeObject[] {
  const privateKey = { algorithm: 'ECDSA', size: 256 };
  const object = (kind: string, suffix: string, spec: object): KubeObject =>
    ({
      apiVersion: 'cert-manager.io/v1',
      kind,
      metadata: { name: `${name}-${suffix}`, namespace },
      spec,
    }) as KubeObject;
  return [
    object('Issuer', 'root', { selfSigned: {} }),
    object('Certificate', 'ca', {
      isCA: true,
      commonName: `${name.slice(0, 58)} peers`, // X.509 allows 64 bytes
      secretName: `${name}-ca`,
      duration: '87600h',
      privateKey,
      issuerRef: { name: `${name}-root` },
    }),
    object('Issuer', 'peers', { ca: { secretName: `${name}-ca` } }),
    object('Certificate', 'tls', {
      secretName: `${name}-tls`,
      duration: '2160h',
      renewBefore: '720h',
      privateKey: { ...privateKey, rotationPolicy: 'Always' },
      usages: ['server auth', 'client auth'],
      dnsNames: names,
      issuerRef: { name: `${name}-peers` },
    }),
  ];
}
