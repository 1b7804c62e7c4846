/**
 * Diagnostic endpoints: `/metrics` and `/metrics/slis` for Prometheus, under the names that a kube-apiserver uses,
 * `/statusz` and `/flagz` for people.
 */
import type { Clock } from '../../store/clock.ts';
import type { WatchHub } from '../../watch/watch-hub.ts';
import type { RequestCounts } from '../http/request-counts.ts';
import { type BodyReply, pageNotFound, textReply } from '../reply/api-reply.ts';
import type { ResourceRegistry } from '../resource/resource-registry.ts';
import { healthChecks } from './health-checks.ts';
import { kubernetesVersion } from './kubernetes-version.ts';

export interface Diagnostics {
  readonly registry: ResourceRegistry;
  readonly watches: WatchHub;
  readonly requests: RequestCounts;
  readonly startedMs: number;
  readonly clock: Clock;
  /** The server's options, without secrets. */
  readonly flags: Readonly<Record<string, string | number | boolean>>;
}

const pages: Readonly<Record<string, (server: Diagnostics) => BodyReply>> = {
  '/flagz': ({ flags }) => textReply(200, lines(Object.entries(flags).map(([name, value]) => `${name}=${value}`))),
  '/metrics': (server) => metricsReply(metrics(server)),
  '/metrics/slis': () => metricsReply(healthMetrics()),
  '/statusz': (server) => textReply(200, status(server)),
};

export const diagnosticPaths: readonly string[] = Object.keys(pages);

export function handleDiagnostics(server: Diagnostics, path: string): BodyReply {
  return pages[path]?.(server) ?? pageNotFound();
}

function status({ startedMs, clock, registry }: Diagnostics): string {
  const resources = new Set([...registry.all()].map(({ qualifiedName }) => qualifiedName));
  return lines([
    'k8sop-apiserver',
    `Started: ${new Date(startedMs).toISOString()}`,
    `Up: ${Math.floor((clock.nowMs() - startedMs) / 1000)} s`,
    `Node.js: ${process.version}`,
    `Kubernetes: ${kubernetesVersion.gitVersion}`,
    `Resources: ${resources.size}`,
  ]);
}

type Sample = readonly [labels: Readonly<Record<string, string>>, value: number];

function metrics({ registry, watches, requests }: Diagnostics): string {
  const objects = new Map<string, Sample>();
  for (const { qualifiedName, info, collection } of registry.all()) {
    objects.set(qualifiedName, [{ group: info.group, resource: info.plural }, collection.size]);
  }
  const answered = [...requests.all()].map(
    ({ labels, count }): Sample => [{ component: 'apiserver', ...labels }, count],
  );
  return [
    metric('apiserver_request_total', 'counter', 'Completed requests.', answered),
    metric('apiserver_longrunning_requests', 'gauge', 'Open watches.', [[{ verb: 'WATCH' }, watches.size]]),
    metric('apiserver_resource_objects', 'gauge', 'Stored objects.', objects.values()),
    metric('process_start_time_seconds', 'gauge', 'When the process started.', [[{}, performance.timeOrigin / 1000]]),
    metric('process_resident_memory_bytes', 'gauge', 'Memory of the process that the server runs in.', [
      [{}, process.memoryUsage.rss()],
    ]),
  ].join('');
}

function healthMetrics(): string {
  const samples = Object.entries(healthChecks).flatMap(([type, names]) =>
    names.map((name): Sample => [{ name, type }, 1]),
  );
  return metric('kubernetes_healthcheck', 'gauge', 'Whether a health check succeeds.', samples);
}

function metric(name: string, type: string, help: string, samples: Iterable<Sample>): string {
  const values = [...samples].map(([labels, value]) => `${name}${labelText(labels)} ${value}`);
  return lines([`# HELP ${name} ${help}`, `# TYPE ${name} ${type}`, ...values]);
}

function labelText(labels: Readonly<Record<string, string>>): string {
  const texts = Object.entries(labels).map(([name, value]) => `${name}="${escaped(value)}"`);
  return texts.length === 0 ? '' : `{${texts.join(',')}}`;
}

function escaped(value: string): string {
  return value.replaceAll('\\', '\\\\').replaceAll('"', String.raw`\"`).replaceAll('\n', String.raw`\n`);
}

function lines(texts: readonly string[]): string {
  return `${texts.join('\n')}\n`;
}

function metricsReply(body: string): BodyReply {
  return { type: 'body', status: 200, contentType: 'text/plain; version=0.0.4; charset=utf-8', body };
}
