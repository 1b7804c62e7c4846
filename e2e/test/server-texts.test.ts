/**
 * Provokes each text of the API server that k8sop parses, and checks what k8sop makes of it. `npm run test:release -- versions` runs this
 * file on each version, so a rewording shows in one run.
 */
/* oxlint-disable vitest/no-standalone-expect, vitest/valid-title -- `reads` declares the tests */
import * as kinds from '@k8sop/builders/kinds';
import { Operator } from '@k8sop/operator';
import { HttpKubeClient, type KubeObject, type ResourceKind, type StatusError } from '@k8sop/runtime';
import { afterAll, beforeAll, expect, it, onTestFinished, vi } from 'vitest';
import { forbiddenVerb } from '../../packages/internal/leader-election/src/raft/bootstrap/rbac-advice.ts';
import { partsOf } from '../../packages/internal/operator-core/src/operator-settings.ts';
import { serverDryRun } from '../../packages/internal/operator-tools/src/plan/input/server-dry-run.ts';
import { serveWebhooksLocally } from '../../packages/internal/webhooks/src/server/local-webhooks.ts';
import { freePorts } from '../../packages/raft-grpc/test/free-ports.ts';
import * as serverTexts from '../../packages/runtime/src/client/server-texts.ts';
import { isDenied } from '../../packages/runtime/src/client/status-error.ts';
import { isImmutable } from '../../packages/runtime/src/controller/child-deletion/child-replacement.ts';
import { assertAcceptedAsNew } from '../../packages/runtime/src/controller/child-deletion/successor-check.ts';
import { isOwnerChangeForbidden } from '../../packages/runtime/src/controller/ownership/ownership-errors.ts';
import { isPermanentlyInvalid } from '../../packages/runtime/src/controller/reconcile-state/reconcile-outcome.ts';
import { hintFor } from '../../packages/runtime/src/controller/report/failure-hints.ts';
import { fieldConflicts, isApplied } from '../../packages/runtime/src/write/field-conflicts.ts';
import { ControlPlane } from '../harness/control-plane.ts';
import { isKubernetesBefore } from '../harness/kubernetes-version.ts';

const patterns = { ...serverTexts };
type Text = keyof typeof patterns;

const notProvoked: Partial<Record<Text, string>> = {
  noDryRun: 'only a webhook that was configured before 1.22 can have side effects',
  storageOutage: "these are the errors of Go's libraries, and which of them a request meets is a race",
};
const provoked = new Set<Text>();

const { ConfigMap, Job, Namespace, Secret, Service } = kinds;
const signal = AbortSignal.timeout(600_000);
const write = { fieldManager: 'test', signal };
const namespace = 'default';
const Thing = { apiVersion: 'example.com/v1', kind: 'Thing', plural: 'things', namespaced: true };
const declarations = { kind: Thing, owns: [], watches: [] };
const reason = 'backups need a bucket when the storage class of the database is local-disk';
const rbac = 'rbac.authorization.k8s.io';
const labels = { app: 'a' };
const podOf = (image: string, more = {}) => ({ containers: [{ name: 'a', image }], ...more });
const jobOf = (image: string) => ({ spec: { template: { spec: podOf(image, { restartPolicy: 'Never' }) } } });

let plane: ControlPlane;
let admin: HttpKubeClient;
/** May create and patch ConfigMaps and Roles, and patch Secrets. */
let user: HttpKubeClient;
let userToken: string;

function authOf(token: string) {
  const { url: server, ca } = plane.access;
  const credentials = { server, tls: { ca }, headers: { authorization: `Bearer ${token}` } };
  return { credentials: async () => credentials, refresh: async () => false };
}

function manifest({ apiVersion, kind, namespaced }: ResourceKind, name: string, content: object = {}): KubeObject {
  return {
    apiVersion,
    kind,
    ...content,
    metadata: { name, ...(namespaced && { namespace }), ...Object(content).metadata },
  };
}

async function apply(kind: ResourceKind, name: string, content?: object, client = admin): Promise<KubeObject> {
  return (await client.apply(kind, manifest(kind, name, content), write)).object;
}

async function create(kind: ResourceKind, name: string, content?: object, client = admin): Promise<KubeObject> {
  return (await client.create(kind, manifest(kind, name, content), write)).object;
}

const eventually = <T>(check: () => Promise<T>): Promise<T> => vi.waitFor(check, { timeout: 30_000, interval: 100 });

/** A test of `texts`. Its `rejection` sends a request until the server's caches have caught up, and it fails with each of those texts. */
function reads(
  texts: readonly Text[],
  behaviour: string,
  test: (rejection: (request: () => Promise<unknown>) => Promise<StatusError>) => Promise<void>,
  { skip = false } = {},
): void {
  for (const text of texts) provoked.add(text);
  const rejection = (request: () => Promise<unknown>): Promise<StatusError> =>
    eventually(async () => {
      const error = await request().then(
        () => expect.unreachable('the server has accepted the request'),
        (thrown: StatusError) => thrown,
      );
      for (const text of texts) expect(error.message).toMatch(new RegExp(patterns[text]));
      return error;
    });
  it(behaviour, { skip }, () => test(rejection));
}

/** What `k8sop plan --server-dry-run` makes of a user's request. That user may not impersonate the operator. */
async function dryRun(kind: ResourceKind, object: KubeObject) {
  const send = serverDryRun(authOf(userToken), { namespace, name: 'operator' } as never, signal);
  const [result] = await send([{ verb: 'apply', kind, args: [object], options: { fieldManager: 'test' } as never }]);
  return result;
}

function defineCrd(kind: ResourceKind, versions: readonly string[], properties: object): Promise<KubeObject> {
  const openAPIV3Schema = { type: 'object', properties };
  const version = { served: true, subresources: { status: {} }, schema: { openAPIV3Schema } };
  const spec = {
    group: 'example.com',
    scope: 'Namespaced',
    names: { kind: kind.kind, plural: kind.plural },
    versions: versions.map((name, index) => ({ ...version, name, storage: index === 0 })),
  };
  return apply(kinds.CustomResourceDefinition, `${kind.plural}.example.com`, { spec });
}

function bind(name: string, role: string, account: string): Promise<KubeObject> {
  const subjects = [{ kind: 'ServiceAccount', name: account, namespace }];
  return apply(kinds.ClusterRoleBinding, name, {
    roleRef: { apiGroup: rbac, kind: 'ClusterRole', name: role },
    subjects,
  });
}

async function tokenOf(name: string): Promise<string> {
  await apply(kinds.ServiceAccount, name);
  const body = {
    apiVersion: 'authentication.k8s.io/v1',
    kind: 'TokenRequest',
    metadata: { name, namespace },
    spec: {},
  };
  const { object } = await admin.create(kinds.ServiceAccount, body as never, { ...write, subresource: 'token' });
  return Object(object).status.token;
}

beforeAll(async () => {
  const admissionPlugins = ['OwnerReferencesPermissionEnforcement'];
  plane = await ControlPlane.start(signal, { controllers: false, admissionPlugins });
  admin = new HttpKubeClient({ auth: authOf(plane.access.token) });
  await eventually(() => apply(kinds.ServiceAccount, 'default'));
  const rules = [
    { apiGroups: ['', rbac], resources: ['configmaps', 'roles'], verbs: ['create', 'patch'] },
    { apiGroups: [''], resources: ['secrets'], verbs: ['patch'] },
  ];
  await apply(kinds.ClusterRole, 'user', { rules });
  await bind('user', 'user', 'user');
  userToken = await tokenOf('user');
  user = new HttpKubeClient({ auth: authOf(userToken) });
  const strings = { type: 'object', properties: { bucket: { type: 'string' }, zone: { type: 'string' } } };
  const spec = { ...strings, 'x-kubernetes-validations': [{ rule: 'has(self.bucket)', message: reason }] };
  await defineCrd(Thing, ['v1'], { spec, status: { ...strings, minProperties: 2 } });
  await eventually(() => apply(Thing, 'stored', { spec: { bucket: 'a' } }));
  await eventually(() => apply(ConfigMap, 'allowed', {}, user));
}, 180_000);

afterAll(async () => {
  for (const resource of [admin, user, plane]) await resource[Symbol.asyncDispose]();
});

reads(['forbidden'], 'names the permission that RBAC has forbidden', async (rejection) => {
  const error = await rejection(() => create(Job, 'a', jobOf('a:1'), user));
  expect(hintFor(error, declarations)).toContain('to let the operator create jobs');
  expect(forbiddenVerb(error)).toBe('create');
});

reads(['forbidden'], 'sends a dry run as the user who may not impersonate the operator', async () => {
  expect(await dryRun(ConfigMap, manifest(ConfigMap, 'planned'))).toMatchObject({ outcome: 'accepted', asUser: true });
});

reads(['forbiddenWithoutReason'], 'names the permission to create that an apply lacks', async () => {
  const error = await apply(Secret, 'new', {}, user).catch((thrown) => thrown);
  expect(hintFor(error, declarations)).toContain('to let the operator create secrets');
});

reads(['missingRole'], 'advises no declaration while a bound role is missing', async (rejection) => {
  await bind('early', 'absent', 'early');
  await using early = new HttpKubeClient({ auth: authOf(await tokenOf('early')) });
  expect(hintFor(await rejection(() => create(Job, 'a', jobOf('a:1'), early)), declarations)).toBeUndefined();
});

reads(['escalation'], 'explains that a role grants more than the operator holds', async (rejection) => {
  const content = { rules: [{ apiGroups: [''], resources: ['pods'], verbs: ['get'] }] };
  expect(hintFor(await rejection(() => create(kinds.Role, 'wide', content, user)), declarations)).toContain('escalate');
  expect(await dryRun(kinds.Role, manifest(kinds.Role, 'wide', content))).toMatchObject({ outcome: 'unchecked' });
});

const owner = { apiVersion: 'v1', kind: 'ConfigMap', name: 'allowed', uid: 'a' };

reads(['ownerChange'], 'recognizes a change of owners that needs the permission to delete', async (rejection) => {
  await apply(ConfigMap, 'adopted');
  const error = await rejection(() => apply(ConfigMap, 'adopted', { metadata: { ownerReferences: [owner] } }, user));
  expect(isOwnerChangeForbidden(error)).toBe(true);
});

reads(['blockedOwnerDeletion'], "blames a user's permissions for a blocking owner reference", async (rejection) => {
  const content = { metadata: { ownerReferences: [{ ...owner, blockOwnerDeletion: true }] } };
  await rejection(() => create(ConfigMap, 'blocking', content, user));
  expect(await dryRun(ConfigMap, manifest(ConfigMap, 'blocking', content))).toMatchObject({ outcome: 'unchecked' });
});

const configMaps = [{ apiGroups: [''], apiVersions: ['v1'], operations: ['CREATE'], resources: ['configmaps'] }];
const gated = (gate: string) => ({ metadata: { labels: { gate } } });

reads(
  ['denied'],
  'tells the denial of a policy from an invalid manifest',
  async (rejection) => {
    const matchConstraints = { resourceRules: configMaps, objectSelector: { matchLabels: { gate: 'policy' } } };
    await apply(kinds.ValidatingAdmissionPolicy, 'never', {
      spec: { matchConstraints, validations: [{ expression: 'false' }] },
    });
    await apply(kinds.ValidatingAdmissionPolicyBinding, 'never', {
      spec: { policyName: 'never', validationActions: ['Deny'] },
    });
    const object = manifest(ConfigMap, 'denied', gated('policy'));
    const error = await rejection(() => admin.create(ConfigMap, object, { ...write, dryRun: true }));
    expect([isDenied(error), isPermanentlyInvalid(error)]).toEqual([true, false]);
  },
  { skip: isKubernetesBefore('1.30') },
);

reads(
  ['denied'],
  'tells the denial of a webhook from an invalid manifest',
  async (rejection) => {
    const operator = Operator.for(ConfigMap).validate(ConfigMap, { on: ['CREATE'], labels: 'gate=webhook' }, () => ({
      message: 'no',
    }));
    const specs = partsOf(operator).controllers.map(({ spec }) => spec);
    const webhooks = await serveWebhooksLocally(specs, { namespace: 'operator' });
    onTestFinished(() => webhooks[Symbol.asyncDispose]());
    await apply(kinds.ValidatingWebhookConfiguration, 'never', { ...webhooks.manifests[0], metadata: {} });
    const object = manifest(ConfigMap, 'denied', gated('webhook'));
    const error = await rejection(() => admin.create(ConfigMap, object, { ...write, dryRun: true }));
    expect([isDenied(error), isPermanentlyInvalid(error)]).toEqual([true, false]);
  },
  { skip: isKubernetesBefore('1.28') },
);

reads(['webhookFailed'], 'counts a webhook that is down as a denial of a dry run', async (rejection) => {
  const [closedPort] = await freePorts(1);
  const webhook = {
    name: 'down.example.com',
    clientConfig: { url: `https://127.0.0.1:${closedPort}` },
    rules: configMaps,
    objectSelector: { matchLabels: { gate: 'down' } },
    sideEffects: 'None',
    admissionReviewVersions: ['v1'],
  };
  await apply(kinds.ValidatingWebhookConfiguration, 'down', { webhooks: [webhook] });
  const object = manifest(ConfigMap, 'down', gated('down'));
  await rejection(() => admin.create(ConfigMap, object, { ...write, dryRun: true }));
  expect(await dryRun(ConfigMap, object)).toMatchObject({ outcome: 'denied' });
});

reads(['notFound'], 'cannot check a dry run in a namespace that an earlier write would create', async (rejection) => {
  const content = { metadata: { namespace: 'later' } };
  await rejection(() => create(ConfigMap, 'a', content));
  expect(await dryRun(ConfigMap, manifest(ConfigMap, 'a', content))).toMatchObject({ outcome: 'unchecked' });
});

reads(['terminatingNamespace'], 'finds the name of a terminating namespace', async (rejection) => {
  await apply(Namespace, 'leaving');
  await admin.delete(Namespace, { name: 'leaving' }, { signal });
  const object = manifest(ConfigMap, 'a', { metadata: { namespace: 'leaving' } });
  const { message, details } = await rejection(() => admin.create(ConfigMap, object, { ...write, dryRun: true }));
  expect(serverTexts.terminatingNamespace.exec(message)?.[1]).toBe('leaving');
  expect(details.causes).toMatchObject([{ reason: 'NamespaceTerminating' }]);
});

reads(
  ['objectLimit'],
  'replaces a child although its namespace has reached its number of objects',
  async (rejection) => {
    const [metadata, hard] = [{ namespace: 'full' }, { 'count/jobs.batch': '1' }];
    await apply(Namespace, 'full');
    await apply(kinds.ResourceQuota, 'team', { metadata, spec: { hard } });
    const status = { status: { hard, used: hard } }; // as its controller would write it
    await admin.mergePatch(kinds.ResourceQuota, { ...metadata, name: 'team' }, status, {
      ...write,
      subresource: 'status',
    });
    const desired = manifest(Job, 'a', { metadata, ...jobOf('a:1') });
    await rejection(() => admin.create(Job, desired, { ...write, dryRun: true }));
    await expect(
      assertAcceptedAsNew(
        admin,
        { kind: Job as ResourceKind, desired, present: desired },
        { ...write, controller: 'test' },
      ),
    ).resolves.toBeUndefined();
  },
);

const setOf = (serviceName: string) => ({
  spec: { serviceName, selector: { matchLabels: labels }, template: { metadata: { labels }, spec: podOf('a:1') } },
});
const roleRefOf = (name: string) => ({ roleRef: { apiGroup: rbac, kind: 'Role', name } });
const immutableEdits: readonly (readonly [ResourceKind, object, object])[] = [
  [Job, jobOf('a:1'), jobOf('a:2')],
  [kinds.Pod, { spec: podOf('a:1') }, { spec: podOf('a:1', { hostname: 'b' }) }],
  [kinds.StatefulSet, setOf('a'), setOf('b')],
  [Service, { spec: { ports: [{ port: 80 }] } }, { spec: { ports: [{ port: 80 }], clusterIP: '10.96.7.7' } }],
  [kinds.StorageClass, { provisioner: 'example.com/a' }, { provisioner: 'example.com/b' }],
  [kinds.RoleBinding, roleRefOf('a'), roleRefOf('b')],
  [kinds.PriorityClass, { value: 1 }, { value: 2 }],
];

for (const [kind, before, after] of immutableEdits) {
  reads(['invalid', 'immutable'], `recognizes an immutable field of a ${kind.kind}`, async (rejection) => {
    await apply(kind, 'fixed', before);
    expect(isImmutable(await rejection(() => apply(kind, 'fixed', after)))).toBe(true);
  });
}

reads(
  ['portOutOfRange'],
  'does not take a node port outside of the range for an immutable field',
  async (rejection) => {
    const spec = { type: 'NodePort', ports: [{ port: 80, nodePort: 80 }] };
    expect(isImmutable(await rejection(() => apply(Service, 'low', { spec })))).toBe(false);
  },
);

reads(['tooFewProperties'], 'finds a status that has too few fields', async (rejection) => {
  const object = manifest(Thing, 'stored', { status: { zone: 'a' } });
  const { details } = await rejection(() => admin.apply(Thing, object, { ...write, subresource: 'status' }));
  expect(details.causes).toContainEqual(
    expect.objectContaining({ field: 'status', message: expect.stringMatching(serverTexts.tooFewProperties) }),
  );
});

const unknown = { spec: { bucket: 'a', typo: 'a' } };

reads(['undecodable', 'undeclaredField'], 'does not retry an apply of an unknown field', async (rejection) => {
  expect(isPermanentlyInvalid(await rejection(() => apply(Thing, 'typo', unknown)))).toBe(true);
});

reads(
  ['undecodable'],
  'does not retry an apply to an object whose stored value has an earlier type',
  async (rejection) => {
    const Part = { ...Thing, kind: 'Part', plural: 'parts' };
    await defineCrd(Part, ['v1'], { size: { type: 'string' } });
    await eventually(() => create(Part, 'old', { size: 'large' }));
    await admin.mergePatch(Part, { namespace, name: 'old' }, { metadata: { managedFields: [{}] } }, write);
    await defineCrd(Part, ['v1'], { size: { type: 'integer' } });
    const object = manifest(Part, 'old');
    expect(isPermanentlyInvalid(await rejection(() => admin.apply(Part, object, { ...write, dryRun: true })))).toBe(
      true,
    );
  },
);

for (const send of [apply, create]) {
  reads(
    ['undecodable', 'unknownField'],
    `explains a key that client-node has renamed: ${send.name}`,
    async (rejection) => {
      const spec = { podSelector: {}, ingress: [{ _from: [{ podSelector: {} }] }] };
      const { message } = await rejection(() => send(kinds.NetworkPolicy, 'model', { spec }));
      expect(message).toContain('client-node');
    },
  );
}

reads(['conflict'], 'finds the manager of a conflicting field, and whether it has applied it', async (rejection) => {
  await admin.apply(ConfigMap, manifest(ConfigMap, 'shared', { data: { a: '1' } }), {
    fieldManager: 'applier',
    signal,
  });
  await admin.mergePatch(
    ConfigMap,
    { namespace, name: 'shared' },
    { data: { b: '1' } },
    { fieldManager: 'editor', signal },
  );
  const error = await apply(ConfigMap, 'shared', { data: { a: '2', b: '2' } }).catch((thrown) => thrown);
  expect(fieldConflicts(error).toSorted((a, b) => a.field.localeCompare(b.field))).toEqual([
    { field: '.data.a', manager: 'applier' },
    { field: '.data.b', manager: 'editor' },
  ]);
  expect([isApplied(error, '.data.a'), isApplied(error, '.data.b')]).toEqual([true, false]);
  await rejection(() => apply(ConfigMap, 'shared', { data: { a: '2' } }));
});

reads(['removedVersion'], 'advises a migration if a manager has written a version that is gone', async (rejection) => {
  const Gear = { ...Thing, kind: 'Gear', plural: 'gears' };
  const properties = { a: { type: 'string' }, b: { type: 'string' } };
  await defineCrd(Gear, ['v1', 'v2'], properties);
  await eventually(() => apply({ ...Gear, apiVersion: 'example.com/v2' }, 'a', { a: '1' }));
  await defineCrd(Gear, ['v1'], properties);
  const object = manifest(Gear, 'a', { b: '1' });
  const error = await rejection(() => admin.apply(Gear, object, { fieldManager: 'other', dryRun: true, signal }));
  expect(hintFor(error, declarations)).toContain('k8sop migrate');
});

it("keeps the message of an object's CEL rule", async () => {
  const { message, details } = await apply(Thing, 'unfit', { spec: { zone: 'a' } }).catch((thrown) => thrown);
  expect([message, details.causes[0].message]).toEqual([
    expect.stringContaining(reason),
    expect.stringContaining(reason),
  ]);
});

it('elides the pod template that a rejection quotes', async () => {
  const withPassword = (image: string) => {
    const container = { name: 'a', image, env: [{ name: 'PASSWORD', value: 'hunter2' }] };
    return { spec: { template: { spec: { containers: [container], restartPolicy: 'Never' } } } };
  };
  await apply(Job, 'quoted', withPassword('a:1'));
  const { message, details } = await apply(Job, 'quoted', withPassword('a:2')).catch((thrown) => thrown);
  expect(message).toContain('spec.template: Invalid value: …: field is immutable');
  expect(JSON.stringify([message, details])).not.toContain('hunter2');
});

it.each([
  ['a number', 1_234_567],
  ['a list', ['1234567']],
  ['a map', { a: '1234567' }],
])("elides a Secret's value that is %s", async (_, password) => {
  const errors = await Promise.all(
    [apply, create].map((send) => send(Secret, 'wrong', { stringData: { password } }).catch((thrown) => thrown)),
  );
  expect(errors.map(({ code }) => code >= 400)).toEqual([true, true]);
  expect(JSON.stringify(errors.map(({ message, details }) => [message, details]))).not.toContain('1234567');
});

it('provokes each text that k8sop parses, or says why not', () => {
  expect([...provoked, ...Object.keys(notProvoked)].toSorted()).toEqual(Object.keys(patterns).toSorted());
});
