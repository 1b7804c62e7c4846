/** Reads what the ledger operator has written: whether every WebApp has its Deployment, and the highest acknowledged write. */
import type { ApiClient, Thing } from '../../packages/tools/apiserver/test/harness/api-client.ts';
import { webappsPath } from '../harness/steady-load.ts';

export const acknowledgedAnnotation = 'example.com/acknowledged-generation';
export const deploymentsPath = '/apis/apps/v1/namespaces/default/deployments';

/** Resolves once every Deployment matches the spec of its WebApp. */
export async function converged(api: ApiClient): Promise<void> {
  const wanted = await api.list(webappsPath);
  await api.until(deploymentsPath, (found) =>
    wanted.every((webapp) => agrees(webapp, found.get(webapp.metadata.name))),
  );
}

function agrees(webapp: Thing, deployment: Thing | undefined): boolean {
  return deployment !== undefined && replicasOf(deployment) === replicasOf(webapp);
}

function replicasOf({ spec }: Thing): number | undefined {
  return (spec as { readonly replicas?: number }).replicas;
}
