/** A mutating webhook like those written in Go: it drops the list `omitEmpty` of a spec or a status when it has no items. */
import type { KubeObject } from '@k8sop/operator';
import { type MutatingWebhook, serveMutatingWebhook } from './mutating-webhook.ts';

type Parts = Partial<Record<'spec' | 'status', { readonly omitEmpty?: readonly string[] } | null>>;

/** The labels of a namespace in which the webhook acts. */
export const omitEmptyLabels: Readonly<Record<string, string>> = { 'omit-empty': 'yes' };

/** Returns the operations of a JSON patch. */
type Mutator = (object: object) => readonly object[];

/** Serves the webhook for all kinds of an API group. `also` mutates further. */
export function serveOmitEmptyWebhook(group: string, also: Mutator = () => []): Promise<MutatingWebhook> {
  const scope = { name: `omit-empty.${group}`, apiGroups: [group], namespaceLabels: omitEmptyLabels };
  return serveMutatingWebhook(scope, ({ object }) => [...removals(object), ...also(object)]);
}

function removals(object: KubeObject & Parts): readonly object[] {
  const parts = (['spec', 'status'] as const).filter((part) => object[part]?.omitEmpty?.length === 0);
  return parts.map((part) => ({ op: 'remove', path: `/${part}/omitEmpty` }));
}
