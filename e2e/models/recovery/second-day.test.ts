/** Takes the manual's recipes through edits, deleted and failed children, and a recreated object. The code comes from the pages. */
import {
  ConfigMap,
  Deployment,
  Job,
  Namespace,
  PersistentVolumeClaim,
  Pod,
  RoleBinding,
  Secret,
  Service,
  StatefulSet,
} from '@k8sop/builders';
import { type AnyKind, Operator } from '@k8sop/operator';
import { testOperator } from '@k8sop/operator/testing';
import { afterEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { codeOf, loadExample } from './load-example.ts';
import { RecipeRun } from './recipe-run.ts';

type Steps = (run: RecipeRun) => Promise<unknown>;

interface Recipe {
  readonly page: string;
  /** Identifies the code block. */
  readonly marker: string;
  /** The modules to load, if the block shows a sample's file. */
  readonly modules?: readonly string[];
  /** A token, or the name of its constant. */
  readonly kind: AnyKind | string;
  readonly firstDay: Steps;
  readonly behaviours: Readonly<Record<string, Steps>>;
}

const patterns = 'docs/how-to/patterns.md';
const deletion = 'docs/guide/deletion.md';
const external = 'docs/how-to/external-resources.md';
const hourMs = 3_600_000;

const soon = <T>(read: () => T) => expect.poll(read, { interval: 10 });
const shop = (version: number): string => `registry.example.com/shop:${version}`;
const deployed = async ({ t }: RecipeRun) =>
  (await t.get(Deployment, 'main'))?.spec?.template.spec?.containers[0]?.image;
const claims = async ({ t }: RecipeRun) =>
  (await t.list(PersistentVolumeClaim)).map(({ metadata, spec }) => ({
    uid: metadata.uid,
    ...spec?.resources?.requests,
  }));
const bindings = async ({ t }: RecipeRun) =>
  (await t.list(RoleBinding)).map(({ subjects, roleRef }) => `${subjects?.[0]?.name} ${roleRef.name}`);
const dataOf = async ({ t }: RecipeRun, name: string, namespace = 'default') =>
  (await t.get(Secret, name, { namespace }))?.data;

const recipes: readonly Recipe[] = [
  {
    page: patterns,
    marker: 'everyMinutes',
    kind: 'Report',
    async firstDay(run) {
      // Just after an even hour, so that no result depends on the time of day.
      await run.t.advance(`${2 * hourMs - (Date.now() % (2 * hourMs)) + 1_000}ms`);
      await run.put({ image: 'report:1', everyMinutes: 60, keep: 2 });
      await soon(run.ready).toBe('True Complete');
    },
    behaviours: {
      async 'uses a new image from the next time, and skips no time'(run) {
        await run.put({ image: 'report:2', everyMinutes: 1, keep: 9 });
        await run.passMinutes(1, 2);
        await soon(run.jobImages).toEqual(['report:1', 'report:2', 'report:2']);
      },
      async 'repeats no earlier time after a lower keep and a longer everyMinutes'(run) {
        await run.passMinutes(60);
        await run.put({ keep: 1 });
        await soon(run.jobImages).toHaveLength(1);
        await run.put({ everyMinutes: 120 });
        expect(run.jobsCreated()).toBe(2);
      },
      async 'fails a Job whose image does not exist'(run) {
        await run.put({ image: 'typo' });
        await run.passMinutes(60);
        await soon(run.pods).toContain('typo down');
        await run.passMinutes(361);
        await soon(run.ready).toBe('False DeadlineExceeded');
      },
      async 'does not run a deleted Job again'(run) {
        await run.delete(Job, (await run.t.list(Job))[0]?.metadata.name);
        await run.passMinutes(6);
        expect(await run.jobImages()).toEqual([]);
      },
      async 'reports a failed Job, and deletes it in its turn'(run) {
        await run.put({ image: 'crash', keep: 1 });
        await run.passMinutes(60);
        await run.passBackoff();
        await soon(run.ready).toBe('False BackoffLimitExceeded');
        await run.put({ image: 'report:2' });
        await run.passMinutes(20);
        await soon(run.jobImages).toEqual(['report:2']);
      },
      async 'runs immediately for a recreated object'(run) {
        await run.recreate();
        await soon(run.jobsCreated).toBe(2);
      },
    },
  },
  {
    page: patterns,
    marker: 'instances',
    kind: 'Database',
    async firstDay(run) {
      await run.put({ image: 'db:1', instances: 3 });
      await soon(run.pods).toEqual(['db:1 primary', 'db:1 replica', 'db:1 replica']);
    },
    behaviours: {
      async 'updates one pod at a time, and the primary last'(run) {
        run.t.api.simulate({ image: 'db:2' }, { readyAfter: '5m' });
        await run.put({ image: 'db:2' });
        for (const pods of [
          ['db:1 primary', 'db:2 down', 'db:1 replica'],
          ['db:1 primary', 'db:2 replica', 'db:2 down'],
          ['db:2 down', 'db:2 primary', 'db:2 replica'],
          ['db:2 replica', 'db:2 primary', 'db:2 replica'],
        ]) {
          await soon(run.pods).toEqual(pods);
          await run.passMinutes(6);
        }
      },
      async 'loses one pod to a wrong image, also after an outage and a deletion, until it is corrected'(run) {
        const down = async () => (await run.pods()).filter((pod) => pod.endsWith('down'));
        await run.put({ image: 'typo' });
        await soon(run.pods).toEqual(['db:1 primary', 'typo down', 'db:1 replica']);
        const outage = run.t.api.simulate({ image: 'db:1' }, { readyAfter: 'never' });
        await soon(run.status).not.toHaveProperty('primary');
        await run.delete(Pod, 'main-0');
        await soon(down).toEqual(['db:1 down', 'typo down', 'db:1 down']);
        outage.remove();
        await soon(down).toEqual(['typo down']);
        await run.put({ image: 'db:2' });
        await soon(async () => (await run.pods()).sort()).toEqual(['db:2 primary', 'db:2 replica', 'db:2 replica']);
      },
      async 'fails over from an evicted primary, and from one that instances excludes'(run) {
        await run.evict('main-0');
        await soon(run.pods).toEqual(['db:1 replica', 'db:1 primary', 'db:1 replica']);
        await run.put({ instances: 1 });
        await soon(run.pods).toEqual(['db:1 primary']);
      },
      async 'keeps a pod whose containers another writer has changed, as a webhook can'(run) {
        const { metadata } = await run.t.until(Pod, 'main-1');
        await run.t.apply(
          Pod.manifest('main-1', { spec: { containers: [{ name: 'database', image: 'mirror/db:1' }] } }),
        );
        await run.passMinutes(6);
        await soon(run.pods).toEqual(['db:1 primary', 'db:1 replica', 'db:1 replica']);
        expect((await run.t.get(Pod, 'main-1'))?.metadata.uid).toBe(metadata.uid);
      },
      async 'recreates a deleted Service'(run) {
        await run.delete(Service);
        await run.t.until(Service, 'main');
      },
      async 'recovers from a wrong first image of a recreated object'(run) {
        await run.recreate({ image: 'typo', instances: 2 });
        await soon(run.pods).toEqual(['typo down', 'typo down']);
        await run.put({ image: 'db:2' });
        await soon(run.pods).toEqual(['db:2 primary', 'db:2 replica']);
      },
    },
  },
  {
    page: patterns,
    marker: 'generateName',
    kind: 'Pool',
    async firstDay(run) {
      await run.put({ image: 'worker:1', size: 3 });
      await soon(run.pods).toEqual(Array(3).fill('worker:1 up'));
    },
    behaviours: {
      async 'creates each pod once, and deletes the surplus'(run) {
        await run.put({ size: 5 });
        expect(run.t.writes()).toHaveLength(5);
        await run.put({ size: 1 });
        await soon(run.pods).toEqual(['worker:1 up']);
      },
      async 'replaces an evicted pod and a deleted one, with the current image'(run) {
        await run.put({ image: 'worker:2' });
        const [evicted = '', deleted] = (await run.t.list(Pod)).map(({ metadata }) => metadata.name);
        await run.evict(evicted);
        await run.delete(Pod, deleted);
        await soon(async () => (await run.pods()).toSorted()).toEqual(['worker:1 up', 'worker:2 up', 'worker:2 up']);
      },
      async 'starts new pods for a recreated object'(run) {
        await run.recreate({ image: 'worker:2', size: 2 });
        await soon(run.pods).toEqual(['worker:2 up', 'worker:2 up']);
      },
    },
  },
  {
    page: patterns,
    marker: 'migratedTo',
    kind: 'Shop',
    async firstDay(run) {
      await run.put({ version: 1 });
      await soon(run.ready).toMatch(/^True/);
    },
    behaviours: {
      async 'migrates once per version, also after a deleted Job and a rollback'(run) {
        await run.delete(Job, 'main-migrate-1');
        for (const version of [2, 1, 2]) {
          await run.put({ version });
          await soon(() => deployed(run)).toBe(shop(version));
        }
        expect(run.jobsCreated()).toBe(2);
      },
      async 'starts no migration until the Job of a mistyped version is deleted'(run) {
        run.t.api.simulate({ image: shop(22) }, { pullFails: true });
        await run.put({ version: 22 });
        await run.put({ version: 2 });
        expect(await run.jobImages()).toEqual([shop(1), shop(22)]);
        await soon(run.events).toContain('main-migrate-22; delete it');
        await run.delete(Job, 'main-migrate-22');
        await soon(() => deployed(run)).toBe(shop(2));
      },
      async 'maintains the old Deployment after a failed migration, and retries once its Job is deleted'(run) {
        const failure = run.t.api.simulate({ image: shop(2) }, { exitCode: 1 });
        await run.put({ version: 2 });
        await run.passBackoff();
        await soon(run.ready).toBe('False BackoffLimitExceeded');
        await run.delete(Deployment);
        await soon(() => deployed(run)).toBe(shop(1));
        failure.remove();
        await run.delete(Job, 'main-migrate-2');
        await soon(() => deployed(run)).toBe(shop(2));
      },
      async 'migrates again for a recreated object'(run) {
        await run.recreate();
        await soon(run.jobsCreated).toBe(2);
      },
    },
  },
  {
    page: patterns,
    marker: '.source(',
    kind: 'Mirror',
    firstDay: (run) => run.put({ repository: 'shop' }),
    behaviours: {
      async 'drops the commit for an unknown repository, and gets its pushes as a recreated object'(run) {
        await run.put({ repository: 'blog' });
        expect((await run.status())?.['commit']).toBeUndefined();
        await run.recreate();
        run.declared['heads'].set('blog', 'b1');
        run.declared['git'].emit('push', 'blog');
        await soon(run.status).toEqual({ commit: 'b1' });
      },
    },
  },
  {
    page: patterns,
    marker: 'volumeClaimTemplate',
    kind: 'Store',
    async firstDay(run) {
      const standard = { apiVersion: 'storage.k8s.io/v1', kind: 'StorageClass', metadata: { name: 'standard' } };
      await run.t.apply({ ...standard, allowVolumeExpansion: true });
      await run.put({ gigabytes: 2 });
      await soon(run.ready).toBe('True RolledOut');
    },
    behaviours: {
      async 'grows the claim under a running pod, and rejects a smaller size'(run) {
        const { uid } = (await run.t.until(Pod, 'main-0')).metadata;
        await run.put({ gigabytes: 3 });
        await soon(() => claims(run)).toMatchObject([{ storage: '3Gi' }]);
        expect(await run.t.list(Pod)).toMatchObject([{ metadata: { uid } }]);
        await expect(run.put({ gigabytes: 1 })).rejects.toThrow('cannot shrink');
      },
      async 'keeps the claim after an eviction, a deleted StatefulSet and a smaller recreated object'(run) {
        const before = await claims(run);
        for (const step of [
          () => run.evict('main-0'),
          () => run.delete(StatefulSet),
          () => run.recreate({ gigabytes: 1 }),
        ]) {
          await step();
          await soon(run.ready).toBe('True RolledOut');
          expect(await claims(run)).toEqual(before);
        }
      },
    },
  },
  {
    page: patterns,
    marker: 'millicores',
    kind: 'Worker',
    firstDay: (run) => run.put({ millicores: 100 }),
    behaviours: {
      async 'resizes a running pod, and gives a deleted one the new size'(run) {
        const resized = { spec: { containers: [{ resources: { requests: { cpu: '2' } } }] } };
        const running = await run.t.until(Pod, 'main', ({ status }) => status?.containerStatuses?.[0]?.ready);
        const { uid } = running.metadata;
        // A kubelet that can resize reports the resources of each container. The simulated one does not.
        const containerStatuses = (running.status?.containerStatuses ?? []).map((one) => ({ ...one, resources: {} }));
        await run.t.setStatus(Pod, 'main', { containerStatuses });
        await run.put({ millicores: 2_000 });
        await soon(() => run.t.get(Pod, 'main')).toMatchObject({ ...resized, metadata: { uid } });
        await run.delete(Pod);
        await run.passMinutes(1);
        expect(await run.t.until(Pod, 'main', ({ metadata }) => metadata.uid !== uid)).toMatchObject(resized);
      },
    },
  },
  {
    page: patterns,
    marker: 'example.com/cache',
    kind: 'Cache',
    firstDay: (run) => run.put(),
    behaviours: {
      async 'keeps the claim after a deleted StatefulSet, and deletes it with the object'(run) {
        await run.t.until(PersistentVolumeClaim, 'data-main-0');
        const before = await claims(run);
        await run.delete(StatefulSet);
        expect(await claims(run)).toEqual(before);
        await run.delete();
        await run.t.untilGone(PersistentVolumeClaim, 'data-main-0');
      },
    },
  },
  {
    page: patterns,
    marker: 'restartOnChange',
    kind: 'Site',
    async firstDay(run) {
      await run.t.apply(new Secret('api').data('key', 'a'));
      await run.put({ secret: 'api' });
    },
    behaviours: {
      async 'changes the pod template for a new value, but not for a new label'({ t }) {
        const generation = async () => (await t.until(Deployment, 'main')).metadata.generation;
        await t.apply(new Secret('api').data('key', 'a').label('team', 'b'));
        await t.idle();
        expect(await generation()).toBe(1);
        await t.apply(new Secret('api').data('key', 'b'));
        await soon(generation).toBe(2);
      },
    },
  },
  {
    page: patterns,
    marker: 'Operator.for(Namespace)',
    kind: Namespace,
    async firstDay(run) {
      await run.t.apply(new Secret('registry').data('token', 'a'));
      await run.put();
    },
    behaviours: {
      async 'copies an edited source at the next periodic reconcile'(run) {
        const { data } = await run.t.apply(new Secret('registry').data('key', 'b'));
        await run.passMinutes(6);
        await soon(() => dataOf(run, 'registry', 'main')).toEqual(data);
      },
      async 'copies again after the deletion of the copy or its namespace'(run) {
        for (const step of [() => run.delete(Secret, 'registry', 'main'), () => run.recreate()]) {
          await step();
          await soon(() => dataOf(run, 'registry', 'main')).toEqual({ token: btoa('a') });
        }
      },
      async 'deletes the copy in a namespace that loses its label'(run) {
        await run.t.apply(new Namespace('main'));
        await soon(() => dataOf(run, 'registry', 'main')).toBeUndefined();
        expect(await dataOf(run, 'registry')).toBeDefined();
      },
    },
  },
  {
    page: patterns,
    marker: 'const sharing',
    kind: 'Site',
    firstDay: (run) => run.put(),
    behaviours: {
      async 'keeps the shared child until its last owner is deleted'(run) {
        const name = 'sites.example.com';
        const { uid } = (await run.t.until(ConfigMap, name)).metadata;
        await run.t.apply(run.declared['Site'].manifest('other', { spec: {} }));
        await run.t.until(ConfigMap, name, ({ metadata }) => metadata.ownerReferences?.length === 2);
        await run.delete();
        const metadata = { uid, ownerReferences: [{ name: 'other' }] };
        await soon(() => run.t.get(ConfigMap, name)).toMatchObject({ metadata });
        await run.delete(run.declared['Site'], 'other');
        await run.t.untilGone(ConfigMap, name);
      },
    },
  },
  {
    page: patterns,
    marker: 'randomUUID',
    kind: 'Database',
    firstDay: (run) => run.put(),
    behaviours: {
      async 'reports a deleted Secret while its claims exist, and uses the one that a user creates'(run) {
        await run.t.apply(new PersistentVolumeClaim('data-main-0', '1Gi').labels({ app: 'main', kind: 'Database' }));
        await run.delete(Secret, 'main-auth');
        await run.passMinutes(6, 2);
        await soon(run.events).toContain('main-auth is missing');
        const { data } = await run.t.apply(new Secret('main-auth').data('password', 'known'));
        await run.passMinutes(2);
        expect(await dataOf(run, 'main-auth')).toEqual(data);
      },
      async 'keeps the password for a recreated object'(run) {
        const { data } = await run.t.until(Secret, 'main-auth');
        await run.recreate();
        expect(await dataOf(run, 'main-auth')).toEqual(data);
      },
    },
  },
  {
    page: patterns,
    marker: 'PodTemplate()',
    kind: 'Broker',
    firstDay: (run) => run.put({ override: { spec: { priorityClassName: 'high' } } }),
    behaviours: {
      async 'removes a field that the override drops'(run) {
        const priority = async () => (await run.t.until(StatefulSet, 'main')).spec?.template.spec?.priorityClassName;
        expect(await priority()).toBe('high');
        await run.put({ override: { metadata: { labels: { tier: 'db' } } } });
        await soon(priority).toBeUndefined();
      },
    },
  },
  {
    page: deletion,
    marker: 'dns.example.com',
    kind: 'Site',
    firstDay: (run) => run.put(),
    behaviours: {
      async 'keeps the object while the DNS server fails, and accepts a record that is gone'(run) {
        const dns = vi.spyOn(globalThis, 'fetch').mockResolvedValue(new Response(null, { status: 503 }));
        await run.delete();
        await soon(run.events).toContain('responded with 503');
        dns.mockResolvedValue(new Response(null, { status: 404 }));
        await run.untilGone();
        dns.mockClear();
        await run.put();
        await run.recreate();
        expect(dns).toHaveBeenCalledOnce();
      },
    },
  },
  {
    page: patterns,
    marker: 'last-backup',
    kind: 'Database',
    firstDay: (run) => run.put({ image: 'db:1' }),
    behaviours: {
      async 'finishes the deletion once a wrong image is corrected'(run) {
        await run.put({ image: 'typo' });
        await run.delete();
        await soon(run.events).toContain('correct spec.image');
        await run.put({ image: 'db:2' });
        await run.passMinutes(2);
        await run.untilGone();
        expect(run.jobsCreated()).toBe(2);
      },
      async 'reports a failed backup, and retries once its Job is deleted'(run) {
        const failure = run.t.api.simulate({ image: 'db:1' }, { exitCode: 1 });
        await run.delete();
        await run.passBackoff();
        await soon(run.events).toContain('backoff limit');
        failure.remove();
        await run.delete(Job, 'main-last-backup');
        await run.untilGone();
      },
      async 'backs up a recreated object again'(run) {
        await run.recreate();
        await run.recreate();
        expect(run.jobsCreated()).toBe(2);
      },
    },
  },
  {
    page: patterns,
    marker: 'dashboards',
    kind: Service,
    async firstDay(run) {
      await run.t.apply(new Namespace('dashboards'));
      await run.put({ ports: [{ port: 80 }] });
    },
    behaviours: {
      async 'has the child in another namespace for as long as the object exists'(run) {
        const child = () => run.t.get(ConfigMap, 'default.main', { namespace: 'dashboards' });
        await run.put({ ports: [{ port: 81 }] });
        await run.delete(ConfigMap, 'default.main', 'dashboards');
        await soon(child).toBeDefined();
        await run.delete();
        await run.untilGone();
        expect(await child()).toBeUndefined();
        await run.put();
        await soon(child).toBeDefined();
      },
    },
  },
  {
    page: patterns,
    marker: 'Operator.for(Grant)',
    kind: 'Grant',
    async firstDay(run) {
      await run.put({ user: 'ada', role: 'edit', minutes: 60 });
      await soon(() => bindings(run)).toEqual(['ada edit']);
    },
    behaviours: {
      async 'replaces the binding for another role, repairs it, and revokes it at its end'(run) {
        await run.put({ user: 'bob', role: 'view' });
        await run.delete(RoleBinding, 'grant-main-view');
        await run.passMinutes(58);
        await soon(() => bindings(run)).toEqual(['bob view']);
        await run.passMinutes(3);
        expect(await bindings(run)).toEqual([]);
      },
      async 'revokes although the binding of the new role cannot be applied'(run) {
        await run.t.apply(new RoleBinding('grant-main-view').clusterRole('view').user('eve'));
        await run.put({ role: 'view' });
        expect(await bindings(run)).not.toContain('ada edit');
      },
    },
  },
  {
    page: external,
    marker: 'Operator.for(Bucket)',
    kind: 'Bucket',
    firstDay: (run) => run.put(),
    behaviours: {
      async 'replaces the bucket of a recreated object'(run) {
        const before = await run.status();
        await run.recreate();
        expect(run.declared['buckets'].has(before['id'])).toBe(false);
        expect(run.declared['buckets'].size).toBe(1);
      },
      async 'recreates a missing bucket, and deletes it if the object is deleted during that create'(run) {
        const { buckets, provider } = run.declared;
        const { create } = provider;
        buckets.clear();
        provider.create = async (tag: string) => {
          await run.t.delete(run.declared['Bucket'], 'main');
          return create(tag);
        };
        await run.passMinutes(6);
        await run.untilGone();
        expect(buckets.size).toBe(0);
      },
    },
  },
  {
    page: 'apps/postgres-operator/README.md',
    marker: 'scramVerifier',
    // The query loads a second copy, because the sample's own test closes its server.
    modules: ['apps/postgres-operator/src/databases.ts', 'apps/postgres-operator/test/stand-in.ts?copy'],
    kind: 'Database',
    firstDay: (run) => run.put({ name: 'shop' }),
    behaviours: {
      async 'keeps the database after a deleted Secret and a recreated object, until deletionPolicy is Delete'(run) {
        const { sql, server } = run.declared;
        onTestFinished(() => server.close());
        const databases = () => sql("select oid from pg_database where datname = 'shop'");
        const passwords = () => sql("select rolpassword from pg_authid where rolname = 'shop'");
        await soon(run.ready).toBe('True Created');
        const before = { databases: await databases(), passwords: await passwords() };
        await expect(run.put({ name: 'blog' })).rejects.toThrow('spec.name');
        await run.delete(Secret);
        await soon(passwords).not.toEqual(before.passwords);
        await run.recreate();
        expect(await databases()).toEqual(before.databases);
        await run.put({ deletionPolicy: 'Delete' });
        await run.delete();
        await soon(databases).toEqual([]);
      },
    },
  },
  {
    page: external,
    marker: 'holdOf',
    kind: 'User',
    async firstDay(run) {
      await run.t.apply(new Secret('admin').data('token', 'a'));
      await run.put({ role: 'reader', credentials: 'admin', deletionPolicy: 'Delete' });
    },
    behaviours: {
      async 'edits the role, rejects other credentials, and gives a retained user to a recreated object'(run) {
        const { id } = await run.status();
        await run.put({ role: 'writer', deletionPolicy: 'Retain' });
        await expect(run.put({ credentials: 'other' })).rejects.toThrow('spec.credentials');
        await run.recreate();
        expect([...run.declared['users'].values()]).toMatchObject([{ id, role: 'writer' }]);
      },
      async 'holds a deleted Secret, with which it recreates and finally deletes the user'(run) {
        const { users } = run.declared;
        await run.delete(Secret, 'admin');
        users.clear();
        await run.passMinutes(6);
        await soon(() => users.size).toBe(1);
        await run.delete();
        await run.t.untilGone(Secret, 'admin');
        expect(users.size).toBe(0);
      },
    },
  },
];

afterEach(() => void vi.restoreAllMocks());

it.each([patterns, deletion, external])('the table has each operator of %s', (page) => {
  const markers = recipes.filter((recipe) => recipe.page === page).map(({ marker }) => marker);
  const operators = codeOf(page).filter((code) => code.includes('Operator.for('));
  expect(operators).toEqual(markers.map((marker) => expect.stringContaining(marker)));
});

describe.each(recipes)('the recipe with $marker', ({ page, marker, modules = [page], kind, firstDay, behaviours }) => {
  it.each(Object.entries(behaviours))('%s', async (_, secondDay) => {
    const declared = Object.assign({}, ...(await Promise.all(modules.map((file) => loadExample({ file, marker })))));
    const operator = Object.values(declared).find((value) => value instanceof Operator) as Operator<AnyKind, never>;
    await using t = await testOperator(operator, { within: '20s', workloads: true, rights: 'manifests' });
    t.api.simulate({ image: 'typo' }, { pullFails: true });
    t.api.simulate({ image: 'crash' }, { exitCode: 1 });
    const run = new RecipeRun(t, declared, kind);
    await firstDay(run);
    await secondDay(run);
    expect(t.rbac().missing).toEqual([]);
  });
});
