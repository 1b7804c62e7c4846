/** A kubeconfig with one cluster, as its fields say, and one user with a token. */
export function kubeconfigText(cluster: object, token: string): string {
  const name = 'experiment';
  return JSON.stringify({
    apiVersion: 'v1',
    kind: 'Config',
    clusters: [{ name, cluster }],
    users: [{ name, user: { token } }],
    contexts: [{ name, context: { cluster: name, user: name } }],
    'current-context': name,
  });
}
