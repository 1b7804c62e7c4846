/** Calls validating webhooks concurrently. */
import type { ApiCore } from '../../rest/api-core.ts';
import type { AdmissionRequest } from '../match/admission-request.ts';
import { invokeWebhook, versionFor, webhooksOf } from './invoke-webhook.ts';

/** @throws StatusError when a webhook denies the request or can't be called; the first by name is reported. */
export function runValidatingWebhooks(core: ApiCore, request: AdmissionRequest, warnings: string[] | undefined): void {
  const concerned = webhooksOf(core, 'validating').flatMap((webhook) => {
    const matched = versionFor(core, request, webhook);
    return matched === undefined ? [] : [{ webhook, matched }];
  });
  core.steps.prefetch(concerned, ({ webhook, matched }) => invokeWebhook(core, request, webhook, matched, undefined));
  for (const { webhook, matched } of concerned) invokeWebhook(core, request, webhook, matched, warnings);
}
