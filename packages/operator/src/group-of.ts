import type { AnyKind } from '@k8sop/runtime';

/** The API group of a kind, such as `apps`; '' for the core group. */
export function groupOf({ apiVersion }: Pick<AnyKind, 'apiVersion'>): string {
  return apiVersion.includes('/') ? (apiVersion.split('/', 1)[0] ?? '') : '';
}
