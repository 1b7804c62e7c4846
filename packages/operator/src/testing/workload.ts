/** How much work an operator has, read from its metrics. */
import { setTimeout as delay } from 'node:timers/promises';
import { PrometheusMetrics } from '@k8sop/runtime';
import type { MetricsRegistry } from '../operator-settings.ts';

const LOOK_EVERY_MS = 5;
/** What a test has just done reaches the operator through its watches, some turns of their common event loop later. */
const QUIET_LOOKS = 5;
const RUNS = 'controller_runtime_active_workers';

export class Workload {
  readonly registry: MetricsRegistry;
  /** After this long the operator counts as started, because a kind that it cannot watch would block a controller forever. */
  readonly #startLimit: AbortSignal;
  readonly #isStarted: () => boolean;
  #started = false;

  /** `isStarted`: whether all controllers lead and their watches are open, which is expected within `startMs`. */
  constructor(
    { isStarted, startMs }: { readonly isStarted: () => boolean; readonly startMs: number },
    registry: MetricsRegistry = new PrometheusMetrics().registry,
  ) {
    this.registry = registry;
    this.#isStarted = isStarted;
    this.#startLimit = AbortSignal.timeout(startMs);
  }

  /** Resolves once the operator has started, and no reconcile is due or in progress. */
  async idle(): Promise<void> {
    for (let quiet = 0; quiet < QUIET_LOOKS; quiet++) {
      await delay(LOOK_EVERY_MS);
      if (!this.#hasStarted() || (await this.#isBusy())) quiet = -1;
    }
  }

  #hasStarted(): boolean {
    this.#started ||= this.#startLimit.aborted || this.#isStarted();
    return this.#started;
  }

  async #isBusy(): Promise<boolean> {
    const counts = [...(await this.#values('workqueue_depth')), ...(await this.#values(RUNS))];
    return counts.some((count) => count > 0);
  }

  async #values(name: string): Promise<readonly number[]> {
    const series = await this.registry.getSingleMetric(name)?.get();
    return series?.values.map(({ value }) => value) ?? [];
  }
}
