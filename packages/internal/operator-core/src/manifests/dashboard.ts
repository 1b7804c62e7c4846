/** One Grafana dashboard for an operator, in Grafana's JSON model. */

interface Panel {
  readonly title: string;
  /** A unit id of Grafana. */
  readonly unit: string;
  /** Legend → PromQL. */
  readonly queries: Readonly<Record<string, string>>;
}

const columns = 3;
const size = { w: 24 / columns, h: 8 };
/** Without braces: Flux would substitute a variable that has them. */
const datasource = { type: 'prometheus', uid: '$datasource' };

/** `pods` holds the label matchers of the operator's pods. */
export function dashboardOf(title: string, pods: string): object {
  return {
    title,
    tags: ['k8sop'],
    schemaVersion: 39,
    refresh: '30s',
    time: { from: 'now-3h', to: 'now' },
    graphTooltip: 1, // one crosshair for all panels
    templating: { list: [{ name: 'datasource', label: 'Prometheus', type: 'datasource', query: 'prometheus' }] },
    panels: panelsOf(pods).map(({ title: heading, unit, queries }, index) => ({
      id: index + 1,
      type: 'timeseries',
      title: heading,
      datasource,
      gridPos: { ...size, x: (index % columns) * size.w, y: Math.floor(index / columns) * size.h },
      fieldConfig: { defaults: { unit, min: 0 }, overrides: [] },
      targets: Object.entries(queries).map(([legendFormat, expr], at) => ({
        refId: String.fromCodePoint(0x41 + at),
        datasource,
        expr,
        legendFormat,
      })),
    })),
  };
}

function panelsOf(pods: string): readonly Panel[] {
  const sum = (by: string, series: string): string => `sum by (${by}) (${series}{${pods}})`;
  const rate = (by: string, series: string): string => `sum by (${by}) (rate(${series}{${pods}}[$__rate_interval]))`;
  const quantiles = (by: string, series: string): Panel['queries'] => ({
    [`{{${by}}} p50`]: `histogram_quantile(0.5, ${rate(`${by}, le`, `${series}_bucket`)})`,
    [`{{${by}}} p99`]: `histogram_quantile(0.99, ${rate(`${by}, le`, `${series}_bucket`)})`,
  });
  return [
    {
      title: 'Objects',
      unit: 'short',
      queries: {
        '{{controller}} {{condition}}={{status}}': `max by (controller, condition, status) (k8sop_objects{${pods}}) > 0`,
      },
    },
    {
      title: 'Reconciles',
      unit: 'ops',
      queries: { '{{controller}} {{result}}': rate('controller, result', 'controller_runtime_reconcile_total') },
    },
    {
      title: 'Reconcile errors',
      unit: 'ops',
      queries: {
        '{{controller}} errors': rate('controller', 'controller_runtime_reconcile_errors_total'),
        '{{controller}} timeouts': rate('controller', 'controller_runtime_reconcile_timeouts_total'),
      },
    },
    {
      title: 'Reconcile duration',
      unit: 's',
      queries: quantiles('controller', 'controller_runtime_reconcile_time_seconds'),
    },
    { title: 'Queue depth', unit: 'short', queries: { '{{controller}}': sum('controller', 'workqueue_depth') } },
    { title: 'Time in queue', unit: 's', queries: quantiles('controller', 'workqueue_queue_duration_seconds') },
    {
      title: 'Workers',
      unit: 'short',
      queries: {
        '{{controller}} active': sum('controller', 'controller_runtime_active_workers'),
        '{{controller}} stuck': sum('controller', 'k8sop_reconcile_stuck'),
        '{{controller}} limit': `max by (controller) (controller_runtime_max_concurrent_reconciles{${pods}})`,
      },
    },
    { title: 'Leader', unit: 'short', queries: { '{{pod}}': sum('pod', 'leader_election_master_status') } },
    { title: 'Ready pods', unit: 'short', queries: { '{{pod}}': sum('pod', 'k8sop_ready') } },
    {
      title: 'Watches',
      unit: 'short',
      queries: { '{{kind}} {{state}}': `${sum('kind, state', 'k8sop_watches')} > 0` },
    },
    {
      title: 'API requests',
      unit: 'reqps',
      queries: { '{{method}} {{code}}': rate('method, code', 'rest_client_requests_total') },
    },
    { title: 'API request duration', unit: 's', queries: quantiles('method', 'rest_client_request_duration_seconds') },
    { title: 'Cached objects', unit: 'short', queries: { '{{kind}}': `max by (kind) (k8sop_cache_objects{${pods}})` } },
    { title: 'Memory', unit: 'bytes', queries: { '{{pod}}': sum('pod', 'process_resident_memory_bytes') } },
    { title: 'CPU cores', unit: 'short', queries: { '{{pod}}': rate('pod', 'process_cpu_seconds_total') } },
    { title: 'Event loop lag', unit: 's', queries: quantiles('pod', 'k8sop_event_loop_lag_seconds') },
  ];
}
