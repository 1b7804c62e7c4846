/**
 * The ServiceAccount plugin: defaults a pod's account to `default`, mounts its token and copies its image pull secrets.
 *
 * A missing account rejects the pod only if the server creates the default accounts.
 * @see
 * https://kubernetes.io/docs/reference/access-authn-authz/service-accounts-admin/#serviceaccount-admission-controller
 */
import type { ApiCore } from '../rest/api-core.ts';
import { forbidden } from '../rest/reply/status-error.ts';
import { nameOrGenerateName } from '../rest/write/object-metadata.ts';
import { storeKey } from '../rest/resource/served-resource.ts';
import { changeEach } from '../schema/builtin/fill.ts';
import type { JsonObject, KubeObject } from '../store/kube-object.ts';
import { generateName } from '../store/random-source.ts';
import { objectAt, objectsAt, textAt } from '../store/read-member.ts';

const mountPath = '/var/run/secrets/kubernetes.io/serviceaccount';
const volumePrefix = 'kube-api-access-';
const lists = ['initContainers', 'containers'];

/** @throws StatusError 403 for an account that doesn't exist, where accounts are required. */
export function withAccount(pod: KubeObject, { store, random, serviceAccounts }: ApiCore): KubeObject {
  const { namespace, annotations } = pod.metadata;
  const given = objectAt(pod, 'spec');
  const name = textAt(given, 'serviceAccountName') || 'default';
  const stored = store.collection('serviceaccounts').get(storeKey(namespace, name))?.object;
  const account: JsonObject | undefined = stored ?? (serviceAccounts === 'tokens' ? {} : undefined);
  if (annotations?.['kubernetes.io/config.mirror'] !== undefined) return pod;
  if (account === undefined) {
    if (!serviceAccounts) return hasTokens(given) ? { ...pod, spec: { ...given, ...named(name) } } : pod;
    const detail = `error looking up service account ${namespace}/${name}: serviceaccount "${name}" not found`;
    throw forbidden({ group: '', plural: 'pods' }, nameOrGenerateName(pod.metadata), detail);
  }
  let spec: JsonObject = { ...given, ...named(name) };
  const wantsToken = spec['automountServiceAccountToken'] ?? account['automountServiceAccountToken'] ?? true;
  const needsToken = lists.some((list) => objectsAt(spec, list).some((container) => !hasMount(container)));
  if (wantsToken === true && needsToken) spec = withToken(spec, () => generateName(volumePrefix, random));
  const secrets = objectsAt(account, 'imagePullSecrets').map((secret) => ({ name: textAt(secret, 'name') }));
  if (secrets.length > 0 && objectsAt(spec, 'imagePullSecrets').length === 0) spec['imagePullSecrets'] = secrets;
  return { ...pod, spec };
}

function named(account: string): JsonObject {
  return { serviceAccountName: account, serviceAccount: account };
}

/** Whether the pod projects a service account token itself, which requires an account. */
function hasTokens(spec: JsonObject): boolean {
  const sources = objectsAt(spec, 'volumes').flatMap((volume) => objectsAt(objectAt(volume, 'projected'), 'sources'));
  return sources.some((source) => source['serviceAccountToken'] !== undefined);
}

function hasMount(container: JsonObject): boolean {
  return objectsAt(container, 'volumeMounts').some((mount) => mount['mountPath'] === mountPath);
}

/** Containers that webhooks added since the first invocation share the existing volume. */
function withToken(spec: JsonObject, newName: () => string): JsonObject {
  const volumes = objectsAt(spec, 'volumes');
  const known = volumes.map((volume) => textAt(volume, 'name')).find((text) => text.startsWith(volumePrefix));
  const name = known ?? newName();
  const mount = { name, readOnly: true, mountPath };
  const mounted = lists.reduce(
    (next, list) =>
      changeEach(next, list, (container) => {
        if (hasMount(container)) return container;
        return { ...container, volumeMounts: [...objectsAt(container, 'volumeMounts'), mount] };
      }),
    spec,
  );
  if (known !== undefined) return mounted;
  const volume = { name, projected: { sources: tokenSources, defaultMode: 0o644 } };
  return { ...mounted, volumes: [...volumes, volume] };
}

const tokenSources: JsonObject[] = [
  { serviceAccountToken: { expirationSeconds: 3607, path: 'token' } },
  { configMap: { name: 'kube-root-ca.crt', items: [{ key: 'ca.crt', path: 'ca.crt' }] } },
  { downwardAPI: { items: [{ path: 'namespace', fieldRef: { apiVersion: 'v1', fieldPath: 'metadata.namespace' } }] } },
];
