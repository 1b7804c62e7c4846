/** Decodes an AdmissionReview and encodes its response. Not here: the decision. */
import type { JsonPatchOperation } from '@k8sop/builders';
import { isObject } from '@k8sop/builders/internal';
import type { VersionedObject } from '../conversion/converter.ts';
import { parseExact } from '../exact-json.ts';
import { memberOf } from '../json-object.ts';
import { reportAdmission } from './admission-report.ts';
import type { ReviewOutcomes } from '../review-outcomes.ts';
import { notJson, type Route } from '../webhook-route.ts';

/** `request` of an AdmissionReview, as far as it is read. */
export interface ReviewRequest {
  readonly operation?: string;
  /** Of a DELETE, the old object. */
  readonly object: VersionedObject;
  readonly oldObject?: VersionedObject | null;
  readonly resource?: { readonly group?: string; readonly version?: string };
  readonly subResource?: string;
  readonly namespace?: string;
  readonly userInfo?: { readonly username?: string; readonly groups?: readonly string[] };
  /** Not sent by the API server: restores the request's integers above 2^53 in JSON that was derived from its objects. */
  readonly withDigits?: (json: string) => string;
}

/** `response` of an AdmissionReview, without its `uid`. */
export interface Verdict {
  readonly allowed: boolean;
  readonly status?: { readonly code: number; readonly reason: string; readonly message: string; details?: object };
  readonly warnings?: readonly string[];
  readonly patchType?: 'JSONPatch';
  readonly patch?: string;
}

export type Decide = (request: ReviewRequest) => Verdict | Promise<Verdict>;

export const allowed: Verdict = { allowed: true };

export function denied(code: 422 | 500, message: string): Verdict {
  return { allowed: false, status: { code, reason: code === 422 ? 'Invalid' : 'InternalError', message } };
}

export function patched(patch: readonly JsonPatchOperation[]): Verdict {
  if (patch.length === 0) return allowed;
  return { ...allowed, patchType: 'JSONPatch', patch: Buffer.from(JSON.stringify(patch)).toString('base64') };
}

/** The API server drops a warning that has a control character. */
export function oneLine(warning: string): string {
  return warning.replaceAll(/\p{Cc}+/gu, ' ').trim();
}

/** Counts the verdicts of `decide` under the label `webhook`. `failurePolicy` applies if it throws. */
export function guarded<T extends Verdict>(
  webhook: string,
  decide: (request: ReviewRequest) => T | Promise<T>,
  outcomes: ReviewOutcomes,
  failurePolicy: 'Fail' | 'Ignore' = 'Fail',
): (request: ReviewRequest) => Promise<T | Verdict> {
  const verdictOn = async (request: ReviewRequest): Promise<T | Verdict> => {
    try {
      const verdict = await decide(request);
      outcomes.decided(webhook, verdict.allowed ? 'allowed' : 'denied');
      return verdict;
    } catch (error) {
      const message = outcomes.failed(webhook, error);
      if (failurePolicy === 'Fail') return denied(500, `the webhook failed: ${message}`);
      return { ...allowed, warnings: [oneLine(`the webhook ${webhook} failed and was ignored: ${message}`)] };
    }
  };
  return async (request) => {
    const verdict = await verdictOn(request);
    reportAdmission(webhook, request, verdict);
    return verdict;
  };
}

export function admissionRoute(admit: Decide): Route {
  return async (body) => {
    const review = parseExact(body);
    if (review === undefined) return notJson;
    const request = memberOf(review.value, 'request');
    const [uid, next, old] = ['uid', 'object', 'oldObject'].map((name) => memberOf(request, name) ?? undefined);
    const object = memberOf(request, 'operation') === 'DELETE' ? old : next;
    if (typeof uid !== 'string' || !isVersionedObject(object) || (old !== undefined && !isVersionedObject(old))) {
      return { code: 400, body: 'expected an AdmissionReview with request.uid and request.object' };
    }
    const verdict = await admit({ ...(request as ReviewRequest), object, withDigits: review.withDigits });
    // Digits are single bytes, so the patch needs no decoding from UTF-8.
    const patch = verdict.patch && btoa(review.withDigits(atob(verdict.patch)));
    const response = { uid, ...verdict, patch };
    return {
      code: 200,
      body: JSON.stringify({ apiVersion: 'admission.k8s.io/v1', kind: 'AdmissionReview', response }),
    };
  };
}

function isVersionedObject(value: unknown): value is VersionedObject {
  return typeof memberOf(value, 'apiVersion') === 'string' && isObject(memberOf(value, 'metadata'));
}
