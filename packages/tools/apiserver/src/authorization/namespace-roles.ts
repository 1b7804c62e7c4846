/** The default Roles, by `NAMESPACE/NAME`, and the accounts of `kube-system` that have them. */
import type { JsonObject } from '../store/kube-object.ts';
import { allow, read, recordEvents } from './rule-text.ts';

export interface NamespaceRole {
  readonly rules: readonly JsonObject[];
  readonly account?: string;
  readonly users?: readonly string[];
  /** @default the name of the role */
  readonly binding?: string;
}

const lockedBy = (component: string): NamespaceRole => ({
  rules: [allow('watch', 'core', 'configmaps'), allow('get update', 'core', 'configmaps', component)],
  account: component,
  users: [`system:${component}`],
});

export const namespaceRoles: Readonly<Record<string, NamespaceRole>> = {
  'kube-public/system:controller:bootstrap-signer': {
    rules: [allow(read, 'core', 'configmaps'), allow('update', 'core', 'configmaps', 'cluster-info'), recordEvents],
    account: 'bootstrap-signer',
  },
  'kube-system/extension-apiserver-authentication-reader': {
    rules: [allow(read, 'core', 'configmaps', 'extension-apiserver-authentication')],
    users: ['system:kube-controller-manager', 'system:kube-scheduler'],
    binding: 'system::extension-apiserver-authentication-reader',
  },
  'kube-system/system::leader-locking-kube-controller-manager': lockedBy('kube-controller-manager'),
  'kube-system/system::leader-locking-kube-scheduler': lockedBy('kube-scheduler'),
  'kube-system/system:controller:bootstrap-signer': {
    rules: [allow(read, 'core', 'secrets')],
    account: 'bootstrap-signer',
  },
  'kube-system/system:controller:cloud-provider': {
    rules: [allow(`create ${read}`, 'core', 'configmaps')],
    account: 'cloud-provider',
  },
  'kube-system/system:controller:token-cleaner': {
    rules: [allow(`delete ${read}`, 'core', 'secrets'), recordEvents],
    account: 'token-cleaner',
  },
};
