/** The client's metrics. Names shared with client-go have the same meaning, so existing dashboards work. */
import type { Counter, Histogram, Metrics } from '../metrics.ts';

export interface ClientMetrics {
  readonly requests: Counter;
  readonly retries: Counter;
  readonly durations: Histogram;
  readonly waits: Histogram;
  readonly lateWrites: Counter;
}

export function clientMetrics(metrics: Metrics): ClientMetrics {
  const series: ClientMetrics = {
    requests: metrics.counter({
      name: 'rest_client_requests_total',
      help: 'Attempts of HTTP requests, by status code (or error) and method.',
      labels: ['code', 'method'],
    }),
    retries: metrics.counter({
      name: 'rest_client_request_retries_total',
      help: 'Attempts beyond the first.',
      labels: ['method'],
    }),
    durations: metrics.histogram({
      name: 'rest_client_request_duration_seconds',
      help: 'Time from leaving the queue to the complete response.',
      labels: ['method'],
      buckets: [0.001, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 5, 15, 30],
    }),
    waits: metrics.histogram({
      name: 'rest_client_rate_limiter_duration_seconds',
      help: 'Time a request waited for a free slot.',
      labels: ['method'],
      buckets: [0.001, 0.005, 0.025, 0.1, 0.5, 1, 5, 30],
    }),
    lateWrites: metrics.counter({
      name: 'k8sop_late_writes_total',
      help: 'Writes sent just after the lease had expired, because the process was paused; each is logged.',
      labels: ['method'],
    }),
  };
  for (const method of ['GET', 'POST', 'PUT', 'PATCH', 'DELETE']) {
    series.retries.inc({ method }, 0);
    if (method !== 'GET') series.lateWrites.inc({ method }, 0);
  }
  return series;
}
