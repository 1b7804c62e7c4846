/** RBAC authorization with `auth: 'rbac'`. */
import { beforeAll, describe, expect, it } from 'vitest';
import type { ApiResponse } from './api-client.ts';
import { serveTests } from './serve-tests.ts';

const rbac = '/apis/rbac.authorization.k8s.io/v1';
const { api, client } = await serveTests({
  auth: 'rbac',
  tokens: {
    admin: { name: 'admin', groups: ['system:masters'] },
    ann: { name: 'ann', groups: ['editors'] },
    bob: { name: 'bob' },
    cas: { name: 'cas' },
    node: { name: 'system:node:one', groups: ['system:nodes'] },
  },
});

interface Rule {
  readonly apiGroups?: string[];
  readonly resources?: string[];
  readonly verbs: string[];
  readonly resourceNames?: string[];
}

const bind = (namespace: string, kind: string, role: string, subject: object): Promise<ApiResponse> =>
  client.create(`${rbac}/namespaces/${namespace}/rolebindings`, {
    metadata: { generateName: 'b-' },
    roleRef: { apiGroup: 'rbac.authorization.k8s.io', kind, name: role },
    subjects: [subject],
  });
const user = (name: string): object => ({ kind: 'User', name });
const as = (token: string, method: string, path: string, body?: unknown, headers = {}): Promise<ApiResponse> =>
  client.send(method, path, { token, headers, ...(body === undefined ? {} : { body }) });

/** A namespace in which bob has these rules. */
async function grantBob(namespace: string, ...rules: Rule[]): Promise<void> {
  await client.create('/api/v1/namespaces', { metadata: { name: namespace } });
  const role = { metadata: { name: 'r' }, rules: rules.map((rule) => ({ apiGroups: [''], ...rule })) };
  await client.create(`${rbac}/namespaces/${namespace}/roles`, role);
  await bind(namespace, 'Role', 'r', user('bob'));
}

describe('requests', () => {
  const here = '/api/v1/namespaces/requests';
  beforeAll(() =>
    grantBob(
      'requests',
      { resources: ['pods', 'pods/log'], verbs: ['get', 'list'] },
      { resources: ['configmaps'], resourceNames: ['mine'], verbs: ['get', 'list', 'watch'] },
      { resources: ['*/status'], verbs: ['get'] },
    ),
  );

  it.each([
    { path: `${here}/pods`, status: 200 },
    { path: `${here}/pods/x/log`, status: 404, why: 'permitted, but the pod does not exist' },
    { path: `${here}/pods/x/exec`, status: 403 },
    { path: `${here}/services/x/status`, status: 404 },
    { path: '/api/v1/pods', status: 403, why: 'a Role applies only in its namespace' },
    { path: '/api/v1/namespaces/default/pods', status: 403 },
    { path: `${here}/configmaps/mine`, status: 404 },
    { path: `${here}/configmaps/other`, status: 403 },
    { path: `${here}/configmaps`, status: 403 },
    { path: `${here}/configmaps?fieldSelector=metadata.name%3Dmine`, status: 200, why: 'a list of one named object' },
    { path: '/apis', status: 200, why: 'every user may discover' },
    { path: '/metrics', status: 403 },
  ])('bob gets $status for $path', async ({ path, status }) => {
    expect((await as('bob', 'GET', path)).status).toBe(status);
  });

  it('that create the named object also need the create permission', async () => {
    const named = (name: string): object => ({ apiVersion: 'v1', kind: 'ConfigMap', metadata: { name } });
    const apply = (name: string): Promise<ApiResponse> => {
      const type = { 'content-type': 'application/apply-patch+yaml' };
      return as('bob', 'PATCH', `/api/v1/namespaces/applies/configmaps/${name}?fieldManager=bob`, named(name), type);
    };
    await grantBob(
      'applies',
      { resources: ['configmaps'], verbs: ['patch'] },
      { resources: ['configmaps'], resourceNames: ['mine'], verbs: ['create'] },
    );
    await client.create('/api/v1/namespaces/applies/configmaps', named('there'));
    expect([(await apply('mine')).status, (await apply('there')).status]).toEqual([201, 200]);
    expect(await apply('new')).toMatchObject({
      status: 403,
      body: { message: expect.stringContaining('configmaps "new" is forbidden: User "bob" cannot create resource') },
    });
  });

  it('reflect a change of role or binding immediately', async () => {
    const role = `${rbac}/namespaces/requests/roles/late`;
    await bind('requests', 'Role', 'late', user('cas'));
    const rejected = await as('cas', 'GET', `${here}/secrets`);
    expect(rejected.body.message).toContain(': RBAC: role.rbac.authorization.k8s.io "late" not found');
    const rules = [{ apiGroups: [''], resources: ['secrets'], verbs: ['list'] }];
    await client.create(`${rbac}/namespaces/requests/roles`, { metadata: { name: 'late' }, rules });
    expect((await as('cas', 'GET', `${here}/secrets`)).status).toBe(200);
    await client.merge(role, { rules: [] });
    expect((await as('cas', 'GET', `${here}/secrets`)).status).toBe(403);
  });

  it('reflect a restored snapshot', async () => {
    const before = api.snapshot();
    await client.delete(`${rbac}/namespaces/requests/rolebindings`);
    expect((await as('bob', 'GET', `${here}/pods`)).status).toBe(403);
    api.restore(before);
    expect((await as('bob', 'GET', `${here}/pods`)).status).toBe(200);
  });
});

describe('default roles', () => {
  it('let editors edit, but only admins manage roles', async () => {
    await client.create('/api/v1/namespaces', { metadata: { name: 'team' } });
    await bind('team', 'ClusterRole', 'edit', { kind: 'Group', name: 'editors' });
    const core = '/api/v1/namespaces/team';
    const data = { metadata: { name: 'c' } };
    expect((await as('ann', 'POST', `${core}/configmaps`, data)).status).toBe(201);
    expect((await as('ann', 'GET', '/apis/apps/v1/namespaces/team/deployments')).status).toBe(200);
    expect((await as('ann', 'GET', `${rbac}/namespaces/team/roles`)).status).toBe(403);
    expect((await as('ann', 'GET', '/api/v1/nodes')).status).toBe(403);
  });

  it('aggregate the rules of roles with their label', async () => {
    const labels = { 'rbac.authorization.k8s.io/aggregate-to-view': 'true' };
    const rules = [{ apiGroups: ['example.com'], resources: ['webapps'], verbs: ['get'] }];
    await client.create(`${rbac}/clusterroles`, { metadata: { name: 'view-webapps', labels }, rules });
    const has = async (role: string): Promise<boolean> => {
      const { body } = await client.get(`${rbac}/clusterroles/${role}`);
      return JSON.stringify(body.rules).includes('webapps');
    };
    await expect.poll(() => has('admin'), { interval: 5 }).toBe(true);
    expect([await has('view'), await has('edit')]).toEqual([true, true]);
    await client.delete(`${rbac}/clusterroles/view-webapps`);
    await expect.poll(() => has('admin'), { interval: 5 }).toBe(false);
  });
});

describe('a node', () => {
  const core = '/api/v1/namespaces/nodes';
  beforeAll(async () => {
    await client.create('/api/v1/namespaces', { metadata: { name: 'nodes' } });
    for (const name of ['used', 'elsewhere', 'pull']) await client.create(`${core}/secrets`, { metadata: { name } });
    const pod = (nodeName: string, secretName: string): object => ({
      metadata: { generateName: 'p-' },
      spec: {
        nodeName,
        containers: [{ name: 'c', image: 'i', envFrom: [{ secretRef: { name: secretName } }] }],
        imagePullSecrets: [{ name: nodeName === 'one' ? 'pull' : 'none' }],
      },
    });
    await client.create(`${core}/pods`, pod('one', 'used'));
    await client.create(`${core}/pods`, pod('two', 'elsewhere'));
  });

  it.each([
    { path: '/api/v1/nodes', status: 200 },
    { path: `${core}/secrets/used`, status: 200 },
    { path: `${core}/secrets/pull`, status: 200 },
    { path: `${core}/secrets/elsewhere`, status: 403 },
    { path: `${core}/secrets`, status: 403 },
    { path: '/apis/apps/v1/deployments', status: 403 },
  ])('gets $status for $path', async ({ path, status }) => {
    expect((await as('node', 'GET', path)).status).toBe(status);
  });
});

describe('privilege escalation prevention', () => {
  const roles = `${rbac}/namespaces/giving/roles`;
  const bindings = `${rbac}/namespaces/giving/rolebindings`;
  const role = (rule: object): object => ({
    metadata: { generateName: 'r-' },
    rules: [{ apiGroups: [''], verbs: ['get'], ...rule }],
  });
  const binding = (kind: string, name: string): object => ({
    metadata: { generateName: 'b-' },
    roleRef: { apiGroup: 'rbac.authorization.k8s.io', kind, name },
    subjects: [user('cas')],
  });
  beforeAll(() =>
    grantBob(
      'giving',
      {
        apiGroups: ['rbac.authorization.k8s.io'],
        resources: ['roles', 'rolebindings'],
        verbs: ['create', 'patch', 'update'],
      },
      {
        apiGroups: ['rbac.authorization.k8s.io'],
        resources: ['clusterroles'],
        resourceNames: ['view'],
        verbs: ['bind'],
      },
      { resources: ['pods', '*/scale'], verbs: ['get', 'list'] },
    ),
  );

  it.each([
    { rule: { resources: ['pods'] }, status: 201 },
    { rule: { resources: ['pods'], resourceNames: ['a'] }, status: 201 },
    { rule: { resources: ['replicationcontrollers/scale'] }, status: 201 },
    { rule: { resources: ['pods/log'] }, status: 403 },
    { rule: { resources: ['*'] }, status: 403 },
  ])('bob grants only permissions that he has: $rule is $status', async ({ rule, status }) => {
    expect((await as('bob', 'POST', roles, role(rule))).status).toBe(status);
  });

  it('the error lists each missing permission once', async () => {
    const { body } = await as('bob', 'POST', roles, role({ resources: ['pods', 'secrets'], verbs: ['get', 'delete'] }));
    expect(body.message.split('\n').slice(1)).toEqual([
      '{APIGroups:[""], Resources:["pods"], Verbs:["delete"]}',
      '{APIGroups:[""], Resources:["secrets"], Verbs:["get" "delete"]}',
    ]);
  });

  it.each([
    { kind: 'Role', name: 'r', status: 201, why: 'he has all of it' },
    { kind: 'ClusterRole', name: 'view', status: 201, why: 'he may bind this one' },
    { kind: 'ClusterRole', name: 'edit', status: 403 },
    { kind: 'Role', name: 'missing', status: 404 },
  ])('bob binds others to $kind $name: $status', async ({ kind, name, status }) => {
    expect((await as('bob', 'POST', bindings, binding(kind, name))).status).toBe(status);
  });

  it('PUT creates a missing role, within the permissions of its writer', async () => {
    const put = (name: string, resource: string): Promise<ApiResponse> =>
      as('bob', 'PUT', `${roles}/${name}`, { ...role({ resources: [resource] }), metadata: { name } });
    expect([(await put('put', 'pods')).status, (await put('wide', 'secrets')).status]).toEqual([201, 403]);
  });

  it('a patch cannot escalate a role beyond the permissions of its writer', async () => {
    const headers = { 'content-type': 'application/merge-patch+json' };
    const wider = { rules: [{ apiGroups: [''], resources: ['secrets'], verbs: ['get'] }] };
    expect((await as('bob', 'PATCH', `${roles}/r`, wider, headers)).status).toBe(403);
    expect((await as('bob', 'PATCH', `${roles}/r`, { metadata: { finalizers: ['a.b/c'] } }, headers)).status).toBe(200);
    await client.merge(`${roles}/r`, { metadata: { finalizers: [] } });
  });
});

describe('access reviews', () => {
  beforeAll(() => grantBob('asking', { resources: ['pods'], verbs: ['get'] }));
  const reviews = '/apis/authorization.k8s.io/v1';

  it('report the binding that allows the request', async () => {
    const resourceAttributes = { namespace: 'asking', verb: 'get', resource: 'pods' };
    const { body } = await client.create(`${reviews}/subjectaccessreviews`, {
      spec: { user: 'bob', resourceAttributes },
    });
    expect(body.status).toEqual({
      allowed: true,
      reason: expect.stringMatching(/^RBAC: allowed by RoleBinding "b-.{5}\/asking" of Role "r" to User "bob"$/),
    });
  });

  it('list all that a user may do in a namespace', async () => {
    const { body } = await as('bob', 'POST', `${reviews}/selfsubjectrulesreviews`, { spec: { namespace: 'asking' } });
    expect(body.status.incomplete).toBe(false);
    expect(body.status.resourceRules).toContainEqual({ verbs: ['get'], apiGroups: [''], resources: ['pods'] });
    expect(body.status.resourceRules).toHaveLength(3);
  });
});

describe('impersonation', () => {
  const whoAmI = (headers: object): Promise<ApiResponse> =>
    as('cas', 'POST', '/apis/authentication.k8s.io/v1/selfsubjectreviews', {}, headers);

  it.each([
    { verbs: ['impersonate'], apiGroups: [''], resources: ['users'], resourceNames: ['bob'], on: [] },
    {
      verbs: ['impersonate:user-info'],
      apiGroups: ['authentication.k8s.io'],
      resources: ['users'],
      resourceNames: ['bob'],
      on: [
        {
          verbs: ['impersonate-on:user-info:create'],
          apiGroups: ['authentication.k8s.io'],
          resources: ['selfsubjectreviews'],
        },
      ],
    },
  ])('$verbs lets cas impersonate bob and no other user', async ({ on, ...rule }) => {
    const name = 'be-bob';
    await client.create(`${rbac}/clusterroles`, { metadata: { name }, rules: [rule, ...on] });
    const roleRef = { apiGroup: 'rbac.authorization.k8s.io', kind: 'ClusterRole', name };
    await client.create(`${rbac}/clusterrolebindings`, { metadata: { name }, roleRef, subjects: [user('cas')] });
    const bob = await whoAmI({ 'impersonate-user': 'bob' });
    const admin = await whoAmI({ 'impersonate-user': 'bob', 'impersonate-group': 'system:masters' });
    await client.delete(`${rbac}/clusterroles/${name}`);
    await client.delete(`${rbac}/clusterrolebindings/${name}`);
    expect(bob.body.status.userInfo).toEqual({ username: 'bob', groups: ['system:authenticated'] });
    expect(admin.status).toBe(403);
  });
});
