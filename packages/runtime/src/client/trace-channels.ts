/**
 * Tracing hooks: `diagnostics_channel.tracingChannel` names a subscriber listens to. They cost nothing without a
 * subscriber. Each context object lives from `start` to `asyncEnd`.
 */
import { tracingChannel, type TracingChannel } from 'node:diagnostics_channel';
import { redactError } from '../redaction/redact-error.ts';
import { withoutSecretData } from '../redaction/secret-data.ts';

/** One page of a list. */
export interface ListTrace {
  readonly resource: string;
  readonly namespace: string | undefined;
}

/** One watch connection, from the request to its end. */
export type WatchTrace = ListTrace & { readonly resourceVersion: string };

/** One apply or delete, even if no request is sent. */
export interface WriteTrace {
  readonly controller: string;
  readonly kind: string;
  readonly subresource?: string | undefined;
  readonly resource: string;
  readonly namespace: string | undefined;
  readonly name: string;
}

export const listChannel: TracingChannel<ListTrace> = tracingChannel('k8sop:list');
export const watchChannel: TracingChannel<WatchTrace> = tracingChannel('k8sop:watch');
export const applyChannel: TracingChannel<WriteTrace> = tracingChannel('k8sop:apply');
export const deleteChannel: TracingChannel<WriteTrace> = tracingChannel('k8sop:delete');

/** Calls `work`, and publishes it on `channel`. Subscribers get a result without the data of Secrets, and a redacted error. */
export function trace<Fields extends object, Result>(
  channel: TracingChannel<Fields>,
  fields: Fields,
  work: () => Promise<Result>,
): Promise<Result> {
  if (!channel.hasSubscribers) return work();
  let running: Promise<Result>;
  const published = (): Promise<unknown> => {
    running = work();
    return running.then(withoutSecretData, (error: unknown) => Promise.reject(redactError(error)));
  };
  const ended = (): Promise<Result> => running;
  return channel.tracePromise(published, fields).then(ended, ended);
}
