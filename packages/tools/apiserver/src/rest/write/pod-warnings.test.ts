import { expect, it } from 'vitest';
import type { JsonObject } from '../../store/kube-object.ts';
import { podWarnings } from './pod-warnings.ts';

const container = { name: 'a', image: 'i' };

function warnings(spec: JsonObject): string[] {
  const template = { spec: { containers: [container], ...spec } };
  return podWarnings('deployments.apps', {
    apiVersion: 'apps/v1',
    kind: 'Deployment',
    metadata: {},
    spec: { template },
  });
}

const port = (more: JsonObject): JsonObject => ({ containerPort: 80, protocol: 'TCP', ...more });

it.each<{ spec: JsonObject; found: string }>([
  {
    spec: { nodeSelector: { 'beta.kubernetes.io/os': 'linux' } },
    found: 'nodeSelector[beta.kubernetes.io/os]: deprecated since v1.14; use "kubernetes.io/os" instead',
  },
  {
    spec: { volumes: [{ name: 'v', gitRepo: { repository: 'r' } }] },
    found: 'volumes[0].gitRepo: deprecated in v1.11, and disabled by default in v1.33+',
  },
  { spec: { imagePullSecrets: [{}] }, found: 'imagePullSecrets[0].name: invalid empty name ""' },
  {
    spec: { containers: [{ ...container, resources: { requests: { memory: '500m' } } }] },
    found: 'containers[0].resources.requests[memory]: fractional byte value "500m" is invalid, must be an integer',
  },
  {
    spec: { containers: [{ ...container, ports: [port({}), port({ hostPort: 80 })] }] },
    found: 'containers[0].ports[1]: overlapping port definition with spec.template.spec.containers[0].ports[0]',
  },
  {
    spec: {
      affinity: { podAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [{ topologyKey: 'a' }] } },
    },
    found:
      'affinity.podAffinity.requiredDuringSchedulingIgnoredDuringExecution[0].labelSelector: a null labelSelector results in matching no pod',
  },
  {
    spec: { terminationGracePeriodSeconds: -1 },
    found: 'terminationGracePeriodSeconds: must be >= 0; negative values are invalid and will be treated as 1',
  },
])('warns about $spec', ({ spec, found }) => {
  expect(warnings(spec)).toEqual([`spec.template.spec.${found}`]);
});

it('has no warnings for a plain template', () => {
  const ports = [port({ name: 'http' }), port({ containerPort: 81 })];
  const resources = { requests: { memory: '1Mi', cpu: '500m' } };
  expect(warnings({ containers: [{ ...container, ports, resources }] })).toEqual([]);
});
