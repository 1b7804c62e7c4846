/** A mutating webhook like those written in Go: it drops the list `omitEmpty` of a spec or a status when it has no items. */
import { once } from 'node:events';
import { createServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { json } from 'node:stream/consumers';
import type { KubeObject } from '@k8sop/operator';
import { createCertificateAuthority } from '../../packages/apiserver/src/rest/http/serving-certificates.ts';

interface Review {
  readonly request: {
    readonly uid: string;
    readonly object: Readonly<Record<string, { readonly omitEmpty?: readonly string[] } | null>>;
  };
}

export interface OmitEmptyWebhook extends Disposable {
  /** The MutatingWebhookConfiguration that the caller applies. */
  readonly configuration: KubeObject;
}

/** The labels of a namespace in which the webhook acts. */
export const omitEmptyLabels: Readonly<Record<string, string>> = { 'omit-empty': 'yes' };

/** Returns the operations of a JSON patch. */
type Mutator = (object: object) => readonly object[];

/** Serves the webhook for all kinds of an API group. `also` mutates further. */
export async function serveOmitEmptyWebhook(group: string, also: Mutator = () => []): Promise<OmitEmptyWebhook> {
  const authority = createCertificateAuthority(Date.now());
  const { certificate: cert, key } = await authority.issueServing('127.0.0.1');
  const server = createServer({ cert, key, keepAliveTimeout: 0 }, (request, response) => {
    response.setHeader('content-type', 'application/json');
    json(request).then(
      (review) => response.end(JSON.stringify(responseTo(review as Review, also))),
      () => response.destroy(),
    );
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const webhook = {
    name: `omit-empty.${group}`,
    admissionReviewVersions: ['v1'],
    sideEffects: 'None',
    clientConfig: {
      url: `https://127.0.0.1:${(server.address() as AddressInfo).port}/`,
      caBundle: btoa(authority.certificate),
    },
    namespaceSelector: { matchLabels: omitEmptyLabels },
    rules: [{ apiGroups: [group], apiVersions: ['*'], resources: ['*/*'], operations: ['CREATE', 'UPDATE'] }],
  };
  const configuration = {
    apiVersion: 'admissionregistration.k8s.io/v1',
    kind: 'MutatingWebhookConfiguration',
    metadata: { name: webhook.name },
    webhooks: [webhook],
  };
  return { configuration, [Symbol.dispose]: () => server.close().closeAllConnections() };
}

function responseTo({ request: { uid, object }, ...review }: Review, also: Mutator): object {
  const parts = ['spec', 'status'].filter((part) => object[part]?.omitEmpty?.length === 0);
  const operations = parts.map((part) => ({ op: 'remove', path: `/${part}/omitEmpty` }));
  const patch = btoa(JSON.stringify([...operations, ...also(object)]));
  return { ...review, response: { uid, allowed: true, patchType: 'JSONPatch', patch } };
}
