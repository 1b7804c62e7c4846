/** `ctx.get` with `watch` works only in the namespaces that the controller watches. */
import { Namespace } from '@k8sop/builders/kinds';
import { RuntimeError } from '../../errors.ts';
import { formatKey, type ObjectKey } from '../../object/object-key.ts';
import type { ResourceKind } from '../../object/resource-kind.ts';
import type { ContextEnvironment } from './context-environment.ts';

type Ports = Pick<ContextEnvironment, 'spec' | 'informers' | 'client'>;

/** @throws RuntimeError `OPTION_INVALID` */
export async function assertWatchedNamespace(
  ports: Ports,
  { kind }: ResourceKind,
  key: ObjectKey,
  signal: AbortSignal,
): Promise<void> {
  if (key.namespace === undefined || (await isWatched(ports, key.namespace, signal))) return;
  const call = ports.spec.namespaceSelector === undefined ? '.namespaces()' : '.namespaceSelector()';
  throw new RuntimeError(
    'OPTION_INVALID',
    `ctx.get() cannot watch ${kind} ${formatKey(key)} outside the operator's namespaces; include ${key.namespace} in ${call}, or omit { watch: true }`,
  );
}

async function isWatched({ spec, informers, client }: Ports, name: string, signal: AbortSignal): Promise<boolean> {
  const { namespaces, namespaceSelector: labelSelector } = spec;
  if (labelSelector === undefined) return namespaces.length === 0 || namespaces.includes(name);
  const selection = { labelSelector, metadataOnly: true };
  if (informers.find(Namespace, selection)?.get({ name }) !== undefined) return true;
  const { items } = await client.listPage(Namespace, { ...selection, fieldSelector: `metadata.name=${name}`, signal });
  return items.length > 0;
}
