/**
 * Calls one webhook for one request: builds the AdmissionReview and validates the response.
 *
 * @see https://kubernetes.io/docs/reference/access-authn-authz/extensible-admission-controllers/#request
 */
import { randomUUID } from 'node:crypto';
import type { ApiCore } from '../../rest/api-core.ts';
import type { ServedResource } from '../../rest/resource/served-resource.ts';
import { objectAt, textAt } from '../../store/read-member.ts';
import { isJsonObject, type JsonObject } from '../../store/kube-object.ts';
import { type AdmissionRequest, describeRequest } from '../match/admission-request.ts';
import { inVersion } from '../match/request-values.ts';

/** A webhook of a configuration. */
export interface Webhook {
  /** Changes whenever the configuration changes. */
  readonly id: string;
  readonly name: string;
  readonly settings: JsonObject;
  readonly isMutating: boolean;
}

/** The call failed or the response is invalid: `failurePolicy` decides. */
export class CallFailure extends Error {
  constructor(name: string, reason: string, options?: ErrorOptions) {
    super(`failed calling webhook ${JSON.stringify(name)}: ${reason}`, options);
  }
}

/**
 * Returns the webhook's `response`. Must run inside an atomic step.
 * @param matched The version in which it receives the objects.
 * @throws CallFailure
 */
export function callWebhook(
  core: ApiCore,
  webhook: Webhook,
  request: AdmissionRequest,
  matched: ServedResource,
): JsonObject {
  const { settings, name, id } = webhook;
  const versions = Array.isArray(settings['admissionReviewVersions']) ? settings['admissionReviewVersions'] : [];
  const version = versions.find((one) => one === 'v1' || one === 'v1beta1') ?? 'v1';
  const apiVersion = `admission.k8s.io/${String(version)}`;
  const content = JSON.stringify({
    ...describeRequest(request, matched),
    object: inVersion(request, request.object, matched) ?? null,
    oldObject: inVersion(request, request.old, matched) ?? null,
  });
  return core.steps.call(`${id} ${content}`, async () => {
    const uid = randomUUID();
    const body = `{"kind":"AdmissionReview","apiVersion":"${apiVersion}","request":{"uid":"${uid}",${content.slice(1)}}`;
    let review: JsonObject;
    try {
      const timeoutSeconds = Number(settings['timeoutSeconds'] ?? 10);
      review = await core.webhooks.post(objectAt(settings, 'clientConfig'), body, timeoutSeconds);
    } catch (cause) {
      throw new CallFailure(name, `failed to call webhook: ${(cause as Error).message}`, { cause });
    }
    const problem = problemOf(review, { uid, apiVersion, isMutating: webhook.isMutating });
    if (problem !== undefined) throw new CallFailure(name, `received invalid webhook response: ${problem}`);
    return objectAt(review, 'response');
  });
}

interface Expected {
  readonly uid: string;
  readonly apiVersion: string;
  readonly isMutating: boolean;
}

/** v1beta1 accepts any review that has a response. */
function problemOf(review: JsonObject, { uid, apiVersion, isMutating }: Expected): string | undefined {
  const { response } = review;
  if (!isJsonObject(response)) return 'webhook response was absent';
  if (apiVersion === 'admission.k8s.io/v1beta1') return undefined;
  const given = textAt(response, 'uid');
  if (given !== uid) return `expected response.uid=${JSON.stringify(uid)}, got ${JSON.stringify(given)}`;
  const [group, version] = textAt(review, 'apiVersion').split('/');
  const kind = `${group}/${version ?? ''}, Kind=${textAt(review, 'kind')}`;
  const wanted = `${apiVersion}, Kind=AdmissionReview`;
  if (kind !== wanted) return `expected webhook response of ${wanted}, got ${kind}`;
  const hasPatch = textAt(response, 'patch') !== '';
  const hasType = response['patchType'] !== undefined && response['patchType'] !== null;
  if (!isMutating) {
    if (hasPatch) return 'validating webhook may not return response.patch';
    return hasType ? 'validating webhook may not return response.patchType' : undefined;
  }
  if (hasPatch && !hasType) return 'webhook returned response.patch but not response.patchType';
  if (!hasPatch && hasType) return 'webhook returned response.patchType but not response.patch';
  return hasType && response['patchType'] === '' ? 'webhook returned invalid response.patchType of ""' : undefined;
}
