/** Typed lists, such as a ConfigMapList. */

/** The item with the `apiVersion` and `kind` that follow from its list. The API server omits both in lists. */
export function listItem<T>(
  { apiVersion, kind }: { readonly apiVersion?: unknown; readonly kind: string },
  item: T,
): T {
  if (kind === 'List' || typeof item !== 'object' || item === null) return item;
  return { apiVersion, kind: kind.slice(0, -'List'.length), ...item };
}
