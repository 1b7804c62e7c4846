/** Counts and times reviews, and logs their errors. */
import type { Counter, Histogram, Logger, Metrics } from '@k8sop/runtime';
import { redactedMessageOf } from '@k8sop/runtime/internal';

export class ReviewOutcomes {
  readonly #logger: Logger;
  readonly #requests: Counter;
  readonly #durations: Histogram;

  constructor({ logger, metrics }: { readonly logger: Logger; readonly metrics: Metrics }) {
    this.#logger = logger;
    this.#requests = metrics.counter({
      name: 'k8sop_webhook_requests_total',
      help: 'Webhook requests by result: allowed, denied or error.',
      labels: ['webhook', 'result'],
    });
    this.#durations = metrics.histogram({
      name: 'k8sop_webhook_duration_seconds',
      help: 'Time from a complete webhook request to its response.',
      labels: ['webhook'],
      buckets: [0.001, 0.005, 0.025, 0.1, 0.5, 1, 2.5, 5, 10, 30],
    });
  }

  /** `startMs` is a value of `performance.now()`. */
  timed(webhook: string, startMs: number): void {
    this.#durations.observe((performance.now() - startMs) / 1_000, { webhook });
  }

  decided(webhook: string, result: 'allowed' | 'denied'): void {
    this.#requests.inc({ webhook, result });
  }

  /** Returns the message for the client. */
  failed(webhook: string, error: unknown): string {
    this.#logger.error('webhook request failed', { webhook, err: error });
    this.#requests.inc({ webhook, result: 'error' });
    return redactedMessageOf(error);
  }
}
