/** Prints how many functions and blocks of the builders `lint()` executes for bundles of two sizes. The count does not depend on the machine. */
import { Session } from 'node:inspector/promises';

const session = new Session();
session.connect();
await session.post('Profiler.enable');
await session.post('Profiler.startPreciseCoverage', { callCount: true, detailed: true });
const { manifests } = await import('../src/index.ts'); // only code that is compiled from now on counts its blocks

function tenant(name: string): object[] {
  const metadata = { name, namespace: 'shop' };
  const labels = { app: name, tier: 'web' };
  const container = { name: 'app', image: 'shop:1', envFrom: [{ secretRef: { name: `absent${name}` } }] };
  const template = { metadata: { labels }, spec: { containers: [container] } };
  const backend = { service: { name, port: { number: 80 } } };
  const rules = [{ host: `${name}.example.com`, http: { paths: [{ path: '/', pathType: 'Prefix', backend }] } }];
  const byExpression = { matchExpressions: [{ key: 'app', operator: 'In', values: [name] }] };
  const scaleTargetRef = { apiVersion: 'apps/v1', kind: 'Deployment', name };
  return [
    { apiVersion: 'apps/v1', kind: 'Deployment', metadata, spec: { selector: { matchLabels: labels }, template } },
    { apiVersion: 'v1', kind: 'Service', metadata, spec: { selector: labels, ports: [{ port: 80 }] } },
    { apiVersion: 'networking.k8s.io/v1', kind: 'Ingress', metadata, spec: { rules } },
    {
      apiVersion: 'policy/v1',
      kind: 'PodDisruptionBudget',
      metadata,
      spec: { selector: byExpression, minAvailable: 1 },
    },
    {
      apiVersion: 'autoscaling/v2',
      kind: 'HorizontalPodAutoscaler',
      metadata,
      spec: { scaleTargetRef, maxReplicas: 3 },
    },
    {
      apiVersion: 'networking.k8s.io/v1',
      kind: 'NetworkPolicy',
      metadata,
      spec: { podSelector: { matchLabels: { app: `other${name}` } } },
    },
    { apiVersion: 'example.com/v1', kind: 'Database', metadata, spec: { secretName: `${name}-login` } },
  ];
}

async function workFor(tenantCount: number): Promise<number> {
  const bundle = manifests(Array.from({ length: tenantCount }, (_, n) => tenant(`t${n}`)).flat() as never);
  await session.post('Profiler.takePreciseCoverage'); // resets the counts
  bundle.lint();
  const { result } = await session.post('Profiler.takePreciseCoverage');
  const ranges = result
    .filter(({ url }) => url.includes('/builders/src/lint/'))
    .flatMap(({ functions }) => functions.flatMap((one) => one.ranges));
  return ranges.reduce((sum, { count }) => sum + count, 0);
}

process.stdout.write(JSON.stringify([await workFor(20), await workFor(400)]));
