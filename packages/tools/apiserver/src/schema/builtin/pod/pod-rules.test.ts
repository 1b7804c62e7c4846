/** Pod validation as in Kubernetes 1.36: one mistake each, and the path of its error. */
import { describe, expect, it } from 'vitest';
import type { JsonObject } from '../../../store/kube-object.ts';
import { builtinResources } from '../../bundle.ts';
import { builtinResourceSchema } from '../../builtin-schema.ts';
import type { ResourceInfo } from '../../resource-info.ts';
import type { ResourceSchema } from '../../resource-schema.ts';

const pods = builtinResources().find(({ kind }) => kind === 'Pod') as ResourceInfo;
const schema = builtinResourceSchema(pods) as ResourceSchema;

function problems(spec: JsonObject): string[] {
  const decoded = schema.decode({ metadata: { name: 'x', namespace: 'n' }, spec }) as { value: JsonObject };
  const errors = schema.validate(schema.applyDefaults(decoded.value));
  return errors.map(({ path, type }) => `${path.replace(/^spec\./, '')} ${type.replace('FieldValue', '')}`);
}

const base = { name: 'a', image: 'i' };
const volumes = [{ name: 'v', emptyDir: {} }];
const ofContainer = (more: JsonObject): JsonObject => ({ containers: [{ ...base, ...more }], volumes });
const ofPod = (more: JsonObject): JsonObject => ({ containers: [base], ...more });
const probe = { tcpSocket: { port: 80 } };
const preferred = { weight: 101, preference: { matchExpressions: [{ key: 'a', operator: 'Exists' }] } };

describe('containers', () => {
  it.each<[string, JsonObject, string[]]>([
    ['an upper-case name', { name: 'A' }, ['name Invalid']],
    ['an image between spaces', { image: ' i ' }, ['image Invalid']],
    [
      'a variable with two sources',
      { env: [{ name: 'A', value: 'x', valueFrom: { fieldRef: { fieldPath: 'metadata.name' } } }] },
      ['env[0].valueFrom Invalid'],
    ],
    [
      'an unknown field of the pod',
      { env: [{ name: 'A', valueFrom: { fieldRef: { fieldPath: 'spec.zz' } } }] },
      ['env[0].valueFrom.fieldRef.fieldPath Invalid'],
    ],
    ['a port out of range', { ports: [{ containerPort: 0 }] }, ['ports[0].containerPort Required']],
    [
      'a port name twice',
      {
        ports: [
          { containerPort: 1, name: 'p' },
          { containerPort: 2, name: 'p' },
        ],
      },
      ['ports[1].name Duplicate'],
    ],
    ['a mount without a volume', { volumeMounts: [{ name: 'w', mountPath: '/a' }] }, ['volumeMounts[0].name NotFound']],
    [
      'a path mounted twice',
      {
        volumeMounts: [
          { name: 'v', mountPath: '/a' },
          { name: 'v', mountPath: '/a' },
        ],
      },
      ['volumeMounts[1].mountPath Invalid'],
    ],
    [
      'a probe with two actions',
      { readinessProbe: { ...probe, exec: { command: ['x'] } } },
      ['readinessProbe.tcpSocket Forbidden'],
    ],
    ['a probe without an action', { readinessProbe: {} }, ['readinessProbe Required']],
    [
      'a liveness probe that must succeed twice',
      { livenessProbe: { ...probe, successThreshold: 2 } },
      ['livenessProbe.successThreshold Invalid'],
    ],
    [
      'a request over the limit',
      { resources: { requests: { cpu: '2' }, limits: { cpu: '1' } } },
      ['resources.requests Invalid'],
    ],
    [
      'a fractional extended resource',
      { resources: { limits: { 'example.com/gpu': '500m' } } },
      ['resources.limits[example.com/gpu] Invalid', 'resources.requests[example.com/gpu] Invalid'],
    ],
    [
      'restart rules without a policy of its own',
      { restartPolicyRules: [{ action: 'Restart', exitCodes: { operator: 'Equals', values: [3] } }] },
      ['restartPolicyRules[0].exitCodes.operator NotSupported', 'restartPolicy Required'],
    ],
    ['a negative runAsUser', { securityContext: { runAsUser: -1 } }, ['securityContext.runAsUser Invalid']],
  ])('%s', (_what, more, found) => {
    expect(problems(ofContainer(more))).toEqual(found.map((each) => `containers[0].${each}`));
  });

  it('are fine with probes, mounts and limits', () => {
    const mounts = [{ name: 'v', mountPath: '/a', subPath: 'b' }];
    const resources = { requests: { cpu: '500m' }, limits: { cpu: '1', 'example.com/gpu': '1' } };
    expect(problems(ofContainer({ volumeMounts: mounts, livenessProbe: probe, resources }))).toEqual([]);
  });
});

describe('pods', () => {
  it.each<[string, JsonObject, string[]]>([
    ['no containers', { containers: [] }, ['containers Required']],
    ['a name of a container twice', { containers: [base, base] }, ['containers[1].name Duplicate']],
    ['an unknown restart policy', ofPod({ restartPolicy: 'Sometimes' }), ['restartPolicy NotSupported']],
    [
      'a volume with two sources',
      ofPod({ volumes: [{ name: 'v', emptyDir: {}, configMap: { name: 'c' } }] }),
      ['volumes[0].configMap Forbidden'],
    ],
    ['a volume name twice', ofPod({ volumes: [...volumes, ...volumes] }), ['volumes[1].name Duplicate']],
    [
      'a path that leaves its volume',
      ofPod({ volumes: [{ name: 'v', configMap: { name: 'c', items: [{ key: 'k', path: '../x' }] } }] }),
      ['volumes[0].configMap.items[0].path Invalid'],
    ],
    ['dnsPolicy None without dnsConfig', ofPod({ dnsPolicy: 'None' }), ['dnsConfig Required']],
    [
      'a toleration with effect and time that differ',
      ofPod({ tolerations: [{ key: 'a', operator: 'Exists', effect: 'NoSchedule', tolerationSeconds: 5 }] }),
      ['tolerations[0].effect Invalid'],
    ],
    [
      'a weight above 100',
      ofPod({ affinity: { nodeAffinity: { preferredDuringSchedulingIgnoredDuringExecution: [preferred] } } }),
      ['affinity.nodeAffinity.preferredDuringSchedulingIgnoredDuringExecution[0].weight Invalid'],
    ],
    ['a deadline of zero', ofPod({ activeDeadlineSeconds: 0 }), ['activeDeadlineSeconds Invalid']],
    ['a host name with dots', ofPod({ hostname: 'a.b' }), ['hostname Invalid']],
    ['a node name while gated', ofPod({ nodeName: 'n', schedulingGates: [{ name: 'g' }] }), ['nodeName Forbidden']],
  ])('%s', (_what, spec, found) => {
    expect(problems(spec)).toEqual(found);
  });
});
