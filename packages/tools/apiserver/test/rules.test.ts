import { beforeAll, describe, expect, it } from 'vitest';
import { decodeProtobuf } from '../src/codec/decode-protobuf.ts';
import { type ApiResponse, configMap } from './api-client.ts';
import { serveTests } from './serve-tests.ts';

const maps = '/api/v1/namespaces/rules/configmaps';
const deployments = '/apis/apps/v1/namespaces/rules/deployments';
const leases = '/apis/coordination.k8s.io/v1/namespaces/rules/leases';
const strategicPatch = { 'content-type': 'application/strategic-merge-patch+json' };
const jsonPatch = { 'content-type': 'application/json-patch+json' };
const { client } = await serveTests();
beforeAll(async () => {
  await client.create('/api/v1/namespaces', { apiVersion: 'v1', kind: 'Namespace', metadata: { name: 'rules' } });
  await client.create(maps, configMap('taken', { a: '1' }));
});

interface Refusal {
  readonly what: string;
  readonly act: () => Promise<ApiResponse>;
  readonly code: number;
  readonly reason?: string;
  readonly message: string;
}

const errorCases: Refusal[] = [
  {
    what: 'a missing object',
    act: () => client.get(`${maps}/none`),
    code: 404,
    reason: 'NotFound',
    message: 'configmaps "none" not found',
  },
  {
    what: 'a missing object of a named group',
    act: () => client.get(`${deployments}/none`),
    code: 404,
    reason: 'NotFound',
    message: 'deployments.apps "none" not found',
  },
  {
    what: 'creation in a missing namespace',
    act: () => client.create('/api/v1/namespaces/nowhere/configmaps', configMap('a')),
    code: 404,
    reason: 'NotFound',
    message: 'namespaces "nowhere" not found',
  },
  {
    what: 'an unknown resource of a known version',
    act: () => client.get('/api/v1/foos'),
    code: 404,
    reason: 'NotFound',
    message: 'the server could not find the requested resource',
  },
  {
    what: 'a verb that a path does not take',
    act: () => client.put(maps, configMap('a')),
    code: 405,
    reason: 'MethodNotAllowed',
    message: 'the server does not allow this method on the requested resource',
  },
  {
    what: 'a name that is taken',
    act: () => client.create(maps, configMap('taken')),
    code: 409,
    reason: 'AlreadyExists',
    message: 'configmaps "taken" already exists',
  },
  {
    what: 'a stale resourceVersion',
    act: () => client.put(`${maps}/taken`, configMap('taken', {}, { resourceVersion: '1' })),
    code: 409,
    reason: 'Conflict',
    message:
      'Operation cannot be fulfilled on configmaps "taken": the object has been modified; please apply your changes to the latest version and try again',
  },
  {
    what: 'an update of an object that has been deleted, although updates create its kind',
    act: async () => {
      const { body: lease } = await client.create(leases, { metadata: { name: 'gone' } });
      await client.delete(`${leases}/gone`);
      return client.put(`${leases}/gone`, lease);
    },
    code: 409,
    reason: 'Conflict',
    message: expect.stringMatching(
      /^Operation cannot be fulfilled on leases\.coordination\.k8s\.io "gone": Precondition failed: UID in precondition: [\da-f-]{36}, UID in object meta: $/,
    ),
  },
  {
    what: 'an update of a webhook configuration that names no resourceVersion',
    act: async () => {
      const path = '/apis/admissionregistration.k8s.io/v1/validatingwebhookconfigurations';
      await client.create(path, { metadata: { name: 'hooks' } });
      return client.put(`${path}/hooks`, { metadata: { name: 'hooks', labels: { a: 'b' } } });
    },
    code: 422,
    reason: 'Invalid',
    message:
      'validatingwebhookconfigurations.admissionregistration.k8s.io "hooks" is invalid: metadata.resourceVersion: Invalid value: 0: must be specified for an update',
  },
  {
    what: 'an apply that would take a field from its owner by saying null',
    act: async () => {
      const headers = { 'content-type': 'application/apply-patch+yaml' };
      const template = { metadata: { labels: { a: 'b' } }, spec: { containers: [{ name: 'c', image: 'i' }] } };
      const applied = (replicas: number | null): object => ({
        apiVersion: 'apps/v1',
        kind: 'Deployment',
        metadata: { name: 'owned' },
        spec: { replicas, selector: { matchLabels: { a: 'b' } }, template },
      });
      await client.merge(`${deployments}/owned?fieldManager=one`, applied(3), { headers });
      return client.merge(`${deployments}/owned?fieldManager=two`, applied(null), { headers });
    },
    code: 409,
    reason: 'Conflict',
    message: 'Apply failed with 1 conflict: conflict with "one": .spec.replicas',
  },
  {
    what: 'another name in the body than in the URL',
    act: () => client.put(`${maps}/taken`, configMap('other')),
    code: 400,
    reason: 'BadRequest',
    message: 'the name of the object (other) does not match the name on the URL (taken)',
  },
  {
    what: 'another namespace in the body than in the URL',
    act: () => client.create(maps, configMap('a', {}, { namespace: 'default' })),
    code: 400,
    reason: 'BadRequest',
    message: 'the namespace of the provided object does not match the namespace sent on the request',
  },
  {
    what: 'a preset resourceVersion on create (500 without reason, as the original has it)',
    act: () => client.create(maps, configMap('a', {}, { resourceVersion: '7' })),
    code: 500,
    message: 'resourceVersion should not be set on objects to be created',
  },
  {
    what: 'an object without name',
    act: () => client.create(maps, { apiVersion: 'v1', kind: 'ConfigMap', metadata: {} }),
    code: 422,
    reason: 'Invalid',
    message: 'ConfigMap "" is invalid: metadata.name: Required value: name or generateName is required',
  },
  {
    what: 'a body that is not valid JSON',
    act: () => client.create(maps, '{"apiVersion": "v1", '),
    code: 400,
    reason: 'BadRequest',
    message:
      'the object provided is unrecognized (must be of type ConfigMap): couldn\'t get version/kind; json parse error: Expected double-quoted property name in JSON at position 21 (line 1 column 22) ({"apiVersion": "v1", )',
  },
  {
    what: 'a field of the wrong type',
    act: () => client.create(maps, { metadata: { name: 'a' }, data: { a: 1 } }),
    code: 400,
    reason: 'BadRequest',
    message:
      'ConfigMap in version "v1" cannot be handled as a ConfigMap: json: cannot unmarshal number into Go struct field ConfigMap.data of type string',
  },
  {
    what: 'unknown and duplicate fields under Strict',
    act: () => client.create(`${maps}?fieldValidation=Strict`, '{"metadata":{"name":"a","name":"b"},"bogus":1}'),
    code: 400,
    reason: 'BadRequest',
    message:
      'ConfigMap in version "v1" cannot be handled as a ConfigMap: strict decoding error: duplicate field "metadata.name", unknown field "bogus"',
  },
  {
    what: 'a Service that has an address and another name',
    act: () => {
      const spec = { type: 'ExternalName', externalName: 'example.com', clusterIP: 'None' };
      return client.create('/api/v1/namespaces/rules/services', { metadata: { name: 'headless' }, spec });
    },
    code: 422,
    reason: 'Invalid',
    message: 'Service "headless" is invalid: spec.clusterIPs: Forbidden: may not be set for ExternalName services',
  },
  {
    what: 'a JSON patch that does not apply',
    act: () =>
      client.send('PATCH', `${maps}/taken`, { headers: jsonPatch, body: [{ op: 'remove', path: '/data/zz' }] }),
    code: 422,
    reason: 'Invalid',
    message: 'the server rejected our request due to an error in our request',
  },
  {
    what: 'a changed uid',
    act: () => client.merge(`${maps}/taken`, { metadata: { uid: 'other' } }),
    code: 422,
    reason: 'Invalid',
    message: 'ConfigMap "taken" is invalid: metadata.uid: Invalid value: "other": field is immutable',
  },
  {
    what: 'a deletionTimestamp that a client sets',
    act: () => client.merge(`${maps}/taken`, { metadata: { deletionTimestamp: '2026-01-01T00:00:00Z' } }),
    code: 422,
    reason: 'Invalid',
    message:
      'ConfigMap "taken" is invalid: metadata.deletionTimestamp: Invalid value: "2026-01-01T00:00:00Z": field is immutable',
  },
  {
    what: 'a merge patch that is not an object',
    act: () => client.merge(`${maps}/taken`, []),
    code: 400,
    reason: 'BadRequest',
    message: 'error decoding patch: json: cannot unmarshal array into Go value of type map[string]interface {}',
  },
  {
    what: 'an unknown patch type',
    act: () => client.merge(`${maps}/taken`, {}, { headers: { 'content-type': 'application/patch' } }),
    code: 415,
    reason: 'UnsupportedMediaType',
    message: '415: Unsupported Media Type',
  },
  {
    what: 'a strategic merge patch that is not an object',
    act: () => client.merge(`${maps}/taken`, [], { headers: strategicPatch }),
    code: 400,
    reason: 'BadRequest',
    message: 'error decoding patch: json: cannot unmarshal array into Go value of type map[string]interface {}',
  },
  {
    what: 'a strategic merge patch whose directive does not exist',
    act: () => client.merge(`${maps}/taken`, { data: { $patch: 'drop' } }, { headers: strategicPatch }),
    code: 400,
    reason: 'BadRequest',
    message: 'Unknown patch type: "drop" in map; use "delete", "merge" or "replace"',
  },
  {
    what: 'CBOR as the only accepted media type',
    act: () => client.get(`${maps}/taken`, { headers: { accept: 'application/cbor' } }),
    code: 406,
    reason: 'NotAcceptable',
    message:
      '406: Not Acceptable\n\nAvailable representations: application/json, application/yaml, application/vnd.kubernetes.protobuf',
  },
  {
    what: 'a field selector that the kind does not know',
    act: () => client.get(`${maps}?fieldSelector=data.a%3D1`),
    code: 400,
    reason: 'BadRequest',
    message: '"data.a" is not a known field selector: only "metadata.name", "metadata.namespace"',
  },
  {
    what: 'a field selector for the replicas of ReplicaSets',
    act: () => client.get('/apis/apps/v1/replicasets?fieldSelector=status.replicas%3D1'),
    code: 400,
    reason: 'BadRequest',
    message: '"status.replicas" is not a known field selector: only "metadata.name", "metadata.namespace"',
  },
  {
    what: 'a revision from the future',
    act: () => client.get(`${maps}/taken?resourceVersion=999999999`),
    code: 504,
    reason: 'Timeout',
    message: expect.stringMatching(/^Timeout: Too large resource version: 999999999, current: \d+$/),
  },
  {
    what: 'sendInitialEvents without its match rule',
    act: () => client.get(`${maps}?watch=1&sendInitialEvents=true`),
    code: 422,
    reason: 'Invalid',
    message:
      'ListOptions.meta.k8s.io "" is invalid: resourceVersionMatch: Forbidden: sendInitialEvents requires setting resourceVersionMatch to NotOlderThan',
  },
  {
    what: 'deletion of a namespace every cluster has',
    act: () => client.delete('/api/v1/namespaces/kube-system'),
    code: 403,
    reason: 'Forbidden',
    message: 'namespaces "kube-system" is forbidden: this namespace may not be deleted',
  },
  {
    what: 'a delete precondition that fails',
    act: () => client.delete(`${maps}/taken`, { body: { preconditions: { resourceVersion: '1' } } }),
    code: 409,
    reason: 'Conflict',
    message: expect.stringContaining('the ResourceVersion in the precondition (1) does not match'),
  },
  {
    what: 'apply without a manager',
    act: () =>
      client.merge(`${maps}/a`, configMap('a'), { headers: { 'content-type': 'application/apply-patch+yaml' } }),
    code: 422,
    reason: 'Invalid',
    message: 'PatchOptions.meta.k8s.io "" is invalid: fieldManager: Required value: is required for apply patch',
  },
];

describe('errors', () => {
  it.each(errorCases)('$code for $what', async ({ act, code, reason, message }) => {
    const { status, body } = await act();
    expect(status).toBe(code);
    expect(body).toMatchObject({ kind: 'Status', status: 'Failure', code, message });
    expect(body.reason).toBe(reason);
  });

  it('responds to an unknown group in plain text', async () => {
    expect(await client.get('/apis/nope.example/v1/foos')).toMatchObject({ status: 404, body: '404 page not found\n' });
  });
});

describe('writes', () => {
  it('keeps resourceVersion and sends no event when nothing changes', async () => {
    const { body: created } = await client.create(maps, configMap('same', { a: '1' }));
    const stream = await client.watch(`${maps}?watch=1&resourceVersion=${created.metadata.resourceVersion}`);
    const again = await client.merge(`${maps}/same`, { data: { a: '1' } });
    expect(again.body).toEqual(created);
    await client.merge(`${maps}/same`, { data: { a: '2' } });
    expect((await stream.take(1))[0]).toMatchObject({ type: 'MODIFIED', object: { data: { a: '2' } } });
    stream.close();
  });

  it('increments the generation on spec changes only, and writes status only through its subresource', async () => {
    const labels = { app: 'd' };
    const spec = {
      selector: { matchLabels: labels },
      template: { metadata: { labels }, spec: { containers: [{ name: 'c', image: 'i' }] } },
    };
    const { body: created } = await client.create(deployments, {
      apiVersion: 'apps/v1',
      kind: 'Deployment',
      metadata: { name: 'd' },
      spec,
      status: { replicas: 9 },
    });
    expect(created).toMatchObject({ metadata: { generation: 1 }, spec: { replicas: 1 }, status: {} });
    const scaled = await client.merge(`${deployments}/d`, { spec: { replicas: 3 }, status: { replicas: 9 } });
    expect(scaled.body).toMatchObject({ metadata: { generation: 2 }, status: {} });
    const status = await client.merge(`${deployments}/d/status`, { spec: { replicas: 7 }, status: { replicas: 3 } });
    expect(status.body).toMatchObject({
      metadata: { generation: 2 },
      spec: { replicas: 3 },
      status: { replicas: 3 },
    });
    const scale = await client.merge(`${deployments}/d/scale`, { spec: { replicas: 5 } });
    expect(scale.body).toMatchObject({ kind: 'Scale', spec: { replicas: 5 }, status: { selector: 'app=d' } });
  });

  it('/status accepts annotations, but ignores the spec and labels of a Deployment', async () => {
    const template = { metadata: { labels: { a: 'b' } }, spec: { containers: [{ name: 'c', image: 'i' }] } };
    const metadata = { name: 'reported', labels: { a: 'b' }, annotations: { old: '1' } };
    const spec = { selector: { matchLabels: { a: 'b' } }, template };
    const created = await client.create(deployments, { apiVersion: 'apps/v1', kind: 'Deployment', metadata, spec });
    const { body } = await client.merge(`${deployments}/reported/status?fieldManager=reporter`, {
      metadata: { labels: { a: 'x' }, annotations: { old: null, seen: '2' } },
      spec: { replicas: 9 },
      status: { replicas: 1 },
    });
    expect(body).toMatchObject({
      metadata: { labels: { a: 'b' }, annotations: { seen: '2' }, generation: 1 },
      spec: { replicas: 1 },
      status: { replicas: 1 },
    });
    expect(body.metadata.annotations).not.toHaveProperty('old');
    const reporter = body.metadata.managedFields.find(({ manager }: { manager: string }) => manager === 'reporter');
    expect(reporter.fieldsV1['f:metadata']).toEqual({ 'f:annotations': { 'f:seen': {} } });
    expect(created.status).toBe(201);
  });

  it.each([
    [29_999, '', 500],
    [32_768, '', 500],
    [80, '?dryRun=All', 201],
    [32_767, '', 201],
  ])('responds to the healthCheckNodePort %i%s with %i', async (healthCheckNodePort, query, status) => {
    const spec = { type: 'LoadBalancer', externalTrafficPolicy: 'Local', healthCheckNodePort, ports: [{ port: 80 }] };
    const service = { metadata: { name: 'health' }, spec };
    expect(await client.create(`/api/v1/namespaces/rules/services${query}`, service)).toMatchObject({ status });
  });

  it('clears the fields of a Service that its new type does not use', async () => {
    const services = '/api/v1/namespaces/rules/services';
    const spec = { type: 'LoadBalancer', loadBalancerClass: 'example.com/lb', ports: [{ port: 80 }] };
    const { body: balanced } = await client.create(services, { metadata: { name: 's' }, spec });
    const [{ nodePort }] = balanced.spec.ports;
    await client.merge(`${services}/s/status`, { status: { loadBalancer: { ingress: [{ ip: '192.0.2.1' }] } } });
    const { body: exposed } = await client.merge(`${services}/s`, { spec: { type: 'NodePort' } });
    expect(exposed).toMatchObject({
      spec: { clusterIP: balanced.spec.clusterIP, externalTrafficPolicy: 'Cluster', ports: [{ nodePort }] },
      status: { loadBalancer: {} },
    });
    expect(exposed.status.loadBalancer).toEqual({});
    expect(exposed.spec).not.toHaveProperty('loadBalancerClass');
    expect(exposed.spec).not.toHaveProperty('allocateLoadBalancerNodePorts');
    const { body: inner } = await client.merge(`${services}/s`, { spec: { type: 'ClusterIP' } });
    expect(inner.spec).toEqual({
      type: 'ClusterIP',
      clusterIP: balanced.spec.clusterIP,
      clusterIPs: balanced.spec.clusterIPs,
      internalTrafficPolicy: 'Cluster',
      ipFamilies: ['IPv4'],
      ipFamilyPolicy: 'SingleStack',
      ports: [{ port: 80, protocol: 'TCP', targetPort: 80 }],
      sessionAffinity: 'None',
    });
    const named = await client.merge(`${services}/s`, { spec: { type: 'ExternalName', externalName: 'example.com' } });
    expect(named.body.spec).toEqual({
      type: 'ExternalName',
      externalName: 'example.com',
      ports: [{ port: 80, protocol: 'TCP', targetPort: 80 }],
      sessionAffinity: 'None',
    });
    const back = await client.merge(`${services}/s`, { spec: { type: 'ClusterIP', externalName: null } });
    expect(back.body.spec.clusterIP).toMatch(/^10\.96\./);
  });

  it('binds a pod to a node once, and rejects a second binding', async () => {
    const pods = '/api/v1/namespaces/rules/pods';
    const spec = { containers: [{ name: 'c', image: 'i' }] };
    await client.create(pods, { apiVersion: 'v1', kind: 'Pod', metadata: { name: 'bound' }, spec });
    const binding = (name: string): object => ({ metadata: { name: 'bound' }, target: { kind: 'Node', name } });
    expect((await client.create(`${pods}/bound/binding?dryRun=All`, binding('node-0'))).status).toBe(201);
    const assigned = await client.create(`${pods}/bound/binding`, binding('node-1'));
    expect(assigned).toMatchObject({ status: 201, body: { kind: 'Status', status: 'Success' } });
    expect(await client.create(`${pods}/bound/binding`, binding('node-2'))).toMatchObject({
      status: 409,
      body: {
        message:
          'Operation cannot be fulfilled on pods/binding "bound": pod bound is already assigned to node "node-1"',
        details: { name: 'bound', kind: 'pods/binding' },
      },
    });
    const moved = await client.merge(`${pods}/bound`, { spec: { nodeName: 'node-2' } });
    expect(moved).toMatchObject({ status: 422, body: { details: { causes: [{ field: 'spec' }] } } });
    expect((await client.get(`${pods}/bound`)).body).toMatchObject({
      metadata: { generation: 1 },
      spec: { nodeName: 'node-1' },
      status: { phase: 'Pending', conditions: [{ type: 'PodScheduled', status: 'True' }] },
    });
  });

  it('warns about duplicate variables and ports, and about the deprecated Endpoints API', async () => {
    const env = [
      { name: 'A', value: '1' },
      { name: 'A', value: '2' },
      { name: 'PATH', value: '/bin' },
      { name: 'PATH', value: '/x:$(PATH)' },
    ];
    const ports = [
      { containerPort: 80 },
      { containerPort: 80, protocol: 'TCP' },
      { containerPort: 80, protocol: 'UDP' },
    ];
    const pod = {
      apiVersion: 'v1',
      kind: 'Pod',
      metadata: { name: 'twice' },
      spec: { containers: [{ name: 'c', image: 'i', env, ports }] },
    };
    const created = await client.create('/api/v1/namespaces/rules/pods?dryRun=All', pod);
    expect([created.headers['warning']].flat().join(', ')).toBe(
      [
        String.raw`299 - "spec.containers[0].env[1]: hides previous definition of \"A\", which may be dropped when using apply"`,
        '299 - "spec.containers[0].ports[1]: duplicate port definition with spec.containers[0].ports[0]"',
      ].join(', '),
    );
    const endpoints = { apiVersion: 'v1', kind: 'Endpoints', metadata: { name: 'e' } };
    const old = await client.create('/api/v1/namespaces/rules/endpoints?dryRun=All', endpoints);
    expect(old.headers['warning']).toContain('v1 Endpoints is deprecated in v1.33+');
  });

  it('deletes only after the last finalizer is removed, and rejects new ones meanwhile', async () => {
    await client.create(maps, configMap('fin', {}, { finalizers: ['example.com/a'] }));
    const marked = await client.delete(`${maps}/fin`);
    expect(marked.body.metadata.deletionTimestamp).toMatch(/Z$/);
    const rejected = await client.merge(`${maps}/fin`, {
      metadata: { finalizers: ['example.com/a', 'example.com/b'] },
    });
    expect(rejected.body.message).toContain('metadata.finalizers: Forbidden: no new finalizers can be added');
    const early = await client.create(maps, configMap('fin'));
    expect(early.body.message).toBe('object is being deleted: configmaps "fin" already exists');
    await client.merge(`${maps}/fin`, { metadata: { finalizers: null } });
    expect((await client.get(`${maps}/fin`)).status).toBe(404);
  });

  it('shows what a dry run would do without doing it', async () => {
    const dry = await client.create(`${maps}?dryRun=All`, configMap('dry'));
    expect(dry).toMatchObject({ status: 201, body: { metadata: { name: 'dry' } } });
    expect(dry.body.metadata).not.toHaveProperty('resourceVersion');
    const exported = await client.create(`${maps}?dryRun=All`, configMap('dry', {}, { resourceVersion: '5' }));
    expect(exported).toMatchObject({ status: 201, body: { metadata: { resourceVersion: '5' } } });
    expect((await client.get(`${maps}/dry`)).status).toBe(404);
  });

  it('uses the propagation policy of the last delete', async () => {
    await client.create(maps, configMap('parent', {}, { finalizers: ['example.com/a'] }));
    await client.delete(`${maps}/parent?propagationPolicy=Orphan`);
    const { body } = await client.delete(`${maps}/parent?propagationPolicy=Foreground`);
    expect(body.metadata.finalizers).toEqual(['example.com/a', 'foregroundDeletion']);
  });

  it('increments the template generation of a DaemonSet, whatever clients set', async () => {
    const template = { metadata: { labels: { a: 'b' } }, spec: { containers: [{ name: 'c', image: 'i' }] } };
    const set = { metadata: { name: 'counted' }, spec: { selector: { matchLabels: { a: 'b' } }, template } };
    const sets = '/apis/apps/v1/namespaces/default/daemonsets';
    await client.create(sets, set);
    const patched = await client.merge(`${sets}/counted`, { spec: { template: { spec: { hostNetwork: true } } } });
    const written = await client.put(`${sets}/counted`, set);
    const counts = [patched, written].map(({ body }) => body.metadata.annotations);
    expect(counts).toEqual(['2', '3'].map((count) => ({ 'deprecated.daemonset.template.generation': count })));
  });

  it('gives a Job the labels of its pods only if it has none and a name', async () => {
    const spec = { containers: [{ name: 'c', image: 'i' }], restartPolicy: 'Never' };
    const job = (metadata: object): object => ({
      metadata,
      spec: { template: { metadata: { labels: { a: 'b' } }, spec } },
    });
    const jobs = '/apis/batch/v1/namespaces/default/jobs?dryRun=All';
    const named = await client.create(jobs, job({ name: 'j' }));
    expect(named.body.metadata.labels).toMatchObject({ a: 'b', 'job-name': 'j' });
    for (const metadata of [{ name: 'j', labels: { a: 'b' } }, { generateName: 'j-' }]) {
      expect((await client.create(jobs, job(metadata))).body.metadata.labels).toEqual({ a: 'b' });
    }
  });

  it('reads DeleteOptions from the query only if the request has no body', async () => {
    await client.create(maps, configMap('gone'));
    const options = { kind: 'DeleteOptions', apiVersion: 'v1' };
    await client.delete(`${maps}/gone`, { body: { ...options, dryRun: ['All'] } });
    await client.delete(`${maps}/gone?dryRun=All`);
    expect((await client.get(`${maps}/gone`)).status).toBe(200);
    await client.delete(`${maps}/gone?dryRun=All`, { body: options });
    expect((await client.get(`${maps}/gone`)).status).toBe(404);
  });

  it('creates a missing Lease on update, whatever its resourceVersion', async () => {
    const lease = { metadata: { name: 'gone', resourceVersion: '5' }, spec: { holderIdentity: 'a' } };
    const leases = '/apis/coordination.k8s.io/v1/namespaces/default/leases';
    expect((await client.put(`${leases}/gone`, lease)).status).toBe(201);
    const slices = '/apis/discovery.k8s.io/v1/namespaces/default/endpointslices';
    const slice = { metadata: { name: 'gone' }, addressType: 'IPv4', endpoints: [] };
    expect((await client.put(`${slices}/gone`, slice)).status).toBe(404);
  });

  it('reports conflicts of an apply, and takes ownership with force', async () => {
    const headers = { 'content-type': 'application/apply-patch+yaml' };
    const at = (manager: string, extra = ''): string => `${maps}/ssa?fieldManager=${manager}${extra}`;
    const first = await client.merge(at('one'), configMap('ssa', { k: '1' }), { headers });
    expect(first).toMatchObject({ status: 201, body: { data: { k: '1' } } });
    const rejected = await client.merge(at('two'), configMap('ssa', { k: '2' }), { headers });
    expect(rejected).toMatchObject({
      status: 409,
      body: { message: 'Apply failed with 1 conflict: conflict with "one": .data.k' },
    });
    const forced = await client.merge(at('two', '&force=true'), configMap('ssa', { k: '2' }), { headers });
    expect(forced).toMatchObject({ status: 200, body: { data: { k: '2' } } });
    expect(forced.body.metadata.managedFields).toMatchObject([{ manager: 'two', operation: 'Apply' }]);
  });
});

describe('selector transitions', () => {
  it('turns entering and leaving a selector into ADDED and DELETED', async () => {
    const { body: list } = await client.get(maps);
    const query = `watch=1&labelSelector=on%3Dyes&resourceVersion=${list.metadata.resourceVersion}`;
    const stream = await client.watch(`${maps}?${query}`);
    await client.create(maps, configMap('sel', {}, { labels: { on: 'no' } }));
    await client.merge(`${maps}/sel`, { metadata: { labels: { on: 'yes' } } });
    const { body: left } = await client.merge(`${maps}/sel`, { metadata: { labels: { on: 'no' } } });
    const events = await stream.take(2);
    stream.close();
    expect(events).toMatchObject([
      { type: 'ADDED', object: { metadata: { labels: { on: 'yes' } } } },
      {
        type: 'DELETED',
        object: { metadata: { labels: { on: 'yes' }, resourceVersion: left.metadata.resourceVersion } },
      },
    ]);
  });

  const metadataOnly = 'as=PartialObjectMetadata;g=meta.k8s.io;v=v1';
  it.each([
    { what: 'objects', accept: 'application/json', kind: 'ConfigMap' },
    {
      what: 'metadata, as informers of Go clients ask for it',
      accept: `application/vnd.kubernetes.protobuf;${metadataOnly},application/json;${metadataOnly},application/json`,
      kind: 'PartialObjectMetadata',
    },
  ])('ends the initial events of a streamed list with an annotated bookmark: $what', async ({ accept, kind }) => {
    const query = 'watch=1&sendInitialEvents=true&allowWatchBookmarks=true&resourceVersionMatch=NotOlderThan';
    const stream = await client.watch(`${maps}?${query}&fieldSelector=metadata.name%3Dtaken`, { headers: { accept } });
    const events = await stream.take(2);
    stream.close();
    expect(events).toMatchObject([
      { type: 'ADDED', object: { kind, metadata: { name: 'taken' } } },
      { type: 'BOOKMARK', object: { kind, metadata: { annotations: { 'k8s.io/initial-events-end': 'true' } } } },
    ]);
  });
});

describe('projections', () => {
  it('returns Table and PartialObjectMetadata', async () => {
    const table = await client.get(`${maps}/taken`, {
      headers: { accept: 'application/json;as=Table;v=v1;g=meta.k8s.io' },
    });
    expect(table.body).toMatchObject({ kind: 'Table', rows: [{ cells: ['taken', 1, expect.any(String)] }] });
    const partial = await client.get(`${maps}/taken`, {
      headers: { accept: 'application/json;as=PartialObjectMetadata;v=v1;g=meta.k8s.io' },
    });
    expect(partial.body).toMatchObject({ kind: 'PartialObjectMetadata', metadata: { name: 'taken' } });
    expect(partial.body.data).toBeUndefined();
    const none = await client.get(`${maps}?labelSelector=no%3Done`, {
      headers: { accept: 'application/json;as=PartialObjectMetadataList;v=v1;g=meta.k8s.io' },
    });
    expect(none.body).toMatchObject({ kind: 'PartialObjectMetadataList', items: null });
  });

  it.each([
    { agent: 'curl/8.5.0', query: '', begins: '{\n  "kind": "ConfigMap",' },
    { agent: 'curl/8.5.0', query: '?pretty=false', begins: '{"kind":"ConfigMap",' },
    { agent: 'gop/1.0', query: '', begins: '{"kind":"ConfigMap",' },
    { agent: 'gop/1.0', query: '?pretty=true', begins: '{\n  "kind": "ConfigMap",' },
  ])('responds to $agent with $begins$query', async ({ agent, query, begins }) => {
    const { body } = await client.open('GET', `${maps}/taken${query}`, { headers: { 'user-agent': agent } });
    expect((await body.text()).slice(0, begins.length)).toBe(begins);
  });

  it('responds in protobuf if nothing else is accepted', async () => {
    const accept = 'application/vnd.kubernetes.protobuf';
    const read = async (path: string): Promise<object> => {
      const { headers, body } = await client.open('GET', path, { headers: { accept } });
      expect(headers['content-type']).toBe(accept);
      return decodeProtobuf(Buffer.from(await body.arrayBuffer()));
    };
    expect(await read(`${maps}/taken`)).toEqual((await client.get(`${maps}/taken`)).body);
    expect(await read(`${maps}/none`)).toMatchObject({ kind: 'Status', code: 404, details: { name: 'none' } });
    const either = await client.get(`${maps}/taken`, { headers: { accept: `${accept},application/json` } });
    expect(either.body).toMatchObject({ kind: 'ConfigMap' });
    expect((await client.get(`${maps}?watch=1`, { headers: { accept } })).status).toBe(406);
  });

  it('serves aggregated discovery in two requests, and 304 for a matching ETag', async () => {
    const accept = 'application/json;g=apidiscovery.k8s.io;v=v2;as=APIGroupDiscoveryList,application/json';
    const groups = await client.get('/apis', { headers: { accept } });
    expect(groups.headers['content-type']).toBe('application/json;g=apidiscovery.k8s.io;v=v2;as=APIGroupDiscoveryList');
    expect(groups.body.items.map((item: { metadata: { name: string } }) => item.metadata.name)).toContain('apps');
    const again = await client.get('/apis', { headers: { accept, 'if-none-match': String(groups.headers['etag']) } });
    expect(again.status).toBe(304);
  });

  it('lists a content hash for every OpenAPI document', async () => {
    const index = await client.get('/openapi/v3');
    const { serverRelativeURL } = JSON.parse(index.body).paths['apis/apps/v1'] as { serverRelativeURL: string };
    const document = await client.get(serverRelativeURL);
    expect(document.headers['cache-control']).toBe('public, immutable');
    expect(document.body.openapi).toBe('3.0.0');
  });
});

describe('views of one storage', () => {
  it('serves an Event of events.k8s.io in core/v1, and selects it by its involved object', async () => {
    const event = {
      metadata: { name: 'e', namespace: 'rules' },
      eventTime: '2024-01-01T00:00:00.000000Z',
      regarding: { kind: 'ConfigMap', namespace: 'rules', name: 'taken' },
      reportingController: 'example.com/c',
      reportingInstance: 'i',
      action: 'Act',
      reason: 'Why',
      note: 'What',
      type: 'Normal',
    };
    const created = await client.create('/apis/events.k8s.io/v1/namespaces/rules/events', event);
    expect(created).toMatchObject({ status: 201, body: event });
    expect(created.body.deprecatedFirstTimestamp).toBeNull();
    expect(created.body.metadata.managedFields[0].fieldsV1).not.toHaveProperty('f:deprecatedFirstTimestamp');
    const listed = await client.get('/api/v1/namespaces/rules/events?fieldSelector=involvedObject.name%3Dtaken');
    expect(listed.body.items).toMatchObject([
      { involvedObject: event.regarding, reportingComponent: 'example.com/c', message: 'What', source: {} },
    ]);
    const again = await client.get('/apis/events.k8s.io/v1/namespaces/rules/events/e');
    expect(again.body).toEqual(created.body);
  });

  it('keeps fields that autoscaling/v1 lacks when an autoscaler is updated through it', async () => {
    const utilisation = (name: string, averageUtilization: number): object => ({
      type: 'Resource',
      resource: { name, target: { type: 'Utilization', averageUtilization } },
    });
    const selector = { matchLabels: { a: 'b' } };
    const others = [
      utilisation('memory', 70),
      {
        type: 'ContainerResource',
        containerResource: { name: 'cpu', container: 'c', target: { type: 'AverageValue', averageValue: '100m' } },
      },
      {
        type: 'Pods',
        pods: { metric: { name: 'rps', selector }, target: { type: 'AverageValue', averageValue: '5' } },
      },
      { type: 'External', external: { metric: { name: 'queue' }, target: { type: 'Value', value: '30' } } },
      {
        type: 'Object',
        object: {
          describedObject: { kind: 'Ingress', name: 'i', apiVersion: 'networking.k8s.io/v1' },
          metric: { name: 'hits' },
          target: { type: 'AverageValue', averageValue: '7' },
        },
      },
    ];
    const behavior = {
      scaleDown: { stabilizationWindowSeconds: 60, policies: [{ type: 'Pods', value: 1, periodSeconds: 9 }] },
    };
    const spec = {
      scaleTargetRef: { apiVersion: 'apps/v1', kind: 'Deployment', name: 'd' },
      maxReplicas: 3,
      metrics: [utilisation('cpu', 60), ...others],
      behavior,
    };
    const path = (version: string): string => `/apis/autoscaling/${version}/namespaces/rules/horizontalpodautoscalers`;
    await client.create(path('v2'), { metadata: { name: 'many' }, spec });
    const labelled = await client.merge(`${path('v1')}/many`, { metadata: { labels: { x: 'y' } } });
    expect(labelled.body.spec).toMatchObject({ targetCPUUtilizationPercentage: 60 });
    expect(JSON.parse(labelled.body.metadata.annotations['autoscaling.alpha.kubernetes.io/metrics'])[0]).toEqual({
      type: 'Resource',
      resource: { name: 'memory', targetAverageUtilization: 70 },
    });
    const { body } = await client.get(`${path('v2')}/many`);
    expect(body.metadata).toMatchObject({ labels: { x: 'y' } });
    expect(body.metadata).not.toHaveProperty('annotations');
    expect(body.spec.metrics).toEqual([...others, utilisation('cpu', 60)]);
    expect(body.spec.behavior).toMatchObject(behavior);
  });

  it('shows the CPU target of an autoscaler in both versions', async () => {
    const spec = {
      scaleTargetRef: { apiVersion: 'apps/v1', kind: 'Deployment', name: 'd' },
      maxReplicas: 3,
      targetCPUUtilizationPercentage: 60,
    };
    const path = (version: string): string => `/apis/autoscaling/${version}/namespaces/rules/horizontalpodautoscalers`;
    const created = await client.create(path('v1'), { metadata: { name: 'h' }, spec });
    expect(created).toMatchObject({ status: 201, body: { apiVersion: 'autoscaling/v1', spec } });
    const { body } = await client.get(`${path('v2')}/h`);
    expect(body.spec.metrics).toEqual([
      { type: 'Resource', resource: { name: 'cpu', target: { type: 'Utilization', averageUtilization: 60 } } },
    ]);
  });
});
