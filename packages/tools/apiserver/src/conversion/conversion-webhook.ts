/**
 * Converts custom resources to other versions by calling the webhook of their CRD.
 *
 * @see https://kubernetes.io/docs/tasks/extend-kubernetes/custom-resources/custom-resource-definition-versioning/#webhook-conversion
 */
import { randomUUID } from 'node:crypto';
import type { WebhookClient } from '../admission/webhooks/webhook-client.ts';
import type { AtomicSteps } from '../rest/atomic-steps.ts';
import { internalError } from '../rest/reply/status-error.ts';
import { annotationErrors } from '../schema/object-meta-validation.ts';
import { objectAt, textAt } from '../store/read-member.ts';
import { canonicalMetadata, isJsonObject, type JsonObject, type KubeObject } from '../store/kube-object.ts';

/** The webhook sees the `resourceVersion` only of an object that the field manager or a dry run converts. */
export type Conversion = (object: KubeObject, apiVersion: string, caller?: 'field manager' | 'dry run') => KubeObject;

interface Dependencies {
  readonly steps: AtomicSteps;
  readonly webhooks: WebhookClient;
}

const timeoutSeconds = 30;

/** The conversion of a CRD; `undefined` when its versions have one shape. */
export function conversionOf(core: Dependencies, definition: JsonObject): Conversion | undefined {
  const conversion = objectAt(definition, 'spec', 'conversion');
  if (conversion['strategy'] !== 'Webhook') return undefined;
  const webhook = objectAt(conversion, 'webhook');
  const versions = Array.isArray(webhook['conversionReviewVersions']) ? webhook['conversionReviewVersions'] : [];
  const reviewVersion = versions.find((version) => version === 'v1' || version === 'v1beta1') ?? 'v1';
  const clientConfig = objectAt(webhook, 'clientConfig');
  const identity = randomUUID();
  return (object, apiVersion, caller) => {
    const { resourceVersion, ...metadata } = objectAt(object, 'metadata') as KubeObject['metadata']; // an apply may prune it
    const isAsGiven = caller !== undefined && resourceVersion !== undefined;
    const plain: KubeObject = { ...object, metadata: isAsGiven ? object.metadata : metadata };
    const failed = `conversion webhook for ${object.apiVersion}, Kind=${object.kind}`;
    const bodyOf = (uid: string): string => {
      const review = `"kind":"ConversionReview","apiVersion":"apiextensions.k8s.io/${reviewVersion}"`;
      const content = `"desiredAPIVersion":${JSON.stringify(apiVersion)},"objects":[${JSON.stringify(sortedContent(plain))}]`;
      return `{${review},"request":{"uid":"${uid}",${content}},${emptyResponse}}`;
    };
    const read = (response: JsonObject, uid: string): KubeObject => {
      const outcome = readResponse(response, { uid, reviewVersion, plain, apiVersion });
      if (typeof outcome === 'string') throw internalError(`${failed} ${outcome}`);
      return outcome;
    };
    const post = async (): Promise<KubeObject> => {
      const uid = randomUUID();
      const response = await core.webhooks.post(clientConfig, bodyOf(uid), timeoutSeconds).catch((error: unknown) => {
        throw internalError(`${failed} failed: ${(error as Error).message}`);
      });
      return read(response, uid);
    };
    const respond = core.webhooks.inProcess(clientConfig);
    const converted =
      respond === undefined
        ? core.steps.call(`${identity} ${apiVersion} ${JSON.stringify(plain)}`, post)
        : read(JSON.parse(respond(bodyOf(identity))) as JsonObject, identity);
    if (resourceVersion === undefined) return converted;
    return { ...converted, metadata: canonicalMetadata({ ...converted.metadata, resourceVersion }) };
  };
}

/** Go keeps a custom resource in maps, and encodes those with sorted keys. */
function sortedContent({ metadata, ...content }: JsonObject): JsonObject {
  return { ...(withSortedKeys(content) as JsonObject), metadata: metadata ?? {} };
}

function withSortedKeys(value: unknown): unknown {
  if (typeof value !== 'object' || value === null) return value;
  if (Array.isArray(value)) return value.map(withSortedKeys);
  const keys = Object.keys(value).sort();
  return Object.fromEntries(keys.map((key) => [key, withSortedKeys((value as JsonObject)[key])]));
}

/** kube-apiserver includes an empty response in its request. */
const emptyResponse = '"response":{"uid":"","convertedObjects":null,"result":{"metadata":{}}}';

interface SentRequest {
  readonly uid: string;
  readonly reviewVersion: string;
  readonly plain: KubeObject;
  readonly apiVersion: string;
}

/** The converted object, or what is wrong with the response. */
function readResponse(review: JsonObject, { uid, reviewVersion, plain, apiVersion }: SentRequest): KubeObject | string {
  const { response } = review;
  const wanted = `apiextensions.k8s.io/${reviewVersion}, Kind=ConversionReview`;
  const given = `${textAt(review, 'apiVersion')}, Kind=${textAt(review, 'kind')}`;
  if (reviewVersion === 'v1' && given !== wanted) return `failed: expected webhook response of ${wanted}, got ${given}`;
  if (!isJsonObject(response)) return 'failed: no response provided';
  const responseUid = textAt(response, 'uid');
  if (reviewVersion === 'v1' && responseUid !== uid) {
    return `failed: expected response.uid=${JSON.stringify(uid)}, got ${JSON.stringify(responseUid)}`;
  }
  const result = objectAt(response, 'result');
  const status = textAt(result, 'status');
  if (status !== 'Success') {
    return `failed: ${textAt(result, 'message') || `response.result.status was '${status}', not 'Success'`}`;
  }
  const objects = Array.isArray(response['convertedObjects']) ? response['convertedObjects'] : [];
  const [converted] = objects;
  if (objects.length !== 1) return `returned ${objects.length} objects, expected 1`;
  if (!isJsonObject(converted)) return 'returned invalid object at index 0: it is not an object';
  return checkObject(sortedContent(converted), plain, apiVersion);
}

/** Of the metadata, the webhook may change only labels and annotations. */
function checkObject(converted: JsonObject, plain: KubeObject, apiVersion: string): KubeObject | string {
  const got = textAt(converted, 'apiVersion');
  if (got !== apiVersion) {
    return `returned invalid object at index 0: invalid groupVersion (expected ${apiVersion}, received ${got})`;
  }
  const kind = textAt(converted, 'kind');
  if (kind !== plain.kind) {
    return `returned invalid object at index 0: invalid kind (expected ${plain.kind}, received ${kind})`;
  }
  const metadata = objectAt(converted, 'metadata');
  for (const [field, name] of [
    ['name', 'name'],
    ['namespace', 'namespace'],
    ['uid', 'UID'],
  ] as const) {
    const [before, after] = [plain.metadata[field] ?? '', textAt(metadata, field)];
    if (before !== after) return `returned invalid object: must have the same ${name}: ${before} != ${after}`;
  }
  const { labels: _l, annotations: _a, ...kept } = plain.metadata;
  const own: Record<string, Record<string, string>> = {};
  for (const field of ['labels', 'annotations'] as const) {
    const entries = objectAt(metadata, field);
    const wrong = Object.keys(entries).find((key) => typeof entries[key] !== 'string');
    if (wrong !== undefined) return `returned invalid metadata: metadata.${field}[${wrong}] must be a string`;
    own[field] = entries as Record<string, string>;
  }
  const [tooLong] = annotationErrors(own['annotations'], 'metadata.annotation').filter(
    ({ type }) => type === 'FieldValueTooLong',
  );
  if (tooLong !== undefined) return `returned invalid metadata: ${tooLong.path}: Too long: ${tooLong.detail}`;
  return { ...converted, apiVersion, kind, metadata: canonicalMetadata({ ...kept, ...own }) };
}
