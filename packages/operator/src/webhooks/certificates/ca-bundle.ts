/**
 * Sets `caBundle` in a CRD or webhook configuration, and leaves the field without a field manager. A server-side apply that drops the
 * webhook then removes its `caBundle`, too. An owned `caBundle` would stay behind, and the API server would reject that apply with 422.
 */
import type { KubeClient, KubeObject } from '@k8sop/runtime';
import type { BundleTarget, ClientConfig } from '../webhook-configurations.ts';

export const webhookFieldManager = 'k8sop-webhooks';

interface Caller extends KubeObject {
  readonly spec?: { readonly conversion?: { readonly webhook?: { readonly clientConfig?: ClientConfig } } };
  readonly webhooks?: readonly { readonly clientConfig: ClientConfig }[];
}

export interface Injection {
  readonly client: KubeClient;
  readonly caBundle: string;
  /** Another operator may serve the conversion of a kind that both install. */
  readonly isOurs: (config: ClientConfig) => boolean;
  readonly signal: AbortSignal;
}

/** Resolves with whether a `caBundle` had to be changed. Never creates the object. @throws StatusError 409 if the object changed. */
export async function injectCaBundle(
  { kind, name }: BundleTarget,
  { client, caBundle, isOurs, signal }: Injection,
): Promise<boolean> {
  type Operations = Parameters<KubeClient['jsonPatch']>[2];
  const patch = async ({ metadata }: KubeObject, operations: Operations): Promise<KubeObject> => {
    const precondition = { op: 'replace', path: '/metadata/resourceVersion', value: metadata.resourceVersion } as const;
    const options = { fieldManager: webhookFieldManager, signal };
    return (await client.jsonPatch(kind, { name }, [precondition, ...operations], options)).object;
  };
  const found: Caller | undefined = await client.get(kind, { name }, { signal });
  if (found === undefined) return false;
  const configs = found.webhooks?.map(({ clientConfig }, index) => [`/webhooks/${index}`, clientConfig] as const) ?? [
    ['/spec/conversion/webhook', found.spec?.conversion?.webhook?.clientConfig] as const,
  ];
  const changes = configs
    .filter(([, config]) => config !== undefined && isOurs(config) && config.caBundle !== caBundle)
    .map(([path]) => ({ op: 'add', path: `${path}/clientConfig/caBundle`, value: caBundle }) as const);
  const object = changes.length === 0 ? found : await patch(found, changes);

  const entries = object.metadata.managedFields ?? [];
  const own = entries.findIndex(({ manager }) => manager === webhookFieldManager);
  if (own >= 0 && entries.length > 1) await patch(object, [{ op: 'remove', path: `/metadata/managedFields/${own}` }]);
  return changes.length > 0;
}
