/** Pairs whose result depends on the first manifest, or on a restart, with plain server-side applies. */
import type { Pair } from './pairs.ts';

const pod = 'spec.template.spec';
const port = { containerPort: 80, name: 'http' };
const volume = (source: object) => [{ name: 'v', ...source }];

function pair(kind: string, path: string, first: unknown, second: unknown): Pair {
  return { kind, changes: { [path]: [first, second] } };
}

function unchanged(kind: string, path: string, value: unknown) {
  return [
    `does not write a ${kind} with ${path}: ${JSON.stringify(value)} again`,
    pair(kind, path, value, value),
  ] as const;
}

const cpuTarget = {
  type: 'Resource',
  resource: { name: 'cpu', target: { type: 'Utilization', averageUtilization: 50 } },
};
const limits = (limit: object) => [{ type: 'Container', ...limit }];

/** With the findings that remain. */
export const rulePairs: readonly (readonly [behaviour: string, pair: Pair, findings?: readonly RegExp[]])[] = [
  ['removes a dropped service account', pair('Deployment', `${pod}.serviceAccountName`, 'one', undefined)],
  ['removes an emptied service account', pair('StatefulSet', `${pod}.serviceAccountName`, 'one', '')],
  ['changes a service account', pair('DaemonSet', `${pod}.serviceAccountName`, 'one', 'two')],
  [
    'changes an account in the deprecated field',
    pair('CronJob', `spec.jobTemplate.${pod}.serviceAccount`, 'one', 'two'),
    [/restart writes/],
  ],
  [
    "rejects another account in a Job's deprecated field",
    pair('Job', `${pod}.serviceAccount`, 'one', 'two'),
    [/edit fails: .*immutable/s],
  ],
  [
    "keeps one container port with protocol: ''",
    pair('Deployment', `${pod}.containers.0.ports`, [port], [{ ...port, protocol: '' }]),
  ],
  [
    'removes a container port with protocol: null',
    pair('Deployment', `${pod}.containers.0.ports`, [{ ...port, protocol: null }], [{ containerPort: 81 }]),
  ],
  [
    "removes a Service's port with protocol: ''",
    pair('Service', 'spec.ports', [{ port: 81, protocol: '' }], undefined),
  ],
  [
    'does not add an emptied securityContext again',
    pair('Deployment', `${pod}.containers.0.securityContext`, { runAsUser: 1000 }, {}),
    [/edit: .*securityContext is absent instead of \{\}/],
  ],
  [
    'does not add emptied ordinals again',
    pair('StatefulSet', 'spec.ordinals', { start: 2 }, {}),
    [/edit: spec.ordinals is absent/],
  ],
  [
    'gives a source to a volume without one',
    pair('Deployment', `${pod}.volumes`, volume({}), volume({ configMap: { name: 'b' } })),
  ],
  ['does not write empty annotations again', pair('StatefulSet', 'metadata.annotations', undefined, {})],
  ['does not write an empty keyed list again', pair('Deployment', `${pod}.containers.0.env`, [{ name: 'A' }], [])],
  unchanged('HorizontalPodAutoscaler', 'spec.metrics', []),
  unchanged('Job', 'spec.selector', { matchLabels: {} }),
  unchanged('Job', `${pod}.containers.0.resources`, { claims: [] }),
  unchanged('Namespace', 'spec.finalizers', []),
  unchanged('NetworkPolicy', 'spec', { podSelector: { matchLabels: {} }, ingress: [], egress: [], policyTypes: [] }),
  unchanged('NetworkPolicy', 'spec', { podSelector: {}, egress: [{}], policyTypes: [] }),
  unchanged('PersistentVolumeClaim', 'spec.dataSource', {}),
  unchanged('Pod', 'spec.tolerations', []),
  unchanged('Service', 'spec.clusterIPs', []),
  unchanged('Service', 'spec.ipFamilies', []),
  unchanged('Service', 'spec.sessionAffinityConfig', { clientIP: {} }),
  unchanged('LimitRange', 'spec.limits', limits({ max: { cpu: '2' } })),
  unchanged(
    'LimitRange',
    'spec.limits',
    limits({
      min: { cpu: '0.1', 'ephemeral-storage': '1Mi' },
      max: { cpu: '2', memory: '1Gi' },
      default: { cpu: '1' },
      defaultRequest: {},
    }),
  ),
  ['derives emptied policyTypes again', pair('NetworkPolicy', 'spec.policyTypes', ['Ingress', 'Egress'], [])],
  ['gives emptied metrics their default', pair('HorizontalPodAutoscaler', 'spec.metrics', [cpuTarget], [])],
  [
    'derives a dropped default limit again',
    pair(
      'LimitRange',
      'spec.limits',
      limits({ max: { cpu: '2' }, default: { cpu: '1' } }),
      limits({ max: { cpu: '2' } }),
    ),
  ],
  [
    "rejects a Pod's emptied tolerations",
    pair('Pod', 'spec.tolerations', [{ key: 'b', operator: 'Exists' }], []),
    [/edit fails: .*existing toleration/s],
  ],
  ['applies an empty selector, which selects all pods', pair('PodDisruptionBudget', 'spec.selector', null, {})],
  [
    'rejects a dropped clusterIP: None as a change of an immutable field',
    pair('Service', 'spec.clusterIP', 'None', undefined),
    [/edit fails: .*spec.clusterIP: may not change once set/],
  ],
  [
    'rejects an empty struct that a Pod did not have',
    pair('Pod', 'spec.affinity', undefined, {}),
    [/pod updates may not change/],
  ],
];
