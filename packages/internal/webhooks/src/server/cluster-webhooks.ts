/** Serves the webhooks of one replica in a cluster: the listener, its certificates, readiness and shutdown. */
import type { CustomResourceDefinition } from '@k8sop/builders/crd';
import { CustomResourceDefinition as CrdKind, Namespace } from '@k8sop/builders/kinds';
import { CertificateKeeper, type KeeperPorts } from '@k8sop/certificates';
import { SharedInformers, sleep } from '@k8sop/runtime';
import { reviewHandler } from './reviews.ts';
import { bundleTargets, crdOf } from './webhook-configurations.ts';
import { WebhookListener } from './webhook-listener.ts';
import { webhookHost, webhookPort, webhookSecretName, webhookServiceName } from '../webhook-names.ts';
import {
  convertedKinds,
  type OperatorAccess,
  type RunningWebhooks,
  type WebhookSpec,
} from '../admission/webhook-needs.ts';
import type { WebhookEnvironment } from '../env.ts';

/** How long a stopping pod keeps serving: its endpoint must be removed everywhere first. */
const lingerMs = 5_000;
/** How long an admission request waits for the labels of its namespace. */
const readLimitMs = 2_000;

/** Resolves once the port is open. `stopping` aborts on SIGTERM. @throws RuntimeError `OPTION_INVALID`, `STATE_CONFLICT` */
export async function serveWebhooksInCluster(
  specs: readonly WebhookSpec[],
  { name, namespace, address, hasExternalCertificates, lingers }: WebhookEnvironment,
  ports: KeeperPorts,
  stopping: AbortSignal,
): Promise<RunningWebhooks> {
  const operator = Promise.withResolvers<OperatorAccess>();
  const crds = new SharedInformers({ client: ports.client, logger: ports.logger });
  const installedCrd = (crd: string) =>
    crds.locate(CrdKind, { name: crd })?.get({ name: crd }) as CustomResourceDefinition | undefined;
  const getNamespace = (wanted: string) =>
    ports.client.get(Namespace, { name: wanted }, { signal: AbortSignal.timeout(readLimitMs) });
  const listener = new WebhookListener(
    reviewHandler(specs, { ...ports, namespace, installedCrd, getNamespace, operator: operator.promise }),
  );
  const port = await listener.listen(address ?? { port: webhookPort });
  ports.logger.info('serving webhooks', { port });
  const keeper = new CertificateKeeper(
    {
      secret: { namespace, name: webhookSecretName(name) },
      hosts: [webhookHost(name, namespace), ...(address?.host === undefined ? [] : [address.host])],
      targets: bundleTargets(specs, name),
      isExternal: hasExternalCertificates,
      isOurs: ({ service, url = '' }) =>
        service === undefined
          ? address?.host !== undefined && URL.parse(url)?.hostname === address.host
          : service.name === webhookServiceName(name) && service.namespace === namespace,
      present: ({ certificate, key }) => listener.present(certificate, key),
    },
    ports,
  );
  keeper.start();
  for (const kind of convertedKinds(specs))
    crds.acquire({ kind: CrdKind, fieldSelector: `metadata.name=${crdOf(kind).metadata.name}` });

  const closed = new AbortController();
  let lingered: Promise<void> = Promise.resolve();
  const drain = (): void => {
    listener.drain();
    if (lingers) lingered = sleep(ports.clock, lingerMs, { signal: closed.signal }).catch(() => {});
  };
  if (!stopping.aborted) stopping.addEventListener('abort', drain, { once: true, signal: closed.signal });
  const close = async (): Promise<void> => {
    closed.abort();
    await Promise.all([listener, keeper, crds].map((part) => part[Symbol.asyncDispose]()));
  };
  return {
    attach: operator.resolve,
    serving: {
      check: {
        name: 'webhooks',
        check: () => (keeper.waitsFor === undefined ? { ok: true } : { ok: false, detail: keeper.waitsFor }),
      },
      close: () => lingered.then(close),
    },
    [Symbol.asyncDispose]: close,
  };
}
