/**
 * Sets `caBundle` in a CRD or webhook configuration, and leaves the field without a field manager. A server-side apply that drops the
 * webhook then removes its `caBundle`, too. An owned `caBundle` would stay behind, and the API server would reject that apply with 422.
 */
import type { AnyKind, KubeClient, KubeObject } from '@k8sop/runtime';

export const webhookFieldManager = 'k8sop-webhooks';

export interface ClientConfig {
  readonly url?: string;
  readonly service?: { readonly namespace: string; readonly name: string; readonly path?: string };
  readonly caBundle?: string;
}

export interface BundleTarget {
  readonly kind: AnyKind;
  readonly name: string;
}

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
  const options = { fieldManager: webhookFieldManager, signal };
  const found: Caller | undefined = await client.get(kind, { name }, { signal });
  if (found === undefined) return false;
  const configs = found.webhooks?.map(({ clientConfig }, index) => [`/webhooks/${index}`, clientConfig] as const) ?? [
    ['/spec/conversion/webhook', found.spec?.conversion?.webhook?.clientConfig] as const,
  ];
  const changes = configs
    .filter(([, config]) => config !== undefined && isOurs(config) && config.caBundle !== caBundle)
    .map(([path]) => ({ op: 'add', path: `${path}/clientConfig/caBundle`, value: caBundle }) as const);
  const precondition = {
    op: 'replace',
    path: '/metadata/resourceVersion',
    value: found.metadata.resourceVersion,
  } as const;
  const { object } =
    changes.length === 0
      ? { object: found }
      : await client.jsonPatch(kind, { name }, [precondition, ...changes], options);

  const { resourceVersion, managedFields: entries = [] } = object.metadata;
  const managedFields = entries.filter(({ manager }) => manager !== webhookFieldManager);
  if (managedFields.length > 0 && managedFields.length < entries.length) {
    await client.mergePatch(kind, { name }, { metadata: { resourceVersion, managedFields } }, options);
  }
  return changes.length > 0;
}
