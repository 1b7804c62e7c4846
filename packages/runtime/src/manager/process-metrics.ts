/** The standard `process_*` series of Prometheus clients, and the version of k8sop. A series that the user's registry has is kept. */
import { readdirSync } from 'node:fs';
import { Counter } from '@prometheus-io/client';
import manifest from '../../package.json' with { type: 'json' };
import type { CollectedGauge, PrometheusMetrics } from './prometheus-metrics.ts';

export function declareProcessMetrics(metrics: PrometheusMetrics): void {
  const { registry } = metrics;
  const isNew = (name: string): boolean => registry.getSingleMetric(name) === undefined;
  for (const gauge of gauges) if (isNew(gauge.name)) metrics.collectedGauge(gauge);
  const name = 'process_cpu_seconds_total';
  if (!isNew(name)) return;
  new Counter({
    name,
    help: 'User and system CPU time of the process.',
    registers: [registry],
    collect() {
      const { user, system } = process.cpuUsage();
      this.reset();
      this.inc((user + system) / 1e6);
    },
  });
}

const gauges: readonly CollectedGauge[] = [
  {
    name: 'k8sop_build_info',
    help: 'Always 1; the labels hold the versions of k8sop and Node.',
    labels: ['version', 'node_version'],
    collect: (set) => set(1, { version: manifest.version, node_version: process.versions.node }),
  },
  {
    name: 'process_resident_memory_bytes',
    help: 'Resident memory of the process.',
    labels: [],
    collect: (set) => set(process.memoryUsage.rss()),
  },
  {
    name: 'process_start_time_seconds',
    help: 'Start time of the process, in Unix seconds.',
    labels: [],
    collect: (set) => set(Math.round(performance.timeOrigin / 1000)),
  },
  {
    name: 'process_open_fds',
    help: 'Open file descriptors; 0 where /proc cannot be read.',
    labels: [],
    collect: (set) => set(openDescriptorCount()),
  },
];

function openDescriptorCount(): number {
  try {
    return readdirSync('/proc/self/fd').length - 1; // the listing holds one itself
  } catch {
    return 0;
  }
}
