/** A mutating webhook on loopback, for the namespaces with given labels. */
import { once } from 'node:events';
import { createServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { json } from 'node:stream/consumers';
import type { KubeObject } from '@k8sop/operator';
import { createCertificateAuthority } from '../../packages/tools/apiserver/src/rest/http/serving-certificates.ts';

export interface MutatingWebhook extends Disposable {
  /** The MutatingWebhookConfiguration that the caller applies. */
  readonly configuration: KubeObject;
}

export interface WebhookScope {
  readonly name: string;
  readonly apiGroups: readonly string[];
  readonly namespaceLabels: Readonly<Record<string, string>>;
}

export interface AdmissionRequest {
  readonly uid: string;
  readonly namespace: string;
  readonly dryRun?: boolean;
  readonly object: KubeObject;
}

/** Returns the operations of a JSON patch. */
type Mutator = (request: AdmissionRequest) => readonly object[];

export async function serveMutatingWebhook(scope: WebhookScope, mutate: Mutator): Promise<MutatingWebhook> {
  const { name, apiGroups, namespaceLabels } = scope;
  const authority = createCertificateAuthority(Date.now());
  const { certificate: cert, key } = await authority.issueServing('127.0.0.1');
  const server = createServer({ cert, key, keepAliveTimeout: 0 }, (request, response) => {
    response.setHeader('content-type', 'application/json');
    json(request).then(
      (review) => response.end(JSON.stringify(responseTo(review as { request: AdmissionRequest }, mutate))),
      () => response.destroy(),
    );
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const webhook = {
    name,
    admissionReviewVersions: ['v1'],
    sideEffects: 'None',
    clientConfig: {
      url: `https://127.0.0.1:${(server.address() as AddressInfo).port}/`,
      caBundle: btoa(authority.certificate),
    },
    namespaceSelector: { matchLabels: namespaceLabels },
    rules: [{ apiGroups, apiVersions: ['*'], resources: ['*/*'], operations: ['CREATE', 'UPDATE'] }],
  };
  const configuration = {
    apiVersion: 'admissionregistration.k8s.io/v1',
    kind: 'MutatingWebhookConfiguration',
    metadata: { name },
    webhooks: [webhook],
  };
  return { configuration, [Symbol.dispose]: () => server.close().closeAllConnections() };
}

function responseTo({ request, ...review }: { readonly request: AdmissionRequest }, mutate: Mutator): object {
  const patch = btoa(JSON.stringify(mutate(request)));
  return { ...review, response: { uid: request.uid, allowed: true, patchType: 'JSONPatch', patch } };
}
