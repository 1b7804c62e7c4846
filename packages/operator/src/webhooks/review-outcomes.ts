/** Counts the outcomes of reviews, and logs their errors. */
import type { Counter, Logger, Metrics } from '@k8sop/runtime';

export class ReviewOutcomes {
  readonly #logger: Logger;
  readonly #requests: Counter;

  constructor({ logger, metrics }: { readonly logger: Logger; readonly metrics: Metrics }) {
    this.#logger = logger;
    this.#requests = metrics.counter({
      name: 'k8sop_webhook_requests_total',
      help: 'Webhook requests by result: allowed, denied or error.',
      labels: ['webhook', 'result'],
    });
  }

  decided(webhook: string, result: 'allowed' | 'denied'): void {
    this.#requests.inc({ webhook, result });
  }

  /** Returns the message for the client. */
  failed(webhook: string, error: unknown): string {
    this.#logger.error('webhook request failed', { webhook, err: error });
    this.#requests.inc({ webhook, result: 'error' });
    return error instanceof Error ? error.message : String(error);
  }
}
