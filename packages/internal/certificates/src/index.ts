/** Entry `@k8sop/certificates`: keeps certificates in a Secret, and makes the objects that they need in a cluster. */
export { caBundlePolicy } from './ca-bundle-policy.ts';
export type { BundleTarget, ClientConfig } from './ca-bundle.ts';
export { certificatesOf } from './cert-manager.ts';
export { CertificateKeeper, type KeeperPorts } from './certificate-keeper.ts';
export { renew, secretDataOf } from './renewal.ts';
