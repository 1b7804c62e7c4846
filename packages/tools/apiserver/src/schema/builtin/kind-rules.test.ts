import { describe, expect, it } from 'vitest';
import type { JsonObject } from '../../store/kube-object.ts';
import { builtinResources } from '../bundle.ts';
import { builtinResourceSchema } from '../builtin-schema.ts';
import type { ResourceInfo } from '../resource-info.ts';
import type { ResourceSchema, ValidationContext } from '../resource-schema.ts';
import { prepareNewBuiltin } from './new-object.ts';

function infoOf(kind: string): ResourceInfo {
  return builtinResources().find((candidate) => candidate.kind === kind) as ResourceInfo;
}

function schemaOf(kind: string): ResourceSchema {
  return builtinResourceSchema(infoOf(kind)) as ResourceSchema;
}

/** A body as the server would store it. */
function stored(kind: string, body: JsonObject): JsonObject {
  const metadata = { name: 'x', namespace: 'n', uid: 'u', ...(body['metadata'] as JsonObject) };
  const decoded = schemaOf(kind).decode({ ...body, metadata }) as { value: JsonObject };
  const { group } = infoOf(kind);
  return prepareNewBuiltin(schemaOf(kind).applyDefaults(decoded.value), group, kind);
}

function problems(kind: string, body: JsonObject, context?: ValidationContext): string[] {
  const errors = schemaOf(kind).validate(stored(kind, body), context);
  return errors.map(({ path, type, value, detail }) => `${path}: ${type} ${JSON.stringify(value)} ${detail}`.trim());
}

const label = /a lowercase RFC 1123 label must consist of/;
const pod = { containers: [{ name: 'a', image: 'i' }] };
const workload = {
  selector: { matchLabels: { a: 'b' } },
  template: { metadata: { labels: { a: 'b' } }, spec: pod },
};

const claim = (storage: string): JsonObject => ({
  accessModes: ['ReadWriteOnce'],
  resources: { requests: { storage } },
});
const claimIsFixed =
  'spec: FieldValueForbidden "" spec is immutable after creation except resources.requests and volumeAttributesClassName for bound claims';

describe('rules of built-in kinds', () => {
  it.each<{ kind: string; body: JsonObject; found: string[] }>([
    { kind: 'Deployment', body: { spec: workload }, found: [] },
    {
      kind: 'Deployment',
      body: {},
      found: [
        'spec.selector: FieldValueRequired ""',
        'spec.template.metadata.labels: FieldValueInvalid null `selector` does not match template `labels`',
        'spec.template.spec.containers: FieldValueRequired ""',
      ],
    },
    {
      kind: 'Deployment',
      body: { spec: { ...workload, replicas: -1, strategy: { type: 'Recreate', rollingUpdate: {} } } },
      found: [
        'spec.replicas: FieldValueInvalid -1 must be greater than or equal to 0',
        'spec.strategy.rollingUpdate: FieldValueForbidden "" may not be specified when strategy `type` is \'Recreate\'',
      ],
    },
    {
      kind: 'Job',
      body: { spec: { template: { spec: pod } } },
      found: ['spec.template.spec.restartPolicy: FieldValueRequired "" valid values: "OnFailure", "Never"'],
    },
    {
      kind: 'CronJob',
      body: {
        spec: {
          schedule: '61 * * * *',
          timeZone: '+01:00',
          jobTemplate: { spec: { template: { spec: { ...pod, restartPolicy: 'Never' } } } },
        },
      },
      found: [
        'spec.schedule: FieldValueInvalid "61 * * * *" end of range (61) above maximum (59): 61',
        'spec.timeZone: FieldValueInvalid "+01:00" unknown time zone +01:00',
      ],
    },
    {
      kind: 'Pod',
      body: {
        spec: {
          containers: [
            {
              name: 'a',
              ports: [{ containerPort: 99999, protocol: 'FOO' }],
              volumeMounts: [{ name: 'v', mountPath: '/x' }],
              resources: { requests: { cpu: '2' }, limits: { cpu: '1' } },
            },
          ],
          volumes: [{ name: 'w', emptyDir: {}, configMap: { name: 'c' } }],
        },
      },
      found: [
        'spec.volumes[0].configMap: FieldValueForbidden "" may not specify more than 1 volume type',
        'spec.containers[0].image: FieldValueRequired ""',
        'spec.containers[0].ports[0].containerPort: FieldValueInvalid 99999 must be between 1 and 65535, inclusive',
        'spec.containers[0].ports[0].protocol: FieldValueNotSupported "FOO" supported values: "SCTP", "TCP", "UDP"',
        'spec.containers[0].resources.requests: FieldValueInvalid "2" must be less than or equal to cpu limit of 1',
        'spec.containers[0].volumeMounts[0].name: FieldValueNotFound "v"',
      ],
    },
    {
      kind: 'ConfigMap',
      body: { data: { a: '1' }, binaryData: { a: 'AA==' } },
      found: ['data[a]: FieldValueInvalid "a" duplicate of key present in binaryData'],
    },
    {
      kind: 'Secret',
      body: { type: 'kubernetes.io/tls' },
      found: ['data[tls.crt]: FieldValueRequired ""', 'data[tls.key]: FieldValueRequired ""'],
    },
    {
      kind: 'Service',
      body: { spec: { type: 'Foo', ports: [{ port: 80 }, { port: 81, name: '81-8081' }] } },
      found: [
        'spec.type: FieldValueNotSupported "Foo" supported values: "ClusterIP", "ExternalName", "LoadBalancer", "NodePort"',
        'spec.ports[0].name: FieldValueRequired ""',
      ],
    },
    {
      kind: 'Lease',
      body: { spec: { leaseDurationSeconds: 0, leaseTransitions: -1 } },
      found: [
        'spec.leaseDurationSeconds: FieldValueInvalid 0 must be greater than 0',
        'spec.leaseTransitions: FieldValueInvalid -1 must be greater than or equal to 0',
      ],
    },
    {
      kind: 'Role',
      body: { metadata: { name: 'a/b' }, rules: [{ verbs: [] }, { verbs: ['get'], nonResourceURLs: ['/x'] }] },
      found: [
        'metadata.name: FieldValueInvalid "a/b" may not contain \'/\'',
        'rules[0].verbs: FieldValueRequired "" verbs must contain at least one value',
        'rules[0].apiGroups: FieldValueRequired "" resource rules must supply at least one api group',
        'rules[0].resources: FieldValueRequired "" resource rules must supply at least one resource',
        'rules[1].nonResourceURLs: FieldValueInvalid ["/x"] namespaced rules cannot apply to non-resource URLs',
      ],
    },
    {
      kind: 'StatefulSet',
      body: {
        spec: {
          ...workload,
          serviceName: 'a',
          template: {
            metadata: workload.template.metadata,
            spec: {
              containers: [
                {
                  name: 'a',
                  image: 'a',
                  volumeMounts: [
                    { name: 'claimed', mountPath: '/x' },
                    { name: 'gone', mountPath: '/y' },
                  ],
                },
              ],
            },
          },
          volumeClaimTemplates: [
            {
              metadata: { name: 'claimed' },
              spec: { resources: { requests: { storage: '1Gi' } }, accessModes: ['ReadWriteOnce'] },
            },
          ],
        },
      },
      found: ['spec.template.spec.containers[0].volumeMounts[1].name: FieldValueNotFound "gone"'],
    },
    {
      kind: 'NetworkPolicy',
      body: {
        spec: {
          podSelector: { matchExpressions: [{ key: 'a', operator: 'Zz' }] },
          ingress: [{ from: [{ ipBlock: { cidr: '1.2.3' } }] }],
        },
      },
      found: [
        'spec.podSelector.matchExpressions[0].operator: FieldValueInvalid "Zz" not a valid selector operator',
        'spec.ingress[0].from[0].ipBlock.cidr: FieldValueInvalid "1.2.3" must be a valid CIDR value, (e.g. 10.9.8.0/24 or 2001:db8::/64)',
      ],
    },
    {
      kind: 'HorizontalPodAutoscaler',
      body: {
        spec: {
          maxReplicas: 2,
          scaleTargetRef: { apiVersion: 'apps/v1', kind: 'Deployment', name: 'd' },
          behavior: { scaleDown: { policies: [] } },
        },
      },
      found: ['spec.behavior.scaleDown.policies: FieldValueRequired "" must specify at least one Policy'],
    },
    {
      kind: 'ValidatingWebhookConfiguration',
      body: {
        metadata: { namespace: '' },
        webhooks: [
          {
            name: 'a.example.com',
            clientConfig: { url: 'http://u:p@a.example.com/x?y=1' },
            admissionReviewVersions: ['v1'],
            sideEffects: 'None',
          },
        ],
      },
      found: [
        'webhooks[0].clientConfig.url: FieldValueInvalid "http" \'https\' is the only allowed URL scheme; desired format: https://host[/path]',
        'webhooks[0].clientConfig.url: FieldValueInvalid "u:p" user information is not permitted in the URL',
        'webhooks[0].clientConfig.url: FieldValueInvalid "y=1" query parameters are not permitted in the URL',
      ],
    },
  ])('$kind $body', ({ kind, body, found }) => {
    expect(problems(kind, body)).toEqual(found);
  });

  it.each<{ why: string; kind: string; before: JsonObject; after: JsonObject; found: unknown[] }>([
    {
      why: 'a selector',
      kind: 'Deployment',
      before: { spec: workload },
      after: {
        spec: {
          ...workload,
          selector: { matchLabels: { a: 'c' } },
          template: { metadata: { labels: { a: 'c' } }, spec: pod },
        },
      },
      found: ['spec.selector: FieldValueInvalid {"matchLabels":{"a":"c"}} field is immutable'],
    },
    {
      why: 'the immutable fields of a StatefulSet',
      kind: 'StatefulSet',
      before: { spec: { ...workload, serviceName: 'a' } },
      after: { spec: { ...workload, serviceName: 'b' } },
      found: [
        "spec: FieldValueForbidden \"\" updates to statefulset spec for fields other than 'replicas', 'ordinals', 'template', 'updateStrategy', 'revisionHistoryLimit', 'persistentVolumeClaimRetentionPolicy' and 'minReadySeconds' are forbidden",
      ],
    },
    {
      why: 'an immutable ConfigMap',
      kind: 'ConfigMap',
      before: { data: { a: '1' }, immutable: true },
      after: { data: { a: '2' }, immutable: true },
      found: ['data: FieldValueForbidden "" field is immutable when `immutable` is set'],
    },
    {
      why: 'the type of a Secret',
      kind: 'Secret',
      before: {},
      after: { type: 'custom' },
      found: ['type: FieldValueInvalid "custom" field is immutable'],
    },
    {
      why: 'the address of a Service',
      kind: 'Service',
      before: { spec: { clusterIP: '10.0.0.1', clusterIPs: ['10.0.0.1'], ports: [{ port: 1 }] } },
      after: { spec: { clusterIP: '10.0.0.2', clusterIPs: ['10.0.0.2'], ports: [{ port: 1 }] } },
      found: ['spec.clusterIPs[0]: FieldValueInvalid ["10.0.0.2"] may not change once set'],
    },
    {
      why: 'the container specs of a Pod',
      kind: 'Pod',
      before: { spec: { ...pod, nodeName: 'a' } },
      after: { spec: { containers: [{ name: 'a', image: 'j', command: ['x'] }], nodeName: 'b' } },
      found: [
        expect.stringMatching(
          /^spec: FieldValueForbidden "" pod updates may not change fields other than `spec\.containers\[\*\]\.image`,.*\(allow it to be set to 1 if it was previously negative\)\n- containers: .*\n\+ containers: .*"command":\["x"\].*\n- nodeName: "a"\n\+ nodeName: "b"$/,
        ),
      ],
    },
    {
      why: 'the number of containers of a Pod',
      kind: 'Pod',
      before: { spec: pod },
      after: { spec: { containers: [...pod.containers, { name: 'b', image: 'i' }] } },
      found: ['spec.containers: FieldValueForbidden "" pod updates may not add or remove containers'],
    },
    {
      why: 'the deadline of a Pod from growing',
      kind: 'Pod',
      before: { spec: { ...pod, activeDeadlineSeconds: 5 } },
      after: { spec: { ...pod, activeDeadlineSeconds: 6 } },
      found: ['spec.activeDeadlineSeconds: FieldValueInvalid 6 must be less than or equal to previous value'],
    },
    {
      why: 'tolerations of a Pod, and rejects new gates',
      kind: 'Pod',
      before: { spec: { ...pod, tolerations: [{ key: 'a', operator: 'Exists' }] } },
      after: { spec: { ...pod, schedulingGates: [{ name: 'g' }] } },
      found: [
        'spec.tolerations: FieldValueForbidden "" existing toleration can not be modified except its tolerationSeconds',
        'spec.schedulingGates[0].name: FieldValueForbidden "" only deletion is allowed, but found new scheduling gate \'g\'',
      ],
    },
    {
      why: 'the volume of a claim',
      kind: 'PersistentVolumeClaim',
      before: { spec: { ...claim('1Gi'), volumeName: 'a' }, status: { phase: 'Bound' } },
      after: { spec: { ...claim('1Gi'), volumeName: 'b' } },
      found: [claimIsFixed],
    },
    {
      why: 'a claim bound',
      kind: 'PersistentVolumeClaim',
      before: { spec: { ...claim('1Gi'), volumeName: 'a' }, status: { phase: 'Bound' } },
      after: { spec: claim('1Gi') },
      found: [claimIsFixed],
    },
    {
      why: 'the size of a claim until it is bound',
      kind: 'PersistentVolumeClaim',
      before: { spec: claim('1Gi'), status: { phase: 'Pending' } },
      after: { spec: claim('2Gi') },
      found: [claimIsFixed],
    },
    {
      why: 'the request of a claim at or above its capacity',
      kind: 'PersistentVolumeClaim',
      before: { spec: claim('3Gi'), status: { phase: 'Bound', capacity: { storage: '2Gi' } } },
      after: { spec: claim('1Gi') },
      found: ['spec.resources.requests.storage: FieldValueForbidden "" field can not be less than status.capacity'],
    },
  ])('an update keeps $why', ({ kind, before, after, found }) => {
    expect(problems(kind, after, { old: stored(kind, before) })).toEqual(found);
  });

  it.each<{ why: string; kind: string; before: JsonObject; after: JsonObject }>([
    {
      why: 'images, a shorter deadline, more tolerations and fewer gates of a Pod',
      kind: 'Pod',
      before: {
        spec: { ...pod, activeDeadlineSeconds: 9, terminationGracePeriodSeconds: -1, schedulingGates: [{ name: 'g' }] },
      },
      after: {
        spec: {
          containers: [{ name: 'a', image: 'j' }],
          activeDeadlineSeconds: 5,
          terminationGracePeriodSeconds: 1,
          tolerations: [{ key: 'a', operator: 'Exists' }],
          nodeSelector: { added: 'while-gated' },
          volumes: [],
        },
      },
    },
    {
      why: 'the volume that a claim is bound to',
      kind: 'PersistentVolumeClaim',
      before: { spec: claim('1Gi'), status: { phase: 'Pending' } },
      after: { spec: { ...claim('1Gi'), volumeName: 'a' } },
    },
    {
      why: 'a larger request of a bound claim',
      kind: 'PersistentVolumeClaim',
      before: { spec: claim('1Gi'), status: { phase: 'Bound', capacity: { storage: '1Gi' } } },
      after: { spec: claim('2Gi') },
    },
  ])('an update may change $why', ({ kind, before, after }) => {
    expect(problems(kind, after, { old: stored(kind, before) })).toEqual([]);
  });

  it('a status write rejects inconsistent counts', () => {
    const status = { replicas: -1, updatedReplicas: 2, readyReplicas: 2, availableReplicas: 1 };
    expect(problems('Deployment', { spec: workload, status }, { subresource: 'status' })).toEqual([
      'status.replicas: FieldValueInvalid -1 must be greater than or equal to 0',
      'status.updatedReplicas: FieldValueInvalid 2 cannot be greater than status.replicas',
      'status.readyReplicas: FieldValueInvalid 2 cannot be greater than status.replicas',
      'status.availableReplicas: FieldValueInvalid 1 cannot be greater than status.replicas',
    ]);
  });
});

describe('metadata of built-in kinds', () => {
  it.each<{ metadata: JsonObject; found: RegExp }>([
    { metadata: { name: '' }, found: /^metadata\.name: FieldValueRequired "" name or generateName is required/ },
    { metadata: { name: 'Bad_Name' }, found: /a lowercase RFC 1123 subdomain must consist of/ },
    { metadata: { namespace: 'Bad' }, found: label },
    { metadata: { labels: { 'a/b/c': '' } }, found: /a valid label key must consist of/ },
    { metadata: { labels: { a: '-' } }, found: /a valid label must be an empty string or consist of/ },
    {
      metadata: { annotations: { a: 'x'.repeat(262_144) } },
      found: /FieldValueTooLong "" may not be more than 262144 bytes/,
    },
    {
      metadata: { finalizers: ['plain'] },
      found: /name is neither a standard finalizer name nor is it fully qualified/,
    },
    {
      metadata: { ownerReferences: [{ apiVersion: 'v1', name: 'a', uid: 'u' }] },
      found: /^metadata\.ownerReferences\.kind: FieldValueInvalid "" must not be empty/,
    },
  ])('$metadata', ({ metadata, found }) => {
    expect(problems('ConfigMap', { metadata })).toEqual([expect.stringMatching(found)]);
  });

  it('rejects changes to server-set fields', () => {
    const old = stored('ConfigMap', { metadata: { uid: 'a' } });
    expect(problems('ConfigMap', { metadata: { uid: 'b' } }, { old })).toEqual([
      'metadata.uid: FieldValueInvalid "b" field is immutable',
    ]);
  });

  it('rejects new finalizers once deletion has begun', () => {
    const gone = { deletionTimestamp: '2024-01-01T00:00:00Z' };
    const old = stored('ConfigMap', { metadata: { ...gone, finalizers: ['a.b/c'] } });
    expect(problems('ConfigMap', { metadata: { ...gone, finalizers: ['a.b/c', 'a.b/d'] } }, { old })).toEqual([
      'metadata.finalizers: FieldValueForbidden "" no new finalizers can be added if the object is being deleted, found new finalizers []string{"a.b/d"}',
    ]);
  });
});
