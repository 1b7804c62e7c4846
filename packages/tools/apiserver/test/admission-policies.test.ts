/** ValidatingAdmissionPolicies and MutatingAdmissionPolicies, tested through the API. */
import { describe, expect, it } from 'vitest';
import { configMap } from './api-client.ts';
import { serveTests } from './serve-tests.ts';

const { api, client } = await serveTests({
  tokens: { admin: { name: 'admin', groups: ['system:masters'] }, ada: { name: 'ada', groups: ['devs'] } },
  auth: 'rbac',
});

const registration = '/apis/admissionregistration.k8s.io/v1';
const configMaps = { apiGroups: [''], apiVersions: ['v1'], operations: ['*'], resources: ['configmaps'] };

let count = 0;
/** Creates a namespace with a policy that is bound only to it. */
async function withPolicy(
  spec: object,
  binding: object = {},
  type = 'validating',
): Promise<{ name: string; path: string }> {
  const name = `p${++count}`;
  const policies = `${registration}/${type}admissionpolic`;
  await client.create('/api/v1/namespaces', { metadata: { name, labels: { team: 'blue' } } });
  const matchConstraints = { resourceRules: [configMaps] };
  const policy = await client.create(`${policies}ies`, { metadata: { name }, spec: { matchConstraints, ...spec } });
  expect(policy).toMatchObject({ status: 201 });
  const matchResources = { namespaceSelector: { matchLabels: { 'kubernetes.io/metadata.name': name } } };
  const actions = type === 'validating' ? { validationActions: ['Deny'] } : {};
  const bound = await client.create(`${policies}ybindings`, {
    metadata: { name },
    spec: { policyName: name, matchResources, ...actions, ...binding },
  });
  expect(bound).toMatchObject({ status: 201 });
  return { name, path: `/api/v1/namespaces/${name}/configmaps` };
}

/** The part of the message after `denied request: `. */
const denialOf = (body: { message: string }): string => body.message.replace(/^.* denied request: /, '');

describe('a validating policy', () => {
  it('denies with its messageExpression, which can include the object', async () => {
    const { name, path } = await withPolicy({
      validations: [{ expression: "!('a' in object.data)", messageExpression: "'no ' + object.data.a", message: 'no' }],
    });
    const { status, body } = await client.create(path, configMap('x', { a: 'secret' }));
    const message = `ValidatingAdmissionPolicy '${name}' with binding '${name}' denied request: no secret`;
    expect([status, body.reason, body.message]).toEqual([422, 'Invalid', `configmaps "x" is forbidden: ${message}`]);
    expect(body.details.causes).toEqual([{ message }]);
    expect(await client.create(path, configMap('x', { b: '' }))).toMatchObject({ status: 201 });
  });

  it.each([
    { reason: 'Forbidden', code: 403 },
    { reason: 'RequestEntityTooLarge', code: 413 },
  ])('returns $code for the reason $reason', async ({ reason, code }) => {
    const { path } = await withPolicy({ validations: [{ expression: 'false', reason }] });
    expect(await client.create(path, configMap('x'))).toMatchObject({ status: code, body: { reason } });
  });

  it('validates updates and deletes, and sees oldObject', async () => {
    const { path } = await withPolicy({
      variables: [
        { name: 'was', expression: "oldObject == null ? '' : oldObject.data.a" },
        { name: 'isKept', expression: "variables.was != 'keep'" },
      ],
      validations: [{ expression: 'variables.isKept', messageExpression: "request.operation + ' ' + variables.was" }],
    });
    await client.create(path, configMap('x', { a: 'keep' }));
    const changed = await client.merge(`${path}/x`, { data: { b: 'c' } });
    const deleted = await client.delete(`${path}/x`);
    expect([denialOf(changed.body), denialOf(deleted.body)]).toEqual(['UPDATE keep', 'DELETE keep']);
    expect(await client.delete(path)).toMatchObject({ status: 422 });
  });

  it('gets no request.name for a deletecollection', async () => {
    const { name, path } = await withPolicy({
      validations: [{ expression: "request.operation != 'DELETE' || has(request.name)", message: 'nameless' }],
    });
    await client.create(path, configMap('x'));
    const { body } = await client.delete(path);
    const by = `ValidatingAdmissionPolicy '${name}' with binding '${name}'`;
    expect(body.message).toBe(`configmaps "Unknown" is forbidden: ${by} denied request: nameless`);
    expect(await client.delete(`${path}/x`)).toMatchObject({ status: 200 });
  });

  it('validates a no-op apply', async () => {
    const { name, path } = await withPolicy({ validations: [{ expression: "object.data.a != 'old'" }] });
    const binding = `${registration}/validatingadmissionpolicybindings/${name}`;
    const { body: bound } = await client.get(binding);
    const apply = (): ReturnType<typeof client.send> =>
      client.send('PATCH', `${path}/x?fieldManager=m`, {
        body: configMap('x', { a: 'old' }),
        headers: { 'content-type': 'application/apply-patch+yaml' },
      });
    await client.delete(binding);
    expect([(await apply()).status, (await apply()).status]).toEqual([201, 200]);
    await client.create(binding.slice(0, binding.lastIndexOf('/')), { metadata: { name }, spec: bound.spec });
    expect(await apply()).toMatchObject({ status: 422 });
  });

  it('warns instead with validationActions Warn', async () => {
    const { path } = await withPolicy(
      { validations: [{ expression: 'false' }] },
      { validationActions: ['Warn', 'Audit'] },
    );
    const { status, headers } = await client.create(path, configMap('x'));
    expect([status, headers['warning']]).toEqual([201, expect.stringContaining('failed expression: false')]);
  });

  it.each([
    { failurePolicy: 'Fail', status: 422 },
    { failurePolicy: 'Ignore', status: 201 },
  ])('that fails to evaluate applies its failurePolicy $failurePolicy', async ({ failurePolicy, status }) => {
    const { path } = await withPolicy({ failurePolicy, validations: [{ expression: 'object.data.a == "1"' }] });
    expect(await client.create(path, configMap('x', { b: '' }))).toMatchObject({ status });
  });

  it('sees namespaceObject and can use the authorizer', async () => {
    const mayAdmin = "authorizer.group('').resource('nodes').check('delete').allowed()";
    const { path } = await withPolicy({
      validations: [
        { expression: `namespaceObject.metadata.labels.team == 'blue' && ${mayAdmin}`, message: 'not you' },
      ],
    });
    await client.create('/apis/rbac.authorization.k8s.io/v1/clusterrolebindings', {
      metadata: { name: 'ada' },
      roleRef: { apiGroup: 'rbac.authorization.k8s.io', kind: 'ClusterRole', name: 'edit' },
      subjects: [{ kind: 'User', name: 'ada' }],
    });
    expect(await client.create(path, configMap('x'))).toMatchObject({ status: 201 });
    const rejected = await client.create(path, configMap('y'), { token: api.token('ada') });
    expect(denialOf(rejected.body)).toBe('not you');
  });

  it('is skipped when a match condition is false', async () => {
    const { path } = await withPolicy({
      matchConditions: [{ name: 'others', expression: "request.userInfo.username != 'admin'" }],
      validations: [{ expression: 'false' }],
    });
    expect(await client.create(path, configMap('x'))).toMatchObject({ status: 201 });
  });

  it('fails when it exceeds the cost limit', async () => {
    const { path } = await withPolicy({
      validations: [{ expression: 'lists.range(100000).all(i, lists.range(100000).all(j, i + j >= 0))' }],
    });
    const { body } = await client.create(path, configMap('x'));
    expect(denialOf(body)).toContain('actual cost limit exceeded');
  });
});

it('the status of a policy reports expressions that fail type checking', async () => {
  const name = 'typed';
  const rule = { ...configMaps, apiGroups: ['apps'], resources: ['deployments'] };
  const validations = [
    { expression: 'object.spec.replicas > 1 && object.metadata.labels.a == "b"' },
    {
      expression: 'variables.spec.replicaz > 1',
      messageExpression: "'r ' + object.spec.replicas.foo",
    },
  ];
  const variables = [{ name: 'spec', expression: 'object.spec' }];
  const policies = `${registration}/validatingadmissionpolicies`;
  const spec = { matchConstraints: { resourceRules: [rule] }, variables, validations };
  await client.create(policies, { metadata: { name }, spec });
  const { body } = await client.get(`${policies}/${name}`);
  const about = (problem: string): unknown =>
    expect.stringContaining(`apps/v1, Kind=Deployment: ERROR: <input>:1:${problem}`);
  expect(body.status).toEqual({
    observedGeneration: 1,
    typeChecking: {
      expressionWarnings: [
        { fieldRef: 'spec.validations[1].expression', warning: about("15: undefined field 'replicaz'") },
        {
          fieldRef: 'spec.validations[1].messageExpression',
          warning: about("28: type 'int' does not support field selection"),
        },
      ],
    },
  });
});

describe('parameters', () => {
  const spec = {
    paramKind: { apiVersion: 'v1', kind: 'ConfigMap' },
    matchConstraints: { resourceRules: [{ ...configMaps, resources: ['secrets'] }] },
    validations: [
      { expression: 'size(object.data) <= int(params.data.most)', messageExpression: "'at most ' + params.data.most" },
    ],
  };
  const secret = { metadata: { name: 's' }, data: { a: '', b: '' } };
  const create = async (paramRef: object, given: Record<string, string>[]) => {
    const { name, path } = await withPolicy(spec, { paramRef: { parameterNotFoundAction: 'Deny', ...paramRef } });
    for (const [index, data] of given.entries()) {
      await client.create(path, configMap(`m${index}`, data, { labels: { limits: 'yes' } }));
    }
    return client.create(`/api/v1/namespaces/${name}/secrets`, secret);
  };

  it('are looked up by name in the namespace', async () => {
    expect(denialOf((await create({ name: 'm0' }, [{ most: '1' }])).body)).toBe('at most 1');
  });

  it('that a selector matches must all pass', async () => {
    const selector = { matchLabels: { limits: 'yes' } };
    expect(denialOf((await create({ selector }, [{ most: '5' }, { most: '0' }])).body)).toBe('at most 0');
    expect(await create({ selector }, [{ most: '5' }, { most: '2' }])).toMatchObject({ status: 201 });
  });

  it('that are missing deny or allow the request, by parameterNotFoundAction', async () => {
    const { body } = await create({ name: 'none' }, []);
    const problem = 'no params found for policy binding with `Deny` parameterNotFoundAction';
    expect(denialOf(body)).toBe(`failed to configure binding: ${problem}`);
    expect(await create({ name: 'none', parameterNotFoundAction: 'Allow' }, [])).toMatchObject({ status: 201 });
  });
});

describe('a mutating policy', () => {
  const changing = (mutation: object, spec: object = {}): ReturnType<typeof withPolicy> =>
    withPolicy({ reinvocationPolicy: 'Never', mutations: [mutation], ...spec }, {}, 'mutating');
  const configuration = (expression: string): object => ({
    patchType: 'ApplyConfiguration',
    applyConfiguration: { expression },
  });
  const jsonPatch = (expression: string): object => ({ patchType: 'JSONPatch', jsonPatch: { expression } });

  it('merges an apply configuration into the object, without a field manager', async () => {
    const labels = "Object.metadata{labels: {'a': 'b', 'by': variables.who}}";
    const { path } = await changing(configuration(`Object{metadata: ${labels}, data: {'n': 'x'}}`), {
      variables: [{ name: 'who', expression: 'request.userInfo.username' }],
    });
    const { status, body } = await client.create(path, configMap('x', { m: 'y' }, { labels: { a: 'c', own: 'yes' } }));
    expect([status, body.metadata.labels, body.data]).toEqual([
      201,
      { a: 'b', by: 'admin', own: 'yes' },
      { m: 'y', n: 'x' },
    ]);
    expect(JSON.stringify(body.metadata.managedFields)).not.toContain('f:by');
    expect((await client.merge(`${path}/x`, { data: { n: 'z' } })).body.data.n).toBe('x');
  });

  it('adds a container to a pod, which is then defaulted', async () => {
    const container =
      "Object.spec.containers{name: 'proxy', image: 'proxy:1', ports: [Object.spec.containers.ports{containerPort: 80}]}";
    const { name } = await changing(configuration(`Object{spec: Object.spec{containers: [${container}]}}`), {
      matchConstraints: { resourceRules: [{ ...configMaps, operations: ['CREATE'], resources: ['pods'] }] },
      matchConditions: [{ name: 'once', expression: "!object.spec.containers.exists(c, c.name == 'proxy')" }],
    });
    const pod = { metadata: { name: 'x' }, spec: { containers: [{ name: 'app', image: 'app' }] } };
    const { body } = await client.create(`/api/v1/namespaces/${name}/pods`, pod);
    expect(body.spec.containers).toMatchObject([
      { name: 'app' },
      { name: 'proxy', imagePullPolicy: 'IfNotPresent', ports: [{ containerPort: 80, protocol: 'TCP' }] },
    ]);
  });

  it('applies a JSON patch, unless one of its test operations fails', async () => {
    const test = "JSONPatch{op: 'test', path: '/data/mode', value: 'auto'}";
    const add = "JSONPatch{op: 'add', path: '/metadata/labels/' + jsonpatch.escapeKey('a/b'), value: 'c'}";
    const { path } = await changing(jsonPatch(`[${test}, ${add}]`));
    const labelled = async (name: string, mode: string): Promise<object> =>
      (await client.create(path, configMap(name, { mode }, { labels: { own: 'yes' } }))).body.metadata.labels;
    expect(await labelled('x', 'auto')).toEqual({ own: 'yes', 'a/b': 'c' });
    expect(await labelled('y', 'manual')).toEqual({ own: 'yes' });
  });

  it('mutates a request to /scale', async () => {
    const rules = (resource: string): object => ({
      matchConstraints: { resourceRules: [{ ...configMaps, apiGroups: ['apps'], resources: [resource] }] },
    });
    const { name } = await changing(
      configuration('Object{spec: Object.spec{replicas: object.spec.replicas > 3 ? 3 : object.spec.replicas}}'),
      rules('deployments/scale'),
    );
    const path = `/apis/apps/v1/namespaces/${name}/deployments`;
    const template = { metadata: { labels: { a: 'b' } }, spec: { containers: [{ name: 'c', image: 'i' }] } };
    await client.create(path, { metadata: { name: 'd' }, spec: { selector: { matchLabels: { a: 'b' } }, template } });
    expect((await client.merge(`${path}/d/scale`, { spec: { replicas: 9 } })).body.spec.replicas).toBe(3);
  });

  it('is reinvoked with IfNeeded when a later policy has changed the object', async () => {
    const count = "object.?metadata.?annotations.?seen.orValue('') + string(size(object.?data.orValue({})))";
    const seen = configuration(`Object{metadata: Object.metadata{annotations: {'seen': ${count}}}}`);
    const { name, path } = await changing(seen, { reinvocationPolicy: 'IfNeeded' });
    const later = `${name}-later`;
    const policies = `${registration}/mutatingadmissionpolic`;
    const matchConstraints = {
      resourceRules: [configMaps],
      namespaceSelector: { matchLabels: { 'kubernetes.io/metadata.name': name } },
    };
    const mutations = [configuration("Object{data: {'more': ''}}")];
    const spec = { matchConstraints, mutations, reinvocationPolicy: 'Never' };
    await client.create(`${policies}ies`, { metadata: { name: later }, spec });
    await client.create(`${policies}ybindings`, { metadata: { name: later }, spec: { policyName: later } });
    expect((await client.create(path, configMap('x', { a: '' }))).body.metadata.annotations.seen).toBe('12');
  });

  it.each([
    {
      why: 'a field that the kind lacks',
      expression: 'Object{spec: Object.spec{a: 1}}',
      problem:
        'error applying patch: failed to convert patch object to typed object: .spec: field not declared in schema',
    },
    {
      why: 'a part that would be replaced as a whole',
      expression: "Object{metadata: Object.metadata{ownerReferences: [Object.metadata.ownerReferences{uid: 'u'}]}}",
      problem:
        'error applying patch: invalid ApplyConfiguration: may not mutate atomic arrays, maps or structs: .metadata.ownerReferences[0]',
    },
    {
      why: 'the type of another field',
      expression: 'Object{metadata: Object.meta{}}',
      problem:
        'type mismatch: unexpected type name "Object.meta", expected "Object.metadata", which matches field name path from root Object type',
    },
  ])('denies the request when it sets $why', async ({ expression, problem }) => {
    const { name, path } = await changing(configuration(expression));
    const message = `policy '${name}' with binding '${name}' denied request: ${problem}`;
    expect(await client.create(path, configMap('x'))).toMatchObject({
      status: 403,
      body: { reason: 'Invalid', message, details: { causes: [{ message }] } },
    });
  });
});

it.each([
  'string(Object{})',
  'Object{} == Object{metadata: Object.metadata{}} ? Object{} : Object{data: {1: 2}}',
  "Object{data: {'a': b'x', 'b': 1u}}",
  "Object{data: dyn([timestamp('2020-01-01T00:00:00Z'), duration('1s'), type(1), 1.0 / 0.0])}",
  'dyn(Object{}).spec',
  "'%s %s'.format([Object{}, [Object{}]]) == '' ? Object{} : Object{}",
  "Object{metadata: Object.metadata{labels: {'__proto__': 'x'}, name: 'other', uid: 'u'}}",
  'Object{kind: "Secret", apiVersion: "v2"}',
  '{Object{}: 1}.size() > 0 ? Object{} : Object{}',
])('unusual configurations are rejected or merged, and never cause a 500: %s', async (expression) => {
  const name = `odd${++count}`;
  const policies = `${registration}/mutatingadmissionpolic`;
  const matchConstraints = { resourceRules: [{ ...configMaps, resourceNames: [name] }] };
  const mutations = [{ patchType: 'ApplyConfiguration', applyConfiguration: { expression } }];
  const spec = { matchConstraints, mutations, reinvocationPolicy: 'IfNeeded' };
  const { status } = await client.create(`${policies}ies`, { metadata: { name }, spec });
  expect([201, 422]).toContain(status);
  await client.create(`${policies}ybindings`, { metadata: { name }, spec: { policyName: name } });
  const response = await client.create('/api/v1/namespaces/default/configmaps', configMap(name, { a: 'b' }));
  expect([201, 400, 403, 422]).toContain(response.status);
  expect(['ConfigMap', 'Status']).toContain(response.body.kind);
});
