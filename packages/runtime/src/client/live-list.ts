/** Lists of any length from the API server, page by page. */
import type { KubeObject } from '../object/kube-object.ts';
import type { ObjectKey } from '../object/object-key.ts';
import type { ResourceKind } from '../object/resource-kind.ts';
import type { KubeClient, Scope } from './kube-client.ts';

const pageLimit = 500;

interface LiveListOptions extends Scope {
  readonly signal: AbortSignal;
}

/** One page at a time, so that a caller need not hold them all. */
export async function* livePages<T extends KubeObject>(
  client: Pick<KubeClient, 'listPage'>,
  kind: ResourceKind<T>,
  options: LiveListOptions,
): AsyncGenerator<readonly T[]> {
  let token: string | undefined;
  do {
    const page = await client.listPage(kind, {
      ...options,
      limit: pageLimit,
      ...(token === undefined ? {} : { continue: token }),
    });
    yield page.items;
    token = page.continue;
  } while (token !== undefined && token !== '');
}

/** All objects in one list. */
export async function listLive<T extends KubeObject>(
  client: Pick<KubeClient, 'listPage'>,
  kind: ResourceKind<T>,
  options: LiveListOptions,
): Promise<readonly T[]> {
  const items: T[] = [];
  for await (const page of livePages(client, kind, options)) {
    for (const item of page) items.push(item);
  }
  return items;
}

/**
 * Reads one object from the API server. It uses a list, because an operator that watches a kind has permission to
 * `list` it, but perhaps not to `get` it.
 */
export async function readListed<T extends KubeObject>(
  client: Pick<KubeClient, 'listPage'>,
  kind: ResourceKind<T>,
  { name, namespace }: ObjectKey,
  signal: AbortSignal,
): Promise<T | undefined> {
  const scope = namespace === undefined ? {} : { namespace };
  const { items } = await client.listPage(kind, { ...scope, fieldSelector: `metadata.name=${name}`, signal });
  return items.find(({ metadata }) => metadata.name === name);
}
