/** The namespaces that the controller watches. Only there does a read with `watch` start a watch. */
import { Namespace } from '@k8sop/builders/kinds';
import type { ContextEnvironment } from './context-environment.ts';

export async function isWatchedNamespace(
  { spec, informers, client }: Pick<ContextEnvironment, 'spec' | 'informers' | 'client'>,
  name: string,
  signal: AbortSignal,
): Promise<boolean> {
  const { namespaces, namespaceSelector: labelSelector } = spec;
  if (labelSelector === undefined) return namespaces.length === 0 || namespaces.includes(name);
  const selection = { labelSelector, metadataOnly: true };
  if (informers.find(Namespace, selection)?.get({ name }) !== undefined) return true;
  const { items } = await client.listPage(Namespace, { ...selection, fieldSelector: `metadata.name=${name}`, signal });
  return items.length > 0;
}
