/** Lists objects page by page. Assumes no order: k3s and other servers on SQL do not list by key. */
import { type AnyKind, isStatusError, type KubeClient, type KubeObject } from '@k8sop/runtime';

export interface Paging {
  readonly client: KubeClient;
  readonly signal: AbortSignal;
  readonly pageSize?: number;
}

/** Yields each object once. */
export async function* pagesOf(
  kind: AnyKind,
  scope: { readonly namespace?: string; readonly metadataOnly?: boolean },
  { client, signal, pageSize = 250 }: Paging,
): AsyncGenerator<readonly KubeObject[]> {
  const seen = new Set<string>();
  let token: { readonly continue?: string } = {};
  for (;;) {
    const page = await client
      .listPage(kind, { ...scope, ...token, limit: pageSize, signal })
      .catch((error: unknown) => {
        if (token.continue !== undefined && isStatusError(error, 410)) return undefined;
        throw error;
      });
    // A token expires after some minutes. The list then starts again.
    token = page?.continue === undefined ? {} : { continue: page.continue };
    if (page === undefined) continue;
    const unseen = page.items.filter((object) => !seen.has(keyOf(object)));
    for (const object of unseen) seen.add(keyOf(object));
    yield unseen;
    if (page.continue === undefined) return;
  }
}

export function keyOf({ metadata: { namespace, name = '' } }: KubeObject): string {
  return namespace === undefined ? name : `${namespace}/${name}`;
}
