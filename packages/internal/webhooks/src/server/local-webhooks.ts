/** Serves an operator's webhooks on loopback for an API server on this machine, with a throwaway CA and without a Secret. */
import { type KubeObject, type Logger, type Metrics } from '@k8sop/runtime';
import { noMetrics, silentLogger } from '@k8sop/runtime/internal';
import { reviewHandler, type ReviewPorts } from './reviews.ts';
import { webhookConfigurations } from './webhook-configurations.ts';
import { WebhookListener } from './webhook-listener.ts';
import type { OperatorAccess, RunningWebhooks, WebhookSpec } from '../admission/webhook-needs.ts';

export interface LocalWebhooks extends RunningWebhooks {
  /** The converted CRDs, which replace those of `kind.crd()`, then the admission configurations. Apply them in this order. */
  readonly manifests: readonly KubeObject[];
  /** Replaces the handlers with those of another instance of the same operator. */
  readonly useHandlers: (specs: readonly WebhookSpec[]) => void;
}

export interface LocalOptions extends Pick<ReviewPorts, 'serverResult'> {
  readonly logger?: Logger;
  readonly metrics?: Metrics;
  /** The namespace of the operator's pods in a cluster, which its rules exclude. */
  readonly namespace?: string | undefined;
  /** The name of the operator's workload in a cluster, whose objects its rules exclude. */
  readonly deployedName?: string | undefined;
}

const name = 'k8sop-local';

export async function serveWebhooksLocally(
  specs: readonly WebhookSpec[],
  { logger = silentLogger, metrics = noMetrics, namespace = name, deployedName, serverResult }: LocalOptions = {},
): Promise<LocalWebhooks> {
  const host = '127.0.0.1';
  // A pod loads this file too, and needs the X.509 library only when it issues a certificate.
  const { issueCa, issueLeaf } = await import('@k8sop/certificates/issue');
  const ca = await issueCa(Date.now());
  const leaf = await issueLeaf(ca, [host], Date.now());
  const operator = Promise.withResolvers<OperatorAccess>();
  const ports = { logger, metrics, namespace, serverResult, operator: operator.promise };
  let handle = reviewHandler(specs, ports);
  const listener = new WebhookListener((path, body) => handle(path, body));
  listener.present(leaf.certificate, leaf.key);
  const port = await listener.listen({ host, port: 0 });
  const caBundle = Buffer.from(ca.certificate).toString('base64');
  return {
    manifests: webhookConfigurations(specs, { name, namespace, deployedName }, (path) => ({
      url: `https://${host}:${port}${path}`,
      caBundle,
    })),
    attach: operator.resolve,
    useHandlers: (next) => void (handle = reviewHandler(next, ports)),
    [Symbol.asyncDispose]: () => listener[Symbol.asyncDispose](),
  };
}
