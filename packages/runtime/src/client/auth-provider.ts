/**
 * Tokens of the identity providers that a kubeconfig names under `auth-provider`. The only importer of `@kubernetes/client-node`,
 * which costs about 90 MB of memory and is loaded with the first request. It supplies tokens, never a connection.
 */
import type { KubeConfig } from '@kubernetes/client-node';
import type { Clock } from '../clock.ts';
import type { CredentialIssuer } from './issued-credentials.ts';
import type { KubeconfigFields } from './kubeconfig-fields.ts';

const providers = ['oidc', 'azure', 'gcp'];
/** How often the provider is polled; it renews its token when that is due. */
const pollIntervalMs = 60_000;

/** @throws RuntimeError `KUBECONFIG_INVALID` for a provider that is not supported. */
export function authProvider(provider: KubeconfigFields, clock: Clock): CredentialIssuer {
  const name = provider.text('name');
  if (!providers.includes(name)) {
    throw provider.invalid('name', `"${name}" is not supported; use ${providers.join(', ')} or an exec plugin`);
  }
  const settings = provider.section('config');
  const config = Object.fromEntries((settings?.names ?? []).map((key) => [key, settings?.text(key)]));
  let loading: Promise<KubeConfig> | undefined; // caches the token
  return {
    name: `${provider.path} "${name}"`,
    issue: async () => {
      const filled: { headers?: Record<string, string> } = {};
      loading ??= loadProvider({ name, config });
      await (await loading).applyToHTTPSOptions(filled);
      const token = filled.headers?.['Authorization']?.replace(/^Bearer /, '');
      if (token === undefined) throw new Error('it gave no token; log in again');
      return { token, expiresMs: clock.wallMs() + pollIntervalMs };
    },
  };
}

async function loadProvider(provider: { readonly name: string; readonly config: object }): Promise<KubeConfig> {
  const { KubeConfig: Loader } = await import('@kubernetes/client-node');
  const kubeconfig = new Loader();
  kubeconfig.loadFromOptions({
    clusters: [{ name: 'cluster', server: 'https://localhost' }],
    users: [{ name: 'user', authProvider: provider }],
    contexts: [{ name: 'context', cluster: 'cluster', user: 'user' }],
    currentContext: 'context',
  });
  return kubeconfig;
}
