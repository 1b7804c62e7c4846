/** Matches a webhook against a request, calls it, and turns its response into an allow or a denial. */
import type { ApiCore } from '../../rest/api-core.ts';
import { forbidden, internalFailure, type StatusDetails, StatusError } from '../../rest/reply/status-error.ts';
import type { ServedResource } from '../../rest/resource/served-resource.ts';
import { objectAt, objectsAt, textAt, textsAt } from '../../store/read-member.ts';
import { isJsonObject, type JsonObject } from '../../store/kube-object.ts';
import { type AdmissionRequest, isExempt } from '../match/admission-request.ts';
import { checkConditions, conditionsOf } from '../match/match-conditions.ts';
import { criteriaOfWebhook, matchRequest } from '../match/match-request.ts';
import { requestValues } from '../match/request-values.ts';
import { callWebhook, CallFailure, type Webhook } from './admission-review.ts';

/** The webhooks of all configurations of a kind, in the order of their names. */
export function webhooksOf({ store }: ApiCore, kind: 'mutating' | 'validating'): Webhook[] {
  const configurations = store.collection(`${kind}webhookconfigurations.admissionregistration.k8s.io`);
  const webhooks: Webhook[] = [];
  if (configurations.size === 0) return webhooks;
  configurations.forEach(undefined, ({ key, revision, object }) => {
    for (const [index, settings] of objectsAt(object, 'webhooks').entries()) {
      const id = `${key}/${revision}/${index}`;
      webhooks.push({ id, name: textAt(settings, 'name'), settings, isMutating: kind === 'mutating' });
    }
  });
  return webhooks;
}

/**
 * The version in which the webhook receives the request; `undefined` when it doesn't match.
 * @throws StatusError 403 when its conditions fail to evaluate and its failure policy is Fail.
 */
export function versionFor(core: ApiCore, request: AdmissionRequest, webhook: Webhook): ServedResource | undefined {
  if (isExempt(request, 'webhooks')) return undefined;
  const { settings } = webhook;
  const matched = matchRequest(core, request, criteriaOfWebhook(settings));
  const conditions = matched === undefined ? [] : conditionsOf(settings);
  if (matched === undefined || conditions.length === 0) return matched;
  const { matches, problem } = checkConditions(conditions, requestValues(core, request, matched));
  if (problem !== undefined && settings['failurePolicy'] !== 'Ignore') {
    throw forbidden(request.served.info, request.name, problem);
  }
  return matches ? matched : undefined;
}

/**
 * The response of a webhook that allows the request; `undefined` when the call failed and `failurePolicy` is Ignore.
 * @throws StatusError with the webhook's denial, or 500 when the call failed.
 */
export function invokeWebhook(
  core: ApiCore,
  request: AdmissionRequest,
  webhook: Webhook,
  matched: ServedResource,
  warnings: string[] | undefined,
): JsonObject | undefined {
  let response: JsonObject;
  try {
    response = callWebhook(core, webhook, request, matched);
  } catch (error) {
    if (!(error instanceof CallFailure)) throw error;
    if (webhook.settings['failurePolicy'] === 'Ignore') return undefined;
    throw internalFailure(error.message);
  }
  for (const warning of textsAt(response, 'warnings')) warnings?.push(warning);
  if (response['allowed'] === true) return response;
  throw denialOf(webhook.name, objectAt(response, 'status'));
}

function denialOf(name: string, status: JsonObject): StatusError {
  const [message, reason] = [textAt(status, 'message'), textAt(status, 'reason')];
  const why = message || reason;
  const text = `admission webhook ${JSON.stringify(name)} denied the request${why === '' ? ' without explanation' : `: ${why}`}`;
  const code = Number(status['code']);
  const isError = Number.isInteger(code) && code >= 400 && code < 600;
  return new StatusError(isError ? code : 400, reason === '' ? undefined : reason, text, detailsIn(status));
}

function detailsIn(status: JsonObject): StatusDetails | undefined {
  const { details } = status;
  if (!isJsonObject(details)) return undefined;
  const [name, group, kind, uid] = ['name', 'group', 'kind', 'uid'].map((field) => textAt(details, field));
  const causes = objectsAt(details, 'causes').map((cause) => ({
    reason: textAt(cause, 'reason'),
    message: textAt(cause, 'message'),
    field: textAt(cause, 'field'),
  }));
  return { name, group, kind, uid, causes, retryAfterSeconds: Number(details['retryAfterSeconds'] ?? 0) };
}
