/**
 * Measures how long webhook requests fail. The client of `traffic.ts` cannot, because it waits for each response, and a request to a
 * lost pod hangs. The probe sends dry runs at a steady rate, each through the conversion and the validating webhook.
 */
import type { Install } from './install.ts';

const intervalMs = 500;
const concurrentRequests = 3;

export interface Failure {
  /** On the clock of `performance.now()`. */
  readonly sentMs: number;
  readonly message: string;
}

/** Sends that many requests concurrently, and returns those that failed. */
export async function burst({ cluster, name, objectNamespace }: Install, count: number): Promise<readonly Failure[]> {
  const apiVersion = `${name}.example.com/v1`;
  const path = `/apis/${apiVersion}/namespaces/${objectNamespace}/databases?dryRun=All`;
  const object = { apiVersion, kind: 'Database', metadata: { name: 'probe' }, spec: { size: 1 } };
  const sentMs = performance.now();
  const results = await Promise.allSettled(Array.from({ length: count }, () => cluster.json('POST', path, object)));
  return results.flatMap((result) => (result.status === 'rejected' ? { sentMs, message: String(result.reason) } : []));
}

export class WebhookProbe implements Disposable {
  readonly #bursts: Promise<readonly Failure[]>[] = [];
  readonly #timer: NodeJS.Timeout;

  constructor(install: Install) {
    this.#timer = setInterval(() => this.#bursts.push(burst(install, concurrentRequests)), intervalMs);
  }

  /** Stops sending, and waits for the requests in flight. The failures are in the order of sending. */
  async finish(): Promise<{ readonly sent: number; readonly failures: readonly Failure[] }> {
    this[Symbol.dispose]();
    return { sent: this.#bursts.length * concurrentRequests, failures: (await Promise.all(this.#bursts)).flat() };
  }

  [Symbol.dispose](): void {
    clearInterval(this.#timer);
  }
}
