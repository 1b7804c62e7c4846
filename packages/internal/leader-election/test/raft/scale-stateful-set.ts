import type { ApiClient } from '../../../../tools/apiserver/test/harness/api-client.ts';

/** Creates the StatefulSet, or changes the ordinals that it specifies. No pod is created. */
export async function scaleStatefulSet(
  api: ApiClient,
  { name, replicas, start }: { readonly name: string; readonly replicas: number; readonly start: number },
): Promise<void> {
  const path = '/apis/apps/v1/namespaces/default/statefulsets';
  if ((await api.get(`${path}/${name}`)) !== undefined) {
    await api.patch(`${path}/${name}`, { spec: { replicas, ordinals: { start } } });
    return;
  }
  const labels = { app: name };
  await api.create(path, {
    apiVersion: 'apps/v1',
    kind: 'StatefulSet',
    metadata: { name },
    spec: {
      replicas,
      ordinals: { start },
      serviceName: `${name}-raft`,
      selector: { matchLabels: labels },
      template: { metadata: { labels }, spec: { containers: [{ name: 'operator', image: 'operator:1' }] } },
    },
  });
}
