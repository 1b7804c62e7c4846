import { describe, expect, it } from 'vitest';
import type { JsonObject } from '../../store/kube-object.ts';
import { defaultBuiltin } from './kind-defaults.ts';

const container = {
  terminationMessagePath: '/dev/termination-log',
  terminationMessagePolicy: 'File',
};
const podSpec = {
  restartPolicy: 'Always',
  terminationGracePeriodSeconds: 30,
  dnsPolicy: 'ClusterFirst',
  securityContext: {},
  schedulerName: 'default-scheduler',
};

interface Case {
  group: string;
  kind: string;
  given: JsonObject;
  becomes: JsonObject;
}

describe('defaults of built-in kinds', () => {
  it.each<Case>([
    {
      group: 'apps',
      kind: 'Deployment',
      given: { spec: { strategy: {}, template: { spec: { containers: [{ name: 'a', image: 'nginx:1.25' }] } } } },
      becomes: {
        spec: {
          replicas: 1,
          strategy: { type: 'RollingUpdate', rollingUpdate: { maxUnavailable: '25%', maxSurge: '25%' } },
          revisionHistoryLimit: 10,
          progressDeadlineSeconds: 600,
          template: {
            spec: {
              ...podSpec,
              containers: [{ name: 'a', image: 'nginx:1.25', imagePullPolicy: 'IfNotPresent', ...container }],
            },
          },
        },
      },
    },
    {
      group: 'apps',
      kind: 'StatefulSet',
      given: { spec: { volumeClaimTemplates: [{ metadata: { name: 'v' } }] } },
      becomes: {
        spec: {
          replicas: 1,
          podManagementPolicy: 'OrderedReady',
          revisionHistoryLimit: 10,
          updateStrategy: { type: 'RollingUpdate', rollingUpdate: { partition: 0, maxUnavailable: 1 } },
          persistentVolumeClaimRetentionPolicy: { whenDeleted: 'Retain', whenScaled: 'Retain' },
          volumeClaimTemplates: [
            {
              apiVersion: 'v1',
              kind: 'PersistentVolumeClaim',
              metadata: { name: 'v' },
              spec: { volumeMode: 'Filesystem' },
              status: { phase: 'Pending' },
            },
          ],
        },
      },
    },
    {
      group: 'apps',
      kind: 'StatefulSet',
      given: { spec: { updateStrategy: { type: 'RollingUpdate' } } },
      becomes: { spec: expect.objectContaining({ updateStrategy: { type: 'RollingUpdate' } }) },
    },
    {
      group: 'apps',
      kind: 'DaemonSet',
      given: { spec: { updateStrategy: { type: 'OnDelete' } } },
      becomes: { spec: { updateStrategy: { type: 'OnDelete' }, revisionHistoryLimit: 10 } },
    },
    {
      group: 'batch',
      kind: 'Job',
      given: { spec: { parallelism: 3 } },
      becomes: {
        spec: {
          parallelism: 3,
          backoffLimit: 6,
          completionMode: 'NonIndexed',
          suspend: false,
          podReplacementPolicy: 'TerminatingOrFailed',
          manualSelector: false,
        },
      },
    },
    {
      group: '',
      kind: 'Service',
      given: { spec: { type: 'NodePort', ports: [{ port: 80 }, { port: 81, protocol: 'UDP', targetPort: 'x' }] } },
      becomes: {
        spec: {
          type: 'NodePort',
          sessionAffinity: 'None',
          externalTrafficPolicy: 'Cluster',
          internalTrafficPolicy: 'Cluster',
          ports: [
            { port: 80, protocol: 'TCP', targetPort: 80 },
            { port: 81, protocol: 'UDP', targetPort: 'x' },
          ],
        },
      },
    },
    {
      group: '',
      kind: 'Node',
      given: { status: { capacity: { cpu: '2' } } },
      becomes: { status: { capacity: { cpu: '2' }, allocatable: { cpu: '2' } } },
    },
    { group: '', kind: 'Secret', given: {}, becomes: { type: 'Opaque' } },
    {
      group: '',
      kind: 'Namespace',
      given: { metadata: { name: 'n', labels: { a: 'b' } } },
      becomes: {
        metadata: { name: 'n', labels: { a: 'b', 'kubernetes.io/metadata.name': 'n' } },
        status: { phase: 'Active' },
      },
    },
    {
      group: 'rbac.authorization.k8s.io',
      kind: 'RoleBinding',
      given: {
        roleRef: { kind: 'Role', name: 'r' },
        subjects: [{ kind: 'User', name: 'u' }, { kind: 'ServiceAccount' }],
      },
      becomes: {
        roleRef: { kind: 'Role', name: 'r', apiGroup: 'rbac.authorization.k8s.io' },
        subjects: [{ kind: 'User', name: 'u', apiGroup: 'rbac.authorization.k8s.io' }, { kind: 'ServiceAccount' }],
      },
    },
    {
      group: 'networking.k8s.io',
      kind: 'NetworkPolicy',
      given: { spec: { egress: [{ ports: [{ port: 1 }] }] } },
      becomes: { spec: { policyTypes: ['Ingress', 'Egress'], egress: [{ ports: [{ port: 1, protocol: 'TCP' }] }] } },
    },
    { group: '', kind: 'ConfigMap', given: { data: {} }, becomes: { data: {} } },
  ])('$kind', ({ group, kind, given, becomes }) => {
    expect(defaultBuiltin(given, group, kind)).toEqual(becomes);
  });

  it.each([
    ['nginx', 'Always'],
    ['nginx:latest', 'Always'],
    ['registry:5000/nginx', 'Always'],
    ['registry:5000/nginx:1', 'IfNotPresent'],
    ['nginx@sha256:0', 'IfNotPresent'],
  ])('pull %s %s', (image, policy) => {
    const pod = defaultBuiltin({ spec: { containers: [{ image }] } }, '', 'Pod');
    expect(pod).toMatchObject({ spec: { containers: [{ imagePullPolicy: policy }] } });
  });

  it('default hostPort to containerPort with hostNetwork in pods, but not in templates', () => {
    const spec = { hostNetwork: true, containers: [{ ports: [{ containerPort: 80, protocol: 'TCP' }] }] };
    expect(defaultBuiltin({ spec }, '', 'Pod')).toMatchObject({
      spec: { containers: [{ ports: [{ hostPort: 80 }] }] },
    });
    const { template } = defaultBuiltin({ template: { spec } }, '', 'PodTemplate');
    expect(template).toMatchObject({ spec: { containers: [{ ports: spec.containers[0]?.ports }] } });
    expect(JSON.stringify(template)).not.toContain('hostPort');
  });

  it.each<{ pod: JsonObject; containers?: JsonObject[]; becomes: JsonObject; why: string }>([
    {
      pod: { limits: { cpu: '2', memory: '1Gi' } },
      containers: [{ requests: { cpu: '300m' } }, { requests: { cpu: '200m' } }],
      becomes: { limits: { cpu: '2', memory: '1Gi' }, requests: { cpu: '500m', memory: '1Gi' } },
      why: 'the requests of its containers, or else its limits',
    },
    {
      pod: { requests: { memory: '1Gi' } },
      containers: [{ limits: { 'hugepages-2Mi': '4Mi', memory: '1Gi' } }],
      becomes: {
        limits: { 'hugepages-2Mi': '4Mi' },
        requests: { memory: '1Gi', 'hugepages-2Mi': '4Mi' },
      },
      why: 'the huge pages of its containers',
    },
    { pod: { requests: { cpu: '1' } }, becomes: { requests: { cpu: '1' } }, why: 'nothing without limits' },
    { pod: {}, containers: [{ limits: { cpu: '1' } }], becomes: {}, why: 'nothing when it has no pod-level resources' },
  ])('default pod-level requests to $why', ({ pod, containers = [{}], becomes }) => {
    const spec = { resources: pod, containers: containers.map((resources) => ({ resources })) };
    expect((defaultBuiltin({ spec }, '', 'Pod') as { spec: JsonObject }).spec['resources']).toEqual(becomes);
  });

  it('default the ipMode of a load balancer IP', () => {
    const ingress = [{ ip: '1.2.3.4' }, { hostname: 'a.example.com' }];
    const service = { spec: { type: 'LoadBalancer' }, status: { loadBalancer: { ingress } } };
    expect(defaultBuiltin(service, '', 'Service')['status']).toEqual({
      loadBalancer: { ingress: [{ ip: '1.2.3.4', ipMode: 'VIP' }, { hostname: 'a.example.com' }] },
    });
  });

  it('fill probes, volumes and requests of a pod', () => {
    const pod = {
      spec: {
        serviceAccountName: 'sa',
        volumes: [{ name: 'e' }, { name: 's', secret: { secretName: 'x' } }],
        containers: [
          {
            image: 'i:1',
            resources: { limits: { cpu: '1' } },
            readinessProbe: { httpGet: { port: 80 }, periodSeconds: 3 },
          },
        ],
      },
    };
    expect(defaultBuiltin(pod, '', 'Pod')).toMatchObject({
      spec: {
        serviceAccount: 'sa',
        enableServiceLinks: true,
        volumes: [
          { name: 'e', emptyDir: {} },
          { name: 's', secret: { secretName: 'x', defaultMode: 420 } },
        ],
        containers: [
          {
            resources: { limits: { cpu: '1' }, requests: { cpu: '1' } },
            readinessProbe: {
              httpGet: { port: 80, path: '/', scheme: 'HTTP' },
              periodSeconds: 3,
              timeoutSeconds: 1,
              successThreshold: 1,
              failureThreshold: 3,
            },
          },
        ],
      },
    });
  });

  it('are idempotent', () => {
    const once = defaultBuiltin(
      { spec: { strategy: {}, template: { spec: { containers: [{}] } } } },
      'apps',
      'Deployment',
    );
    expect(defaultBuiltin(once, 'apps', 'Deployment')).toEqual(once);
  });
});
