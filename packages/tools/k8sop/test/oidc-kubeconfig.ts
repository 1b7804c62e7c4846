/** The `auth-provider` of a kubeconfig in an installed package, where its library is bundled. */
import { startApiServer } from '@k8sop/apiserver';
import type { EmptyProject, Outcome } from '../../cli/test/empty-project.ts';

/** Prints the name of the namespace `default`, from an API server that accepts only the provider's token. */
export async function readWithOidc(project: EmptyProject, scope: 'k8sop' | '@k8sop'): Promise<Outcome> {
  const token = `e30.${Buffer.from('{"exp":9999999999}').toString('base64url')}.c2ln`;
  await using api = await startApiServer({
    auth: 'rbac',
    tokens: { [token]: { name: 'ann', groups: ['system:masters'] } },
  });
  const cluster = { server: api.url, 'certificate-authority-data': Buffer.from(api.ca).toString('base64') };
  const kubeconfig = {
    clusters: [{ name: 'c', cluster }],
    users: [{ name: 'u', user: { 'auth-provider': { name: 'oidc', config: { 'id-token': token } } } }],
    contexts: [{ name: 'x', context: { cluster: 'c', user: 'u' } }],
    'current-context': 'x',
  };
  await project.write('oidc', JSON.stringify(kubeconfig));
  return await project.module(`import { Namespace } from '${scope}/builders/kinds';
    import { HttpKubeClient, openClusterAuth } from '${scope}/runtime';
    const client = new HttpKubeClient({ auth: await openClusterAuth({ kubeconfig: 'oidc' }) });
    const found = await client.get(Namespace, { name: 'default' }, { signal: AbortSignal.timeout(30_000) });
    console.log(found.metadata.name);
    await client[Symbol.asyncDispose]();`);
}
