/** The API group of `apps/v1` is `apps`, and that of `v1` the empty string. */
export function groupOf(apiVersion: string): string {
  const slash = apiVersion.indexOf('/');
  return slash < 0 ? '' : apiVersion.slice(0, slash);
}

/** As kubectl names a resource: `deployments.apps`, `pods`. For a custom resource, this is also the name of its CRD. */
export function resourceName(kind: { readonly apiVersion: string; readonly plural: string }): string {
  const group = groupOf(kind.apiVersion);
  return group === '' ? kind.plural : `${kind.plural}.${group}`;
}
