/** The chart of `k8sop manifests --helm`, tested with the real Helm. */
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type ApiServer, startApiServer } from '@k8sop/apiserver';
import type { KubeObject } from '@k8sop/builders';
import { customResource, LeaseElection, Operator, RaftConfig } from '@k8sop/operator';
import { parseAllDocuments } from 'yaml';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { Kubectl } from '../../apiserver/test/kubectl-binary.ts';
import { releaseNamespace } from '../src/commands/helm/chart-template.ts';
import { writeChart } from '../src/commands/helm/write-chart.ts';
import { runCommand } from '../src/commands/run-command.ts';
import { checkout } from './empty-project.ts';

const operator = join(checkout, 'apps/ha-webapp-operator/src/operator.ts');

describe('a chart', () => {
  let folder = '';
  const chart = (): string => join(folder, 'chart');
  const write = (image: string): Promise<number> =>
    runCommand(['manifests', operator, '--image', image, '--helm', chart()], { out: () => {}, err: () => {} });

  beforeAll(async () => {
    folder = await mkdtemp(join(tmpdir(), 'k8sop-chart-'));
  });
  afterAll(() => rm(folder, { recursive: true }));

  it("installs, and keeps the user's values across an upgrade to a new chart", async () => {
    await using api = await startApiServer({ auth: 'rbac' });
    await using helm = await Kubectl.open(api.kubeconfig(), {}, 'helm');
    await using kubectl = await Kubectl.open(api.kubeconfig());
    const read = async (path: string): Promise<string> =>
      (await kubectl.run(['get', 'statefulset', 'webapp-operator', '-n', 'ops', '-o', `jsonpath=${path}`])).stdout;
    const image = '{.spec.template.spec.containers[0].image}';
    const release = ['operator', chart(), '--namespace', 'ops'];
    const done = { code: 0, stderr: '' };

    expect(await write('registry.example.com/shop:1')).toBe(0);
    expect(await helm.run(['lint', '--strict', chart()])).toMatchObject({ code: 0 });
    const choices = ['--set', 'replicas=5', '--set', 'nodeSelector.disk=fast'];
    expect(await helm.run(['install', ...release, '--create-namespace', ...choices])).toMatchObject(done);
    expect([await read(image), await read('{.spec.replicas}')]).toEqual(['registry.example.com/shop:1', '5']);

    expect(await write('registry.example.com/shop:2')).toBe(0);
    expect(await helm.run(['upgrade', ...release, '--reuse-values'])).toMatchObject(done);
    expect([await read(image), await read('{.spec.replicas}')]).toEqual(['registry.example.com/shop:2', '5']);
    expect(await read('{.spec.template.spec.nodeSelector}')).toBe('{"disk":"fast"}');

    expect(await helm.run(['uninstall', 'operator', '--namespace', 'ops'])).toMatchObject({ code: 0 });
    const crds = await kubectl.run(['get', 'crd', '-o', 'name']);
    expect(crds.stdout).toBe('customresourcedefinition.apiextensions.k8s.io/webapps.example.com\n');
  }, 120_000);
});

describe('the values of a chart', () => {
  const Site = customResource({ group: 'example.com', version: 'v1', kind: 'Site', spec: { type: 'object' } });
  const single = Operator.for(Site).reconcile(async () => {});
  const leased = single.withLeaderElection(new LeaseElection('sites'));
  const replicated = single.withLeaderElection(new RaftConfig('sites').serviceName('peers'));
  const validated = leased.validate(() => undefined);
  const base = { name: 'sites', image: 'host:5000/shop:1' };
  let folder = '';
  let api: ApiServer;
  let helm: Kubectl;

  beforeAll(async () => {
    folder = await mkdtemp(join(tmpdir(), 'k8sop-values-'));
    api = await startApiServer();
    helm = await Kubectl.open(api.kubeconfig(), {}, 'helm');
  });
  afterAll(async () => {
    await helm[Symbol.asyncDispose]();
    await api.stop();
    await rm(folder, { recursive: true });
  });

  async function chartOf(operator: typeof single, options = {}): Promise<string> {
    const chart = await mkdtemp(join(folder, 'chart-'));
    await writeChart(chart, await operator.manifests({ ...base, namespace: releaseNamespace, ...options }));
    return chart;
  }

  async function render(chart: string, args: string[], input = '') {
    const { stdout, stderr } = await helm.run(['template', 'sites', chart, ...args], input);
    const objects = parseAllDocuments(stdout).map((document) => document.toJS());
    const workload = objects.find(({ kind }) => kind === 'Deployment' || kind === 'StatefulSet');
    return { objects, stderr, workload, container: workload?.spec.template.spec.containers[0] };
  }

  const settings = {
    image: 'shop:2',
    env: { NODE_ENV: 'staging', TEXT: '{{ .Chart.Name }} $& "quoted"' },
    envFrom: [{ secretRef: { name: 'keys' } }],
    resources: { limits: { memory: '1Gi' } },
    nodeSelector: { disk: 'fast' },
    tolerations: [{ key: 'dedicated', operator: 'Exists' }],
    affinity: { podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [{ topologyKey: 'zone' }] } },
    imagePullSecrets: [{ name: 'registry' }],
    podAnnotations: { 'example.com/team': 'storage' },
    serviceAccountAnnotations: { 'example.com/role': 'shop' },
    extraVolumes: [{ name: 'scratch', emptyDir: {} }],
    extraVolumeMounts: [{ name: 'scratch', mountPath: '/tmp' }],
    monitoringLabels: { release: 'prometheus' },
    hostNetwork: true,
  };

  it.each([
    ['no values', replicated, {}, {}],
    ['every value', replicated, {}, settings],
    ['the same settings as its defaults', leased, settings, {}],
    ['another volumeSize', replicated, { storageClass: 'fast' }, { volumeSize: '2Gi' }],
    ['another storageClass', replicated, { volumeSize: '2Gi' }, { storageClass: 'fast' }],
    ['webhooks with hostNetwork', validated, {}, { hostNetwork: true }],
    ['another webhookPort', validated, { webhookPort: 10_250 }, { webhookPort: 443 }],
  ])('renders what manifests() returns for %s, also in a numeric namespace', async (_, operator, defaults, values) => {
    const options = { monitoring: true, certificates: 'cert-manager' as const, ...defaults };
    const { objects, stderr } = await render(
      await chartOf(operator, options),
      ['-n', '123', '-f', '-'],
      JSON.stringify(values),
    );
    const expected = await operator.manifests({ ...base, ...options, ...values, namespace: '123' });
    const byName = (all: KubeObject[]) =>
      Object.fromEntries(all.map((object) => [`${object.kind}/${object.metadata.name}`, object]));
    const withHelm = byName(
      JSON.parse(JSON.stringify(expected.objects).replaceAll('managed-by":"k8sop"', 'managed-by":"Helm"')),
    );
    withHelm['CustomResourceDefinition/sites.example.com']!.metadata.annotations = {
      'helm.sh/resource-policy': 'keep',
    };
    expect(stderr).toBe('');
    expect(byName(objects)).toEqual(withHelm);
  });

  it.each([
    ['without webhooks', leased, '1.25.9', '1.26.0-eks-1'],
    ['with webhooks', validated, '1.29.9', '1.30.0-gke.1'],
  ])('has the kubeVersion that an operator %s needs', async (_, operator, tooOld, oldest) => {
    const chart = await chartOf(operator);
    expect((await render(chart, ['--kube-version', tooOld])).stderr).toContain('chart requires kubeVersion');
    expect((await render(chart, ['--kube-version', oldest])).stderr).toBe('');
  });

  it.each([
    ['image.tag=2.0', 'host:5000/shop:2.0', '2.0'],
    ['image.tag=20261225', 'host:5000/shop:20261225', '20261225'],
    ['image.repository=mirror/shop', 'mirror/shop:1', '1'],
    ['image.digest=sha256:ab', 'host:5000/shop:1@sha256:ab', '1'],
    ['image=host:5000/other', 'host:5000/other', undefined],
  ])('--set %s runs %s', async (value, image, version) => {
    const { container, workload } = await render(await chartOf(single), ['--set', value]);
    expect([container.image, workload.metadata.labels['app.kubernetes.io/version']]).toEqual([image, version]);
  });

  it('keeps numbers and booleans of --set as strings, and scales to zero', async () => {
    const { container, workload } = await render(await chartOf(single), [
      '--set',
      'env.PORT=5432,podAnnotations.scrape=true,replicas=0',
    ]);
    expect(container.env).toContainEqual({ name: 'PORT', value: '5432' });
    expect(workload.spec).toMatchObject({ replicas: 0, template: { metadata: { annotations: { scrape: 'true' } } } });
  });

  describe('with a variable that refers to another', () => {
    const env = { HOST: 'old', URL: 'https://$(HOST)/', ZONE: 'eu' };
    const own = ({ name }: { name: string }): boolean => name in env;

    it.each([
      ['env.HOST=new', ['HOST', 'URL', 'ZONE']],
      ['env.URL=$(ZONE).$(HOST)', ['HOST', 'ZONE', 'URL']],
    ])('--set %s keeps each variable after those that it refers to', async (value, names) => {
      const { container } = await render(await chartOf(single, { env }), ['--set', value]);
      const [name, text] = value.slice('env.'.length).split('=');
      expect(container.env.filter(own)).toMatchObject(names.map((one) => ({ name: one })));
      expect(container.env).toContainEqual({ name, value: text });
    });

    it('fails if the new value has a reference too', async () => {
      const { stderr } = await render(await chartOf(single, { env }), ['--set', 'env.HOST=$(ZONE)']);
      expect(stderr).toContain('env URL refers to HOST, whose value refers to another variable');
    });
  });

  it("keeps users' text in a CRD, in the settings and in the values", async () => {
    const texts = [
      '<no value>',
      'a <no value>\n{{ b }}\n',
      'first\nk: k8sop-value-0\nlast',
      'k8sop-release-namespace',
      'k8sop-webhook-port',
      'a\u007fb\u0085c\u009f\u2028\ufeff\uffff',
      'ends\n\n',
    ];
    const properties = Object.fromEntries(texts.map((text) => [text, { type: 'string', default: text }]));
    const spec = { type: 'object', properties } as const;
    const Note = customResource({ group: 'example.com', version: 'v1', kind: 'Note', spec });
    const variables = (prefix: string) => texts.map((value, index) => ({ name: `${prefix}${index}`, value }));
    const chart = await mkdtemp(join(folder, 'chart-'));
    const notes = Operator.for(Note).reconcile(async () => {});
    await writeChart(chart, await notes.manifests({ ...base, namespace: releaseNamespace, env: variables('A') }));
    const values = JSON.stringify({ env: variables('B') }).replaceAll(
      /[^ -~]/g,
      (character) => `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`,
    );
    const { objects, container, stderr } = await render(chart, ['-f', '-'], values);
    expect(stderr).toBe('');
    expect(objects.find(({ kind }) => kind === 'CustomResourceDefinition').spec).toEqual(Note.crd().toJSON().spec);
    expect(container.env).toEqual(expect.arrayContaining([...variables('A'), ...variables('B')]));
  });

  it('keeps label values of --set as strings, and the numbers of scheduling rules as numbers', async () => {
    const term = 'affinity.nodeAffinity.preferredDuringSchedulingIgnoredDuringExecution[0]';
    const values = [
      'nodeSelector.gpu=true,nodeSelector.weight=5,env[0].name=PORT,env[0].value=5432',
      'tolerations[0].value=true,tolerations[0].tolerationSeconds=30',
      `${term}.weight=10,${term}.preference.matchExpressions[0].values={1,false,a 2}`,
    ];
    const { container, workload } = await render(await chartOf(single), ['--set', values.join()]);
    const preference = { matchExpressions: [{ values: ['1', 'false', 'a 2'] }] };
    expect(container.env).toContainEqual({ name: 'PORT', value: '5432' });
    expect(workload.spec.template.spec).toMatchObject({
      nodeSelector: { gpu: 'true', weight: '5' },
      tolerations: [{ value: 'true', tolerationSeconds: 30 }],
      affinity: { nodeAffinity: { preferredDuringSchedulingIgnoredDuringExecution: [{ weight: 10, preference }] } },
    });
  });

  it.each(['webhookPort=10250', 'env.K8SOP_WEBHOOK_ADDRESS=:10250'])(
    '--set %s changes the webhook port everywhere',
    async (value) => {
      const { objects, container } = await render(await chartOf(validated), ['--set', value]);
      expect(container.env).toContainEqual({ name: 'K8SOP_WEBHOOK_ADDRESS', value: ':10250' });
      expect(container.ports).toContainEqual({ name: 'webhooks', containerPort: 10_250 });
      expect(JSON.stringify(objects)).not.toContain('9443');
    },
  );

  it.each([
    ['webhookPort=8081', 'webhookPort 8081 is in use or reserved'],
    ['webhookPort=10250,hostNetwork=true', 'webhookPort 10250 is in use or reserved'],
    ['shard=b', 'an operator with webhooks is installed once per cluster'],
  ])('rejects --set %s for an operator with webhooks', async (value, message) => {
    expect((await render(await chartOf(validated), ['--set', value])).stderr).toContain(message);
  });

  it('installs as two shards, each with permissions on its own Lease', async () => {
    await using cluster = await startApiServer({ auth: 'rbac' });
    await using installer = await Kubectl.open(cluster.kubeconfig(), {}, 'helm');
    await using kubectl = await Kubectl.open(cluster.kubeconfig());
    const chart = await chartOf(leased);
    const install = (shard: string, values: string) =>
      installer.run(['install', shard, chart, '-n', shard, '--create-namespace', '--set', `shard=${shard},${values}`]);
    const read = async (...args: string[]) => JSON.parse((await kubectl.run(['get', ...args, '-o', 'json'])).stdout);
    expect(await install('sites-a', 'crds=true')).toMatchObject({ code: 0, stderr: '' });
    expect(await install('sites-b', 'crds=false')).toMatchObject({ code: 0, stderr: '' });
    expect(await read('clusterrolebinding', 'sites-b')).toMatchObject({
      roleRef: { name: 'sites-b' },
      subjects: [{ name: 'sites', namespace: 'sites-b' }],
    });
    expect((await read('role', 'sites-lease', '-n', 'sites-b')).rules[1].resourceNames).toEqual(['sites', 'sites-b']);
  }, 120_000);

  it('names the cluster domain in the certificate and in the pods', async () => {
    const chart = await chartOf(replicated, { certificates: 'cert-manager' });
    const { objects, container } = await render(chart, ['-n', 'ops', '--set', 'clusterDomain=corp.example']);
    expect(objects.find(({ metadata }) => metadata.name === 'sites-tls').spec.dnsNames).toEqual([
      '*.peers.ops.svc.corp.example',
    ]);
    expect(container.env).toContainEqual({ name: 'K8SOP_CLUSTER_DOMAIN', value: 'corp.example' });
  });

  it.each([
    ['replicaCount=3', 'replicaCount'],
    ['image.name=shop', 'name'],
    ['replicas=2', 'replicas 2 need .withLeaderElection(…)'],
    ['env.K8SOP_PROBE_PORT=1', 'env K8SOP_PROBE_PORT cannot be set'],
  ])('rejects --set %s', async (value, message) => {
    const { objects, stderr } = await render(await chartOf(single), ['--set', value]);
    expect({ objects, stderr }).toEqual({ objects: [], stderr: expect.stringContaining(message) });
  });

  it("accepts the values of a parent chart and of the user's own templates", async () => {
    const chart = await chartOf(single);
    const own = 'apiVersion: v1\nkind: ConfigMap\nmetadata: { name: {{ .Values.tuning }} }\n';
    await writeFile(join(chart, 'templates/own.yaml'), own);
    await writeChart(chart, await single.manifests({ ...base, namespace: releaseNamespace }));
    const { objects } = await render(chart, ['--set', 'tuning=fast,global.region=eu,enabled=true']);
    expect(objects).toContainEqual({ apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'fast' } });
  });

  it('changes the leader election only once the old workload is deleted', async () => {
    await using kubectl = await Kubectl.open(api.kubeconfig());
    const upgrade = async (operator: typeof single, options = {}): Promise<string> => {
      const args = [
        'upgrade',
        '--install',
        'sites',
        await chartOf(operator, options),
        '-n',
        'ops',
        '--create-namespace',
      ];
      return (await helm.run(args)).stderr;
    };
    const advice = 'kubectl delete deployment sites --namespace ops --cascade=foreground';
    expect(await upgrade(single)).toBe('');
    expect(await upgrade(leased)).toBe(''); // the default Lease has the same name
    expect(await upgrade(replicated, { name: 'renamed' })).toContain(advice);
    expect(await kubectl.run(advice.split(' ').slice(1))).toMatchObject({ code: 0 });
    expect(await upgrade(leased)).toBe('');
    expect(await upgrade(leased, { image: 'shop:2' })).toBe('');
    expect(await upgrade(single.withLeaderElection(new LeaseElection('other')))).toContain(advice);
    expect(await upgrade(replicated)).toContain(advice);
    expect(await upgrade(single)).toBe(''); // `Recreate` stops the old pods first
  }, 120_000);

  it('rolls over a Recreate without K8SOP_LEASE only while one of its pods holds the Lease', async () => {
    await using cluster = await startApiServer();
    await using installer = await Kubectl.open(cluster.kubeconfig(), {}, 'helm');
    await using kubectl = await Kubectl.open(cluster.kubeconfig());
    const upgrade = async (options: object): Promise<string> =>
      (await installer.run(['upgrade', '--install', 'sites', await chartOf(leased, options)])).stderr;
    const create = async (object: object): Promise<void> =>
      expect(await kubectl.run(['create', '-f', '-'], JSON.stringify(object))).toMatchObject({ code: 0 });
    const advice = 'kubectl delete deployment sites';

    // These are also the objects after a `kubectl rollout undo` to pods without an election.
    expect(await upgrade({ replicas: 1 })).toBe('');
    expect(await upgrade({ replicas: 1, image: 'shop:2' })).toBe('');
    expect(await upgrade({ replicas: 2 })).toContain(advice);
    const spec = { holderIdentity: 'sites-abc_1' };
    await create({ apiVersion: 'coordination.k8s.io/v1', kind: 'Lease', metadata: { name: 'sites' }, spec });
    expect(await upgrade({ replicas: 2 })).toContain(advice);
    const containers = [{ name: 'operator', image: 'shop:2' }];
    await create({ apiVersion: 'v1', kind: 'Pod', metadata: { name: 'sites-abc' }, spec: { containers } });
    expect(await upgrade({ replicas: 2 })).toBe('');
  }, 120_000);
});
