/** Publishes the verdict of each admission for `k8sop dev`. Without that subscriber it does nothing. */
import { channel } from 'node:diagnostics_channel';
import type { JsonPatchOperation } from '@k8sop/builders';
import { type KubeObject } from '@k8sop/runtime';
import { devChannelName } from '@k8sop/runtime/internal';
import { guardPath } from '../webhook-paths.ts';
import { jsonPatch } from './json-patch.ts';

/** What one webhook has decided about one request. */
export interface AdmissionReport {
  /** As in the label `webhook` of the metrics. */
  readonly webhook: string;
  readonly operation: string;
  readonly kind: string;
  /** The object as `namespace/name`. A name that is yet to be generated ends with `*`. */
  readonly key: string;
  /** Undefined if the request is allowed. */
  readonly denial: string | undefined;
  /** JSON pointers to the fields that the webhook has changed. */
  readonly changed: readonly string[];
  readonly warnings: readonly string[];
}

interface Request {
  readonly operation?: string;
  readonly namespace?: string;
  readonly object: KubeObject;
}

interface Decision {
  readonly allowed: boolean;
  readonly status?: { readonly message: string };
  readonly warnings?: readonly string[];
  /** In base64. */
  readonly patch?: string;
  /** A mutator's verdict has the changed object in place of a patch. */
  readonly object?: object;
}

const devChannel = channel(devChannelName);

export function reportAdmission(
  webhook: string,
  { operation = '', namespace, object }: Request,
  verdict: Decision,
): void {
  // The guards of conversions are k8sop's own, and allow nearly every request.
  if (!devChannel.hasSubscribers || (webhook.startsWith(guardPath) && verdict.allowed)) return;
  const { name, generateName = '' } = object.metadata;
  const patch =
    verdict.object === undefined
      ? (JSON.parse(Buffer.from(verdict.patch ?? '', 'base64').toString() || '[]') as readonly JsonPatchOperation[])
      : jsonPatch(object, verdict.object);
  const admission: AdmissionReport = {
    webhook,
    operation,
    kind: object.kind,
    key: [namespace, name || `${generateName}*`].filter(Boolean).join('/'),
    denial: verdict.allowed ? undefined : (verdict.status?.message ?? ''),
    changed: patch.map(({ path }) => path),
    warnings: verdict.warnings ?? [],
  };
  devChannel.publish({ admission });
}
