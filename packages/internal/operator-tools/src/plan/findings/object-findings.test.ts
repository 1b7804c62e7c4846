import type { KubeObject } from '@k8sop/runtime';
import { expect, it } from 'vitest';
import { objectFinding } from './object-findings.ts';

const onDelete = { updateStrategy: { type: 'OnDelete' } };
const partition = (pods: number): object => ({ updateStrategy: { rollingUpdate: { partition: pods } } });
const outdated = { replicas: 3, updatedReplicas: 1 };

it.each<[string, string, object, object, object]>([
  ['restarts', 'StatefulSet', onDelete, partition(0), outdated],
  ['restarts', 'StatefulSet', partition(2), partition(1), outdated],
  ['restarts', 'Deployment', { paused: true }, {}, outdated],
  ['restarts', 'DaemonSet', onDelete, {}, { currentNumberScheduled: 3 }],
  ['changes', 'StatefulSet', onDelete, partition(0), { replicas: 3, updatedReplicas: 3 }],
  ['changes', 'StatefulSet', partition(0), onDelete, outdated],
])('reports %s for a %s that goes from %j to %j with the status %j', (action, kind, from, to, status) => {
  const [before, last] = [from, to].map((spec) => ({
    apiVersion: 'apps/v1',
    kind,
    metadata: { name: 'db' },
    spec,
    status,
  }));
  const history = {
    before,
    last: last as KubeObject,
    exists: true,
    between: [],
    templateChanges: 0,
    fewestReplicas: 3,
  };
  expect(objectFinding(history, { requests: new Map(), isUncertain: false })?.action).toBe(action);
});
