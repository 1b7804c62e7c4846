/** The names and the port on which the manifests and the running operator agree. `name` is that of the operator's workload. */

export const webhookPort = 9443;

export function webhookServiceName(name: string): string {
  return `${name}-webhooks`;
}

export function webhookSecretName(name: string): string {
  return `${webhookServiceName(name)}-tls`;
}

export function webhookHost(name: string, namespace: string): string {
  return `${webhookServiceName(name)}.${namespace}.svc`;
}
