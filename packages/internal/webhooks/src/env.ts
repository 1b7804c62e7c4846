/** The webhooks' only reader of `process.env`. */
import { RuntimeError } from '@k8sop/runtime';
import { podNamespaceOf, portOf } from '@k8sop/runtime/internal';

/** How the pods of an operator with webhooks serve them. `k8sop manifests` sets the variables. */
export interface WebhookEnvironment {
  /** `K8SOP_WEBHOOK_NAME`: the operator's name in its manifests, from which the Service, Secret and configurations derive. */
  readonly name: string;
  readonly namespace: string;
  /** `K8SOP_WEBHOOK_ADDRESS`, as in `:8443` or `127.0.0.1:8443`. @default port 9443 of every interface */
  readonly address: { readonly host?: string; readonly port: number } | undefined;
  /** `K8SOP_WEBHOOK_CERTIFICATES` is `external`: another program writes the Secret and each `caBundle`. */
  readonly hasExternalCertificates: boolean;
  /** `NODE_ENV` is `production`: the listener stays open for a few seconds after SIGTERM. */
  readonly lingers: boolean;
}

/** Undefined without `K8SOP_WEBHOOK_NAME`. @throws RuntimeError `OPTION_INVALID` naming the variable. */
export function readWebhookEnvironment(env: NodeJS.ProcessEnv = process.env): WebhookEnvironment | undefined {
  const { K8SOP_WEBHOOK_NAME: name, K8SOP_WEBHOOK_ADDRESS: address, K8SOP_WEBHOOK_CERTIFICATES: certificates } = env;
  if (!name) return undefined;
  if (certificates && certificates !== 'external') {
    const message = `K8SOP_WEBHOOK_CERTIFICATES: ${JSON.stringify(certificates)} is unknown; set external, or unset it`;
    throw new RuntimeError('OPTION_INVALID', message);
  }
  const [, host, digits] = /^([\w.-]*):(\d+)$/.exec(address ?? '') ?? [];
  const port = portOf(digits, 'K8SOP_WEBHOOK_ADDRESS');
  if (address && port === undefined) {
    const message = `K8SOP_WEBHOOK_ADDRESS: ${JSON.stringify(address)} is not an address; write :8443 or 127.0.0.1:8443`;
    throw new RuntimeError('OPTION_INVALID', message);
  }
  return {
    name,
    namespace: podNamespaceOf(env),
    address: port === undefined ? undefined : { port, ...(host ? { host } : {}) },
    hasExternalCertificates: certificates === 'external',
    lingers: env['NODE_ENV'] === 'production',
  };
}
