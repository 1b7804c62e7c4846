/** The generated pods agree with the operator's settings and with the options of `manifests()`. */
import { Deployment, NetworkPolicy, Service } from '@k8sop/builders';
import { customResource } from '@k8sop/builders/crd';
import { RaftConfig } from '@k8sop/leader-election';
import { Operator } from '@k8sop/operator-core';
import { TlsConfig } from '@k8sop/raft-grpc/internal/tls-config';
import { describe, expect, it } from 'vitest';
import type { DeployOptions } from '../../src/manifests/deploy-options.ts';

const Site = customResource({ group: 'example.com', version: 'v1', kind: 'Site', spec: { type: 'object' } });
const sites = Operator.for(Site).reconcile(async () => {});
const raft = new RaftConfig('sites').serviceName('peers');

async function deployed(operator: Operator<typeof Site, never>, options: DeployOptions = {}) {
  const bundle = await operator.manifests(options);
  const find = (...kinds: string[]) =>
    JSON.parse(JSON.stringify(bundle.objects.find(({ kind }) => kinds.includes(kind))));
  const workload = find('Deployment', 'StatefulSet');
  const pod = { volumes: [], ...workload.spec.template.spec };
  const open =
    JSON.stringify(find('NetworkPolicy'))
      .match(/(?<="port":)\d+/g)
      ?.map(Number) ?? [];
  return { bundle, find, workload, pod, container: { volumeMounts: [], ...pod.containers[0] }, open };
}

describe.each([
  { workload: 'a Deployment', operator: sites, peers: [] },
  { workload: 'a StatefulSet', operator: sites.withLeaderElection(raft), peers: [8080] },
])('$workload', ({ operator, peers }) => {
  it('probes and opens the port of .probes({ port })', async () => {
    const { container, open } = await deployed(operator.probes({ port: 9090 }));
    expect(container.ports).toContainEqual({ name: 'probes', containerPort: 9090 });
    expect(container.livenessProbe.httpGet.port).toBe('probes');
    expect(open).toEqual([...peers, 9090]);
  });

  it('fixes the probe port of an operator that asks for any free one', async () => {
    const { container } = await deployed(operator.probes({ port: 0 }));
    expect(container.env).toContainEqual({ name: 'K8SOP_PROBE_PORT', value: '8081' });
    expect(container.ports).toContainEqual({ name: 'probes', containerPort: 8081 });
  });

  it.each([[false], [{ host: '127.0.0.1' }]] as const)(
    'has no probes that the kubelet would fail with .probes(%j)',
    async (probes) => {
      const { container, open, find } = await deployed(operator.probes(probes));
      expect(Object.keys(container).filter((key) => key.endsWith('Probe'))).toEqual([]);
      expect(open).toEqual(peers);
      expect(find('NetworkPolicy').spec.policyTypes).toEqual(['Ingress']);
    },
  );

  it('gets every pod setting, and keeps its generated variables, volumes and mounts', async () => {
    const ofPod = {
      nodeSelector: { disk: 'fast' },
      tolerations: [{ key: 'dedicated', operator: 'Exists' }],
      affinity: { podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [{ topologyKey: 'zone' }] } },
      imagePullSecrets: [{ name: 'registry' }],
    };
    const ofContainer = { envFrom: [{ secretRef: { name: 'keys' } }], resources: { limits: { memory: '1Gi' } } };
    const [volume, mount] = [
      { name: 'scratch', emptyDir: {} },
      { name: 'scratch', mountPath: '/tmp' },
    ];
    const plain = await deployed(operator);
    const { workload, pod, container } = await deployed(operator, {
      ...ofPod,
      ...ofContainer,
      env: { REGION: 'eu', NODE_ENV: 'staging' },
      podAnnotations: { 'example.com/team': 'storage' },
      extraVolumes: [volume],
      extraVolumeMounts: [mount],
    });
    expect(pod).toMatchObject({ ...ofPod, volumes: [...plain.pod.volumes, volume] });
    expect(container.envFrom).toEqual(ofContainer.envFrom);
    expect(container.resources).toEqual(ofContainer.resources);
    expect(container.volumeMounts).toEqual([...plain.container.volumeMounts, mount]);
    expect(container.env).toEqual([
      ...plain.container.env.filter(({ name }: { name: string }) => name !== 'NODE_ENV'),
      { name: 'REGION', value: 'eu' },
      { name: 'NODE_ENV', value: 'staging' },
    ]);
    expect(workload.spec.template.metadata.annotations).toEqual({ 'example.com/team': 'storage' });
  });

  it('labels every object and the pods as Kubernetes recommends, and no immutable field', async () => {
    const { bundle, workload } = await deployed(operator, {
      name: 'shop',
      image: 'host:5000/shop:1.2@sha256:ab',
      monitoring: true,
    });
    const labels = {
      'app.kubernetes.io/name': 'shop',
      'app.kubernetes.io/instance': 'shop',
      'app.kubernetes.io/version': '1.2',
      'app.kubernetes.io/component': 'operator',
      'app.kubernetes.io/managed-by': 'k8sop',
    };
    for (const { metadata } of [...bundle.objects, workload.spec.template])
      expect(metadata.labels).toMatchObject(labels);
    expect(workload.spec.selector).toEqual({ matchLabels: { app: 'shop' } });
    expect(JSON.stringify([workload.spec.volumeClaimTemplates])).not.toContain('app.kubernetes.io');
  });
});

describe('Raft peers', () => {
  it('wait for no Secret if the operator disables TLS', async () => {
    const plaintext = sites.withLeaderElection(raft.tls(TlsConfig.disabled()));
    const { bundle } = await deployed(plaintext, { certificates: 'cert-manager' });
    expect(bundle.toYAML()).not.toMatch(/tls|Certificate/i);
  });

  it('find the Secret where .tls() looks for it', async () => {
    const tls = TlsConfig.mtls({ certFile: '/certs/tls.crt', keyFile: '/certs/tls.key', caFile: '/certs/ca.crt' });
    const { container } = await deployed(sites.withLeaderElection(raft.tls(tls)));
    expect(container.volumeMounts).toContainEqual({ name: 'tls', mountPath: '/certs', readOnly: true });
  });

  it('use the cluster domain that their certificate names', async () => {
    const options = { certificates: 'cert-manager', clusterDomain: 'corp.example' } as const;
    const { container, bundle } = await deployed(sites.withLeaderElection(raft), options);
    expect(container.env).toContainEqual({ name: 'K8SOP_CLUSTER_DOMAIN', value: 'corp.example' });
    expect(bundle.toYAML()).toContain('*.peers.sites.svc.corp.example');
  });
});

describe('editing the manifests', () => {
  it('changes a copy of the objects of one kind', async () => {
    const bundle = await sites.manifests();
    const edited = bundle.edit(Deployment, ({ spec }) => {
      spec!.minReadySeconds = 5;
    });
    expect(edited.toYAML()).toContain('minReadySeconds: 5');
    expect(edited.toYAML().replace('  minReadySeconds: 5\n', '')).toBe(bundle.toYAML());
  });

  it('names the objects that exist when none matches', async () => {
    const bundle = await sites.manifests();
    expect(() => bundle.edit(Service, () => {})).toThrow('has no Service to edit; it has Namespace/site-operator, ');
    expect(() => bundle.edit(NetworkPolicy, () => {}, { name: 'other' })).toThrow(
      'has no NetworkPolicy "other" to edit',
    );
  });
});
