/** The request of a `RawWrite`, for `ctx.client` and for the reference alike. */
import { isStatusError, type KubeClient, type KubeObject, type OwnerReference } from '@k8sop/runtime';
import { childKinds } from './contents.ts';
import type { RawWrite } from './history.ts';

const options = { fieldManager: 'raw', signal: new AbortController().signal };

/** A patch changes the label that `ctx.apply` sets, so the next apply must not be skipped. */
export async function sendRaw(client: KubeClient, { verb, kind, name }: RawWrite, team: KubeObject): Promise<void> {
  const token = childKinds[kind];
  const key = { namespace: team.metadata.namespace ?? '', name };
  const labels = { raw: 'yes' };
  const owners = name === 'raw-child' && { ownerReferences: [referenceTo(team)] };
  const object = { apiVersion: token.apiVersion, kind, metadata: { ...key, labels, ...owners } };
  const requests = {
    create: () => client.create(token, object, options),
    apply: () => client.apply(token, object, options),
    mergePatch: () => client.mergePatch(token, key, { metadata: { labels: { team: 'raw' } } }, options),
    jsonPatch: () =>
      client.jsonPatch(token, key, [{ op: 'add', path: '/metadata/labels/team', value: 'raw' }], options),
    delete: () => client.delete(token, key, options),
  };
  try {
    await requests[verb]();
  } catch (error) {
    if (!isStatusError(error, verb === 'create' ? 409 : 404)) throw error;
  }
}

export function referenceTo({ apiVersion, kind, metadata: { name = '', uid = '' } }: KubeObject): OwnerReference {
  return { apiVersion, kind, name, uid, controller: true };
}
