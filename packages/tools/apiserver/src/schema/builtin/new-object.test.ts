import { describe, expect, it } from 'vitest';
import type { JsonObject } from '../../store/kube-object.ts';
import { prepareNewBuiltin, seedNewBuiltin } from './new-object.ts';

function prepare(group: string, kind: string, object: JsonObject): JsonObject {
  return prepareNewBuiltin({ metadata: { name: 'x', uid: 'u' }, ...object }, group, kind);
}

const labels = {
  'batch.kubernetes.io/controller-uid': 'u',
  'batch.kubernetes.io/job-name': 'x',
  'controller-uid': 'u',
  'job-name': 'x',
};

describe('a new built-in object', () => {
  it.each<{ group: string; kind: string; given: JsonObject; becomes: JsonObject }>([
    { group: '', kind: 'ConfigMap', given: { data: {} }, becomes: { data: {} } },
    {
      group: '',
      kind: 'Node',
      given: { spec: {} },
      becomes: { spec: { taints: [{ key: 'node.kubernetes.io/not-ready', effect: 'NoSchedule' }] } },
    },
    {
      group: 'batch',
      kind: 'Job',
      given: { spec: { template: { spec: {} } } },
      becomes: {
        metadata: { name: 'x', uid: 'u', labels },
        spec: {
          selector: { matchLabels: { 'batch.kubernetes.io/controller-uid': 'u' } },
          template: { metadata: { labels }, spec: {} },
        },
      },
    },
    {
      group: 'batch',
      kind: 'Job',
      given: { spec: { manualSelector: true } },
      becomes: { spec: { manualSelector: true } },
    },
  ])('$kind', ({ group, kind, given, becomes }) => {
    expect(prepare(group, kind, given)).toMatchObject(becomes);
  });

  it.each([
    ['', 'PersistentVolume', 'kubernetes.io/pv-protection'],
    ['', 'PersistentVolumeClaim', 'kubernetes.io/pvc-protection'],
    ['storage.k8s.io', 'VolumeAttributesClass', 'kubernetes.io/vac-protection'],
  ])('%s/%s is protected while in use', (group, kind, finalizer) => {
    expect(prepare(group, kind, {})).toMatchObject({ metadata: { finalizers: [finalizer] } });
  });

  it('a pod with scheduling gates is SchedulingGated', () => {
    expect(prepare('', 'Pod', { spec: { containers: [], schedulingGates: [{ name: 'a' }] } })).toMatchObject({
      status: { conditions: [{ type: 'PodScheduled', status: 'False', reason: 'SchedulingGated' }] },
    });
  });

  it.each([
    [{}, 'BestEffort'],
    [{ requests: { cpu: '1' } }, 'Burstable'],
    [{ limits: { cpu: '1', memory: '1Gi' } }, 'Guaranteed'],
    [{ limits: { cpu: '1', memory: '1Gi' }, requests: { cpu: '500m' } }, 'Burstable'],
    [{ limits: { cpu: '1', memory: '1Gi' }, requests: { memory: '1073741824' } }, 'Guaranteed'],
    [{ limits: { cpu: '0' }, requests: { memory: '0' } }, 'BestEffort'],
  ])('a pod with resources %j is %s', (resources, qosClass) => {
    expect(prepare('', 'Pod', { spec: { containers: [{ resources }] } })).toMatchObject({
      status: { phase: 'Pending', qosClass },
    });
  });
});

it('pod-level resources determine the QoS class', () => {
  const limits = { cpu: '1', memory: '1Gi' };
  const spec = { containers: [{ resources: { requests: { cpu: '1' } } }], resources: { limits } };
  expect(prepare('', 'Pod', { spec })).toMatchObject({ status: { qosClass: 'Guaranteed' } });
});

it('a DaemonSet gets a template generation annotation, which its creator owns', () => {
  const annotations = { 'deprecated.daemonset.template.generation': '1' };
  expect(seedNewBuiltin({ metadata: { name: 'x' } }, 'apps', 'DaemonSet')).toEqual({
    metadata: { name: 'x', annotations },
  });
  const other = { metadata: { name: 'x' } };
  expect(seedNewBuiltin(other, 'apps', 'Deployment')).toBe(other);
});
